/** A reading of a CPU time counter at a monotonic time. */
export interface CpuReading {
  readonly usageUsec: number;
  readonly monotonicMs: number;
}

/**
 * Minimum time between readings. Over a shorter time, counter granularity (10 ms for the node)
 * would distort the result.
 */
const MIN_SPAN_MS = 100;

/**
 * CPU usage between two readings in thousandths of a CPU. Undefined without an earlier reading, for
 * too short a span, and when the counter went backwards (the cgroup was created again). Never above
 * `capacityMillis`, when that is known, since clock errors can cause larger jumps.
 */
export function cpuMillisBetween(
  earlier: CpuReading | undefined,
  later: CpuReading | undefined,
  capacityMillis: number,
): number | undefined {
  if (earlier === undefined || later === undefined) return undefined;
  const spanMs = later.monotonicMs - earlier.monotonicMs;
  const usedUsec = later.usageUsec - earlier.usageUsec;
  if (spanMs < MIN_SPAN_MS || usedUsec < 0) return undefined;
  const millis = Math.round(usedUsec / spanMs);
  return capacityMillis > 0 ? Math.min(millis, capacityMillis) : millis;
}
