import type { Clock } from '../../../../common/ports/clock.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';

/** How long room is held once it is free. */
const HOLD_MS = 10_000;

/**
 * Room that is held for a task without any eviction: after offers were rescinded, or while other
 * tasks terminate. These holds exist only in memory; a new leader decides them again.
 */
export class TransientHolds {
  readonly #clock: Clock;
  readonly #kept = new Map<string, { readonly hold: CapacityHold; readonly untilMs: number }>();
  /** The holds of any kind, by `holdKey`, whose instance must wait for its quota. */
  premature: ReadonlySet<string> = new Set();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `waitMs` is the time until the room is expected to be free. */
  add(hold: CapacityHold, waitMs: number): void {
    this.#kept.set(holdKey(hold), { hold, untilMs: this.#clock.monotonicMs() + waitMs + HOLD_MS });
  }

  delete(hold: CapacityHold): void {
    this.#kept.delete(holdKey(hold));
  }

  list(): readonly CapacityHold[] {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { untilMs }] of this.#kept) if (untilMs <= nowMs) this.#kept.delete(key);
    return Array.from(this.#kept.values(), ({ hold }) => hold);
  }
}
