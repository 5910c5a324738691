import { ANNOTATION } from '../../../common/model/labels.ts';
import type { ContainerState, Pod } from '../../../common/schema/kubeObjects.ts';
import { type PodReason, podReasonOf } from './collectedPod.ts';
import {
  hasEnded,
  hasRun,
  isSingle,
  neverRan,
  startedAtOf,
  stateOf,
  wasEndRequested,
} from './containerFacts.ts';
import { hasEndedFirst } from './endedFirst.ts';
import { timeOf } from './podTimes.ts';
import { CONTAINER_UNKNOWN, type PodFailure, podFailureOf } from './rules/podFailure.ts';
import { diedUnhealthy } from './taskHealth.ts';

export interface TaskEnd {
  readonly cause: EndCause;
  readonly message: string;
}

/** Prefix of the kill reason for a task that Mezzo ends because its container cannot be started. */
export const LAUNCH_FAILED_PREFIX = 'launch failed: ';

/**
 * Returns how the task in this container ended, or undefined if it has not ended. `gone` means that
 * the Pod has been removed from the cluster.
 */
export function endOf(pod: Pod, container: string, gone: boolean): TaskEnd | undefined {
  const lostAt = pod.metadata.annotations?.[ANNOTATION.lost];
  const ended = hasEnded(pod, container);
  if (!ended && lostAt !== undefined)
    return { cause: 'unreachable', message: 'the agent did not come back in time' };
  if (!ended && !gone) return undefined;
  const state = stateOf(pod, container);
  const why: PodReason = state?.terminated === undefined ? podReasonOf(pod) : (pod.status ?? {});
  const { reason = '', message = '' } = why;
  if (ended && reason === 'DeadlineExceeded')
    return { cause: 'completionTimeReached', message: textOf(reason, message) };
  if (wasStopped(pod, container, state, ended)) return stopOf(pod, state);
  if (!ended) return { cause: 'removed', message: 'the Pod was removed before it ended' };
  return podFailure(reason, message) ?? containerEnd(pod, container, state);
}

const textOf = (reason: string, message: string): string =>
  message === '' ? reason : `${reason}: ${message}`;

/**
 * Maximum time from the end of a container to the kubelet's final update, which resets the grace
 * period and deletion time.
 */
const FINAL_STEP_MS = 3_000;

/**
 * Returns true if the container ended because its Pod was deleted. Before Mezzo deletes a Pod, it
 * writes an annotation with a resourceVersion precondition, so no timestamps need to be compared.
 * For deletions by others, timestamps are compared, unless the end was observed before the
 * deletion.
 */
function wasStopped(
  pod: Pod,
  container: string,
  state: ContainerState | undefined,
  ended: boolean,
): boolean {
  const deletionMs = timeOf(pod.metadata.deletionTimestamp);
  if (deletionMs === undefined || hasEndedFirst(pod, container)) return false;
  if (!ended || wasEndRequested(pod, container)) return true;
  const annotations = pod.metadata.annotations ?? {};
  if (annotations[ANNOTATION.killing] !== undefined) return false;
  if (annotations[ANNOTATION.killedAt] !== undefined && isSingle(container)) return true;
  const finishedMs = timeOf(state?.terminated?.finishedAt);
  // A Pod that its node refused has no container status.
  if (finishedMs === undefined) return pod.status?.reason === undefined;
  const graceSeconds = Math.max(
    pod.metadata.deletionGracePeriodSeconds ?? 0,
    pod.spec.terminationGracePeriodSeconds ?? 0,
  );
  return finishedMs >= deletionMs - graceSeconds * 1000 - FINAL_STEP_MS;
}

/**
 * End causes for disruptions, which end a Pod without a request from its framework.
 * Source: Kubernetes `DisruptionTarget` condition, KEP-3329.
 */
const DISRUPTIONS: { readonly [reason: string]: EndCause } = {
  DeletionByPodGC: 'agentRemoved',
  DeletionByTaintManager: 'agentRemoved',
  PreemptionByScheduler: 'preempted',
  EvictionByEvictionAPI: 'drained',
};

function stopOf(pod: Pod, state: ContainerState | undefined): TaskEnd {
  const annotations = pod.metadata.annotations ?? {};
  const why = annotations[ANNOTATION.killReason];
  if (why?.startsWith(LAUNCH_FAILED_PREFIX)) return { cause: 'launchFailed', message: why };
  const by = annotations[ANNOTATION.preemptedBy];
  const intent = annotations[ANNOTATION.intent];
  if (by !== undefined) return { cause: 'preempted', message: `preempted by ${by}` };
  if (intent === 'preempt') return { cause: 'preempted', message: why ?? 'preempted' };
  if (intent === 'drain') return { cause: 'drained', message: why ?? 'the agent is being drained' };
  const disruption = pod.status?.conditions?.find(
    (condition) => condition.type === 'DisruptionTarget' && condition.status === 'True',
  );
  const reason = disruption?.reason ?? '';
  const cause = Object.hasOwn(DISRUPTIONS, reason) ? DISRUPTIONS[reason] : undefined;
  if (cause !== undefined) return { cause, message: disruption?.message ?? reason };
  if (neverRan(state))
    return { cause: 'killedDuringLaunch', message: why ?? 'Killed before its command started' };
  return { cause: 'killed', message: why ?? 'Command terminated' };
}

/** The cause reported for a Pod that failed as a whole. */
const POD_FAILURES = {
  outgrewDisk: 'outOfDisk',
  evicted: 'evicted',
  // Another Pod took the capacity between offer and admission, or the agent cannot run such a Pod.
  refused: 'refusedByAgent',
  preempted: 'preempted',
  agentShutDown: 'agentShutDown',
  agentRemoved: 'agentRemoved',
} as const satisfies Record<PodFailure, EndCause>;

function podFailure(reason: string, text: string): TaskEnd | undefined {
  const failure = podFailureOf(reason, text);
  return failure === undefined
    ? undefined
    : { cause: POD_FAILURES[failure], message: textOf(reason, text) };
}

function containerEnd(pod: Pod, container: string, state: ContainerState | undefined): TaskEnd {
  const ended = state?.terminated;
  if (ended === undefined) return neverStarted(pod);
  const detail = ended.message === undefined || ended.message === '' ? '' : `: ${ended.message}`;
  if (ended.reason === 'OOMKilled')
    return { cause: 'outOfMemory', message: `Memory limit exceeded${detail}` };
  if (ended.reason === CONTAINER_UNKNOWN && hasRun(pod, container))
    return { cause: 'vanished', message: `The agent lost the container${detail}` };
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

/** Returns a launch failure, with the message of the failed init container if there is any. */
function neverStarted(pod: Pod): TaskEnd {
  const init = pod.status?.initContainerStatuses?.find(
    ({ state }) => (state?.terminated?.exitCode ?? 0) !== 0,
  );
  const text = init?.state?.terminated?.message?.trim() ?? '';
  const fallback = pod.status?.message ?? '';
  const message = text === '' ? fallback : text;
  return {
    cause: 'launchFailed',
    message: message === '' ? 'the container never started' : message,
  };
}

/** All ways a task can end, as far as its Pod shows them. */
export const END_CAUSES = [
  'finished',
  'failed',
  'outOfMemory',
  'outOfDisk',
  'launchFailed',
  'vanished',
  'completionTimeReached',
  'killed',
  'killedDuringLaunch',
  'unhealthy',
  'preempted',
  'evicted',
  'drained',
  'refusedByAgent',
  'agentShutDown',
  'agentRemoved',
  'removed',
  'unreachable',
] as const;

export type EndCause = (typeof END_CAUSES)[number];
