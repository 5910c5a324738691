// Facts about kube-scheduler's own preemption, and about the node that it or Mezzo has nominated.

import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { disruptionTargetOf } from '../../tasks/endCause.ts';
import type { GuestPod } from './members.ts';

export const isSchedulersVictim = (pod: Pod): boolean =>
  disruptionTargetOf(pod)?.reason === 'PreemptionByScheduler';

/** True if the PriorityClass of `pod` lets kube-scheduler preempt `other` for it. */
export const outranks = ({ spec }: Pod, other: Pod): boolean =>
  spec.preemptionPolicy !== 'Never' && (spec.priority ?? 0) > (other.spec.priority ?? 0);

/** True for a Pod whose work would be lost for good with an eviction. */
export const isIrreplaceable = (pod: GuestPod): boolean =>
  controllerOf(pod) === undefined && pod.guest.tier === 'production';

/**
 * True if an admission was interrupted after it had nominated a node. kube-scheduler would keep
 * room for the Pod on that node for ever.
 */
export const hasStaleNomination = ({ guest, status }: GuestPod): boolean =>
  guest.isWaiting && Boolean(status?.nominatedNodeName);
