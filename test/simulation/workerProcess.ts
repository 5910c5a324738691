import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { RunRequest } from './runOne.ts';
import type { RunResult } from './runResult.ts';

/** A run creates many short-lived objects, so a larger young generation saves collections. */
const WORKER_FLAGS = [...process.execArgv, '--max-semi-space-size=64'];

export type RunSeed = (request: RunRequest) => Promise<RunResult>;

/**
 * Lets `use` run seeds in a child process, one at a time, and ends the process afterwards.
 * `fault` names a row of `planted/faults/`, which the process puts into the operator.
 * With `coverageFolder`, the process stores there which branches it has not reached.
 */
export async function withWorker<T>(
  fault: string | undefined,
  use: (run: RunSeed) => Promise<T>,
  coverageFolder?: string,
): Promise<T> {
  const worker = new WorkerProcess(fault, coverageFolder);
  try {
    const result = await use((request) => worker.run(request));
    if (coverageFolder !== undefined) await worker.finish();
    return result;
  } finally {
    worker.stop();
  }
}

class WorkerProcess {
  readonly #child: ChildProcess;
  #failure: string | undefined;
  #current: PromiseWithResolvers<RunResult> | undefined;

  constructor(fault = '', coverageFolder = '') {
    const args = [fault, coverageFolder];
    this.#child = fork(join(import.meta.dirname, 'worker.ts'), args, { execArgv: WORKER_FLAGS });
    this.#child.on('message', (result: RunResult) => this.#current?.resolve(result));
    this.#child.on('error', ({ message }) => this.#fail(message));
    this.#child.on('exit', (code, signal) => this.#fail(String(signal ?? code)));
  }

  /** Errors: rejects if the process ends, so that a crash is never a pass. */
  async run(request: RunRequest): Promise<RunResult> {
    this.#current = Promise.withResolvers();
    if (this.#failure === undefined) this.#child.send(request);
    else this.#current.reject();
    return await this.#current.promise.catch(() => {
      throw new Error(
        `the process that ran seed ${request.seed} of ${request.scenario} ended (${this.#failure})`,
      );
    });
  }

  /** Lets the process store its coverage and exit. */
  async finish(): Promise<void> {
    this.#child.disconnect();
    const [code] = await once(this.#child, 'exit');
    if (code !== 0) throw new Error(`a process did not store its coverage (${this.#failure})`);
  }

  stop(): void {
    this.#child.kill();
  }

  #fail(failure: string): void {
    this.#failure ??= failure;
    this.#current?.reject();
  }
}
