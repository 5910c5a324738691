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
 * When the first container started. Not `status.startTime`, which a kubelet also sets when it
 * refuses a Pod: a refusal must not count as a run.
 */
export function startOf(pod: Pod): number | undefined {
  let firstMs: number | undefined;
  for (const { state, lastState } of pod.status?.containerStatuses ?? [])
    for (const ms of [startedMs(state) ?? startOfUnknown(pod, state), startedMs(lastState)])
      if (ms !== undefined) firstMs = Math.min(firstMs ?? ms, ms);
  return firstMs;
}

/**
 * Undefined for a container that could not be started, for which the kubelet writes the year 1970
 * or 1.
 */
function startedMs(state: ContainerStatus['state']): number | undefined {
  const ms = timeOf(state?.running?.startedAt ?? state?.terminated?.startedAt);
  return ms !== undefined && ms > 0 ? ms : undefined;
}

/**
 * Returns the Pod's start time for a container that the kubelet lost track of, because it most
 * likely ran.
 */
function startOfUnknown(pod: Pod, state: ContainerStatus['state']): number | undefined {
  const isUnknown = state?.terminated?.reason === CONTAINER_UNKNOWN;
  return isUnknown ? timeOf(pod.status?.startTime) : undefined;
}

/**
 * True if the Pod was ready and no longer is. Pods start unready, so a later transition means that
 * it was ready in between.
 */
export function wasReady(pod: Pod): boolean {
  const ready = pod.status?.conditions?.find((condition) => condition.type === 'Ready');
  const changedMs = ready?.status === 'True' ? undefined : timeOf(ready?.lastTransitionTime);
  return changedMs !== undefined && changedMs > (startOf(pod) ?? Number.POSITIVE_INFINITY);
}

/** When the Pod became Ready; undefined while it is not Ready. */
export function readySince(pod: Pod): number | undefined {
  const ready = pod.status?.conditions?.find(
    (condition) => condition.type === 'Ready' && condition.status === 'True',
  );
  return ready === undefined ? undefined : (timeOf(ready.lastTransitionTime) ?? 0);
}
