import { KILL_WORDS } from '../../../common/explain/stops.ts';
import type { KillCause } from '../../../common/model/causes/stopCause.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type DeleteOptions, isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import { STOP_DEADLINE_SECONDS } from './containerFacts.ts';
import { hasLeft } from './discovery.ts';
import { disruptionOf } from './endCause.ts';
import { isOfPodTemplate, jobOfPod, POD_TEMPLATE_HASH } from './jobOfPod.ts';
import { programEndOf } from './program.ts';
import type { Intent } from './rules/podState.ts';

/**
 * Value for the `managedFields` of a Pod that will be deleted soon. It stops the API server from
 * tracking who wrote which field, and so makes the last writes considerably cheaper.
 * Source: Kubernetes, Server-Side Apply, "Clearing managedFields".
 */
export const UNTRACKED = [{}] as const;

/**
 * Stops the containers that still run after a task's program has ended. The Pod stays, and with it
 * the program's log.
 */
export async function stopSidecars(kube: Pick<KubeApi, 'patch'>, pod: Pod): Promise<void> {
  const annotations = { [ANNOTATION.programEnded]: programEndOf(pod)?.name };
  try {
    await kube.patch(PODS, keyOf(pod), 'merge', {
      metadata: { uid: pod.metadata.uid, annotations },
      spec: { activeDeadlineSeconds: STOP_DEADLINE_SECONDS },
    });
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
  }
}

/**
 * Clears the kill reason and adds the task back to its job's Services. If this is interrupted, the
 * next reconcile either stops the task or clears the reason again.
 */
export async function clearKillReason(kube: Pick<KubeApi, 'patch'>, pod: Pod): Promise<void> {
  const { uid, resourceVersion } = pod.metadata;
  const keys = [
    ANNOTATION.intent,
    ANNOTATION.killReason,
    ANNOTATION.killCause,
    ANNOTATION.killedAt,
    ANNOTATION.preemptedBy,
    ANNOTATION.successor,
  ];
  const annotations = Object.fromEntries(keys.map((name) => [name, null]));
  const jobUid = hasLeft(pod) ? jobOfPod(pod)?.uid : undefined;
  const labels = jobUid === undefined ? {} : { labels: { [LABEL.jobUid]: jobUid } };
  await kube.patch(PODS, keyOf(pod), 'merge', {
    metadata: { uid, resourceVersion, annotations, ...labels },
  });
}

/** Takes back a kill that was interrupted before the Pod was deleted. */
export async function spareTask(kube: Pick<KubeApi, 'patch'>, pod: Pod): Promise<void> {
  try {
    await clearKillReason(kube, pod);
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
  }
}

/** Makes a running task one of another revision of its job. */
export async function relabelTask(
  kube: Pick<KubeApi, 'patch'>,
  pod: Pod,
  hash: string,
): Promise<void> {
  const labels = {
    [LABEL.templateHash]: hash,
    ...(isOfPodTemplate(pod) && { [POD_TEMPLATE_HASH]: hash }),
  };
  try {
    await kube.patch(PODS, keyOf(pod), 'merge', { metadata: { uid: pod.metadata.uid, labels } });
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
  }
}

/**
 * Records that a task was alive when another client deleted its Pod. The Pod no longer shows this
 * after the kubelet's final deletion. If the Pod has changed, the next reconcile retries.
 */
