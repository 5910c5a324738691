import type { ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { CONTAINER_UNKNOWN } from './rules/podFailure.ts';

export function timeOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = times.get(text) ?? readTime(text);
  return Number.isNaN(ms) ? undefined : ms;
}

/** Cache of parsed timestamps. Kubernetes writes whole seconds, so the same strings repeat. */
const times = new Map<string, number>();

const MAX_TIMES = 1_000;

function readTime(text: string): number {
  const ms = Date.parse(text);
  if (times.size >= MAX_TIMES) times.clear();
  times.set(text, ms);
  return ms;
}

/**
 * Returns when the first container started. Does not use `status.startTime`, because a kubelet also
 * sets that field when it refuses a Pod, and a refusal must not count as a run.
 */
export function startOf(pod: Pod): number | undefined {
  let firstMs: number | undefined;
  for (const { state, lastState } of pod.status?.containerStatuses ?? [])
    for (const ms of [startedMs(state) ?? startOfUnknown(pod, state), startedMs(lastState)])
      if (ms !== undefined) firstMs = Math.min(firstMs ?? ms, ms);
  return firstMs;
}

/** True if `startOf` is only a restart, because a kubelet keeps at most two runs of each container. */
export const hasLostFirstStart = ({ status }: Pod): boolean =>
  (status?.containerStatuses ?? []).every(
    ({ restartCount = 0, state, lastState }) =>
      restartCount >= [state, lastState].filter(startedMs).length,
  );

/**
 * Returns a container's start time, or undefined if it could not be started. In that case the
 * kubelet writes a time in the year 1970 or the year 1.
 */
function startedMs(state: ContainerStatus['state']): number | undefined {
  const ms = timeOf(state?.running?.startedAt ?? state?.terminated?.startedAt);
  return ms !== undefined && ms > 0 ? ms : undefined;
}

/**
 * Returns the Pod's start time if the kubelet lost track of the container, because such a container
 * most likely ran.
 */
function startOfUnknown(pod: Pod, state: ContainerStatus['state']): number | undefined {
  const isUnknown = state?.terminated?.reason === CONTAINER_UNKNOWN;
  return isUnknown ? timeOf(pod.status?.startTime) : undefined;
}

/**
 * True if the Pod was ready earlier but is not ready now. Pods start unready, so a later transition
 * to unready means that the Pod was ready in between.
 */
export function wasReady(pod: Pod): boolean {
  const ready = pod.status?.conditions?.find((condition) => condition.type === 'Ready');
  const changedMs = ready?.status === 'True' ? undefined : timeOf(ready?.lastTransitionTime);
  return changedMs !== undefined && changedMs > (startOf(pod) ?? Number.POSITIVE_INFINITY);
}

/** A kubelet normally accepts a Pod within this time, the rounding of both times included. */
const ACCEPT_MS = 3_000;

/**
 * Estimates by how much the clock of the task's node is ahead. The API server records when the Pod
 * was created, and the kubelet when it accepted the Pod. A late kubelet looks like a fast clock.
 */
export function clockOffsetMs({ pod, createdAtMs }: { pod: Pod; createdAtMs: number }): number {
  const offsetMs = (timeOf(pod.status?.startTime) ?? createdAtMs) - createdAtMs;
  return Math.abs(offsetMs) > ACCEPT_MS ? offsetMs : 0;
}

/** When the Pod became Ready; undefined while it is not Ready. */
export function readySince(pod: Pod): number | undefined {
  const ready = pod.status?.conditions?.find(
    (condition) => condition.type === 'Ready' && condition.status === 'True',
  );
  return ready === undefined ? undefined : (timeOf(ready.lastTransitionTime) ?? 0);
}

/**
 * Like `readySince`, but corrects a time in the future by the lead of the node's clock. It trusts
 * any other time, because a late kubelet would seem to have been ready for longer than it has.
 */
export function readyAtMs(
  task: { pod: Pod; createdAtMs: number } | undefined,
  nowMs: number,
): number {
  const readyMs = (task && readySince(task.pod)) ?? 0;
  return task && readyMs > nowMs ? readyMs - Math.max(0, clockOffsetMs(task)) : readyMs;
}

/** When the deletion was requested; the deletion timestamp is one grace period later. */
export function killRequestedMs(pod: Pick<Pod, 'metadata'>): number | undefined {
  const deadlineMs = timeOf(pod.metadata.deletionTimestamp);
  if (deadlineMs === undefined) return undefined;
  return deadlineMs - (pod.metadata.deletionGracePeriodSeconds ?? 0) * 1000;
}
