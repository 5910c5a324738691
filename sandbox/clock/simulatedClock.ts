import type { CancelTimer, Clock } from '../../common/ports/clock.ts';
import { type HeapTimer, TimerHeap } from './timerHeap.ts';

/** The real `setImmediate`, taken before any test could replace it. */
const realSetImmediate = globalThis.setImmediate;

/**
 * Waits for one turn of the real event loop. By then, every promise continuation that was ready has
 * run.
 */
const turn = (): Promise<void> => new Promise((resolve) => realSetImmediate(resolve));

/** Maximum number of timers in one instant. More than this indicates an endless zero-delay loop. */
const MAX_AT_ONCE = 100_000;

/**
 * Simulated time, which advances only while `advance` or `runUntil` is awaited. Timers then fire
 * one at a time, ordered by time and then by creation. All promise continuations of a timer settle
 * before the next timer fires.
 */
export class SimulatedClock implements Clock {
  readonly #timers = new TimerHeap();
  readonly #startMs: number;
  readonly #checks = new Set<() => void>();
  #elapsedMs = 0;
  #wallStepMs = 0;
  #seq = 0;
  #fired = 0;
  #running = false;

  /** `startMs` is the wall clock at the start. */
  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  nowMs(): number {
    return Math.floor(this.#startMs + this.#elapsedMs + this.#wallStepMs);
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  /** Number of timers that have fired since the start. Used to test speed and idleness. */
  get firedCount(): number {
    return this.#fired;
  }

  setTimer(delayMs: number, fire: () => void): CancelTimer {
    const timer: HeapTimer = {
      atMs: this.#elapsedMs + Math.max(0, delayMs),
      seq: this.#seq++,
      fire,
      cancelled: false,
    };
    this.#timers.push(timer);
    return () => {
      timer.cancelled = true;
    };
  }

  /** Calls `check` after each timer and its promises. Returns a function that ends the calls. */
  afterEachStep(check: () => void): () => void {
    this.#checks.add(check);
    return () => this.#checks.delete(check);
  }

  /** Steps the wall clock of every process without affecting monotonic time, as NTP does. */
  stepWall(byMs: number): void {
    this.#wallStepMs += byMs;
  }

  /** Lets time pass as for a process that sleeps. The timers that are due by then fire late. */
  skip(byMs: number): void {
    this.#elapsedMs += byMs;
  }

  /** Advances time by `byMs`, firing due timers in order, then lets pending promises settle. */
  async advance(byMs: number): Promise<void> {
    await this.#run(this.#elapsedMs + byMs, undefined);
  }

  /**
   * Runs until `predicate` holds or `limitMs` has passed, and returns whether the predicate held.
   * The predicate is checked after each timer. If no timer is left, time jumps to the limit.
   */
  async runUntil(predicate: () => boolean, limitMs = 3_600_000): Promise<boolean> {
    return this.#run(this.#elapsedMs + limitMs, predicate);
  }

  /** Lets ready promise continuations run without moving time. */
  async settle(): Promise<void> {
    await turn();
  }

  async #run(untilMs: number, predicate: (() => boolean) | undefined): Promise<boolean> {
    if (this.#running)
      throw new Error('SimulatedClock: advance and runUntil cannot run inside each other');
    this.#running = true;
    let firedNow = 0;
    try {
      await turn();
      for (;;) {
        for (const check of this.#checks) check();
        if (predicate?.()) return true;
        const next = this.#timers.peek();
        if (next === undefined || next.atMs > untilMs) break;
        this.#timers.pop();
        this.#fired += 1;
        if (next.atMs > this.#elapsedMs) {
          this.#elapsedMs = next.atMs;
          firedNow = 0;
        } else if (++firedNow > MAX_AT_ONCE) {
          throw new Error(
            `SimulatedClock: ${MAX_AT_ONCE} timers fired at ${next.atMs} ms; time stands still`,
          );
        }
        next.fire();
        await turn();
      }
      this.#elapsedMs = untilMs;
      return predicate?.() ?? false;
    } finally {
      this.#running = false;
    }
  }
}
