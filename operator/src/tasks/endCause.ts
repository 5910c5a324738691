import { ANNOTATION } from '../../../common/model/labels.ts';
import type { ContainerState, Pod } from '../../../common/schema/kubeObjects.ts';
import { type PodReason, podReasonOf } from './collectedPod.ts';
import {
  hasEnded,
  hasPodEnded,
  hasRun,
  isSidecar,
  isSingle,
  neverRan,
  startedAtOf,
  stateOf,
  TASK_CONTAINER,
  wasEndRequested,
} from './containerFacts.ts';
import { hasEndedFirst, hasPodEndedFirst } from './endedFirst.ts';
import { killCauseOf } from './killCause.ts';
import { clockOffsetMs, timeOf } from './podTimes.ts';
import { decisiveStatusOf } from './program.ts';
import { CONTAINER_UNKNOWN, type PodFailure, podFailureOf } from './rules/podFailure.ts';
import { diedUnhealthy } from './taskHealth.ts';

/**
 * All the ways in which a Pod can show that its task ended. `JOB_ENDINGS` translates them for jobs,
 * and `ENDINGS` for frameworks.
 */
export type EndCause =
  | PodFailure
  | 'finished'
  | 'failed'
  | 'outOfMemory'
  | 'launchFailed'
  | 'unstartable'
  | 'vanished'
  | 'vanishedDuringLaunch'
  | 'completionTimeReached'
  | 'killed'
  | 'killedDuringLaunch'
  | 'unhealthy'
  | 'preempted'
  | 'drained'
  | 'evictedByTaint'
  | 'removed'
  | 'unreachable';

export interface TaskEnd {
  readonly cause: EndCause;
  readonly message: string;
}

/**
 * Returns how the task in this container ended, or undefined if it has not ended. `gone` means that
 * the Pod has been removed from the cluster.
 */
export function endOf(pod: Pod, container: string, gone: boolean): TaskEnd | undefined {
  const state = stateOf(pod, container);
  const isDeleted = pod.metadata.deletionTimestamp !== undefined && !hasEndedFirst(pod, container);
  if (!hasEnded(pod, container)) {
    if (isLost(pod)) return UNREACHABLE;
    if (!gone) return undefined;
    return isDeleted ? stopOf(pod, state) : REMOVED;
  }
  const why = state?.terminated === undefined ? podReasonOf(pod) : (pod.status ?? {});
  // A deadline ends all tasks of a group, so it takes precedence over the kill that follows.
  const isStopped =
    isDeleted && why.reason !== DEADLINE_EXCEEDED && wasContainerStopped(pod, container);
  return classify(pod, { container, state, why, isStopped });
}

/**
 * Returns how a Pod ended as a whole, or undefined if it has not ended. The details come from
 * `decisiveStatusOf`, but only the Pod's phase decides between success and failure.
 */
export function endOfPod(pod: Pod): EndCause | undefined {
  if (!hasPodEnded(pod)) return isLost(pod) ? UNREACHABLE.cause : undefined;
  const { name: container = TASK_CONTAINER, state } = decisiveStatusOf(pod) ?? {};
  const why = podReasonOf(pod);
  const isStopped = wasPodStopped(pod, state, why);
  if (!isStopped && pod.status?.phase === 'Succeeded') return 'finished';
  const { cause } = classify(pod, { container, state, why, isStopped });
  return cause === 'finished' ? 'failed' : cause;
}

const UNREACHABLE: TaskEnd = {
  cause: 'unreachable',
  message: 'the node did not come back in time',
};
const REMOVED: TaskEnd = { cause: 'removed', message: 'the Pod was removed before it ended' };

const isLost = (pod: Pod): boolean => pod.metadata.annotations?.[ANNOTATION.lost] !== undefined;

/**
 * True if the task's job or framework was told that the task is lost with its node. The task may
 * still run, but it may be replaced, so no role pays for it.
 */
export const isLostWithNode = (pod: Pod): boolean =>
  pod.guest?.isLost === true || isLost(pod) || killCauseOf(pod) === 'AgentUnreachable';

/** The information in a Pod about a task that has ended. */
interface Evidence {
  readonly container: string;
  readonly state: ContainerState | undefined;
  readonly why: PodReason;
  /** True if the task ended because it was stopped, even if it exited with 0. */
  readonly isStopped: boolean;
}

/**
 * Returns the first cause that applies, in this order: a stop, a deadline, a Pod-level failure, the
 * container's exit.
 */
