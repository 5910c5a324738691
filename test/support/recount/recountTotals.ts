import type { Resources } from '../../../common/model/resources.ts';
import type { ClusterTotals } from '../../../operator/src/allocator/types.ts';
import { countTotals } from '../../../operator/src/capacity/clusterTotals.ts';
import type { Recount } from './recount.ts';
import { differenceOf } from './recountTaskSums.ts';

/**
 * Compares the totals of the cluster, which also count launches, holds and reservations, with a sum
 * over all agents. It runs when a Pod has changed, and an agent has been read since the last check.
 */
export const recountTotals: Recount = ({ controllers: { allocation } }) => {
  let checked: ClusterTotals | undefined;
  return ({ hasPodChange }) => {
    if (!hasPodChange || checked === allocation.lastTotals()) return undefined;
    checked = allocation.lastTotals();
    const kept = amountsIn(checked);
    const agents = Array.from(allocation.lastRecords().values(), ({ facts }) => facts);
    const counted = amountsIn(countTotals(agents, allocation.roles()));
    for (const name of new Set([...kept.keys(), ...counted.keys()])) {
      const difference = differenceOf(kept.get(name), [counted.get(name) ?? {}]);
      if (difference !== undefined) return `in the cluster's totals, ${name} ${difference}`;
    }
    return undefined;
  };
};

function amountsIn({
  consumption,
  reserved,
  free,
  pools,
  ...capacities
}: ClusterTotals): Map<string, Resources> {
  const amounts = new Map<string, Resources>(Object.entries({ ...free, ...capacities }));
  const { consumed, preemptible, tierUse } = consumption;
  for (const [name, byRole] of Object.entries({ consumed, preemptible, reserved }))
    for (const [role, sum] of byRole ?? []) amounts.set(`${name} of ${role}`, sum);
  for (const [role, tiers] of tierUse ?? [])
    for (const [tier, sum] of Object.entries(tiers)) amounts.set(`tier ${tier} of ${role}`, sum);
  for (const [pool, totals] of pools ?? [])
    for (const [name, sum] of amountsIn(totals)) amounts.set(`${name} in pool ${pool}`, sum);
  return amounts;
}
