/**
 * Bounds how often two roles evict each other. Ranks end the evictions only while the demand stays
 * the same (design/evictions.md), and each short job that arrives or ends changes the shares.
 * So a large Pod and a queue of short jobs could take one node from each other for ever.
 *
 * A workload is in a *contest* once it has lost a Pod to a fair share, and has reclaimed since. Its
 * reclaim may be for a guarantee, because an eviction can shift a guarantee from one pool to
 * another. The Pods that it has by then are safe from fair shares for as long as the contest had
 * lasted when they started. Each round so takes as long as all earlier rounds together.
 *
 * Example: a Pod is evicted at 9:00, and reclaims its node at 9:10. It is safe until 9:20. If it
 * loses the node again and returns at 9:30, it is safe until 10:00.
 */

import { parseTime } from '../../../common/model/timestamps.ts';

/** No Pod is safe for longer, because the other role waits meanwhile. */
export const MAX_SAFE_MS = 4 * 3_600_000;

/** The parts of a workload's status that show a contest. */
export interface ContestRecords {
  readonly preempted?: readonly Loss[] | undefined;
  readonly preemptions?: readonly Reclaim[] | undefined;
}

interface Loss {
  readonly rule: string;
  readonly at: string;
  readonly contestSince?: string | undefined;
}

interface Reclaim {
  readonly rule: string;
  readonly phase: string;
  readonly startedAt: string;
  readonly finishedAt?: string | undefined;
}

export interface Contest {
  readonly sinceMs: number;
  /** When the workload last got room by reclaim. Infinity while that preemption is open. */
  readonly reclaimedMs: number;
  /** When the contest is over, unless the workload loses another Pod. */
  readonly endsMs: number;
}

export const isForFairShare = ({ rule }: Loss): boolean => rule === 'ReclaimFairShare';

const hasReclaimed = ({ rule, phase }: Reclaim): boolean =>
  rule.startsWith('Reclaim') && phase !== 'Abandoned';

/** Returns a workload's latest contest, which may be over. */
export function contestIn({ preempted, preemptions }: ContestRecords): Contest | undefined {
  const loss = preempted?.findLast(isForFairShare);
  if (loss === undefined) return undefined;
  const last = preemptions?.findLast(hasReclaimed);
  const since = loss.contestSince ?? (last && last.startedAt >= loss.at ? loss.at : undefined);
  if (since === undefined) return undefined;
  return {
    sinceMs: parseTime(since),
    reclaimedMs: last ? endOf(last) : Number.NEGATIVE_INFINITY,
    endsMs: parseTime(loss.at) + 2 * MAX_SAFE_MS,
  };
}

/** A stored time is cut to whole seconds. */
const endOf = ({ finishedAt }: Reclaim): number =>
  finishedAt === undefined ? Number.POSITIVE_INFINITY : parseTime(finishedAt) + 1000;

/** Returns for how long a Pod that starts at this time is safe. A later Pod may be borrowed, and is not. */
export const safeForMs = ({ sinceMs, reclaimedMs, endsMs }: Contest, startMs: number): number =>
  startMs > reclaimedMs || startMs >= endsMs
    ? 0
    : Math.max(0, Math.min(MAX_SAFE_MS, startMs - sinceMs));
