import type { Clock } from '../../../../common/ports/clock.ts';
import { type CapacityHold, holdKey } from '../../capacity/capacityHold.ts';
import type { HomeState } from './claims.ts';

/** How long room is held once it is free. */
const HOLD_MS = 10_000;

/**
 * Room that is held for a task without any eviction: after offers were rescinded, or while other
 * tasks terminate. These holds exist only in memory; a new leader decides them again.
 */
export class TransientHolds {
  readonly #clock: Clock;
  readonly #kept = new Map<string, { readonly hold: CapacityHold; untilMs: number }>();
  /** The holds of any kind, by `holdKey`, whose instance must wait for its quota. */
  premature: ReadonlySet<string> = new Set();
  /** Results of the last pass for the rooms beside volumes, by `holdKey`. */
  homeStates: ReadonlyMap<string, HomeState> = new Map();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The hold lasts until `noteFree` is called for it, and a few seconds more. */
  add(hold: CapacityHold): void {
    this.#kept.set(holdKey(hold), { hold, untilMs: Number.POSITIVE_INFINITY });
  }

  /** Notes that the room of a hold no longer waits for any task to end. */
  noteFree(hold: CapacityHold): void {
    const kept = this.#kept.get(holdKey(hold));
    if (kept) kept.untilMs = Math.min(kept.untilMs, this.#clock.monotonicMs() + HOLD_MS);
  }

  /** Forgets the results of the last pass, which must not apply to an instance's next hold. */
  forgetChecks(): void {
    this.premature = new Set();
    this.homeStates = new Map();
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
