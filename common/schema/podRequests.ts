import { attached } from '../model/attached.ts';
import {
  add,
  amountOf,
  isHugePages,
  max,
  NO_RESOURCES,
  type Resources,
  resources,
  subtract,
  sumOf,
} from '../model/resources.ts';
import type { Container, ContainerStatus, Pod } from './kubeObjects.ts';
import { parseResources, resourcesFromKube } from './quantity.ts';

/**
 * Returns the resources that a Pod needs on its node, as kube-scheduler and the kubelet count them.
 * The result is the larger of two amounts: the sum of the containers, or the largest init container
 * together with the sidecars started before it. Pod-level requests replace this value, and overhead
 * is added. During a resize, the larger of the old and new requests counts.
 * Source: Kubernetes `component-helpers/resource/helpers.go`, `PodRequests`.
 */
export function podRequests(pod: Pod): Resources {
  if (pod.metadata.generation === FIRST_GENERATION || pod.status === undefined)
    return requestsAsked(pod.spec);
  const known = counted.get(pod) ?? readRequests(pod.spec, readingOf(pod));
  counted.set(pod, known);
  return known;
}

/**
 * A Pod in its first generation was never resized. Its requests are therefore cached with the spec
 * as key, since the spec stays the same across status updates.
 */
const FIRST_GENERATION = 1;
const asked = attached<Pod['spec'], Resources>();
const counted = attached<Pod, Resources>();

/** Like `podRequests`, for a Pod that does not exist yet. */
export function requestsAsked(spec: Pod['spec']): Resources {
  const known = asked.get(spec) ?? readRequests(spec, AS_ASKED);
  asked.set(spec, known);
  return known;
}

/** A status reports amounts with at most this many names. */
const MAX_RESOURCES = 32;

/** Says what is wrong if a Pod asks for too many resources. While it waits, each is tried on each node. */
export function whyTooManyResources(spec: Pod['spec']): string | undefined {
  const count = Object.keys(requestsAsked(spec)).length;
  return count > MAX_RESOURCES
    ? `resources.requests and resources.limits of the containers name ${count} different resources; name at most ${MAX_RESOURCES}`
    : undefined;
}

/** Returns the requests that admission has added to a Pod. */
export const addedRequests = (written: Pod['spec'], admitted: Pod['spec']): Resources =>
  subtract(requestsAsked(admitted), requestsAsked(written));

/** How to count a container, or the whole Pod. */
interface Reading {
  readonly container: (container: Container) => Resources;
  readonly whole: (requests: Resources) => Resources;
}

const AS_ASKED: Reading = { container: requestOf, whole: (requests) => requests };

function readingOf({ spec, status = {} }: Pod): Reading {
  const statuses = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  const byName = new Map(statuses.map((each) => [each.name, each]));
  const isInfeasible =
    status.conditions?.some(
      (condition) =>
        condition.type === 'PodResizePending' &&
        condition.status === 'True' &&
        condition.reason === 'Infeasible',
    ) === true;
  /** A resize that the kubelet refused permanently does not count. */
  const larger = (wanted: Resources, has: Resources | undefined): Resources => {
    if (has === undefined) return wanted;
    return isInfeasible ? has : max(wanted, has);
  };
  return {
    container: (container) => larger(requestOf(container), heldBy(byName.get(container.name))),
    whole: (requests) => larger(requests, withoutOverhead(status, spec.overhead)),
  };
}

/**
 * Returns the resources that the kubelet has allocated or that are still in use; undefined if the
 * kubelet does not report them.
 */
function heldBy(
  status: Pick<ContainerStatus, 'resources' | 'allocatedResources'> | undefined,
): Resources | undefined {
  if (status?.resources === undefined) return undefined;
  const { resources: now, allocatedResources: soon } = status;
  return max(resourcesFromKube(now.requests), resourcesFromKube(soon));
}

/** Subtracts the overhead, which the kubelet includes in the resources of the whole Pod. */
function withoutOverhead(
  status: NonNullable<Pod['status']>,
  overhead: Pod['spec']['overhead'],
): Resources | undefined {
  const held = heldBy(status);
  return held === undefined ? undefined : subtract(held, resourcesFromKube(overhead));
}

function readRequests(spec: Pod['spec'], reading: Reading): Resources {
  const sidecars: { [name: string]: number } = {};
  const most: { [name: string]: number } = {};
  for (const init of spec.initContainers ?? []) {
    const isSidecar = init.restartPolicy === 'Always';
    const own = isSidecar ? reading.container(init) : requestOf(init);
    // Its other resources are those of earlier sidecars, which `running` includes.
    for (const name in own) {
      const amount = amountOf(sidecars, name) + amountOf(own, name);
      if (isSidecar) sidecars[name] = amount;
      else most[name] = Math.max(amountOf(most, name), amount);
    }
  }
  const running = add(sumOf(spec.containers.map(reading.container)), sidecars);
  return add(inPlaceOf(max(running, most), spec, reading), resourcesFromKube(spec.overhead));
}

/**
 * Resources that can be requested at Pod level. For other resources only the containers' requests
 * count.
 */
const POD_LEVEL_RESOURCES = /^(cpus|mem|hugepages-.*)$/;

function inPlaceOf(ofContainers: Resources, spec: Pod['spec'], reading: Reading): Resources {
  const { requests, limits } = spec.resources ?? {};
  if (requests === undefined && limits === undefined) return ofContainers;
  const named: { [name: string]: number } = { ...resourcesFromKube(limits) };
  // As the API server does, missing requests are taken from the containers, or else from the limit.
  // Huge pages cannot be overcommitted, so their request is always the limit.
  for (const name in named)
    if (!isHugePages(name)) named[name] = ofContainers[name] ?? amountOf(named, name);
  Object.assign(named, resourcesFromKube(requests));
  const whole = reading.whole(named);
  const replaced: { [name: string]: number } = { ...ofContainers };
  for (const name in named)
    if (POD_LEVEL_RESOURCES.test(name)) replaced[name] = amountOf(whole, name);
  return resources(replaced);
}

function requestOf(container: Container): Resources {
  const { limits, requests } = container.resources ?? {};
  if (limits === undefined && requests === undefined) return NO_RESOURCES;
  return parseResources({ ...limits, ...requests });
}
