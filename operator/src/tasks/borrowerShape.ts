/**
 * A borrower is an ordinary Pod whose CPU requests have moved: each container requests `cpu: 0`, and
 * its former request as `mezzo.dev/revocable-cpu`. So kube-scheduler and the kubelet accept it on a
 * node whose CPUs are all requested, and still see its memory and its limits.
 * The chart's policy in `guests/_borrow.tpl` has the same rules in CEL.
 */

import { amountOf, devicesIn } from '../../../common/model/resources.ts';
import type { Container, Pod, ResourceRequirements } from '../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import {
  formatQuantity,
  parseCount,
  parseQuantity,
  resourcesFromKube,
} from '../../../common/schema/quantity.ts';
import { DEFAULT_LENT_MILLIS, REVOCABLE_CPU, splitRevocable } from './taskView.ts';

/** The kernel's smallest quota is 1 ms in 100 ms, so a lower limit would still allow this much. */
export const MIN_LENT_MILLIS = 10;

const millisIn = (quantity = '0'): number => parseQuantity('cpus', quantity) ?? 0;

/** Kubernetes takes the limit for a missing request. */
const cpuMillisOf = ({ requests, limits }: ResourceRequirements = {}): number =>
  millisIn(requests?.['cpu'] ?? limits?.['cpu']);

const lentMillisOf = ({ resources }: Container): number =>
  parseCount(resources?.limits?.[REVOCABLE_CPU]) ?? 0;

const askedMillisOf = (container: Container): number =>
  lentMillisOf(container) || cpuMillisOf(container.resources);

/** A request of the whole Pod cannot move, because only containers can request extended resources. */
const hasPodLevelCpu = ({ resources }: Pod['spec']): boolean => cpuMillisOf(resources) > 0;

/**
 * Returns the Pod with its CPU requests moved. A container borrows the `mezzo.dev/revocable-cpu` that
 * it names, or else its request. The containers and sidecars that ask for nothing share 100m. An init
 * container that asks for nothing borrows nothing, because the containers' CPU is free while it runs.
 * Guarantees: a second call changes only the containers that were added since the first. Every
 * container names `cpu: 0`, so neither a limit nor the default of a LimitRange becomes its request.
 */
export function asBorrower(spec: Pod['spec']): Pod['spec'] {
  if (hasPodLevelCpu(spec)) return spec;
  const sidecars = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const sharers = new Set(
    [...spec.containers, ...(sidecars ?? [])].filter((each) => askedMillisOf(each) === 0),
  );
  const share = Math.max(Math.floor(DEFAULT_LENT_MILLIS / sharers.size), MIN_LENT_MILLIS);
  return mapResources(spec, (container) => {
    const { requests, limits } = container.resources ?? {};
    const asked = sharers.has(container) ? share : askedMillisOf(container);
    // A fraction stays, so that the API server refuses `500m`, which is not 500 milli-CPUs here.
    const millis = Number.isInteger(asked) ? Math.max(asked, MIN_LENT_MILLIS) : asked;
    const lent = asked > 0 && { [REVOCABLE_CPU]: String(millis) };
    return {
      requests: { ...requests, cpu: '0', ...lent },
      ...(lent && { limits: { ...limits, ...lent } }),
    };
  });
}

/**
 * Limits each container to the CPU that it borrows, unless its own limit is lower. The kubelet then
 * does what no actuator is there to do. An init container that borrows nothing gets what the
 * containers borrow together.
 * Input: a result of `asBorrower`. Guarantees: the Pod cannot use more CPU than it is charged.
 */
export function withLentCpuAsLimit(spec: Pod['spec']): Pod['spec'] {
  if (hasPodLevelCpu(spec)) return spec;
  const ofContainers = spec.containers.reduce((sum, each) => sum + lentMillisOf(each), 0);
  return mapResources(spec, (container) => {
    const { limits } = container.resources ?? {};
    const most = lentMillisOf(container) || ofContainers;
    // A limit of 0 is no limit.
    const millis = Math.min(millisIn(limits?.['cpu']) || most, most);
    return { limits: { ...limits, cpu: formatQuantity('cpus', millis) } };
  });
}

function mapResources(spec: Pod['spec'], change: (container: Container) => ResourceRequirements) {
  const map = (each: Container) => ({ ...each, resources: { ...each.resources, ...change(each) } });
  return {
    ...spec,
    ...(spec.initContainers && { initContainers: spec.initContainers.map(map) }),
    containers: spec.containers.map(map),
  };
}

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
      return `a Pod with devices cannot be revocable, and this one has ${obstacle.names.join(', ')}; choose another tier`;
    case 'podLevelCpu':
      return 'only the CPU requests of containers can move to idle CPU, but the Pod requests CPU in spec.resources, which Kubernetes also fills in if that has limits; set resources only on the containers, or choose another tier';
    case 'cpuRequests':
      return `a Pod of tier revocable runs on idle CPU, but container ${obstacle.names[0]} still requests cpu; ${whyRequests}`;
  }
}