function classify(pod: Pod, { container, state, why, isStopped }: Evidence): TaskEnd {
  const { reason = '', message = '' } = why;
  const text = message === '' ? reason : `${reason}: ${message}`;
  if (isStopped) return stopOf(pod, state);
  if (reason === DEADLINE_EXCEEDED) return { cause: 'completionTimeReached', message: text };
  const cause = podFailureOf(reason, message);
  return cause === undefined ? containerEnd(pod, container, state) : { cause, message: text };
}

const DEADLINE_EXCEEDED = 'DeadlineExceeded';

const hasKillTime = (pod: Pod): boolean =>
  pod.metadata.annotations?.[ANNOTATION.killedAt] !== undefined;

/**
 * Returns true if a container of a deleted Pod ended because of the deletion. Before Mezzo deletes
 * a Pod, it annotates the Pod, using a resourceVersion precondition. Timestamps are therefore
 * compared only for deletions by other clients.
 */
function wasContainerStopped(pod: Pod, container: string): boolean {
  if (pod.metadata.annotations?.[ANNOTATION.killing] !== undefined)
    return wasEndRequested(pod, container);
  if (hasKillTime(pod) && isSingle(container)) return true;
  const finishedMs = timeOf(stateOf(pod, container)?.terminated?.finishedAt);
  // If the node refused the Pod, there is no container status.
  return finishedMs === undefined
    ? pod.status?.reason === undefined
    : isAfterDeletion(pod, finishedMs);
}

/**
 * Returns true if a Pod ended because it was stopped. `last` is the state of its decisive
 * container.
 */
function wasPodStopped(pod: Pod, last: ContainerState | undefined, why: PodReason): boolean {
  // To keep a task's logs, Mezzo stops the task through the Pod's deadline instead of deleting the
  // Pod.
  if (pod.metadata.deletionTimestamp === undefined || hasPodEndedFirst(pod))
    return why.reason === DEADLINE_EXCEEDED && hasKillTime(pod);
  const finishedMs = timeOf(last?.terminated?.finishedAt);
  // If the node refused or evicted the Pod, no container has an end time.
  if (finishedMs === undefined) return podFailureOf(why.reason, why.message) === undefined;
  return !isAmbiguousEnd(pod) || isAfterDeletion(pod, finishedMs);
}

/**
 * Maximum time between a container's end and the kubelet's final update. That update resets the
 * Pod's grace period and deletion time.
 */
const FINAL_STEP_MS = 3_000;

/**
 * True if the container finished after the delete request. The request was made one grace period
 * before the deletion timestamp. The end is corrected if the node's clock is behind.
 */
function isAfterDeletion(pod: Pod, finishedMs: number): boolean {
  const { metadata, spec } = pod;
  const createdAtMs = timeOf(metadata.creationTimestamp) ?? 0;
  const endMs = finishedMs - Math.min(0, clockOffsetMs({ pod, createdAtMs }));
  const graceSeconds = Math.max(
    metadata.deletionGracePeriodSeconds ?? 0,
    spec.terminationGracePeriodSeconds ?? 0,
  );
  const deletionMs = timeOf(metadata.deletionTimestamp) ?? Number.POSITIVE_INFINITY;
  return endMs >= deletionMs - graceSeconds * 1000 - FINAL_STEP_MS;
}

/**
 * True if a Pod is being deleted and Mezzo has not recorded that the task was alive at the
 * deletion.
 */
const isDeletedUnrecorded = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp !== undefined && !hasKillTime(pod);

/**
 * True if the Pod was alive at its deletion: the API server gives ended Pods no grace period.
 * Source: Kubernetes `pkg/registry/core/pod/strategy.go`, CheckGracefulDelete.
 */
const wasAliveWhenDeleted = (pod: Pod): boolean =>
  !hasPodEnded(pod) || (pod.metadata.deletionGracePeriodSeconds ?? 0) > 0;

/**
 * True for a live Pod that another client deleted. This can be detected only until the kubelet
 * finally deletes the Pod.
 */
export const isUnexplainedDeletion = (pod: Pod): boolean =>
  isDeletedUnrecorded(pod) && wasAliveWhenDeleted(pod);

/**
 * True if only timestamps can show whether a task ended before its Pod was deleted. The task's
 * final state is then uncertain.
 */
export const isAmbiguousEnd = (pod: Pod): boolean =>
  isDeletedUnrecorded(pod) && !wasAliveWhenDeleted(pod) && !hasPodEndedFirst(pod);

interface Disruption extends TaskEnd {
  /** The kill reason that a job reports. */
  readonly killReason: string;
}

