import type { Lender, LenderOptions } from './policies.ts';
import type { Trace } from './readTrace.ts';

export interface Outcome {
  readonly intervals: number;
  /** Lent CPU that the owners did not use, in percent of all CPU that they did not use. */
  readonly reclaimedPercent: number;
  /** Intervals in which the owners needed CPU that was lent. */
  readonly violations: number;
  readonly violationPercent: number;
  /** The most CPU that they lacked. */
  readonly worstMillis: number;
}

/** After a gap of more steps the loan has expired: the agent did not run. */
const MAX_GAP = 3;

/** The median time between two intervals. */
export function stepOf({ intervals }: Trace): number {
  const steps = intervals.slice(1).map(({ atMs }, index) => atMs - (intervals[index]?.atMs ?? 0));
  return steps.toSorted((left, right) => left - right)[Math.floor(steps.length / 2)] ?? 0;
}

/** Calls `lend` with each interval, and compares the loan with the use of the owners in the next one. */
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
