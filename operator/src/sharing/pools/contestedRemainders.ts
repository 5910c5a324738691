import { entryOf } from '../../../../common/model/memo.ts';
import { ownPath, topOf } from '../decideEntitlements.ts';
import type { Allotment, Counts, PoolDemand } from './allotment.ts';

/**
 * Returns, by pool, the `ownPath`s whose flexible tasks should ask their next pools before they count
 * on a remainder: what related roles cannot use in whole tasks. These roles never yield a remainder,
 * so it is worth nothing while one of them has a backlog in the pool.
 */
export function contestedRemainders(
  all: readonly PoolDemand[],
  counts: Counts,
  entitled: Allotment,
): ReadonlyMap<string, ReadonlySet<string>> {
  const byPool = new Map<string, Set<string>>();
  const isMet = (demand: PoolDemand): boolean => entitled.total(demand) >= counts(demand);
  for (const related of Map.groupBy(all, ({ role }) => topOf(role)).values()) {
    const backlog = related.filter((demand) => !isMet(demand));
    for (const demand of related.filter(isMet))
      for (const pool of demand.pools ?? []) {
        const isRival = (other: PoolDemand): boolean =>
          other.role !== demand.role && (other.room.get(pool) ?? 0) > entitled.of(other, pool);
        if (entitled.of(demand, pool) > 0 && backlog.some(isRival))
          entryOf(byPool, pool, () => new Set()).add(ownPath(demand.role));
      }
  }
  return byPool;
}
