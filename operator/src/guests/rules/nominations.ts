import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { isUnbound } from '../../tasks/agentOfPod.ts';
import { disruptionTargetOf } from '../../tasks/endCause.ts';
import type { GuestPod } from './members.ts';

/** True for a released guest for which kube-scheduler has found no node. */
export const isUnschedulable = (pod: Pod): boolean =>
  isUnbound(pod) &&
  pod.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;

export const isSchedulersVictim = (pod: Pod): boolean =>
  disruptionTargetOf(pod)?.reason === 'PreemptionByScheduler';

/**
 * True if a guest has a nomination by Mezzo that leads nowhere: its release was interrupted, or
 * kube-scheduler refused the node. kube-scheduler would keep the room, and node autoscalers would
 * ignore the Pod. A nomination stays while kube-scheduler preempts Pods on that node.
 */
export function hasStaleNomination(
  pod: GuestPod,
  podsOn: (node: string) => readonly Pod[],
): boolean {
  const node = pod.status?.nominatedNodeName;
  if (!node) return false;
  if (pod.guest.isGated) return true;
  const isOurs = node === pod.metadata.annotations?.[ANNOTATION.agent];
  return isOurs && isUnschedulable(pod) && !podsOn(node).some(isSchedulersVictim);
}
