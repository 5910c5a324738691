import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { OperatorProcess } from '../integration/operator/operatorCluster.ts';

interface Memory {
  /** Resident memory of the process, in MB. */
  readonly resident: number;
  /**
   * Size of the kernel's socket buffers for the operator's clients, in MB. They count toward the
   * container's memory, not the process's.
   */
  readonly socketBuffers: number;
}

/** Probes an operator ten times a second and records the worst values. */
export class OperatorWatch {
  readonly #operator: OperatorProcess;
  readonly #before: Memory;
  readonly #running: Promise<void>;
  #resident = 0;
  #socketBuffers = 0;
  #slowestMs = 0;
  #isOver = false;

  private constructor(operator: OperatorProcess, before: Memory) {
    this.#operator = operator;
    this.#before = before;
    this.#running = this.#run();
    // `end` reports this error. Until then it must not mask other failures.
    this.#running.catch(() => undefined);
  }

  static async start(operator: OperatorProcess): Promise<OperatorWatch> {
    return new OperatorWatch(operator, await memoryOf(operator));
  }

  /** Stops probing. The memory values are the growth since the start. */
  async end(): Promise<Memory & { readonly slowestMs: number }> {
    this.#isOver = true;
    await this.#running;
    return {
      resident: this.#resident - this.#before.resident,
      socketBuffers: this.#socketBuffers - this.#before.socketBuffers,
      slowestMs: this.#slowestMs,
    };
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      this.#slowestMs = Math.max(this.#slowestMs, await this.#answerMs());
      const { resident, socketBuffers } = await memoryOf(this.#operator);
      this.#resident = Math.max(this.#resident, resident);
      this.#socketBuffers = Math.max(this.#socketBuffers, socketBuffers);
      await sleep(100);
    }
  }

  /** Returns the latency of `/livez`, excluding time spent waiting for a CPU. */
  async #answerMs(): Promise<number> {
    const pids = [this.#operator.process.pid, process.pid];
    const before = await waitedMs(pids);
    const fromMs = performance.now();
    await fetch(`${this.#operator.metricsUrl}/livez`);
    const tookMs = performance.now() - fromMs;
    return tookMs - ((await waitedMs(pids)) - before);
  }
}

/**
 * Returns how long these processes have waited for a CPU.
 * Source: Linux `Documentation/scheduler/sched-stats.rst`.
 */
async function waitedMs(pids: readonly number[]): Promise<number> {
  const texts = pids.map((pid) => readFile(`/proc/${pid}/schedstat`, 'latin1'));
  return (await Promise.all(texts)).reduce(
    (sum, text) => sum + Number(text.split(' ')[1]) / 1e6,
    0,
  );
}

async function memoryOf({ process: { pid }, url }: OperatorProcess): Promise<Memory> {
  const status = await readFile(`/proc/${pid}/status`, 'latin1');
  const table = await readFile(`/proc/${pid}/net/tcp`, 'latin1');
  const port = Number(new URL(url).port).toString(16).toUpperCase().padStart(4, '0');
  const sending = new RegExp(`^ *\\d+: [0-9A-F]+:${port} \\S+ \\S+ ([0-9A-F]+):`, 'gm');
  const bytes = [...table.matchAll(sending)].map(([, queue = '0']) => Number.parseInt(queue, 16));
  return {
    resident: Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) / 1_024,
    socketBuffers: bytes.reduce((sum, size) => sum + size, 0) / 2 ** 20,
  };
}
