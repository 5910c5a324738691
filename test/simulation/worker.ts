import { type RunRequest, runOne } from './runOne.ts';

/** Worker process of the simulation CLI. Runs the seeds that it receives, one at a time. */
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
