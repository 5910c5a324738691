/**
 * Exponential back-off rule: the delay doubles after each consecutive failure, up to `longestMs`.
 */
export interface BackOff {
  readonly firstMs: number;
  readonly longestMs: number;
  /**
   * Range of a random factor, so that clients that failed together do not retry together. Defaults
   * to no jitter.
   */
  readonly jitter?: readonly [least: number, most: number];
}

/**
 * Cap on the exponent: high enough to reach any maximum delay, but low enough to keep the product
 * exact.
 */
const MAX_DOUBLINGS = 40;

/**
 * Returns the delay after consecutive failures in whole milliseconds: 0 without failures, and at
 * most `longestMs`. `fraction` is a new random number in [0, 1) for each delay.
 */
export function backOffMs(
  { firstMs, longestMs, jitter: [least, most] = [1, 1] }: BackOff,
  failures: number,
  fraction = 0,
): number {
  if (failures <= 0) return 0;
  const doubledMs = firstMs * 2 ** Math.min(failures - 1, MAX_DOUBLINGS);
  const factor = least + (most - least) * fraction;
  return Math.min(Math.ceil(Math.min(doubledMs, longestMs) * factor), longestMs);
}
