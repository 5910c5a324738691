import type { Clock } from '../ports/clock.ts';

/**
 * `SLOW_MS` is how long more than `bufferBytes` may remain unread. `BURST_FACTOR` is the factor by
 * which a burst may exceed `bufferBytes`.
 */
const SLOW_MS = 10_000;
const BURST_FACTOR = 8;

/**
 * Distinguishes a slow reader from a reader that has stopped reading.
 *
 * All offers of a large cluster arrive together, so a burst may exceed `bufferBytes` by a factor of
 * eight. A reader that has more than `bufferBytes` unread for ten seconds is too slow.
 * Call it after every write, with the number of unread bytes.
 */
export function createReaderBound(clock: Clock, bufferBytes: number): ReaderBound {
  /**
   * When the reader fell behind. Undefined while the reader keeps up, so that idle time before a
   * burst does not count as slow time.
   */
  let slowSinceMs: number | undefined;
  return {
    isTooSlow(unreadBytes) {
      const nowMs = clock.monotonicMs();
      slowSinceMs = unreadBytes <= bufferBytes ? undefined : (slowSinceMs ?? nowMs);
      const slowMs = nowMs - (slowSinceMs ?? nowMs);
      return slowMs > SLOW_MS || unreadBytes > bufferBytes * BURST_FACTOR;
    },
  };
}

export interface ReaderBound {
  isTooSlow(unreadBytes: number): boolean;
}
