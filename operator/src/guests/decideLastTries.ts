import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { isTracked } from '../tasks/jobTracking.ts';
import type { OwnerObject } from '../tasks/ownerKinds.ts';
import type { GuestDemand } from './guestDemand.ts';
import type { GuestPod } from './rules/members.ts';

const INDEX_FAILURES = 'batch.kubernetes.io/job-index-failure-count';

export interface TryFacts {
  /** Unset if the Job cannot be read. Each retry may then be the last. */
  readonly job: OwnerObject | undefined;
  /** The Pods of the PodSet, in any state. */
  readonly pods: readonly GuestPod[];
  /** The instance numbers of the failed Pods. The Pod that has taken one counts as its retry. */
  readonly failed: readonly number[];
}

/**
 * Marks the retries whose failure could end their Job or their index. Such a *last try* waits longer
 * for another node than the one on which its Job has failed. The Pods of a Job share its
 * `backoffLimit`, so each other Pod that could fail counts as a failure, except for later retries.
 *
 * Example: the limit is 6, three Pods have failed, two run, and two retries wait. The first retry
 * would be the sixth failure at worst. The second could be the seventh, so it is a last try.
 *
 * Source: Kubernetes `pkg/controller/job/job_controller.go`, `trackJobStatusAndRemoveFinalizers`.
 */
export function decideLastTries(
  pending: readonly GuestDemand[],
  { job, pods, failed }: TryFacts,
): readonly GuestDemand[] {
  const { backoffLimit = 0, backoffLimitPerIndex = Infinity } = job?.spec ?? {};
  const retries = pending.filter(({ task }) => failed.includes(task.instance));
  // Collect the Pods whose failure could still be added to `status.failed`: those with the Job's
  // finalizer (`isTracked`), and the failed ones that have lost it but are not counted yet.
  const mayStillCount = new Set<string | undefined>(job?.status?.uncountedTerminatedPods?.failed);
  for (const pod of pods.filter(isTracked))
    if (pod.status?.phase !== 'Succeeded' && controllerOf(pod)?.uid === job?.metadata.uid)
      mayStillCount.add(pod.metadata.uid);
  for (const { pod } of retries) mayStillCount.delete(pod.metadata.uid);
  const failuresLeft = backoffLimit - (job?.status?.failed ?? 0) - mayStillCount.size;
  const last = new Set(retries.slice(Math.max(0, failuresLeft)));
  // An index that has not failed yet is no retry, even if its limit is 0.
  const isLastOfIndex = ({ pod }: GuestDemand): boolean =>
    Number(pod.metadata.annotations?.[INDEX_FAILURES]) >= Math.max(1, backoffLimitPerIndex);
  return pending.map((demand) =>
    last.has(demand) || isLastOfIndex(demand) ? { ...demand, isLastTry: true } : demand,
  );
}
