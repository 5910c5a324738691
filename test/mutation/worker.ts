import { dirname, resolve } from 'node:path';
import { runCLI } from 'jest';
import type { Job, Note } from './runJob.ts';

const { projects } = (await import(resolve('jest.config.mjs'))).default;

async function run(job: Job): Promise<void> {
  const config = {
    ...projects[0],
    rootDir: resolve('.'),
    // Jest reads the folders in `roots` anew for each run.
    roots: [`<rootDir>/${dirname(job.file)}`],
    testMatch: [`<rootDir>/${job.file}`],
    testEnvironment: '<rootDir>/test/mutation/environment.ts',
    testEnvironmentOptions: job,
    transform: { '^.+\\.ts$': '<rootDir>/test/mutation/transformer.mjs' },
    // The parent ends a test that hangs.
    testTimeout: 3_600_000,
  };
  const argv = { $0: 'jest', _: [], config: JSON.stringify(config), runInBand: true, ci: true };
  const { results } = await runCLI({ ...argv, silent: true, watchman: false, reporters: [] }, [
    '.',
  ]);
  const note: Note = { kind: 'ended', hasFailed: !results.success, rss: process.memoryUsage.rss() };
  process.send?.(note);
}

process.on('message', (job: Job) => void run(job));
process.on('disconnect', () => process.exit());
