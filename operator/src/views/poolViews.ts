import { dominantShare } from '../../../common/model/dominantShare.ts';
import { rolePath } from '../../../common/model/ids.ts';
import type { PoolShare } from '../../../common/model/poolShare.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { specsByPath, wouldExceed } from '../allocator/quotaCheck.ts';
import type { ClusterTotals } from '../allocator/types.ts';
import { sumOfGuarantees } from '../allocator/unmetGuarantees.ts';
import { totalsIn } from '../capacity/clusterTotals.ts';
import { poolSumsOf } from '../capacity/poolSums.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { shownConsumed } from '../capacity/shownConsumed.ts';
import { mapInSteps } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import type { ShareBooks } from '../sharing/shareBooks.ts';
import { decideOwedTasks } from './decideOwedTasks.ts';

interface PoolInput {
  readonly world: Pick<World, 'pods' | 'nodes'>;
  readonly totals: ClusterTotals;
  readonly ledger: QuotaLedger;
  /** Undefined while this process does not know the waiting tasks. */
  readonly book: ShareBooks | undefined;
}

/** One pool with agents. */
export interface PoolView {
  readonly pool: string;
  readonly liveCapacity: Resources;
  /** The sum of all roles' guarantees for this pool. */
  readonly guaranteed: Resources;
  /** By role, the pending tasks that could run in the pool, and that no limit holds back. */
  readonly pendingTasks: ReadonlyMap<string, number>;
  /** By role, those of its subtree that fit in its guarantee for the pool. */
  readonly owedTasks: ReadonlyMap<string, number>;
}

/** Returns a role's own limits in a pool, and what counts against them. */
export function quotaInPool(
  { totals, ledger }: Pick<PoolInput, 'totals' | 'ledger'>,
  pool: string,
  role: string,
) {
  const { roles, consumed } = totalsIn(totals, pool).consumption;
  const { guarantees = {}, limits = {} } = specsByPath(roles).get(role) ?? {};
  const shown = shownConsumed(ledger, { role, pool, limits }, consumed.get(role) ?? {});
  return { guaranteed: guarantees, limit: limits, consumed: shown };
}

/** Returns the pools where a role has tasks, an entitlement or a quota; undefined without Pools. */
export function poolShares(
  { world, totals, ledger, book }: PoolInput,
  role: string,
): readonly PoolShare[] | undefined {
  if (totals.pools === undefined) return undefined;
  const held = poolSumsOf(world).ofSubtree(role);
  return [...totals.pools.keys()].sort().flatMap((pool) => {
    const shares = book?.pools.get(pool);
    const amounts = {
      allocated: held.get(pool) ?? {},
      ...quotaInPool({ totals, ledger }, pool, role),
      ...(shares && { entitlement: shares.entitlementOf(role), borrowed: shares.borrowedBy(role) }),
    };
    if (Object.values(amounts).every((each) => Object.keys(each).length === 0)) return [];
    const { share } = dominantShare(amounts.allocated, totalsIn(totals, pool).total);
    return { pool, dominantSharePpm: Math.round(1e6 * share), ...amounts };
  });
}

/** Returns one view for each pool; none without Pools. */
export const poolViewSteps = ({
  totals,
  book,
}: Omit<PoolInput, 'world' | 'ledger'>): Generator<void, readonly PoolView[]> =>
  mapInSteps([...(totals.pools?.keys() ?? [])], (pool) => {
    const { consumption, liveCapacity } = totalsIn(totals, pool);
    const waiting = (book?.pools.has(pool) ? book.waitingIn(pool) : [])
      .filter(({ tier }) => tier !== 'revocable')
      .map(({ role, resources, count }) => ({ role: rolePath(role), resources, tasks: count }))
      .filter(
        ({ role, resources }) => wouldExceed(totals.consumption, role, resources, pool) === null,
      );
    const pendingTasks = new Map<string, number>();
    for (const { role, tasks } of waiting)
      pendingTasks.set(role, (pendingTasks.get(role) ?? 0) + tasks);
    return {
      pool,
      liveCapacity,
      guaranteed: sumOfGuarantees(consumption.roles),
      pendingTasks,
      owedTasks: decideOwedTasks(consumption, waiting),
    };
  });
