/**
 * kube-scheduler knows nothing of holds, but it keeps room free for a Pod that is nominated for a
 * node. A *blocking Pod* is a gated Pod of a hold's size, which Mezzo nominates for the hold's
 * node. It never runs. This file decides which blocking Pods should exist, and builds them.
 */

import { BLOCKING_POD_FOR, BLOCKING_POD_GATE } from '../../../../common/model/blockingPod.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import { fits, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import type { OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { advertisedCapacity } from '../../capacity/agents.ts';
import { holdKey, isAssumed } from '../../capacity/hold.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import {
  containerResources,
  RESTRICTED_CONTAINER,
  RESTRICTED_POD,
} from '../../tasks/buildTaskPod.ts';
import { hasClaims } from '../../tasks/hasClaims.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';

export interface BlockingPodFacts {
  /** The hold requests whose instance has no task yet. */
  readonly requests: readonly HoldRequest[];
  /**
   * The Pods that wait for kube-scheduler, or that it has lately bound against their nomination. Such
   * Pods could take held room. Lists only one Pod of each controller.
   */
  readonly rivals: readonly Pod[];
  readonly nodeOf: (agent: string) => (SeenNode & { readonly capacity: Resources }) | undefined;
  /** The blocking Pods that exist. */
  readonly existing: readonly Pod[];
  /**
   * Returns the `holdKey` of each Pod that is *arriving* on the agent. An arriving Pod is being
   * launched, but kube-scheduler does not count it on the node yet.
   */
  readonly arrivingOn: (agent: string) => readonly string[];
}

export interface BlockingPodPlan {
  /** The requests whose blocking Pod does not exist yet, or is not yet nominated for a node. */
  readonly missing: readonly HoldRequest[];
  /** The blocking Pods that stay only until an arriving Pod takes over, by its `holdKey`. */
  readonly awaited: ReadonlyMap<string, Pod>;
  readonly surplus: readonly Pod[];
}

/** Further holds get a blocking Pod only when earlier holds end. */
const MAX_BLOCKING_PODS = 1_000;

const sizeOf = ({ needs, resources }: HoldRequest): Resources => needs ?? resources;

/** The name depends only on the hold, so a new leader recognizes an existing blocking Pod. */
const nameOf = (request: HoldRequest): string =>
  `stand-in-${shortHash(JSON.stringify([holdKey(request), request.agent, sizeOf(request)]), 12)}`;

/**
 * True if the hold is *firm*: it gives up its room only to meet a role's guarantee, or never. Only
 * firm holds get a blocking Pod. The other holds accumulate room, keep room next to a volume, or
 * are only assumed. No task was stopped for them, and some may last for hours.
 */
const isFirm = (hold: HoldRequest): boolean =>
  !isAssumed(hold) && ['nothing', 'guarantees'].includes(hold.purpose.yieldsTo);

/** A hold needs a blocking Pod if it is firm, and one of `facts.rivals` could run on its node. */
export function decideBlockingPods(facts: BlockingPodFacts): BlockingPodPlan {
  const { requests, rivals, nodeOf, existing, arrivingOn } = facts;
  const isContested = (agent: string): boolean => {
    const node = nodeOf(agent);
    return rivals.some(
      (pod) =>
        node !== undefined &&
        fits(taskViewOf(pod).resources, node.capacity) &&
        nodeFaultFor(seenPodOf(pod).placement, node) === undefined,
    );
  };
  const firm = requests.filter((request) => isFirm(request) && !isEmpty(sizeOf(request)));
  const wanted = new Map(
    [...Map.groupBy(firm, ({ agent }) => agent)]
      .flatMap(([agent, here]) => (isContested(agent) ? here : []))
      .slice(0, MAX_BLOCKING_PODS)
      .map((request) => [nameOf(request), request]),
  );
  const nominated = new Set(
    existing.flatMap(({ metadata, status }) => (status?.nominatedNodeName ? metadata.name : [])),
  );
  const unwanted = existing.filter(({ metadata }) => !wanted.has(metadata.name));
  const awaited = new Map(
    [...Map.groupBy(unwanted, ({ status }) => status?.nominatedNodeName ?? '')].flatMap(
      ([agent, here]) => [...pairUp(here, arrivingOn(agent))],
    ),
  );
  const staying = new Set(awaited.values());
  return {
    missing: [...wanted].flatMap(([name, request]) => (nominated.has(name) ? [] : request)),
    awaited,
    surplus: unwanted.filter((pod) => !staying.has(pod)),
  };
}

/** Returns the `holdKey` of the hold for which a blocking Pod was made: `workload#instance`. */
export const standsFor = ({ metadata }: Pod): string =>
  metadata.annotations?.[BLOCKING_POD_FOR] ?? '';

/**
 * The ways in which a blocking Pod's key may match that of an arriving Pod, best first:
 * 1. The same instance.
 * 2. The same instance number, because a rollout can pass a hold to another PodSet.
 * 3. Any Pod, because the room of a hold that has ended may go to any.
 */
const MATCHES: readonly ((blockingPod: string, arriving: string) => boolean)[] = [
  (blockingPod, arriving) => blockingPod === arriving,
  (blockingPod, arriving) => blockingPod.split('#')[1] === arriving.split('#')[1],
  () => true,
];

/** Gives each arriving Pod at most one of the blocking Pods. */
function pairUp(
  blockingPods: readonly Pod[],
  arriving: readonly string[],
): ReadonlyMap<string, Pod> {
  const pairs = new Map<string, Pod>();
  const free = [...blockingPods];
  for (const matches of MATCHES)
    for (const key of arriving) {
      if (pairs.has(key)) continue;
      const at = free.findIndex((pod) => matches(standsFor(pod), key));
      if (at >= 0) pairs.set(key, free.splice(at, 1)[0] as Pod);
    }
  return pairs;
}

/**
 * True if the Pod has volumes or devices that kube-scheduler must prepare. Mezzo must not bind such
 * a Pod itself.
 */
export const needsClaims = (pod: Pod, node: Node): boolean =>
  hasClaims(pod) || !fits(podRequests(pod), advertisedCapacity(node));

export interface BlockingPodSettings {
  readonly namespace: string;
  /** The image is never pulled, but a cluster's admission policies may check its name. */
  readonly image: string;
  /** kube-scheduler keeps a blocking Pod's room free only from Pods of equal or lower priority. */
  readonly priorityClassName: string | undefined;
  readonly owner: OwnerReference | undefined;
}

export function buildBlockingPod(request: HoldRequest, settings: BlockingPodSettings): Pod {
  const { namespace, image, priorityClassName, owner } = settings;
  const resources = containerResources(sizeOf(request), {});
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: nameOf(request),
      namespace,
      annotations: { [BLOCKING_POD_FOR]: holdKey(request) },
      ...(owner && { ownerReferences: [owner] }),
    },
    spec: {
      ...RESTRICTED_POD,
      ...(priorityClassName && { priorityClassName }),
      schedulingGates: [{ name: BLOCKING_POD_GATE }],
      containers: [{ name: 'stand-in', image, resources, securityContext: RESTRICTED_CONTAINER }],
    },
  };
}
