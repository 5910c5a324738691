import { type BackOff, backOffMs } from '../../common/model/backOff.ts';
/** The client's clock; tests pass their own. */
export interface ClientClock {
  /** Calls `fire` once after `delayMs`; the returned function cancels it. */
  setTimer(delayMs: number, fire: () => void): () => void;
}

export const machineClock: ClientClock = {
  setTimer(delayMs, fire) {
    const timer = setTimeout(fire, delayMs);
    return () => clearTimeout(timer);
  },
};

/** Resolves after `delayMs`, or immediately when the signal aborts. */
export function pause(clock: ClientClock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const over = (): void => {
      cancel();
      signal.removeEventListener('abort', over);
      resolve();
    };
    const cancel = clock.setTimer(delayMs, over);
    signal.addEventListener('abort', over);
  });
}

/**
 * Exponential back-off with jitter (50 to 100 % of each delay), so that clients do not all
 * reconnect at the same time.
 */
export class Backoff {
  readonly #rule: BackOff;
  readonly #random: () => number;
  #failures = 0;

  constructor(firstMs: number, longestMs: number, random: () => number) {
    this.#rule = { firstMs, longestMs, jitter: [0.5, 1] };
    this.#random = random;
  }

  reset(): void {
    this.#failures = 0;
  }

  nextMs(): number {
    this.#failures += 1;
    return backOffMs(this.#rule, this.#failures, this.#random());
  }
}
