import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';

/** Returns the name of the Pod that owns this Pod, as a Spark driver owns its executors. */
export const parentNameOf = ({ metadata }: Pod): string | undefined =>
  metadata.ownerReferences?.find(({ kind }) => kind === 'Pod')?.name;

/** Returns the number of a StatefulSet's Pod. Its successor has the same number. */
export function ordinalOf(pod: Pod): number | undefined {
  if (controllerOf(pod)?.kind !== 'StatefulSet') return undefined;
  const digits = /-(\d{1,9})$/.exec(pod.metadata.name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
