import type { CancelTimer, Clock } from '../../common/ports/clock.ts';
import { SimulatedClock } from '../../sandbox/clock/simulatedClock.ts';
import { throwFailureOf } from './failures/runFailure.ts';

/** Where simulated time starts by default: 2026-01-01T00:00:00Z, a Thursday. */
export const SIMULATION_START_MS = Date.UTC(2026, 0, 1);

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
 * The world's time in a test. It throws the run's first failure after the step that recorded it.
 * `forProcess` gives each simulated process its own clock.
 */
export class FakeClock extends SimulatedClock {
  constructor(options: FakeClockOptions = {}) {
    super(options.startMs ?? SIMULATION_START_MS);
    // A crash comes first, because it may be the reason why a check fails.
    this.afterEachStep(() => throwFailureOf(this));
  }

  override async settle(): Promise<void> {
    await super.settle();
    throwFailureOf(this);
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
