import type { Lender, LenderOptions } from './policies.ts';
import type { Trace } from './readTrace.ts';

export interface Outcome {
  readonly intervals: number;
  /**
   * Lent CPU that the owners did not need, as a percentage of all the CPU that they left unused.
   */
  readonly reclaimedPercent: number;
  /** Intervals in which the owners needed CPU that was lent. */
  readonly violations: number;
  readonly violationPercent: number;
  /** Largest CPU shortfall of the owners in any interval. */
  readonly worstMillis: number;
}

/**
 * Maximum gap between intervals, in steps. A longer gap means that the agent was not running, so
 * the loan has expired.
 */
const MAX_GAP = 3;

/** The median time between two intervals. */
export function stepOf({ intervals }: Trace): number {
  const steps = intervals.slice(1).map(({ atMs }, index) => atMs - (intervals[index]?.atMs ?? 0));
  return steps.toSorted((left, right) => left - right)[Math.floor(steps.length / 2)] ?? 0;
}

/**
 * Calls `lender` with each interval, and compares the loan with the owners' usage in the next
 * interval.
 */
export function replay(
  { intervals }: Trace,
  { capacityMillis, stepMs }: LenderOptions,
  lender: Lender,
): Outcome {
  let unused = 0;
  let reclaimed = 0;
  let violations = 0;
  let worstMillis = 0;
  let lent = 0;
  let beforeMs = Number.NEGATIVE_INFINITY;
  for (const interval of intervals) {
    if (interval.atMs - beforeMs > MAX_GAP * stepMs) lent = 0;
    const use = interval.pods.reduce((sum, pod) => sum + pod.cpuMillis, 0);
    const free = Math.max(0, capacityMillis - use);
    unused += free;
    reclaimed += Math.min(lent, free);
    if (lent > 0 && use > capacityMillis - lent) {
      violations += 1;
      worstMillis = Math.max(worstMillis, use - capacityMillis + lent);
    }
    lent = lender(interval);
    beforeMs = interval.atMs;
  }
  return {
    intervals: intervals.length,
    reclaimedPercent: unused === 0 ? 0 : (100 * reclaimed) / unused,
    violations,
    violationPercent: (100 * violations) / intervals.length,
    worstMillis: Math.round(worstMillis),
  };
}
