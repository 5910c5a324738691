import type { RolePath } from '../../../../common/model/ids.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { RoleShare } from '../types.ts';
import { BucketKind } from './agentTable.ts';
import { VectorColumn } from './columns.ts';
import type { Core } from './core.ts';
import { NONE } from './roleTree.ts';

interface Sums {
  readonly allocated: VectorColumn;
  readonly offered: VectorColumn;
  readonly revocable: VectorColumn;
  readonly reserved: VectorColumn;
}

/** Returns the share and resource totals of every known role, sorted by path. */
export function rolesOf(core: Core): readonly RoleShare[] {
  const { roles, quota, space } = core.ledger;
  const sums = sumsByRole(core);
  const rows = [...roles.roles()].sort((left, right) =>
    comparePaths(roles.paths[left] as string, roles.paths[right] as string),
  );
  return rows.map((role) => {
    const at = role * space.stride;
    return {
      role: roles.paths[role] as RolePath,
      weightMilli: roles.shares.weightMilli[role] as number,
      dominantSharePpm: Math.floor(roles.shares.fraction(role) * 1_000_000),
      consumed: space.write(quota.consumed.data, at),
      allocated: space.write(sums.allocated.data, at),
      offered: space.write(sums.offered.data, at),
      revocable: space.write(sums.revocable.data, at),
      reserved: space.write(sums.reserved.data, at),
    };
  });
}

function sumsByRole(core: Core): Sums {
  const { agents, buckets, holdings, clients, roles, space } = core.ledger;
  // The space keeps the columns that it creates, and these are needed only for this call.
  const empty = () => new VectorColumn(space.stride, 0);
  const sums = { allocated: empty(), offered: empty(), revocable: empty(), reserved: empty() };
  const credit = (column: VectorColumn, role: number, from: Float64Array, base: number): void => {
    for (let row = role; row !== NONE; row = roles.parent[row] as number) {
      column.ensure(row);
      for (let k = 0; k < space.stride; k++)
        column.data[row * space.stride + k] =
          (column.data[row * space.stride + k] as number) + (from[base + k] as number);
    }
  };
  for (const column of Object.values(sums)) column.ensure(Math.max(0, ...roles.roles()));
  for (const agent of agents.rows()) {
    for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
      const owner = buckets.owner[bucket] as number;
      if (owner !== NONE) credit(sums.reserved, owner, buckets.total.data, bucket * space.stride);
      bucket = buckets.next[bucket] as number;
    }
    for (let row = agents.firstHolding[agent] as number; row !== NONE; ) {
      const role = clients.role[holdings.client[row] as number] as number;
      const isRevocable = buckets.kind[holdings.bucket[row] as number] === BucketKind.revocable;
      const to = isRevocable ? sums.revocable : sums.allocated;
      const base = row * space.stride;
      credit(to, role, holdings.used.data, base);
      credit(to, role, holdings.offered.data, base);
      credit(to, role, holdings.held.data, base);
      if (!isRevocable) credit(sums.offered, role, holdings.offered.data, base);
      row = holdings.next[row] as number;
    }
  }
  return sums;
}
