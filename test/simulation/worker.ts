// The child process of `WorkerProcess`. Its argument names the fault to plant, if any.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { plantFault } from './planted/plantFault.ts';
import type { RunRequest } from './runOne.ts';

const [fault] = process.argv.slice(2);
if (fault !== undefined) plantFault(fault);
// A hunt starts a process for each fault. The cache compares the source, so it hides no fault.
enableCompileCache();
// The operator must be loaded after the fault is planted.
const { runOne } = await import('./runOne.ts');
flushCompileCache();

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
