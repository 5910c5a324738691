import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { inPools } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { seenPodOf } from './seenPod.ts';

/** Returns the constraint for a guest's own list of pools, if it has one. */
export const poolListOf = ({ guest }: Pod): readonly PlacementConstraint[] =>
  guest?.pools === undefined ? [] : [inPools(guest.pools)];

/**
 * Returns the placement rules of a guest as its author wrote them. Admission may have appended a *pin*
 * to each term of the Pod's node affinity: requirements that keep the Pod in the allowed pools. This
 * function cuts them off again.
 */
export function guestRulesOf(pod: Pod): Required<Pick<TaskGroup, 'constraints' | 'placement'>> {
  const constraints = poolListOf(pod);
  const { placement } = seenPodOf(pod);
  const pin = placement.nodeAffinity && admittedAsOf(pod)?.pin;
  if (pin === undefined) return { constraints, placement };
  const { nodeAffinity: pinned = [], ...withoutAffinity } = placement;
  const nodeAffinity = pinned.map(({ matchExpressions = [], ...otherFields }) => {
    const ownCount = matchExpressions.length - pin.length;
    if (ownCount <= 0) return otherFields;
    return { matchExpressions: matchExpressions.slice(0, -pin.length), ...otherFields };
  });
  // A Pod without node affinity got a term that has nothing but the pin.
  const hasOwnTerms = nodeAffinity.some((term) => Object.keys(term).length > 0);
  const written = hasOwnTerms ? { ...placement, nodeAffinity } : withoutAffinity;
  return { constraints, placement: written };
}
