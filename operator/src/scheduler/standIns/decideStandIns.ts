import { shortHash } from '../../../../common/model/hash.ts';
import { fits, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { STAND_IN_FOR, STAND_IN_GATE } from '../../../../common/model/standIn.ts';
import type { OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { advertisedCapacity } from '../../capacity/agents.ts';
import { holdKey } from '../../capacity/hold.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import {
  containerResources,
  RESTRICTED_CONTAINER,
  RESTRICTED_POD,
} from '../../tasks/buildTaskPod.ts';
import { podRequests } from '../../tasks/podRequests.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';

export interface StandInFacts {
  /** The hold requests whose instance has no task yet. */
  readonly requests: readonly HoldRequest[];
  /** One of each kind of the Pods for which kube-scheduler is looking for room. */
  readonly rivals: readonly Pod[];
  readonly nodeOf: (agent: string) => (SeenNode & { readonly capacity: Resources }) | undefined;
  /** The stand-ins that exist. */
  readonly existing: readonly Pod[];
  /** Returns the `holdKey` of each Pod that is being launched there, and that kube-scheduler does not count yet. */
  readonly arrivingOn: (agent: string) => readonly string[];
}

export interface StandInPlan {
  /** The requests whose stand-in must be created or nominated. */
  readonly missing: readonly HoldRequest[];
  readonly surplus: readonly Pod[];
}

/** Beyond this number, further holds get their stand-ins as earlier ones end. */
const MAX_STAND_INS = 1_000;

const sizeOf = ({ needs, resources }: HoldRequest): Resources => needs ?? resources;

/** A new leader computes the same name, and so keeps the stand-in. */
const nameOf = (request: HoldRequest): string =>
  `stand-in-${shortHash(JSON.stringify([holdKey(request), request.agent, sizeOf(request)]), 12)}`;

/** Gathered room and the room of volumes may be held for hours, and no task was stopped for them. */
const isFirm = ({ purpose: { yieldsTo } }: HoldRequest): boolean =>
  yieldsTo === 'nothing' || yieldsTo === 'guarantees';

/** Decides which holds need a stand-in: the firm ones on a node that a rival could get. */
export function decideStandIns(facts: StandInFacts): StandInPlan {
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
      .slice(0, MAX_STAND_INS)
      .map((request) => [nameOf(request), request]),
  );
  const nominated = new Set(
    existing.flatMap(({ metadata, status }) => (status?.nominatedNodeName ? metadata.name : [])),
  );
  const unwanted = existing.filter(({ metadata }) => !wanted.has(metadata.name));
  return {
    missing: [...wanted].flatMap(([name, request]) => (nominated.has(name) ? [] : request)),
    surplus: [...Map.groupBy(unwanted, ({ status }) => status?.nominatedNodeName ?? '')].flatMap(
      ([agent, here]) => withoutAwaited(here, arrivingOn(agent)),
    ),
  };
}

export const standsFor = ({ metadata }: Pod): string => metadata.annotations?.[STAND_IN_FOR] ?? '';

/**
 * Leaves one stand-in for each arriving Pod: its own, or else any. A vacancy gets another key when it
 * moves to the PodSet of its successor, which may be launched before the stand-in is renamed.
 */
function withoutAwaited(standIns: readonly Pod[], arriving: readonly string[]): readonly Pod[] {
  const others = standIns.filter((pod) => !arriving.includes(standsFor(pod)));
  return others.slice(Math.max(0, arriving.length - (standIns.length - others.length)));
}

/** True if kube-scheduler has volumes or devices to prepare for the Pod, so that only it may bind it. */
export const needsClaims = (pod: Pod, node: Node): boolean =>
  (pod.spec.resourceClaims ?? []).length > 0 ||
  (pod.spec.volumes ?? []).some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral) ||
  !fits(podRequests(pod), advertisedCapacity(node));

export interface StandInSettings {
  readonly namespace: string;
  /** The image is never pulled, but a cluster's admission policies may check its name. */
  readonly image: string;
  /** kube-scheduler respects a nomination only against Pods that have no higher priority. */
  readonly priorityClassName: string | undefined;
  readonly owner: OwnerReference | undefined;
}

export function standInPod(request: HoldRequest, settings: StandInSettings): Pod {
  const { namespace, image, priorityClassName, owner } = settings;
  const resources = containerResources(sizeOf(request), {});
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: nameOf(request),
      namespace,
      annotations: { [STAND_IN_FOR]: holdKey(request) },
      ...(owner && { ownerReferences: [owner] }),
    },
    spec: {
      ...RESTRICTED_POD,
      ...(priorityClassName && { priorityClassName }),
      schedulingGates: [{ name: STAND_IN_GATE }],
      containers: [{ name: 'stand-in', image, resources, securityContext: RESTRICTED_CONTAINER }],
    },
  };
}
