import type { CancelTimer } from '../../../common/ports/clock.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

interface CyclePacerOptions extends Pick<SchedulingOptions, 'clock' | 'batchMs' | 'sliceMs'> {
  /** Returns the steps of a cycle; undefined while no cycle may run. */
  readonly begin: (startedMs: number) => Generator<void, void> | undefined;
  /** Called after each cycle with the time that the cycle spent working. */
  readonly onDone: (busyMs: number) => void;
  /** Returns the time until a cycle must run even if none is requested. */
  readonly untilNextMs: () => number;
}

/** Minimum delay before a cycle, so that simultaneous changes share one cycle. */
const MIN_BATCH_MS = 1;

/**
 * Decides when cycles run, and runs them in slices, so that other work gets at least half of the
 * time.
 */
export class CyclePacer {
  readonly #options: CyclePacerOptions;
  /** The cycle under way. */
  #steps: Generator<void, void> | undefined;
  #busyMs = 0;
  /** True if a change arrived during the current cycle, so the cycle may have missed it. */
  #needsRerun = false;
  #batch: CancelTimer | undefined;
  #fallbackTimer: CancelTimer | undefined;
  #running = false;
  #hasCycled = false;
  #restUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: CyclePacerOptions) {
    this.#options = options;
  }

  /** True once a cycle has run to its end. */
  get hasCycled(): boolean {
    return this.#hasCycled;
  }

  start(): void {
    this.#running = true;
    this.trigger();
  }

  stop(): void {
    this.#running = false;
    this.#batch?.();
    this.#fallbackTimer?.();
  }

  /** Requests a cycle, which runs within `batchMs` unless the operator is busy. */
  trigger(): void {
    if (!this.#running) return;
    if (this.#steps !== undefined) this.#needsRerun = true;
    if (this.#batch !== undefined || this.#steps !== undefined) return;
    const { clock } = this.#options;
    const delayMs = Math.max(MIN_BATCH_MS, this.#restUntilMs - clock.monotonicMs());
    this.#batch = clock.setTimer(delayMs, () => this.#run());
  }

  #run(): void {
    this.#batch = undefined;
    this.#busyMs = 0;
    this.#needsRerun = false;
    const startedMs = this.#options.clock.monotonicMs();
    this.#steps = this.#options.begin(startedMs);
    this.#slice(startedMs);
  }

  /** Runs one slice of the cycle, then yields to the event loop. */
  #slice(startedMs: number): void {
    const { clock, sliceMs, batchMs, onDone, untilNextMs } = this.#options;
    const fromMs = clock.monotonicMs();
    let isDone = this.#steps === undefined;
    let nowMs = fromMs;
    while (!isDone && (nowMs === fromMs || nowMs - fromMs < sliceMs)) {
      isDone = this.#steps?.next().done !== false;
      nowMs = clock.monotonicMs();
      if (sliceMs === 0) break;
    }
    this.#busyMs += nowMs - fromMs;
    if (!isDone) {
      this.#batch = clock.setTimer(0, () => this.#slice(startedMs));
      return;
    }
    this.#batch = undefined;
    if (this.#steps !== undefined) onDone(this.#busyMs);
    this.#hasCycled ||= this.#steps !== undefined;
    this.#steps = undefined;
    // Half of the time is left for other work, including what it has had between the slices.
    this.#restUntilMs = startedMs + Math.max(batchMs, 2 * this.#busyMs);
    this.#fallbackTimer?.();
    this.#fallbackTimer = clock.setTimer(untilNextMs(), () => this.trigger());
    if (this.#needsRerun) this.trigger();
  }
}
