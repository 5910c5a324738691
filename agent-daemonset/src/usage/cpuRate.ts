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
 * Returns the CPU usage between two readings, in millicores. Returns undefined if there is no
 * earlier reading, if the readings are too close together, or if the counter decreased because the
 * cgroup was recreated. The result is capped at `capacityMillis`, if known, because clock errors
 * can produce larger values.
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
