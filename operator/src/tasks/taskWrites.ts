import { keyOf } from '../../../common/model/keys.ts';
import { ANNOTATION, LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type DeleteOptions, isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import { missingRight } from '../runtime/missingRight.ts';
import { STOP_DEADLINE_SECONDS } from './containerFacts.ts';
import { hasLeft } from './discovery.ts';
import { disruptionOf } from './endCause.ts';
import { type EvictionApi, evictPod } from './evictPod.ts';
import { isOfPodTemplate, jobOfPod, POD_TEMPLATE_HASH } from './jobOfPod.ts';
import {
  readJobOf,
  trackAgain,
  trackedAgainAtMs,
  untrack,
  whyJobWouldFail,
} from './jobTracking.ts';
import { programEndOf } from './program.ts';
import type { Intent } from './rules/podState.ts';
import { DELETED_BY_OTHERS, type TaskView } from './taskView.ts';

/**
 * Value for the `managedFields` of a Pod that will be deleted soon. It stops the API server from
 * tracking who wrote which field, and so makes the last writes considerably cheaper.
 * Source: Kubernetes, Server-Side Apply, "Clearing managedFields".
 */
export const UNTRACKED = [{}] as const;

/**
 * Stops a task: writes the kill reason on its Pod, then deletes the Pod. The writes succeed only on
 * the Pod version that the decision was based on. A Pod that is gone counts as stopped.
 * Guarantees: if a Pod has a kill reason and is being deleted, it was still alive at the deletion,
 * so it does not count as exiting on its own. Timestamps cannot show this, because the operator's
 * and the node's clocks differ.
 * Preemptions and drains respect the PodDisruptionBudgets of users, and are retried by the next
 * reconcile. Only drains respect the budget of `sla.minAvailable`. Kills by the owning job ignore
 * all budgets.
 * Errors: `conflict` when the Pod has changed; the next reconcile decides again.
 */
export async function killTask(
  kube: EvictionApi & Pick<KubeApi, 'patch'>,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  try {
    if (task.pod.guest !== undefined) return await evictGuest(kube, task, order);
    return IS_EVICTION[order.intent]
      ? await evictTask(kube, task, order)
      : await deleteTask(kube, task, order);
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
    return { kind: 'stopped' };
  }
}

export interface KillTaskOrder {
  readonly intent: Intent;
  readonly why: string;
  readonly nowMs: number;
  readonly annotations?: { readonly [key: string]: string };
  readonly graceSeconds?: number;
  /**
   * Stops a started task through its Pod's deadline instead of deleting the Pod. The logs then stay
   * available for as long as the Pod exists.
   */
  readonly keepsLogs?: boolean;
  /**
   * Only writes the kill reason and removes the task from its job's Services. A later order stops
   * the task.
   */
  readonly leavesFirst?: boolean;
  /** Lets a drain take the task's job below `sla.minAvailable`. A preemption always may. */
  readonly overridesSla?: boolean;
  /** Skips the dry run of an eviction, because the caller has asked `evictionRefusal`. */
  readonly hasPassedDryRun?: boolean;
  /** Asked before each write of an eviction. If true, the task stays and earlier writes are undone. */
  readonly isWithdrawn?: (() => boolean) | undefined;
  /** Called when the task may be stopped, before any change. */
  readonly onAllowed?: () => Promise<void> | void;
  /** Called with the Pod that has the kill reason, before it is deleted. Evictions do not call it. */
  readonly beforeDeletion?: (pod: Pod) => Promise<void>;
}

const WITHDRAWN = { kind: 'withdrawn', message: 'the eviction is no longer needed' } as const;

export type KillOutcome =
  | { readonly kind: 'stopped' }
  | typeof WITHDRAWN
  /**
   * A PodDisruptionBudget, a webhook or a missing permission currently prevents the eviction.
   * Nothing was changed.
   */
  | { readonly kind: 'blocked'; readonly message: string };

/**
 * Whether each intent uses the eviction API. An intent uses it if the task is stopped for the
 * benefit of something other than its own job.
 */
const IS_EVICTION = {
  kill: false,
  restart: false,
  preempt: true,
  drain: true,
} as const satisfies Record<Intent, boolean>;

async function deleteTask(
  kube: Pick<KubeApi, 'patch' | 'delete'>,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  await order.onAllowed?.();
  if (order.keepsLogs === true && task.startedAtMs !== undefined) {
    await writeKillReason(kube, task, order, {
      spec: { activeDeadlineSeconds: STOP_DEADLINE_SECONDS },
    });
    return { kind: 'stopped' };
  }
  const pod = await writeKillReason(kube, task, order);
  if (order.leavesFirst === true) return { kind: 'stopped' };
  await order.beforeDeletion?.(pod);
  await kube.delete(PODS, keyOf(task.pod), deletionOf(pod, order));
  return { kind: 'stopped' };
}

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

async function evictTask(
  kube: EvictionApi & Pick<KubeApi, 'patch'>,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  // The Pod may still have a kill reason from an earlier attempt that was interrupted before
  // clearing it.
  let marked =
    task.pod.metadata.annotations?.[ANNOTATION.intent] === undefined ? undefined : task.pod;
  const overridesSla = order.intent === 'preempt' || order.overridesSla === true;
  try {
    // Do a dry run first. If the eviction were refused after the kill reason was written, the
    // running Pod would look as if it were stopping.
    if (!order.hasPassedDryRun)
      await evictPod(kube, task.pod, {
        ...deletionOf(task.pod, order),
        overridesSla,
        dryRun: true,
      });
    confirmOrder(order);
    await order.onAllowed?.();
    marked = await writeKillReason(kube, task, order);
    if (order.leavesFirst !== true)
      await evictPod(kube, marked, {
        ...deletionOf(marked, order),
        overridesSla,
        confirm: () => confirmOrder(order),
      });
    return { kind: 'stopped' };
  } catch (error) {
    const outcome = outcomeOfFailure(error);
    if (marked !== undefined) await clearKillReason(kube, marked);
    return outcome;
  }
}

/** Evicts a guest. It is never deleted, and its Job does not count the eviction as a failure. */
async function evictGuest(
  kube: EvictionApi & Pick<KubeApi, 'patch'>,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  const message = order.hasPassedDryRun ? undefined : await evictionRefusal(kube, task);
  if (message !== undefined) return { kind: 'blocked', message };
  if (order.isWithdrawn?.()) return WITHDRAWN;
  await order.onAllowed?.();
  let { pod } = task;
  try {
    pod = await untrack(kube, pod, order.nowMs);
    const { resourceVersion: _version, ...anyVersion } = deletionOf(pod, order);
    // A Pod that an earlier attempt has untracked may get its finalizer back at any moment.
    const options = trackedAgainAtMs(task.pod) === undefined ? anyVersion : deletionOf(pod, order);
    confirmOrder(order);
    await kube.evict(keyOf(pod), options);
    return { kind: 'stopped' };
  } catch (error) {
    const outcome = outcomeOfFailure(error);
    await trackAgain(kube, pod);
    return outcome;
  }
}

class OrderWithdrawn extends Error {}

function confirmOrder({ isWithdrawn }: KillTaskOrder): void {
  if (isWithdrawn?.()) throw new OrderWithdrawn();
}

/** Returns why a Pod was certainly not evicted. Throws any other error again. */
function outcomeOfFailure(error: unknown): KillOutcome {
  if (isEvictionRefused(error)) return { kind: 'blocked', message: missingRight(error.message) };
  if (error instanceof OrderWithdrawn) return WITHDRAWN;
  throw error;
}

const NOT_EVICTABLE =
  'Mezzo evicts no Pod that is only counted, has no node yet, is protected as stateful, or is production without a controller';

/** Tries a preemption in a dry run. Returns the answer of the API server if it is a refusal. */
export async function evictionRefusal(
  kube: EvictionApi,
  { pod }: TaskView,
  jobOf = (guest: Pod) => readJobOf(kube, guest),
): Promise<string | undefined> {
  if (pod.guest?.isEvictable === false) return NOT_EVICTABLE;
  const harm = pod.guest && whyJobWouldFail(await jobOf(pod));
  if (harm !== undefined) return harm;
  try {
    await evictPod(kube, pod, { overridesSla: pod.guest === undefined, dryRun: true });
    return undefined;
  } catch (error) {
    if (isEvictionRefused(error)) return missingRight(error.message);
    if (isGoneOrReplaced(error)) return undefined;
    throw error;
  }
}

const isEvictionRefused = (error: unknown): error is Error =>
  isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided');

function deletionOf({ metadata }: Pod, { graceSeconds }: KillTaskOrder): DeleteOptions {
  const { uid, resourceVersion } = metadata;
  return {
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(graceSeconds === undefined ? {} : { gracePeriodSeconds: graceSeconds }),
  };
}

async function writeKillReason(
  kube: Pick<KubeApi, 'patch'>,
  task: TaskView,
  order: KillTaskOrder,
  more: object = {},
): Promise<Pod> {
  const { uid, resourceVersion } = task.pod.metadata;
  const annotations = {
    [ANNOTATION.intent]: order.intent,
    [ANNOTATION.killReason]: order.why,
    [ANNOTATION.killedAt]: isoTime(order.nowMs),
    ...order.annotations,
  };
  return await kube.patch<Pod>(PODS, keyOf(task.pod), 'merge', {
    ...more,
    metadata: {
      uid,
      resourceVersion,
      annotations,
      ...(order.leavesFirst === true ? { labels: { [LABEL.jobUid]: null } } : {}),
      managedFields: UNTRACKED,
    },
  });
}

/**
 * Clears the kill reason and adds the task back to its job's Services. If this is interrupted, the
 * next reconcile either stops the task or clears the reason again.
 */
async function clearKillReason(kube: Pick<KubeApi, 'patch'>, pod: Pod): Promise<void> {
  const { uid, resourceVersion } = pod.metadata;
  const keys = [
    ANNOTATION.intent,
    ANNOTATION.killReason,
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
  const annotations = {
    [ANNOTATION.intent]: 'kill' satisfies Intent,
    [ANNOTATION.killReason]: disruptionOf(pod)?.killReason ?? DELETED_BY_OTHERS,
    [ANNOTATION.killedAt]: isoTime(nowMs),
    // A reason that was written before takes precedence.
    ...pod.metadata.annotations,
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
