import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { isEmpty, type Resources } from '../../../../common/model/resources.ts';
import type { TierUse } from '../../allocator/tierCheck.ts';
import type { ClusterTotals } from '../../allocator/types.ts';

/** The figures that quotas are compared with, for the whole cluster or one pool. */
export interface ScopeUse {
  /** Resources that each role and its sub-roles consume through tasks and reservations. */
  readonly consumed: ReadonlyMap<string, Resources>;
  /** Usage of tasks by tier and role. Only the cluster has it. */
  readonly tierUse?: TierUse;
  /** Capacity of the live agents. */
  readonly capacity: Resources;
}

export interface ClusterUse extends ScopeUse {
  /** A pool without agents may be absent. */
  readonly pools?: ReadonlyMap<string, ScopeUse>;
}

type ScopeTotals = Pick<ClusterTotals, 'consumption' | 'liveCapacity'>;
export type QuotaTotals = ScopeTotals & {
  readonly pools?: ReadonlyMap<string, ScopeTotals> | undefined;
};

export function clusterUse(totals: QuotaTotals): ClusterUse {
  const pools = totals.pools ?? new Map([[DEFAULT_POOL.name, totals]]);
  return {
    ...scopeUse(totals),
    pools: new Map(Array.from(pools, ([name, ofPool]) => [name, scopeUse(ofPool)])),
  };
}

const scopeUse = ({ consumption, liveCapacity }: ScopeTotals): ScopeUse => ({
  consumed: consumption.consumed,
  capacity: liveCapacity,
});

export const useOfPool = ({ pools }: ClusterUse, pool: string): ScopeUse =>
  pools?.get(pool) ?? { consumed: new Map(), capacity: {} };

/** Whether a pool has an agent that backs guarantees. */
export const isLive = (use: ClusterUse, pool: string): boolean =>
  !isEmpty(useOfPool(use, pool).capacity);

export const livePools = (use: ClusterUse): readonly string[] =>
  [...(use.pools?.keys() ?? [])].filter((pool) => isLive(use, pool)).sort();
