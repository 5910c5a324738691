import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';

/** The processor time of this thread. It does not grow while the thread waits for a core. */
export function threadMs(): number {
  // This call makes Linux bring the thread's account up to date.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Work without a pause. `from` and `to` are values of `performance.now()`. */
interface Step {
  readonly ms: number;
  readonly from: number;
  readonly to: number;
}

/** Shorter steps are not kept, so no block is reported as shorter. */
const MIN_BLOCK_MS = 10;

/** Adds up steps, and finds the longest. */
export class StepTimes {
  totalMs = 0;
  readonly #long: Step[] = [];
  readonly #collections: PerformanceEntry[] = [];
  readonly #observer = new PerformanceObserver((list) =>
    this.#collections.push(...list.getEntries()),
  );

  constructor() {
    this.#observer.observe({ type: 'gc' });
  }

  add(step: Step): void {
    this.totalMs += step.ms;
    if (step.ms > MIN_BLOCK_MS) this.#long.push(step);
  }

  /**
   * Ends the measurement, and returns the longest step. Garbage collections are left out, because
   * most of the heap belongs to the simulated API server.
   */
  async longestMs(): Promise<number> {
    // Node reports a collection two turns of the event loop later.
    await setImmediate();
    await setImmediate();
    this.#observer.disconnect();
    return Math.max(MIN_BLOCK_MS, ...this.#long.map((step) => this.#withoutCollections(step)));
  }

  #withoutCollections({ ms, from, to }: Step): number {
    const collecting = this.#collections
      .filter(({ startTime }) => startTime >= from && startTime < to)
      .reduce((sum, { duration }) => sum + duration, 0);
    return ms * (1 - collecting / (to - from));
  }
}
