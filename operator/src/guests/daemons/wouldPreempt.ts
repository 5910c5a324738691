import { fits, subtract } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { PlacementRules } from '../../placement/podRules/placementRules.ts';
import type { SeenCluster } from '../../placement/podRules/seen.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { givesWay } from '../rules/needs.ts';
import { outranks } from '../rules/nominations.ts';
import { passesWithout, requestsOf, type Site } from '../unplaced/decideGround.ts';

interface Facts extends Pick<Site, 'node' | 'capacity'> {
  /** The Pods that are charged to the node. */
  readonly pods: readonly Pod[];
  /** The gated Pods that are about to be admitted for the node. */
  readonly admitted: readonly Pod[];
  readonly cluster: SeenCluster;
}

/**
 * Whether kube-scheduler could preempt a Pod of another role if a DaemonSet's Pod were admitted.
 * Mezzo then keeps the gate, because a PriorityClass must not take the room of another team.
 * kube-scheduler evicts the lowest priorities first. Suppose that the lowest Pod of another role
 * has priority 100. Then the DaemonSet's Pod is harmless if it fits once all Pods below 100 are
 * gone.
 */
export function wouldPreemptOtherRole({ pod, role }: TaskView, facts: Facts): boolean {
  const { node, capacity, pods, admitted, cluster } = facts;
  const present = [...pods.filter((other) => !hasAdmissionGate(other)), ...admitted];
  const isOfOtherRole = (other: Pod) => {
    const task = chargedTaskOf(other);
    return task !== undefined && task.role !== role;
  };
  // A Pod that `givesWay`, such as a pause Pod, may be preempted even in another role.
  const endangered = present.filter(
    (other) => outranks(pod, other) && isOfOtherRole(other) && !givesWay(other),
  );
  if (endangered.length === 0) return false;
  const lowestEndangered = Math.min(...endangered.map(({ spec }) => spec.priority ?? 0));
  const staying = present.filter(({ spec }) => (spec.priority ?? 0) >= lowestEndangered);
  const gone = pods.filter((other) => !staying.includes(other));
  const hasRoom =
    staying.length < (node.podLimit ?? Infinity) &&
    fits(requestsOf([pod]), subtract(capacity, requestsOf(staying)));
  const rules = new PlacementRules(seenPodOf(pod).placement, cluster);
  return !(hasRoom && passesWithout(rules, facts, gone));
}
