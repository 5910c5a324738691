import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { queuedKindOf } from '../../../../common/schema/queuedKinds.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { maxRunSecondsOf } from '../decideRunSeconds.ts';
import { createdMsOf, type GuestPod } from '../rules/members.ts';
import { deadlineOf, maxAheadMs } from './decideDeadline.ts';

/** What a Job says about the run time of its Pods. */
export interface JobLimits {
  /** `ownMs` is the duration that its author wrote, and `endMs` the end unless Mezzo extends it. */
  readonly deadline: ReturnType<typeof deadlineOf>;
  /** Kueue's limit. */
  readonly maxRunSeconds: number | undefined;
  /** The number of Pods that the Job runs at a time. */
  readonly pods: number;
}

export function jobLimitsOf(job: OwnerObject): JobLimits | undefined {
  const { parallelism = 1, completions = parallelism } = job.spec ?? {};
  const deadline = deadlineOf(job);
  const maxRunSeconds = maxRunSecondsOf(job) || undefined;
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

/**
 * Returns a function that says by when all Pods of a PodSet will have ended, if the waiting ones
 * start at `startMs`. That is `Workload.deadlineMs`. A Pod ends at the earliest of three limits:
 * its own `activeDeadlineSeconds`, Kueue's limit on run time, and the deadline of its Job. The
 * result is `Infinity` if some Pod has none.
 */
export function decideLastEnd(facts: Facts): (startMs: number) => number {
  const { pods, limitsOf, hasQueues, minCount, nowMs } = facts;
  const waiting = pods.filter(({ guest }) => guest.isWaiting);
  const waitsSinceMs = waiting.reduce((first, pod) => Math.min(first, createdMsOf(pod)), nowMs);
  const endByJobDeadline = (pod: GuestPod, job: JobLimits | undefined, startMs: number): number => {
    if (job?.deadline === undefined) return Infinity;
    const { ownMs, endMs } = job.deadline;
    // If the Job was resumed since it was read, its deadline has begun anew with its new Pods.
    if (waiting.length === 0) return Math.max(endMs, createdMsOf(pod) + ownMs);
    // Mezzo extends the deadline whenever Pods wait and none runs. So the deadline bounds the run
    // only if all Pods start together.
    const startTogether =
      waiting.length === pods.length && Math.max(job.pods, pods.length) <= minCount;
    if (!startTogether) return Infinity;
    const extendedInAdvanceMs = maxAheadMs(nowMs - waitsSinceMs);
    return Math.max(endMs, startMs + ownMs + extendedInAdvanceMs);
  };
  const jobs = pods.map(limitsOf);
  return (startMs) =>
    pods.reduce((last, pod, at) => {
      const queueSeconds = hasQueues ? queueLimitOf(pod, jobs[at]) : undefined;
      const podSeconds = pod.spec.activeDeadlineSeconds ?? Infinity;
      const runMs = 1000 * Math.min(podSeconds, queueSeconds || Infinity);
      const endByRunLimit = (timeOf(pod.status?.startTime) ?? startMs) + runMs;
      return Math.max(last, Math.min(endByRunLimit, endByJobDeadline(pod, jobs[at], startMs)));
    }, 0);
}

/**
 * Returns Kueue's limit as `RunLimits` enforces it: that of the topmost owner, or that of the Pod
 * if Kueue does not queue the kind of its controller.
 */
const queueLimitOf = (pod: GuestPod, job: JobLimits | undefined): number | undefined =>
  queuedKindOf(controllerOf(pod))
    ? (pod.guest.reading?.maxRunSeconds ?? job?.maxRunSeconds)
    : maxRunSecondsOf(pod);
