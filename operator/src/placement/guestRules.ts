import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import { inPools } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { seenPodOf } from './seenPod.ts';

/** Returns the constraint for a guest's own list of pools, if it has one. */
export const poolListOf = ({ guest }: Pod): readonly PlacementConstraint[] =>
  guest?.pools === undefined ? [] : [inPools(guest.pools)];

/**
 * Returns the rules of a guest as its author wrote them: without the pin that its admission added.
 */
export function guestRulesOf(pod: Pod): Required<Pick<TaskGroup, 'constraints' | 'placement'>> {
  const constraints = poolListOf(pod);
  const { placement } = seenPodOf(pod);
  const pin = placement.nodeAffinity && admittedAsOf(pod)?.pin;
  if (pin === undefined) return { constraints, placement };
  const { nodeAffinity: pinned = [], ...others } = placement;
  const nodeAffinity = pinned.map(({ matchExpressions = [], ...fields }) =>
    matchExpressions.length > pin.length
      ? { matchExpressions: matchExpressions.slice(0, -pin.length), ...fields }
      : fields,
  );
  const hasOwnTerms = nodeAffinity.some((term) => Object.keys(term).length > 0);
  return { constraints, placement: hasOwnTerms ? { ...placement, nodeAffinity } : others };
}
