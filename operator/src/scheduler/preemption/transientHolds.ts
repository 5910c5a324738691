import type { Clock } from '../../../../common/ports/clock.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';

const HOLD_MS = 10_000;

/**
 * Capacity held for a task after offers were rescinded for it: for seconds, and in memory only.
 * Capacity freed by victims is recorded in the status of the preempting job instead.
 */
export class TransientHolds {
  readonly #clock: Clock;
  #kept: readonly { readonly hold: CapacityHold; readonly untilMs: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(hold: CapacityHold): void {
    this.#kept = [...this.#kept, { hold, untilMs: this.#clock.monotonicMs() + HOLD_MS }];
  }

  list(): readonly CapacityHold[] {
    const nowMs = this.#clock.monotonicMs();
    this.#kept = this.#kept.filter((entry) => entry.untilMs > nowMs);
    return this.#kept.map((entry) => entry.hold);
  }
}
