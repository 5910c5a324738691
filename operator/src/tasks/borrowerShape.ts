/**
 * A borrower is an ordinary Pod whose CPU requests have moved: each container requests `cpu: 0`, and
 * its former request as `mezzo.dev/revocable-cpu`. So kube-scheduler and the kubelet accept it on a
 * node whose CPUs are all requested, and still see its memory and its limits.
 */

import { amountOf, devicesIn } from '../../../common/model/resources.ts';
import type { Container, Pod, ResourceRequirements } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import { parseQuantity, resourcesFromKube } from '../../../common/schema/quantity.ts';
import { DEFAULT_LENT_MILLIS, REVOCABLE_CPU, splitRevocable } from './taskView.ts';

/** Kubernetes takes the limit for a missing request. */
const cpuMillisOf = ({ requests, limits }: ResourceRequirements = {}): number =>
  parseQuantity('cpus', requests?.['cpu'] ?? limits?.['cpu'] ?? '0') ?? 0;

/**
 * Returns the resources of a container with its CPU request moved, or undefined if it has none. If
 * the container already names an amount of revocable CPU, that amount stays.
 * The chart's policy in `guests/_borrow.tpl` does the same in CEL.
 */
export function movedResources(
  resources: ResourceRequirements = {},
): ResourceRequirements | undefined {
  const { requests, limits } = resources;
  const millis = cpuMillisOf(resources);
  if (millis === 0) return undefined;
  const lent = { [REVOCABLE_CPU]: limits?.[REVOCABLE_CPU] ?? String(millis) };
  return {
    ...resources,
    requests: { ...requests, cpu: '0', ...lent },
    limits: { ...limits, ...lent },
  };
}

/** A request of the whole Pod cannot move, because only containers can request extended resources. */
export const hasPodLevelCpu = ({ resources }: Pick<Pod['spec'], 'resources'>): boolean =>
  cpuMillisOf(resources) > 0;

/** Returns the Pod with the CPU requests of all its containers moved. A second call changes nothing. */
export function withMovedCpu(spec: Pod['spec']): Pod['spec'] {
  if (hasPodLevelCpu(spec)) return spec;
  return mapContainers(spec, (container) => {
    const resources = movedResources(container.resources);
    return resources ? { ...container, resources } : container;
  });
}

/**
 * Like `withMovedCpu`, for a Pod that Mezzo creates. No admission moves its requests later, so every
 * container names `cpu: 0`, which keeps the default of a LimitRange out. A Pod without any CPU
 * request borrows as much as such a guest does.
 */
export function asBorrowingTask(written: Pod['spec']): Pod['spec'] {
  const spec = withMovedCpu(written);
  const first = requestsLentCpu(spec) ? undefined : spec.containers[0];
  return mapContainers(spec, (container) => {
    const { requests, limits } = container.resources ?? {};
    const lent = container === first && { [REVOCABLE_CPU]: String(DEFAULT_LENT_MILLIS) };
    const resources = {
      ...container.resources,
      requests: { ...requests, cpu: '0', ...lent },
      ...(lent && { limits: { ...limits, ...lent } }),
    };
    return { ...container, resources };
  });
}

const mapContainers = (spec: Pod['spec'], map: (container: Container) => Container) => ({
  ...spec,
  ...(spec.initContainers && { initContainers: spec.initContainers.map(map) }),
  containers: spec.containers.map(map),
});

export const requestsLentCpu = (spec: Pod['spec']): boolean =>
  amountOf(requestsAsked(spec), REVOCABLE_CPU) > 0;

/**
 * True if a Pod has no request or limit of CPU or memory. The overhead of a RuntimeClass does not count.
 * Source: Kubernetes `pkg/apis/core/helper/qos`.
 */
export const isBestEffort = (spec: Pod['spec']): boolean =>
  [spec, ...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap(({ resources }) => [resources?.requests, resources?.limits].map(resourcesFromKube))
    .every((amounts) => amountOf(amounts, 'cpus') + amountOf(amounts, 'mem') === 0);

/** True for a borrower that only an actuator can limit. */
export const needsActuator = (spec: Pod['spec']): boolean => !isBestEffort(spec);

/** What keeps a Pod from borrowing. `names` are its containers, or its devices. */
type BorrowingObstacle =
  | { readonly kind: 'podLevelCpu' }
  | { readonly kind: 'devices' | 'cpuRequests'; readonly names: readonly string[] };

/** Returns why a Pod cannot borrow as it is. The overhead of a RuntimeClass is charged, and no obstacle. */
export function borrowingObstacleOf(spec: Pod['spec']): BorrowingObstacle | undefined {
  const devices = [
    ...Object.keys(devicesIn(splitRevocable(requestsAsked(spec)).resources)),
    ...(spec.resourceClaims ?? []).map(({ name }) => `resource claim ${name}`),
  ];
  if (devices.length > 0) return { kind: 'devices', names: devices };
  if (hasPodLevelCpu(spec)) return { kind: 'podLevelCpu' };
  const names = [...spec.containers, ...(spec.initContainers ?? [])]
    .filter(({ resources }) => cpuMillisOf(resources) > 0)
    .map(({ name }) => name);
  return names.length > 0 ? { kind: 'cpuRequests', names } : undefined;
}

/** Says what is wrong, and what to do. Input: `whyRequests` explains a CPU request that has not moved. */
export function describeObstacle(obstacle: BorrowingObstacle, whyRequests: string): string {
  switch (obstacle.kind) {
    case 'devices':
      return `a Pod with devices cannot borrow, and this one has ${obstacle.names.join(', ')}; choose another tier`;
    case 'podLevelCpu':
      return 'only the CPU requests of containers can move to lent CPU, but the Pod requests CPU in spec.resources, which Kubernetes also fills in if that has limits; set resources only on the containers, or choose another tier';
    case 'cpuRequests':
      return `a Pod of tier revocable runs on lent CPU, but container ${obstacle.names[0]} still requests cpu; ${whyRequests}`;
  }
}
