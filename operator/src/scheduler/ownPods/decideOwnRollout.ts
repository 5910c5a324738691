import { equalJson } from '../../../../common/model/hash.ts';
import { fits, type Resources } from '../../../../common/model/resources.ts';
import { tolerates } from '../../../../common/model/taints.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { hasOtherObstacle } from '../../capacity/daemonBook.ts';
import { taintsOf } from '../../capacity/taintsOf.ts';
import { selectsNode } from '../../placement/podRules/nodeSelector.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';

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
}

interface Facts {
  /** A Pod of the chart that kube-scheduler finds no room for. */
  readonly pod: Pod;
  /** The new ReplicaSet of the Deployment that rolls out. */
  readonly set: ReplicaSet;
  readonly predecessors: readonly Predecessor[];
  /** The unschedulable Pods that are not the chart's. */
  readonly others: readonly Pod[];
}

export type OwnRollout =
  | { readonly kind: 'inherit'; readonly from: Predecessor }
  | { readonly kind: 'wait'; readonly why: string };

/**
 * Decides whether a waiting Pod takes the room of an old Pod of a rolling update. Returns undefined
 * if the update starts no extra Pod, or if stopping an old one would not let the waiting one start.
 */
export function decideOwnRollout({
  pod,
  set,
  predecessors,
  others,
}: Facts): OwnRollout | undefined {
  const from = predecessors.find(
    (old) =>
      revisionOf(old.set) < revisionOf(set) &&
      (rulesOf(pod).flat().length === 0 || equalJson(rulesOf(old.pod), rulesOf(pod))) &&
      canStart(pod, old),
  );
  if (from === undefined || !surges(set)) return undefined;
  // The charts up to 0.4.0 have no PriorityClass. A rival could leave the cluster without an operator.
  const rival = others.find(
    (other) => (other.spec.priority ?? 0) >= (pod.spec.priority ?? 0) && canStart(other, from),
  );
  if (rival === undefined || from.set.spec?.replicas === 0) return { kind: 'inherit', from };
  const { namespace, name } = rival.metadata;
  const why = `the waiting Pod ${namespace}/${name} could get it first; add a node, or remove that Pod`;
  return { kind: 'wait', why };
}

const numberIn = ({ metadata }: ReplicaSet, key: string): number =>
  Number(metadata.annotations?.[key]);

const revisionOf = (set: ReplicaSet): number => numberIn(set, 'deployment.kubernetes.io/revision');

/** Source: Kubernetes `pkg/controller/deployment/util`, `SetReplicasAnnotations`. */
const surges = (set: ReplicaSet): boolean =>
  numberIn(set, 'deployment.kubernetes.io/max-replicas') >
  numberIn(set, 'deployment.kubernetes.io/desired-replicas');

/** The rules that `canStart` does not check. */
const rulesOf = ({ spec }: Pod) => [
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
