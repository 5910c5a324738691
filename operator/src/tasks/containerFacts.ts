import { ANNOTATION } from '../../../common/model/labels.ts';
import type {
  Container,
  ContainerState,
  ContainerStatus,
  Pod,
} from '../../../common/schema/kubeObjects.ts';
import { timeOf } from './podTimes.ts';
import { CONTAINER_UNKNOWN } from './rules/podFailure.ts';

/** Helpers that read one container of a Pod. */

/**
 * Name of the task's container, if the task has its own Pod. Admission webhooks may add other
 * containers.
 */
export const TASK_CONTAINER = 'task';

export const specOf = (pod: Pod, container: string): Container | undefined =>
  pod.spec.containers.find((entry) => entry.name === container);

export const statusOf = (pod: Pod, container: string): ContainerStatus | undefined =>
  pod.status?.containerStatuses?.find((entry) => entry.name === container);

/** Returns the statuses of all containers, init containers first. */
export function allStatusesOf({ status }: Pod): readonly ContainerStatus[] {
  const { initContainerStatuses: inits = [], containerStatuses: own = [] } = status ?? {};
  return inits.length === 0 ? own : [...inits, ...own];
}

export const stateOf = (pod: Pod, container: string): ContainerState | undefined =>
  statusOf(pod, container)?.state;

/** Returns the status of the container that ended last, init containers included. */
export function lastEndedOf(pod: Pod): ContainerStatus | undefined {
  let last: ContainerStatus | undefined;
  let lastMs = -1;
  for (const status of allStatusesOf(pod)) {
    const ended = status.state?.terminated;
    const endedMs = timeOf(ended?.finishedAt) ?? 0;
    if (ended !== undefined && endedMs > lastMs) [last, lastMs] = [status, endedMs];
  }
  return last;
}

export const lastExitOf = (pod: Pod): ContainerState['terminated'] =>
  lastEndedOf(pod)?.state?.terminated;

/** Returns the status of the container that made a Pod fail, preferring the task container. */
export function failedStatusOf({ status = {} }: Pod): ContainerStatus | undefined {
  const { initContainerStatuses: inits = [], containerStatuses: own = [] } = status;
  const hasFailed = ({ state }: ContainerStatus): boolean =>
    (state?.terminated?.exitCode ?? 0) !== 0;
  return (
    own.find((container) => container.name === TASK_CONTAINER) ??
    own.find(hasFailed) ??
    inits.find(hasFailed)
  );
}

/**
 * True if the Pod has ended. All its containers then count as ended, even if they never started.
 */
export const hasPodEnded = (pod: Pod): boolean =>
  pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';

export const hasEnded = (pod: Pod, container: string): boolean =>
  hasPodEnded(pod) || stateOf(pod, container)?.terminated !== undefined;

export const isSingle = (container: string): boolean => container === TASK_CONTAINER;

/**
 * Returns a container's annotation key. A task that has its own Pod uses the key without a suffix.
 */
export const annotationOf = (base: string, container: string): string =>
  isSingle(container) ? base : `${base}.${container}`;

/** Termination reasons of containers that never really started. */
const NEVER_RAN: ReadonlySet<string> = new Set([
  'StartError',
  'ContainerCannotRun',
  'CreateContainerError',
  CONTAINER_UNKNOWN,
]);

export const neverRan = (state: ContainerState | undefined): boolean =>
  startedAtOf(state) === undefined;

/** When the container really started, by the clock of its node. */
export function startedAtOf(state: ContainerState | undefined): string | undefined {
  if (state?.running?.startedAt !== undefined) return state.running.startedAt;
  const ended = state?.terminated;
  if (ended === undefined || NEVER_RAN.has(ended.reason ?? '')) return undefined;
  const startedMs = timeOf(ended.startedAt);
  return startedMs !== undefined && startedMs > 0 ? ended.startedAt : undefined;
}

/**
 * True if the container has run before, judging by its restart count, its last state or the
 * acknowledged state. Ignores the container's current state.
 */
export function hasRun(pod: Pod, container: string): boolean {
  const { lastState, restartCount = 0 } = statusOf(pod, container) ?? {};
  const marked = pod.metadata.annotations?.[annotationOf(ANNOTATION.acknowledged, container)];
  return (
    restartCount > 0 ||
    lastState?.running !== undefined ||
    lastState?.terminated !== undefined ||
    (marked !== undefined && marked !== 'starting')
  );
}

/** True when the Pod was marked for termination while the container had not ended. */
export function wasEndRequested(pod: Pod, container: string): boolean {
  const marked = pod.metadata.annotations?.[ANNOTATION.killing];
  return marked?.split(',').includes(container) ?? false;
}

/** Waiting reasons for which Mesos would fail the task, whereas the kubelet retries forever. */
const FATAL_WAITING_REASONS: ReadonlySet<string> = new Set([
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
]);

/** Returns why a waiting Pod will never start; undefined if the Pod may still start. */
export function launchFailureOf(pod: Pod): string | undefined {
  for (const { state } of allStatusesOf(pod)) {
    const waiting = state?.waiting;
    if (waiting?.reason === undefined || !FATAL_WAITING_REASONS.has(waiting.reason)) continue;
    return waiting.message === undefined ? waiting.reason : `${waiting.reason}: ${waiting.message}`;
  }
  return undefined;
}
