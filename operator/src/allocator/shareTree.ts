import type { RolePath } from '../../../common/model/ids.ts';
import { max, type Resources, subtract } from '../../../common/model/resources.ts';
import type { VectorColumn } from './engine/columns.ts';
import type { Ledger } from './engine/ledger.ts';
import { NONE, ROOT } from './engine/roleTree.ts';

/** A role in the sorter's tree, or the virtual leaf that holds a parent role's own frameworks. */
export interface ShareNode {
  readonly id: number;
  readonly weightMilli: number;
  /** The tasks, offers and holds of the subtree, including revocable resources. */
  readonly allocated: Resources;
  readonly guarantees: Resources;
}

/** The figures by which the allocator orders roles. */
export interface ShareTree {
  /** The resources of the cluster or pool that count towards a share. */
  readonly total: Resources;
  /** Returns the nodes from the top level down to the role's own frameworks. */
  nodesOf(role: RolePath): readonly ShareNode[];
}

/**
 * Reads the ledger on demand; the cost does not depend on the number of agents or tasks. In a pool,
 * a guarantee of the cluster counts as far as the role's use of other pools leaves it unmet.
 */
export function shareTreeOf({ roles, quota, pools, space }: Ledger, poolName?: string): ShareTree {
  const pool = poolName === undefined ? undefined : pools.find(poolName);
  const { totals, allocated } = pool?.roles ?? roles.shares;
  const counted = totals.column.data.map((amount, k) => (totals.counts(k) ? amount : 0));
  const read = ({ data }: VectorColumn, row: number) => space.write(data, row * space.stride);
  const guaranteesOf = (row: number): Resources => {
    const inCluster = quota.guaranteed.has(row) ? read(quota.guarantee, row) : {};
    if (pool === undefined) return inCluster;
    const inPool = pool.quota.guaranteed.has(row) ? read(pool.quota.guarantee, row) : {};
    const elsewhere = subtract(read(roles.shares.allocated, row), read(allocated, row));
    return max(inPool, subtract(inCluster, elsewhere));
  };
  const nodeAt = (row: number): ShareNode => ({
    id: row,
    weightMilli: roles.shares.weightIn(row, pool?.roles ?? roles.shares),
    allocated: read(allocated, row),
    guarantees: guaranteesOf(row),
  });
  return {
    total: space.write(counted, 0),
    nodesOf(path) {
      const role = roles.find(path);
      if (role === undefined) return [];
      const leaf = roles.leaf[role] as number;
      const nodes: ShareNode[] = [];
      for (let row = leaf === NONE ? role : leaf; row !== ROOT; row = roles.parent[row] as number)
        nodes.unshift(nodeAt(row));
      return nodes;
    },
  };
}
