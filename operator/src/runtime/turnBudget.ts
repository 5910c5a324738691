import type { Clock } from '../../../common/ports/clock.ts';

const TURN_MS = 4;
/** Under overload the budget grows to half of the time since the last one ended, up to this. */
const MAX_TURN_MS = 100;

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
  /** False until somebody works in this turn. */
  #isOpen = false;
  #endMs = 0;
  /** Each worker's part of the budget, and the end of the present worker's part. */
  #partMs = TURN_MS;
  #partEndMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns whether the caller may take a step now. If not, it must call `wait`. */
  hasTime(): boolean {
    if (this.#waiting.length === 0) return this.#leftMs() > 0;
    return this.#isOpen && this.#clock.monotonicMs() < this.#partEndMs;
  }

  /** Calls `resume` in a later turn that has time left. */
  wait(resume: () => void): void {
    // Idle time is no waiting time.
    if (!this.#isOpen && this.#waiting.length === 0) this.#endMs = this.#clock.monotonicMs();
    this.#waiting.push(resume);
    this.#planResume();
  }

  /** Each worker has a timer, because promises run between timers, and their time must count. */
  #planResume(): void {
    this.#clock.setTimer(0, () => {
      const leftMs = this.#leftMs();
      if (leftMs <= 0) return this.#planResume();
      this.#partEndMs = this.#clock.monotonicMs() + Math.min(leftMs, this.#partMs);
      this.#waiting.shift()?.();
    });
  }

  /** The first call in a turn starts its budget. */
  #leftMs(): number {
    const nowMs = this.#clock.monotonicMs();
    if (!this.#isOpen) {
      const waitedMs = this.#waiting.length === 0 ? 0 : nowMs - this.#endMs;
      this.#endMs = nowMs + Math.min(Math.max(TURN_MS, waitedMs / 2), MAX_TURN_MS);
      this.#partMs = Math.max(TURN_MS, (this.#endMs - nowMs) / (this.#waiting.length || 1));
      this.#isOpen = true;
      this.#clock.setTimer(0, () => {
        this.#isOpen = false;
      });
    }
    return this.#endMs - nowMs;
  }
}

const budgets = new WeakMap<Clock, TurnBudget>();

/** A process has one clock, and so one budget. */
export function turnBudgetOf(clock: Clock): TurnBudget {
  const budget = budgets.get(clock) ?? new TurnBudget(clock);
  budgets.set(clock, budget);
  return budget;
}
