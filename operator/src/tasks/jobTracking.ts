/**
 * A Job of Kubernetes counts each evicted Pod as a failure, and fails after `backoffLimit` of them.
 * It counts only Pods that have its tracking finalizer, and it removes that finalizer itself from the
 * Pods that it stops for a suspension. Mezzo does the same before an eviction. ADR 16 has the reasons.
 */
import { UNTRACKED_AT } from '../../../common/model/guest.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { timeOf } from './podTimes.ts';

const JOB_TRACKING = 'batch.kubernetes.io/job-tracking';
/** The eviction follows within this time, unless it was interrupted. */
const EVICTION_MS = 10_000;

type PatchApi = Pick<KubeApi, 'patch'>;

const isTracked = ({ metadata }: Pod): boolean =>
  metadata.finalizers?.includes(JOB_TRACKING) === true;

/**
 * Keeps a Job from counting the end of its Pod, and returns the changed Pod.
 * Errors: `conflict` if the Pod has changed, because it may have succeeded in the meantime.
 */
export async function untrack(kube: PatchApi, pod: Pod, nowMs: number): Promise<Pod> {
  if (!isTracked(pod) || pod.metadata.deletionTimestamp !== undefined) return pod;
  const others = pod.metadata.finalizers?.filter((name) => name !== JOB_TRACKING) ?? [];
  return await setTracking(kube, pod, others, isoTime(nowMs));
}

/** Returns when a Pod that was not evicted after all is to get its finalizer back. */
export function trackedAgainAtMs(pod: Pod): number | undefined {
  const sinceMs = timeOf(pod.metadata.annotations?.[UNTRACKED_AT]);
  if (sinceMs === undefined || isTracked(pod) || pod.metadata.deletionTimestamp !== undefined)
    return undefined;
  // Users can write the annotation, and only a Job would ever remove the finalizer again.
  const { apiVersion, kind } = controllerOf(pod) ?? {};
  return apiVersion === 'batch/v1' && kind === BATCH_JOBS.kind ? sinceMs + EVICTION_MS : undefined;
}

/** Reverts `untrack`, so that the Job counts the Pod's success or failure again. */
export async function trackAgain(kube: PatchApi, pod: Pod): Promise<void> {
  if (trackedAgainAtMs(pod) === undefined) return;
  await setTracking(kube, pod, [...(pod.metadata.finalizers ?? []), JOB_TRACKING], null);
}

function setTracking(kube: PatchApi, pod: Pod, finalizers: readonly string[], at: string | null) {
  const { uid, resourceVersion } = pod.metadata;
  return kube.patch<Pod>(PODS, keyOf(pod), 'merge', {
    metadata: { uid, resourceVersion, finalizers, annotations: { [UNTRACKED_AT]: at } },
  });
}