export async function explainDeletion(
  kube: Pick<KubeApi, 'patch'>,
  pod: Pod,
  nowMs: number,
): Promise<void> {
  const { uid, resourceVersion } = pod.metadata;
  const reason = pod.metadata.annotations?.[ANNOTATION.killReason] ?? disruptionOf(pod)?.killReason;
  const annotations = {
    [ANNOTATION.intent]: 'kill' satisfies Intent,
    [ANNOTATION.killReason]: reason ?? KILL_WORDS.DeletedByOthers(),
    [ANNOTATION.killedAt]: isoTime(nowMs),
    // A reason that was written before takes precedence.
    ...pod.metadata.annotations,
    ...(reason === undefined && { [ANNOTATION.killCause]: 'DeletedByOthers' satisfies KillCause }),
  };
  try {
    await kube.patch(PODS, keyOf(pod), 'merge', {
      metadata: { uid, resourceVersion, annotations },
    });
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

/**
 * Shortens the grace period of a task that is being stopped. Kubernetes counts the period from the
 * first delete request.
 */
export async function shortenGracePeriod(
  kube: Pick<KubeApi, 'delete'>,
  pod: Pod,
  gracePeriodSeconds: number,
): Promise<void> {
  const { uid } = pod.metadata;
  try {
    await kube.delete(PODS, keyOf(pod), {
      ...(uid === undefined ? {} : { uid }),
      gracePeriodSeconds,
    });
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
  }
}

/**
 * Releases a dead Pod whose end was recorded. The Pod is deleted first, so that it disappears when
 * its finalizer is removed. The deletion has no grace period, because nothing is running and the
 * kubelet may be gone.
 * A task does not count as killed if it exited on its own between the writing of its kill reason
 * and the deletion.
 */
export async function releaseTask(
  kube: Pick<KubeApi, 'patch' | 'delete'>,
  pod: Pod,
): Promise<void> {
  if (done.has(pod)) return;
  try {
    if (hasUnusedKillReason(pod)) await clearKillReason(kube, pod);
    if (!isDeletedForGood(pod))
      await kube.delete(PODS, keyOf(pod), { ...uidOf(pod), gracePeriodSeconds: 0 });
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
    return;
  }
  await removeTaskFinalizer(kube, pod);
  done.add(pod);
}

/** True if only finalizers keep the Pod: either the kubelet is done, or the Pod never ran. */
const isDeletedForGood = ({ metadata }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === 0;

/**
 * Pod versions that were fully released. The cache still shows them until the watch reports the
 * change.
 */
const done = new WeakSet<Pod>();

/**
 * Removes Mezzo's finalizer from a Pod; resolves to the changed Pod, or undefined when it is gone.
 */
export async function removeTaskFinalizer(
  kube: Pick<KubeApi, 'patch'>,
  pod: Pod,
): Promise<Pod | undefined> {
  const index = pod.metadata.finalizers?.indexOf(TASK_FINALIZER) ?? -1;
  if (index < 0) return pod;
  try {
    return await kube.patch<Pod>(PODS, keyOf(pod), 'json', [
      { op: 'test', path: '/metadata/uid', value: pod.metadata.uid },
      { op: 'test', path: `/metadata/finalizers/${index}`, value: TASK_FINALIZER },
      { op: 'remove', path: `/metadata/finalizers/${index}` },
      { op: 'add', path: '/metadata/managedFields', value: UNTRACKED },
    ]);
  } catch (error) {
    // The API server reports a failed JSON patch test as `invalid`. Here, a failed test means that
    // the finalizers changed after the Pod was read.
    if (isKubeError(error, 'invalid'))
      throw new OperatorError('conflict', error.message, { cause: error });
    if (!isGoneOrReplaced(error)) throw error;
    return undefined;
  }
}

export const uidOf = ({ metadata: { uid } }: Pod): Pick<DeleteOptions, 'uid'> =>
  uid === undefined ? {} : { uid };

const hasUnusedKillReason = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined &&
  metadata.annotations?.[ANNOTATION.killedAt] !== undefined &&
  status?.reason !== 'DeadlineExceeded';

/**
 * True if the Pod is gone or was replaced by another Pod with the same name, so that nothing is
 * left to do.
 */
export function isGoneOrReplaced(error: unknown): boolean {
  return (
    isKubeError(error, 'notFound') ||
    (isKubeError(error, 'conflict') && error.message.includes('UID in precondition'))
  );
}
