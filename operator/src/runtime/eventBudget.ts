import type { Clock } from '../../../common/ports/clock.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';

const BURST = 25;
const REFILL_MS = 5 * 60_000;
const MAX_SUBJECTS = 4_096;

/**
 * Limits the number of different events per subject: a burst of 25, then one every five minutes.
 * Source: client-go `EventSourceObjectSpamFilter`.
 */
export class EventBudget {
  readonly #clock: Clock;
  /** A subject is forgotten when its budget is full again. */
  readonly #spent: ExpiringCache<{ readonly tokens: number; readonly atMs: number }>;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#spent = new ExpiringCache(clock, MAX_SUBJECTS);
  }

  /** False when the budget of this subject is exhausted. */
  spend(subject: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const held = this.#spent.get(subject) ?? { tokens: BURST, atMs: nowMs };
    const tokens = Math.min(BURST, held.tokens + (nowMs - held.atMs) / REFILL_MS);
    const left = tokens >= 1 ? tokens - 1 : tokens;
    this.#spent.set(subject, { tokens: left, atMs: nowMs }, (BURST - left) * REFILL_MS);
    return tokens >= 1;
  }
}
