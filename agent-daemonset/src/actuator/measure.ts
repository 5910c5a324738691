import { cpuMillisBetween } from '../usage/cpuRate.ts';
import type { Borrowers, NodeReading, PodReading } from './types.ts';

export interface Owner {
  readonly uid: string;
  readonly requestMillis: number;
  readonly usedMillis: number;
  /**
   * Share of the time that the Pod waited for a CPU. Undefined at the first reading, and while the
   * Pod is throttled by its own limit.
   */
  readonly waitPermille: number | undefined;
}

/** CPU usage and wait times between two readings. */
export interface Interval {
  readonly owners: readonly Owner[];
  readonly borrowedMillis: number;
}

/** Computes the interval between two readings. Returns undefined if they are too close together. */
export function measure(
  before: NodeReading | undefined,
  after: NodeReading,
  borrowers: Borrowers,
): Interval | undefined {
  if (before === undefined || after.monotonicMs - before.monotonicMs < 100) return undefined;
  const spanMs = after.monotonicMs - before.monotonicMs;
  const earlier = new Map(before.pods.map((pod) => [pod.uid, pod]));
  const used = (was: number | undefined, is: number | undefined): number | undefined =>
    was === undefined || is === undefined
      ? undefined
      : cpuMillisBetween(
          { usageUsec: was, monotonicMs: before.monotonicMs },
          { usageUsec: is, monotonicMs: after.monotonicMs },
          after.capacityMillis,
        );
  const owners: Owner[] = [];
  let borrowedMillis = 0;
  for (const pod of after.pods) {
    const usedMillis = used(earlier.get(pod.uid)?.cpuUsec, pod.cpuUsec) ?? 0;
    if (isBorrower(pod, borrowers)) borrowedMillis += usedMillis;
    else if (pod.qos !== 'besteffort') {
      const waitPermille = waitOf(earlier.get(pod.uid), pod, spanMs);
      owners.push({
        uid: pod.uid,
        requestMillis: pod.requestMillis ?? 0,
        usedMillis,
        waitPermille,
      });
    }
  }
  return { owners, borrowedMillis };
}

/** A Pod that is not BestEffort is never a borrower, even if the operator lists it. */
export function isBorrower(pod: PodReading, borrowers: Borrowers): boolean {
  return pod.qos === 'besteffort' && (borrowers.has(pod.uid) || pod.limit?.kind === 'ours');
}

function waitOf(was: PodReading | undefined, is: PodReading, spanMs: number): number | undefined {
  if (was?.waitUsec === undefined || is.waitUsec === undefined) return undefined;
  // Since Linux 5.7 PSI also counts the time in which a Pod is throttled by its own limit.
  if (is.timesThrottled > was.timesThrottled) return undefined;
  return Math.max(0, Math.round((is.waitUsec - was.waitUsec) / spanMs));
}
