import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { queuedKindOf } from '../../../../common/schema/queuedKinds.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { maxRunSecondsOf } from '../decideRunSeconds.ts';
import { createdMsOf, type GuestPod } from '../rules/members.ts';
import { deadlineOf, maxAheadMs } from './decideDeadline.ts';

/** What a Job says about the run time of its Pods. */
export interface JobLimits {
  readonly deadline: ReturnType<typeof deadlineOf>;
  /** Kueue's limit. */
  readonly maxRunSeconds: number | undefined;
  /** The number of Pods that the Job runs at a time. */
  readonly pods: number;
}

export function jobLimitsOf(job: OwnerObject): JobLimits | undefined {
  const { parallelism = 1, completions = parallelism } = job.spec ?? {};
  const [deadline, maxRunSeconds] = [deadlineOf(job), maxRunSecondsOf(job) || undefined];
  const pods = Math.min(parallelism, completions);
  return (deadline ?? maxRunSeconds) ? { deadline, maxRunSeconds, pods } : undefined;
}

interface Facts {
  /** The live Pods of a PodSet. */
  readonly pods: readonly GuestPod[];
  readonly limitsOf: (pod: GuestPod) => JobLimits | undefined;
  /** True if Mezzo enforces Kueue's limit in the namespace. */
  readonly hasQueues: boolean;
  /** The number of Pods that start together. */
  readonly minCount: number;
  readonly nowMs: number;
}

/** Returns `Workload.deadlineMs` of Pods that end by themselves. The first limit of each Pod counts. */
export function decideLastEnd(facts: Facts): (startMs: number) => number {
  const { pods, limitsOf, hasQueues, minCount, nowMs } = facts;
  const waiting = pods.filter(({ guest }) => guest.isWaiting);
  const sinceMs = waiting.reduce((first, pod) => Math.min(first, createdMsOf(pod)), nowMs);
  const byDeadline = (pod: GuestPod, job: JobLimits | undefined, startMs: number): number => {
    if (job?.deadline === undefined) return Infinity;
    const { ownMs, endMs } = job.deadline;
    // A Job that was resumed since it was read has a new start, and new Pods.
    if (waiting.length === 0) return Math.max(endMs, createdMsOf(pod) + ownMs);
    // While one Pod waits, the deadline moves whenever no other runs.
    const startsWhole =
      waiting.length === pods.length && Math.max(job.pods, pods.length) <= minCount;
    return startsWhole ? Math.max(endMs, startMs + ownMs + maxAheadMs(nowMs - sinceMs)) : Infinity;
  };
  const jobs = pods.map(limitsOf);
  return (startMs) =>
    pods.reduce((last, pod, at) => {
      const ofQueue = (hasQueues && queueLimitOf(pod, jobs[at])) || Infinity;
      const runMs = 1000 * Math.min(pod.spec.activeDeadlineSeconds ?? Infinity, ofQueue);
      const ownEndMs = (timeOf(pod.status?.startTime) ?? startMs) + runMs;
      return Math.max(last, Math.min(ownEndMs, byDeadline(pod, jobs[at], startMs)));
    }, 0);
}

/** Follows `RunLimits`: the topmost limit applies, and that of a Pod only if Kueue knows no such owner. */
const queueLimitOf = (pod: GuestPod, job: JobLimits | undefined): number | undefined =>
  queuedKindOf(controllerOf(pod))
    ? (pod.guest.reading?.maxRunSeconds ?? job?.maxRunSeconds)
    : maxRunSecondsOf(pod);
