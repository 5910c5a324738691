import type { Clock } from '../../../common/ports/clock.ts';

const TURN_MS = 4;
/** Other work may take twice as long as the budget. Beyond that the budget grows, up to this. */
const MAX_TURN_MS = 24;

/**
 * The time that all queues and sliced walks together may take in one turn of the event loop. Watch
 * events, requests and allocation cycles wait for at most that time and one step.
 *
 * Guarantees: workers resume in the order in which they began to wait, so none starves.
 */
export class TurnBudget {
  readonly #clock: Clock;
  /** Each queue or walk has at most one entry. */
  readonly #waiting: (() => void)[] = [];
  /** Undefined until somebody works in this turn. */
  #endMs: number | undefined;
  /** When the first worker of this turn had to stop. */
  #stoppedMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns whether the caller may take a step now. If not, it must call `wait`. */
  hasTime(): boolean {
    return (this.#endMs !== undefined || this.#waiting.length === 0) && this.#claim();
  }

  /** Calls `resume` in a later turn that has time left. */
  wait(resume: () => void): void {
    this.#stoppedMs ??= this.#clock.monotonicMs();
    this.#waiting.push(resume);
    this.#planResume();
  }

  /** Each worker has a timer, because promises run between timers, and their time must count. */
  #planResume(): void {
    this.#clock.setTimer(0, () => {
      if (this.#claim()) this.#waiting.shift()?.();
      else this.#planResume();
    });
  }

  #claim(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (this.#endMs !== undefined) return nowMs < this.#endMs;
    const waitedMs = this.#waiting.length === 0 ? 0 : nowMs - (this.#stoppedMs ?? nowMs);
    this.#endMs = nowMs + Math.min(Math.max(TURN_MS, waitedMs / 2), MAX_TURN_MS);
    this.#stoppedMs = undefined;
    this.#clock.setTimer(0, () => {
      this.#endMs = undefined;
    });
    return true;
  }
}

const budgets = new WeakMap<Clock, TurnBudget>();

/** A process has one clock, and so one budget. */
export function turnBudgetOf(clock: Clock): TurnBudget {
  const budget = budgets.get(clock) ?? new TurnBudget(clock);
  budgets.set(clock, budget);
  return budget;
}
