import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Clock } from '../../../common/ports/clock.ts';

const BURST = 25;
const REFILL_MS = 5 * 60_000;
const MAX_SUBJECTS = 4_096;

/**
 * Limits the number of different events per subject: a burst of 25, then one every five minutes.
 * Source: client-go `EventSourceObjectSpamFilter`.
 */
export class EventBudget {
  readonly #clock: Clock;
  readonly #spent = new BoundedMap<string, { tokens: number; atMs: number }>(MAX_SUBJECTS);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** False when the budget of this subject is exhausted. */
  spend(subject: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const held = this.#spent.get(subject) ?? { tokens: BURST, atMs: nowMs };
    const tokens = Math.min(BURST, held.tokens + (nowMs - held.atMs) / REFILL_MS);
    this.#spent.set(subject, { tokens: tokens >= 1 ? tokens - 1 : tokens, atMs: nowMs });
    return tokens >= 1;
  }
}
