import type { ActuatorConfig, MemoryMark, NodeReading } from './types.ts';

/**
 * Minimum time over which a memory trend is measured. A shorter trend means little, because every
 * program allocates memory at startup.
 */
const MIN_TREND_SPAN_MS = 2000;

type MemoryReading = Pick<NodeReading, 'monotonicMs' | 'memoryBytes' | 'availableBytes'>;

/** Returns the baseline reading. The next decrease in available memory is measured from it. */
export function nextMemoryMark(
  mark: MemoryMark | undefined,
  { monotonicMs, availableBytes }: MemoryReading,
): MemoryMark | undefined {
  if (availableBytes === undefined) return undefined;
  const isYoung = mark !== undefined && monotonicMs - mark.atMs < MIN_TREND_SPAN_MS;
  return isYoung ? mark : { atMs: monotonicMs, availableBytes };
}

/**
 * Whether available memory is almost exhausted, or is low and falling fast enough to run out soon.
 */
export function isMemoryShort(
  mark: MemoryMark | undefined,
  { monotonicMs, memoryBytes, availableBytes }: MemoryReading,
  { leastMemoryPercent, lowMemoryPercent, aheadMs }: ActuatorConfig,
): boolean {
  if (memoryBytes === undefined || availableBytes === undefined) return false;
  const isBelow = (percent: number): boolean => availableBytes * 100 < memoryBytes * percent;
  if (isBelow(leastMemoryPercent)) return true;
  if (mark === undefined || monotonicMs - mark.atMs < MIN_TREND_SPAN_MS) return false;
  const fallBytes = mark.availableBytes - availableBytes;
  const aheadBytes = (fallBytes * aheadMs) / (monotonicMs - mark.atMs);
  return isBelow(lowMemoryPercent) && aheadBytes >= availableBytes;
}
