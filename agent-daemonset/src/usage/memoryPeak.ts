import type { MemoryCounters } from './memoryCounters.ts';

/** The kernel's count of a Pod's highest memory usage, and the part of it that was cache. */
export interface MemoryPeak {
  readonly countedBytes: number;
  /** The most cache that the Pod has had since the count last rose. */
  readonly cacheBytes: number;
}

/**
 * Follows a Pod's peak from one reading to the next. Returns undefined if the kernel counts none.
 *
 * The kernel's count misses no peak, however short, but it includes the page cache: for a Pod that
 * reads large files it is the Pod's limit. The kernel does not record how much of a peak was cache,
 * so the readings must tell. Take a Pod that holds 20 MiB:
 *
 * | it then                             | counted | cache | peak held        |
 * |-------------------------------------|---------|-------|------------------|
 * | takes 130 MiB more for a moment     | 150     | 0     | 150              |
 * | or reads a file of 380 MiB          | 400     | 380   | 20               |
 * | and deletes that file               | 400     | 380   | 20               |
 * | and takes 480 MiB more for a moment | 500     | 0     | 500              |
 *
 * Cache that no reading saw counts as needed, since a peak that is too low gets a Pod killed.
 * Does not: see a peak that stays below an earlier count of cache. Only samples find that one.
 */
export function nextMemoryPeak(
  before: MemoryPeak | undefined,
  counters: MemoryCounters | undefined,
): MemoryPeak | undefined {
  if (counters?.peakBytes === undefined) return undefined;
  const earlierBytes = before?.countedBytes === counters.peakBytes ? before.cacheBytes : 0;
  return {
    countedBytes: counters.peakBytes,
    cacheBytes: Math.max(earlierBytes, counters.cacheBytes),
  };
}

/**
 * The most memory that the Pod has held in its life. Active cache is left to the samples, which are
 * forgotten after a week: here, a file that was read twice would count for as long as the Pod runs.
 */
export const peakHeldOf = ({ countedBytes, cacheBytes }: MemoryPeak): number =>
  Math.max(0, countedBytes - cacheBytes);
