import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { controllerOf, guestOwnerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';

/** The start of the names of the PodSets that are gangs. */
export const GANG_PREFIX = 'gang-';

/** True if the Pod was admitted as a member of a gang, or can still become one. */
export const isInGang = (pod: Pod): boolean =>
  hasAdmissionGate(pod) || admittedAsOf(pod)?.set.startsWith(GANG_PREFIX) === true;

/** Returns the kind of the Pod's owner, if the operator may always read that kind. */
export function readableOwnerOf(pod: Pod): ResourceRef | undefined {
  const { succession, gangs } = ownerKindOf(guestOwnerOf(pod));
  const ref = gangs ? undefined : succession.ref;
  return ref?.group === controllerOf(pod)?.apiVersion.split('/')[0] ? ref : undefined;
}

/** Returns the number of a StatefulSet's Pod. Its successor has the same number. */
export function ordinalOf(pod: Pod, reading = pod.guest?.reading): number | undefined {
  // The members of a gang come from several StatefulSets, whose numbers overlap.
  if (controllerOf(pod)?.kind !== 'StatefulSet' || reading?.member) return undefined;
  const digits = /-(\d{1,9})$/.exec(pod.metadata.name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