/**
 * The ways in which Kubernetes ends a Pod without a request from its job or framework.
 * Source: Kubernetes `DisruptionTarget` condition, KEP-3329.
 */
const DISRUPTIONS = new Map<string, Omit<Disruption, 'message'>>([
  ['DeletionByPodGC', { cause: 'agentRemoved', killReason: 'its node was removed' }],
  [
    'DeletionByTaintManager',
    { cause: 'evictedByTaint', killReason: 'it does not tolerate a NoExecute taint of its node' },
  ],
  ['PreemptionByScheduler', { cause: 'preempted', killReason: 'kube-scheduler preempted it' }],
  [
    'EvictionByEvictionAPI',
    { cause: 'drained', killReason: 'its Pod was evicted, for example by kubectl drain' },
  ],
]);

/** Returns the disruption that Kubernetes has recorded on the Pod, if there is one. */
export function disruptionOf(pod: Pod): Disruption | undefined {
  const { reason = '', message = reason } = disruptionTargetOf(pod) ?? {};
  const disruption = DISRUPTIONS.get(reason);
  return disruption && { ...disruption, message };
}

/** Returns the condition by which Kubernetes announces that it evicts or preempts a Pod. */
export const disruptionTargetOf = ({ status }: Pod) =>
  status?.conditions?.find(
    (condition) => condition.type === 'DisruptionTarget' && condition.status === 'True',
  );

/** True if anybody has evicted the Pod. A kubelet sets no condition if a Pod exceeds its own limits. */
export const isEvicted = (pod: Pod): boolean =>
  disruptionTargetOf(pod) !== undefined || pod.status?.reason === 'Evicted';

function stopOf(pod: Pod, state: ContainerState | undefined): TaskEnd {
  const annotations = pod.metadata.annotations ?? {};
  const why = annotations[ANNOTATION.killReason];
  if (why !== undefined && killCauseOf(pod) === 'LaunchFailed')
    return { cause: 'unstartable', message: why };
  const by = annotations[ANNOTATION.preemptedBy];
  const intent = annotations[ANNOTATION.intent];
  if (by !== undefined) return { cause: 'preempted', message: `preempted by ${by}` };
  if (intent === 'preempt') return { cause: 'preempted', message: why ?? 'preempted' };
  if (intent === 'drain') return { cause: 'drained', message: why ?? 'the node is being drained' };
  const disruption = disruptionOf(pod);
  if (disruption !== undefined) return disruption;
  if (neverRan(state))
    return { cause: 'killedDuringLaunch', message: why ?? 'Killed before its command started' };
  return { cause: 'killed', message: why ?? 'Command terminated' };
}

function containerEnd(pod: Pod, container: string, state: ContainerState | undefined): TaskEnd {
  const ended = state?.terminated;
  if (ended === undefined) return neverStarted(pod);
  const detail = ended.message === undefined || ended.message === '' ? '' : `: ${ended.message}`;
  if (ended.reason === 'OOMKilled')
    return { cause: 'outOfMemory', message: `Memory limit exceeded${detail}` };
  if (ended.reason === CONTAINER_UNKNOWN)
    return hasRun(pod, container)
      ? { cause: 'vanished', message: `The node lost the container${detail}` }
      : { cause: 'vanishedDuringLaunch', message: `${CONTAINER_UNKNOWN}${detail}` };
  if (startedAtOf(state) === undefined)
    return { cause: 'launchFailed', message: `${ended.reason ?? 'not started'}${detail}` };
  if (diedUnhealthy(pod, container))
    return { cause: 'unhealthy', message: `Health check failed too often${detail}` };
  if (ended.exitCode === 0) return { cause: 'finished', message: 'Command exited with status 0' };
  const how =
    ended.exitCode > 128 && ended.exitCode < 160
      ? `Command terminated with signal ${ended.exitCode - 128}`
      : `Command exited with status ${ended.exitCode}`;
  return { cause: 'failed', message: `${how}${detail}` };
}

/** Returns a launch failure. If an init container failed, its message is included. */
function neverStarted(pod: Pod): TaskEnd {
  const init = pod.status?.initContainerStatuses?.find(
    ({ name, state }) => (state?.terminated?.exitCode ?? 0) !== 0 && !isSidecar(pod, name),
  );
  const text = init?.state?.terminated?.message?.trim() ?? '';
  const fallback = pod.status?.message ?? '';
  const message = text === '' ? fallback : text;
  return {
    cause: 'launchFailed',
    message: message === '' ? 'the container never started' : message,
  };
}
