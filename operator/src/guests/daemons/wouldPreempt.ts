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
 * Whether kube-scheduler could preempt a Pod of another role for a DaemonSet's Pod. It spares the
 * highest priorities first, so the Pod is harmless if it fits in place of the Pods that rank below
 * all those of other roles.
 */
export function wouldPreemptOtherRole({ pod, role }: TaskView, facts: Facts): boolean {
  const { node, capacity, pods, admitted, cluster } = facts;
  const present = [...pods.filter((other) => !hasAdmissionGate(other)), ...admitted];
  const isOfOtherRole = (other: Pod) => (chargedTaskOf(other)?.role ?? role) !== role;
  const exposed = present.filter(
    (other) => outranks(pod, other) && isOfOtherRole(other) && !givesWay(other),
  );
  if (exposed.length === 0) return false;
  const floor = Math.min(...exposed.map(({ spec }) => spec.priority ?? 0));
  const staying = present.filter(({ spec }) => (spec.priority ?? 0) >= floor);
  const gone = pods.filter((other) => !staying.includes(other));
  const hasRoom =
    staying.length < (node.podLimit ?? Infinity) &&
    fits(requestsOf([pod]), subtract(capacity, requestsOf(staying)));
  const rules = new PlacementRules(seenPodOf(pod).placement, cluster);
  return !(hasRoom && passesWithout(rules, facts, gone));
}
