import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { OperatorProcess } from '../integration/operator/operatorCluster.ts';

interface Memory {
  /** Of the process, in MB. */
  readonly resident: number;
  /** What the system keeps for its readers, in MB: that counts for the container, not for the process. */
  readonly socketBuffers: number;
}

/** Asks an operator how it is, ten times a second, and keeps the worst. */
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
    // `end` reports it. Until then it must not hide what else went wrong.
    this.#running.catch(() => undefined);
  }

  static async start(operator: OperatorProcess): Promise<OperatorWatch> {
    return new OperatorWatch(operator, await memoryOf(operator));
  }

  /** Memory: what came on top since the start. */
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

  /** How long `/livez` took, without the time in which others had the processor. */
  async #answerMs(): Promise<number> {
    const pids = [this.#operator.process.pid, process.pid];
    const before = await waitedMs(pids);
    const fromMs = performance.now();
    await fetch(`${this.#operator.metricsUrl}/livez`);
    const tookMs = performance.now() - fromMs;
    return tookMs - ((await waitedMs(pids)) - before);
  }
}

/** How long these processes have waited for a processor. Source: Linux `Documentation/scheduler/sched-stats.rst`. */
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
    socketBuffers: bytes.reduce((sum, one) => sum + one, 0) / 2 ** 20,
  };
}
