import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import { controllerOf, guestOwnerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { admittedAsOf, hasAdmissionGate } from '../../tasks/admittedAs.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';

/** The start of the names of the PodSets that are gangs. */
export const GANG_PREFIX = 'gang-';

/** True if the Pod was admitted in a gang, and for any gated Pod, since it may still join one. */
export const isInGang = (pod: Pod): boolean =>
  hasAdmissionGate(pod) || admittedAsOf(pod)?.set.startsWith(GANG_PREFIX) === true;

/**
 * Returns the API resource of the Pod's owner, if it is a Deployment, StatefulSet or Job. The
 * operator may read the kinds that describe `gangs`, such as JobSet, only if `--gangs-of` names
 * them. The API groups are compared because another group may have a kind of the same name.
 */
export function readableOwnerOf(pod: Pod): ResourceRef | undefined {
  const { succession, gangs } = ownerKindOf(guestOwnerOf(pod));
  const ref = gangs ? undefined : succession.ref;
  return ref?.group === controllerOf(pod)?.apiVersion.split('/')[0] ? ref : undefined;
}

/** Returns the number of a StatefulSet's Pod. Its successor has the same number. */
export function ordinalOf(pod: Pod, reading = pod.guest?.reading): number | undefined {
  // `reading` is what Mezzo has read from the owner, and `member` says that it describes a gang.
  // Such a gang's Pods come from several StatefulSets, whose numbers overlap.
  if (controllerOf(pod)?.kind !== 'StatefulSet' || reading?.member) return undefined;
  const digits = /-(\d{1,9})$/.exec(pod.metadata.name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
