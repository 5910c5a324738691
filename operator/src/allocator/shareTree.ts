import type { RolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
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
  /** The cluster's resources that count towards a share. */
  readonly total: Resources;
  /** Returns the nodes from the top level down to the role's own frameworks. */
  nodesOf(role: RolePath): readonly ShareNode[];
}

/** Reads the ledger on demand; the cost does not depend on the number of agents or tasks. */
export function shareTreeOf({ roles, quota, totals, space }: Ledger): ShareTree {
  const counted = totals.column.data.map((amount, k) => (totals.counts(k) ? amount : 0));
  const nodeAt = (row: number): ShareNode => ({
    id: row,
    weightMilli: roles.shares.weightMilli[row] as number,
    allocated: space.write(roles.shares.allocated.data, row * space.stride),
    guarantees: quota.guaranteed.has(row)
      ? space.write(quota.guarantee.data, row * space.stride)
      : {},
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
