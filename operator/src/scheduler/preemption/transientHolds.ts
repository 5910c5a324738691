import type { Clock } from '../../../../common/ports/clock.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';

const HOLD_MS = 10_000;

/**
 * Capacity that is held for a task after offers were rescinded to make room for it. These holds
 * last only seconds and exist only in memory. Capacity freed by victims is instead recorded in the
 * preempting job's status.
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
