import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Rng } from '../../../common/ports/rng.ts';

const RETRY: BackOff = { firstMs: 5_000, longestMs: 60_000, jitter: [0.5, 1] };

/** Longest delay between calls to the operator. It takes such calls as often when all is well. */
export const LONGEST_OPERATOR_DELAY_MS = 10_000;

/**
 * Exponential back-off: the delay doubles after each failure, up to `longestMs`, and jitter reduces it
 * by up to half.
 */
export class Backoff {
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #retry: BackOff;
  #failures = 0;
  #notBeforeMs = 0;

  constructor(clock: Clock, rng: Rng, longestMs = RETRY.longestMs) {
    this.#retry = { ...RETRY, longestMs };
    this.#clock = clock;
    this.#rng = rng;
  }

  get ready(): boolean {
    return this.#failures === 0 || this.#clock.monotonicMs() >= this.#notBeforeMs;
  }

  succeeded(): void {
    this.#failures = 0;
  }

  /**
   * Returns the delay before the next attempt; `retryAfterMs` is the delay that the server asked
   * for.
   */
  failed(retryAfterMs: number | undefined): number {
    this.#failures += 1;
    const delayMs = Math.max(
      backOffMs(this.#retry, this.#failures, this.#rng.next()),
      Math.min(retryAfterMs ?? 0, RETRY.longestMs),
    );
    this.#notBeforeMs = this.#clock.monotonicMs() + delayMs;
    return delayMs;
  }
}
