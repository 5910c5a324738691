/** Cancels a timer; calling it twice or after the timer fired does nothing. */
export type CancelTimer = () => void;

/**
 * The operator's only source of time. Nothing else in the operator reads a clock or starts a timer,
 * so the whole operator can run under a simulated clock.
 */
export interface Clock {
  /**
   * Wall clock, milliseconds since the epoch; may step backwards or forwards. For timestamps people
   * read.
   */
  nowMs(): number;
  /** Monotonic milliseconds from an arbitrary origin. For durations, deadlines and leases. */
  monotonicMs(): number;
  /**
   * Calls `fire` once after at least `delayMs`. Any delay is allowed: the adapter splits delays
   * that exceed Node's limit (2^31-1 ms).
   */
  setTimer(delayMs: number, fire: () => void): CancelTimer;
}

/** Resolves after `delayMs` of the clock; rejects with the signal's reason when aborted first. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason as Error);
      return;
    }
    const onAbort = (): void => {
      cancel();
      reject(signal?.reason as Error);
    };
    const cancel = clock.setTimer(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Returns the result of `work`, or undefined if it takes longer than `waitMs`. The work goes on. */
export function within<T>(clock: Clock, waitMs: number, work: Promise<T>): Promise<T | undefined> {
  const late = Promise.withResolvers<undefined>();
  const cancel = clock.setTimer(waitMs, () => late.resolve(undefined));
  return Promise.race([work, late.promise]).finally(cancel);
}

/**
 * Calls `act` every `intervalMs`. Returns a function that stops it, which `act` itself may call.
 */
export function repeat(clock: Clock, intervalMs: number, act: () => void): CancelTimer {
  let cancel: CancelTimer = () => undefined;
  const plan = (): void => {
    cancel = clock.setTimer(intervalMs, () => {
      plan();
      act();
    });
  };
  plan();
  return () => cancel();
}
