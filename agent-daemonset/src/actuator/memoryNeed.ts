import type { ActuatorConfig, MemoryMark, NodeReading } from './types.ts';

/**
 * Minimum time over which a memory trend is measured. A shorter trend means little, because every
 * program allocates memory at startup.
 */
const MIN_TREND_SPAN_MS = 2000;

/**
 * With less memory left than this, the kubelet reports MemoryPressure and evicts Pods itself. On a
 * small node it is more than any percentage.
 * Source: the kubelet's default for `evictionHard`, `memory.available`.
 */
const KUBELET_THRESHOLD_BYTES = 100 * 2 ** 20;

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
 * Whether the memory that Pods can still have is almost down to the kubelet's threshold, or is low
 * and falling fast enough to reach it soon.
 */
export function isMemoryShort(
  mark: MemoryMark | undefined,
  { monotonicMs, memoryBytes, availableBytes }: MemoryReading,
  { leastMemoryPercent, lowMemoryPercent, aheadMs }: ActuatorConfig,
): boolean {
  if (memoryBytes === undefined || availableBytes === undefined) return false;
  const spareBytes = availableBytes - KUBELET_THRESHOLD_BYTES;
  if (spareBytes * 100 < memoryBytes * leastMemoryPercent) return true;
  if (mark === undefined || monotonicMs - mark.atMs < MIN_TREND_SPAN_MS) return false;
  const fallBytes = mark.availableBytes - availableBytes;
  const aheadBytes = (fallBytes * aheadMs) / (monotonicMs - mark.atMs);
  return availableBytes * 100 < memoryBytes * lowMemoryPercent && aheadBytes >= spareBytes;
}
