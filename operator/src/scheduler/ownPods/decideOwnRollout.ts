/**
 * An upgrade of Mezzo starts a new Pod before it stops the old one. In a full cluster the new Pod
 * would wait for ever. `decideOwnRollout` decides whether an old Pod may stop first, so that the new
 * one *inherits* its room. "The chart" is Mezzo's Helm chart.
 */

import { equalJson } from '../../../../common/model/hash.ts';
import { fits, type Resources } from '../../../../common/model/resources.ts';
import { tolerates } from '../../../../common/model/taints.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { componentOf } from '../../capacity/chartPods.ts';
import { hasOtherObstacle } from '../../capacity/daemonBook.ts';
import { taintsOf } from '../../capacity/taintsOf.ts';
import { selectsNode } from '../../placement/podRules/nodeSelector.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';
import { imageOf, isReady } from './provenImages.ts';

export interface ReplicaSet extends KubeObject {
  readonly spec?: { readonly replicas?: number };
}

/** A bound Pod in another ReplicaSet of the Deployment that rolls out. */
export interface Predecessor {
  readonly pod: Pod;
  readonly set: ReplicaSet;
  readonly node: Node;
  /** The free resources of the node once this Pod has ended. */
  readonly room: Resources;
  /** True if the image of the new ReplicaSet runs on the node. */
  readonly isImageProven: boolean;
}

interface Facts {
  /** A Pod of the chart that kube-scheduler finds no room for. */
  readonly pod: Pod;
  /** The new ReplicaSet of the Deployment that rolls out. */
  readonly set: ReplicaSet;
  readonly predecessors: readonly Predecessor[];
  /** The Pods of `set` that have a node. */
  readonly successors: readonly Pod[];
  /** The unschedulable Pods that are not the chart's. */
  readonly others: readonly Pod[];
}

export type OwnRollout =
  /** The ReplicaSet of `from` must have at most `keep` replicas. */
  | { readonly kind: 'inherit'; readonly from: Predecessor; readonly keep: number }
  | { readonly kind: 'wait'; readonly why: string };

/**
 * Decides whether a waiting Pod takes the room of an old Pod of a rolling update. Returns undefined
 * if the update starts no extra Pod, or if stopping an old one would not let the waiting one start.
 */
export function decideOwnRollout(facts: Facts): OwnRollout | undefined {
  const { pod, set, predecessors, others } = facts;
  const ownRules = podRulesOf(pod);
  const meetsPodRules = (old: Predecessor): boolean =>
    ownRules.flat().length === 0 || equalJson(podRulesOf(old.pod), ownRules);
  const usable = predecessors.filter(
    (old) => revisionOf(old.set) < revisionOf(set) && meetsPodRules(old) && canStart(pod, old),
  );
  const from =
    usable.find((old) => old.pod.metadata.deletionTimestamp) ??
    usable.find((old) => !isReady(old.pod)) ??
    usable[0];
  if (from === undefined || !surges(set)) return undefined;
  const boundCount = predecessors.filter((old) => isSameSet(old, from)).length;
  const replicas = from.set.spec?.replicas ?? boundCount;
  const keep = Math.min(replicas, mustStay(facts, from));
  const mustAllStay = keep >= boundCount;
  if (mustAllStay) return { kind: 'wait', why: whyItStays(facts, from) };
  // Another waiting Pod could take the freed room first, and leave the cluster without an operator.
  const rival = others.find(
    (other) => (other.spec.priority ?? 0) >= (pod.spec.priority ?? 0) && canStart(other, from),
  );
  const isAlreadyScaledDown = keep === replicas;
  if (rival === undefined || isAlreadyScaledDown) return { kind: 'inherit', from, keep };
  const { namespace, name } = rival.metadata;
  const why = `the waiting Pod ${namespace}/${name} could get it first; add a node, or remove that Pod`;
  return { kind: 'wait', why };
}

/**
 * Returns how many Pods of the old ReplicaSet must stay. A Pod gives up its room only while an
 * operator remains, or, if it is the only operator, once the new image runs on its node.
 * Once a new operator is ready, all old ones may stop.
 */
function mustStay({ set, predecessors, successors }: Facts, from: Predecessor): number {
  if (componentOf(from.pod) !== 'operator' || successors.some(isReady)) return 0;
  const ready = predecessors.filter((old) => isReady(old.pod));
  // An earlier rollout has failed, and left this ReplicaSet beside the one that works.
  if (ready.length > 0 && !ready.some((old) => isSameSet(old, from))) return 0;
  if (desiredOf(set) > 1) return desiredOf(set) - 1;
  return from.isImageProven && successors.length === 0 ? 0 : 1;
}

function whyItStays({ pod, set, successors }: Facts, from: Predecessor): string {
  const [successor] = successors;
  if (successor !== undefined)
    return `the new operator ${successor.metadata.name} is not ready; if that lasts, read its events and log, and correct the release or roll back`;
  if (desiredOf(set) > 1)
    return 'one operator has already stopped, and no new one has got its capacity; if that lasts, add a node';
  const { namespace, name } = from.set.metadata;
  return (
    `it is the only one, and the image ${imageOf(pod)} has not run on ${from.node.metadata.name} for ten seconds yet; ` +
    'if that lasts, read the events of the node agent there, and correct the image or roll back. Without a node agent, add a node, ' +
    `or check the image yourself and run: kubectl scale -n ${namespace} replicaset/${name} --replicas=0`
  );
}

const isSameSet = (left: Predecessor, right: Predecessor): boolean =>
  left.set.metadata.name === right.set.metadata.name;

const numberIn = ({ metadata }: ReplicaSet, key: string): number =>
  Number(metadata.annotations?.[key]);

const revisionOf = (set: ReplicaSet): number => numberIn(set, 'deployment.kubernetes.io/revision');

/** Source: Kubernetes `pkg/controller/deployment/util`, `SetReplicasAnnotations`. */
const surges = (set: ReplicaSet): boolean =>
  numberIn(set, 'deployment.kubernetes.io/max-replicas') > desiredOf(set);

const desiredOf = (set: ReplicaSet): number =>
  numberIn(set, 'deployment.kubernetes.io/desired-replicas');

/** `canStart` does not check these rules about other Pods. They count as met if the old Pod has the same. */
const podRulesOf = ({ spec }: Pod) => [
  spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
  spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
  spec.topologySpreadConstraints?.filter((rule) => rule.whenUnsatisfiable === 'DoNotSchedule') ??
    [],
];

function canStart(pod: Pod, { node, room }: Predecessor): boolean {
  const { name, labels = {} } = node.metadata;
  const placement = readPlacement(pod, pod.metadata.namespace ?? '');
  return (
    fits(podRequests(pod), room) &&
    !hasOtherObstacle(pod) &&
    tolerates(placement.tolerations, taintsOf(node)) &&
    selectsNode(placement, { name, labels })
  );
}
