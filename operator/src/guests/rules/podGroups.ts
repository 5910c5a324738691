/** Kubernetes's own groups of Pods. Source: KEP 4671. */
import type { Guest, OwnerReading } from '../../../../common/model/guest.ts';
import { hasOtherScheduler } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isLive } from './members.ts';
import { isInGang } from './owners.ts';

/** The name of the index by `podGroupKeysOf`. */
export const POD_GROUP = 'podGroup';

export const podGroupOf = ({ spec }: Pod): string | undefined => spec.schedulingGroup?.podGroupName;

export const podGroupKeysOf = (pod: Pod): readonly string[] =>
  podGroupOf(pod) === undefined || !isLive(pod)
    ? []
    : [`${pod.metadata.namespace}/${podGroupOf(pod)}`];

/** True if the gang or the binding of a guest depends on its PodGroup. */
export const needsPodGroup = (pod: Pod): boolean =>
  podGroupOf(pod) !== undefined &&
  !hasOtherScheduler(pod) &&
  (isInGang(pod) || (admittedAsOf(pod) !== undefined && !hasNode(pod)));

/** A gated Pod whose PodGroup is missing needs no room yet: kube-scheduler would not bind it. */
export function missingGroupFault(pod: Pod, reading: OwnerReading | undefined): Guest['fault'] {
  if (reading?.group?.kind !== 'missing' || !hasAdmissionGate(pod)) return undefined;
  const message = `PodGroup ${podGroupOf(pod)} does not exist; create it, or correct schedulingGroup in the Pod's template`;
  return { reason: 'Pending', message };
}
