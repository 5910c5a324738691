import type { CancelTimer, Clock } from '../../common/ports/clock.ts';
import { throwFailureOf } from './failures/runFailure.ts';
import { type HeapTimer, TimerHeap } from './timerHeap.ts';

/** The real `setImmediate`, taken before any test could replace it. */
const realSetImmediate = globalThis.setImmediate;

/**
 * Waits for one turn of the real event loop. By then, every promise continuation that was ready has
 * run.
 */
const turn = (): Promise<void> => new Promise((resolve) => realSetImmediate(resolve));

/** Where simulated time starts by default: 2026-01-01T00:00:00Z, a Thursday. */
export const SIMULATION_START_MS = Date.UTC(2026, 0, 1);

/** Maximum number of timers in one instant. More than this indicates an endless zero-delay loop. */
const MAX_AT_ONCE = 100_000;

export interface FakeClockOptions {
  /** Wall clock at the start, ms since the epoch. */
  readonly startMs?: number;
}

export interface ProcessClockOptions {
  /** Local seconds per world second: 1.1 is a clock that runs 10 % fast. */
  readonly rate?: number;
  /** Added to the wall clock, ms. */
  readonly offsetMs?: number;
}

/**
 * Simulated time, which advances only while `advance` or `runUntil` is awaited. Timers then fire
 * one at a time, ordered by time and then by creation. All promise continuations of a timer settle
 * before the next timer fires.
 * This clock shows the world's time. `forProcess` gives each simulated process its own clock.
 */
export class FakeClock implements Clock {
  readonly #timers = new TimerHeap();
  readonly #startMs: number;
  readonly #checks = new Set<() => void>();
  #elapsedMs = 0;
  #wallStepMs = 0;
  #seq = 0;
  #fired = 0;
  #running = false;

  constructor(options: FakeClockOptions = {}) {
    this.#startMs = options.startMs ?? SIMULATION_START_MS;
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
    throwFailureOf(this);
  }

  async #run(untilMs: number, predicate: (() => boolean) | undefined): Promise<boolean> {
    if (this.#running)
      throw new Error('FakeClock: advance and runUntil cannot run inside each other');
    this.#running = true;
    let firedNow = 0;
    try {
      await turn();
      for (;;) {
        // A crash comes first, because it may be the reason why a check fails.
        throwFailureOf(this);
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
            `FakeClock: ${MAX_AT_ONCE} timers fired at ${next.atMs} ms; time stands still`,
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

  forProcess(options: ProcessClockOptions = {}): ProcessClock {
    return new ProcessClock(this, options);
  }
}

/**
 * One process's view of the world clock. While the process is paused (SIGSTOP, a long GC), its
 * clocks keep running but its timers are held; due timers fire in order after `resume`. After
 * `kill`, no timer fires.
 */
export class ProcessClock implements Clock {
  readonly world: FakeClock;
  readonly #rate: number;
  readonly #offsetMs: number;
  readonly #bornMs: number;
  #held: (() => void)[] = [];
  #state: 'running' | 'paused' | 'killed' = 'running';

  constructor(world: FakeClock, options: ProcessClockOptions) {
    this.world = world;
    this.#rate = options.rate ?? 1;
    this.#offsetMs = options.offsetMs ?? 0;
    this.#bornMs = world.monotonicMs();
  }

  get state(): 'running' | 'paused' | 'killed' {
    return this.#state;
  }

  nowMs(): number {
    return this.readingAgo(0);
  }

  /** Returns what `nowMs` showed when the world was `agoMs` younger. Assumes: no step since then. */
  readingAgo(agoMs: number): number {
    const drift = (this.world.monotonicMs() - agoMs - this.#bornMs) * (this.#rate - 1);
    return Math.floor(this.world.nowMs() - agoMs + this.#offsetMs + drift);
  }

  /** Returns how long ago `nowMs` showed `readingMs`, in the world's time. Assumes: no step since. */
  ageOf(readingMs: number): number {
    return (this.nowMs() - readingMs) / this.#rate;
  }

  monotonicMs(): number {
    return (this.world.monotonicMs() - this.#bornMs) * this.#rate;
  }

  setTimer(delayMs: number, fire: () => void): CancelTimer {
    let done = false;
    const run = (): void => {
      if (done || this.#state === 'killed') return;
      if (this.#state === 'paused') {
        this.#held.push(run);
        return;
      }
      done = true;
      fire();
    };
    // Round up to whole milliseconds, at least one, as Node's timers do. A delay below the rounding
    // error would never elapse.
    const cancel = this.world.setTimer(Math.max(1, Math.ceil(delayMs / this.#rate)), run);
    return () => {
      done = true;
      cancel();
    };
  }

  /** Calls `check` after each step of the world, while the process runs. */
  afterEachStep(check: () => void): void {
    const stop = this.world.afterEachStep(() => {
      if (this.#state === 'running') check();
      if (this.#state === 'killed') stop();
    });
  }

  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  /**
   * Resumes the process. Each held timer fires as a separate event, in the order in which it became
   * due.
   */
  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    const held = this.#held;
    this.#held = [];
    for (const run of held) this.world.setTimer(0, run);
  }

  kill(): void {
    this.#state = 'killed';
    this.#held = [];
  }
}
