import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SourceEdit } from '../simulation/planted/replaceOnLoad.ts';
import type { LoadName, Measurement } from './measurement.ts';

export interface MeasureRequest {
  readonly loads: readonly LoadName[];
  readonly planted?: SourceEdit;
}

export interface MeasureResult {
  readonly measurements: readonly Measurement[];
  readonly cpuSeconds: number;
}

const WORKER_FLAGS = [
  // Optimized code loses counts, and V8 optimizes on another thread, so at varying times.
  '--no-opt',
  '--no-maglev',
  '--max-semi-space-size=64',
  '--disable-warning=ExperimentalWarning',
];

/** Runs loads in a new process. Errors: rejects if that process fails. */
export const measure = (request: MeasureRequest): Promise<MeasureResult> =>
  runCounted(join(import.meta.dirname, 'worker.ts'), request);

/** Runs a script in a process whose steps can be counted. Its argument and its output are JSON. */
export async function runCounted<Output>(script: string, input: unknown): Promise<Output> {
  const args = [...WORKER_FLAGS, script, JSON.stringify(input)];
  // A function from the compile cache has no block counters.
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' };
  const options = { env, maxBuffer: 64 * 2 ** 20 };
  const { stdout } = await promisify(execFile)(process.execPath, args, options);
  return JSON.parse(stdout) as Output;
}
