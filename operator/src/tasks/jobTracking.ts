/**
 * A Job of Kubernetes counts each evicted Pod as a failure, and fails after `backoffLimit` of them.
 * It counts only Pods that have its tracking finalizer, and it removes that finalizer itself from the
 * Pods that it stops for a suspension. Mezzo does the same before an eviction.
 * design/managed-pods.md has the reasons.
 */
import { UNTRACKED_AT } from '../../../common/model/guest.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FailureRule, OwnerObject } from './ownerKinds.ts';
import { timeOf } from './podTimes.ts';

const JOB_TRACKING = 'batch.kubernetes.io/job-tracking';
/** The eviction follows within this time, unless it was interrupted. */
const EVICTION_MS = 10_000;

type PatchApi = Pick<KubeApi, 'patch'>;

export const isTracked = ({ metadata }: Pod): boolean =>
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
  return isOfJob(pod) ? sinceMs + EVICTION_MS : undefined;
}

function isOfJob(pod: Pod): boolean {
  const { apiVersion, kind } = controllerOf(pod) ?? {};
  return apiVersion === 'batch/v1' && kind === BATCH_JOBS.kind;
}

/** Returns the Job that owns the Pod; undefined if there is none, or if the operator may not read it. */
export async function readJobOf(kube: Pick<KubeApi, 'get'>, pod: Pod) {
  if (!isOfJob(pod)) return undefined;
  const key = { namespace: pod.metadata.namespace ?? '', name: controllerOf(pod)?.name ?? '' };
  return await kube.get<OwnerObject>(BATCH_JOBS, key).catch((error: unknown) => {
    if (!isKubeError(error, 'notFound', 'forbidden')) throw error;
    return undefined;
  });
}

const matchesEveryEviction = ({ onPodConditions = [] }: FailureRule): boolean =>
  onPodConditions.some(({ type, status }) => type === 'DisruptionTarget' && status !== 'False');

/**
 * Returns why an eviction could fail the Job, if it could. The rule `FailJob` applies to Pods without
 * the finalizer too. Source: Kubernetes `pkg/controller/job/job_controller.go`, `getFailJobMessage`.
 */
export function whyJobWouldFail(job: OwnerObject | undefined): string | undefined {
  const rules = job?.spec?.podFailurePolicy?.rules ?? [];
  // A program that is told to stop chooses its own exit code, so any rule on codes may match.
  const decisive = rules.find(
    (rule) => matchesEveryEviction(rule) || (rule.action === 'FailJob' && rule.onExitCodes),
  );
  return decisive?.action === 'FailJob'
    ? `a rule FailJob in the podFailurePolicy of Job ${job?.metadata.name} would fail that Job; begin such a policy with a rule that ignores the condition DisruptionTarget`
    : undefined;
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
