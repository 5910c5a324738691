// The child process of `WorkerProcess`. Its argument names the fault to plant, if any.
import { plantFault } from './planted/plantFault.ts';
import type { RunRequest } from './runOne.ts';

const [fault] = process.argv.slice(2);
if (fault !== undefined) plantFault(fault);
// The operator must be loaded after the fault is planted.
const { runOne } = await import('./runOne.ts');

process.on('message', (request: RunRequest) => {
  runOne(request).then(
    (result) => process.send?.(result),
    (error: unknown) => {
      process.stderr.write(
        `seed ${request.seed}: ${error instanceof Error ? error.stack : String(error)}\n`,
      );
      process.exit(1);
    },
  );
});
