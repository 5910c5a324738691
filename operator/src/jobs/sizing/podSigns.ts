// An OOM kill or CPU throttling shows that a Pod needs more than it was measured to use. This file
// corrects the measurements for both.

import { attached } from '../../../../common/model/attached.ts';
import type { PodUsage } from '../../../../common/model/podUsage.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { Container, Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { resourcesFromKube } from '../../../../common/schema/quantity.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type Ceiling, NEVER_READ } from './reportSampler.ts';

/**
 * Returns the Pod's highest memory usage at the time of an OOM kill. Considers only kills since
 * `sinceMs`, and returns undefined if there were none. Containers that ran alongside the killed
 * container are assumed to use their full requests.
 */
export function killedAtBytes(pod: Pod, sinceMs: number): number | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  let highest: number | undefined;
  for (const { name, state, lastState } of [...containerStatuses, ...initContainerStatuses]) {
    const ends = [state?.terminated, lastState?.terminated];
    const isKilled = ends.some(
      (end) => end?.reason === 'OOMKilled' && (timeOf(end.finishedAt) ?? 0) >= sinceMs,
    );
    if (isKilled) highest = Math.max(highest ?? 0, memoryWith(pod, name));
  }
  return highest;
}

/** The Pod's memory use when the named container reached its limit. */
function memoryWith(pod: Pod, name: string): number {
  const { containers, initContainers = [], resources } = pod.spec;
  const limit = bytesOf(
    [...containers, ...initContainers].find((container) => container.name === name)?.resources
      ?.limits,
  );
  // Killed at the Pod-level limit, or because the node ran out of memory.
  if (limit === undefined) return bytesOf(resources?.limits) ?? podRequests(pod)['mem'] ?? 0;
  const together = [...containers, ...initContainers.filter(isSidecar)];
  const others = together.filter((container) => container.name !== name);
  // Other init containers run alone.
  if (others.length === together.length) return limit;
  return others.reduce((sum, container) => sum + requestedBy(container), limit);
}

const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy === 'Always';

const requestedBy = ({ resources }: Container): number =>
  bytesOf({ ...resources?.limits, ...resources?.requests }) ?? 0;

const bytesOf = (amounts: Parameters<typeof resourcesFromKube>[0]): number | undefined =>
  resourcesFromKube(amounts)['mem'];

/** Above this share of its limit, a container counts as throttled. */
const THROTTLE_THRESHOLD = 0.95;

/** The usage from which a CPU limit of the Pod or of a container may have throttled it. */
function throttledFromMillis(pod: Pod): number {
  let limit = lowestLimits.get(pod);
  if (limit === undefined) lowestLimits.set(pod, (limit = lowestCpuLimit(pod)));
  return THROTTLE_THRESHOLD * limit;
}

/** True when a CPU limit of the Pod or of a container may have throttled it. */
export const mayBeThrottled = (pod: Pod, usedMillis: number): boolean =>
  usedMillis >= throttledFromMillis(pod);

/**
 * A full node divides its CPU by requests, so a task that uses little of its request is delayed
 * there, but not starved. Its need is taken to be this many times its usage.
 */
const FULL_NODE_FACTOR = 2;

/** False for a borrower without a memory request of its own: it has nothing that it could free. */
export const isSized = ({ pod, tier, revocable }: TaskView): boolean =>
  tier !== 'revocable' ||
  (amountOf(revocable, 'mem') === 0 && amountOf(podRequests(pod), 'mem') > 0);

/**
 * Estimates the resources that a task needs. If throttled, it may have needed its whole request.
 * A borrower gets only the CPU that is left, which says nothing about its need, so that is omitted.
 */
export function needOf(
  { pod, tier, resources }: TaskView,
  { cpuMillis, memoryBytes }: PodUsage,
  isNodeFull: boolean,
): Resources {
  if (tier === 'revocable') return { mem: memoryBytes };
  const asked = resources['cpus'] ?? 0;
  const undelayed = isNodeFull ? Math.min(asked, FULL_NODE_FACTOR * cpuMillis) : 0;
  return {
    cpus: Math.max(cpuMillis, mayBeThrottled(pod, cpuMillis) ? asked : undelayed),
    mem: memoryBytes,
  };
}

/** The highest usage at which a task needs no more than `peak`. */
export function ceilingOf(
  { pod, tier, resources }: TaskView,
  { cpus = 0, mem = 0 }: Resources,
  isNodeFull: boolean,
): Ceiling {
  if (tier === 'revocable') return { ...NEVER_READ, memoryBytes: mem };
  const coversRequest = cpus >= (resources['cpus'] ?? 0);
  const unthrottled = Math.ceil(throttledFromMillis(pod)) - 1;
  const delayed = isNodeFull ? Math.floor(cpus / FULL_NODE_FACTOR) : cpus;
  return { cpuMillis: coversRequest ? cpus : Math.min(delayed, unthrottled), memoryBytes: mem };
}

/** Cached, because every usage report asks again. Objects are immutable. */
const lowestLimits = attached<Pod, number>();

const lowestCpuLimit = ({ spec }: Pod): number =>
  Math.min(
    ...[spec, ...spec.containers].map(
      ({ resources }) => resourcesFromKube(resources?.limits)['cpus'] ?? Number.POSITIVE_INFINITY,
    ),
  );
