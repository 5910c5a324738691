import { entryOf } from '../../../common/model/memo.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { parentPath } from '../../../common/model/rolePaths.ts';
import type { ClusterRoom } from './guaranteeCheck.ts';
import { sharingAt } from './sharingAt.ts';
import type { RoleConsumption } from './types.ts';
import { type GuaranteeFloor, guaranteedRoles, UnmetResource } from './unmetGuarantees.ts';

/** How much of one resource the pools keep for each role, including its sub-roles. */
export interface PoolDues {
  readonly total: number;
  /** The part of `total` that is free now. */
  readonly idle: number;
  readonly outside: (pool: string, path: string) => number;
  readonly floorOf: GuaranteeFloor;
}

/** One role in one pool. */
interface Due {
  readonly pool: string | undefined;
  readonly amount: number;
  /** False if only the guarantees of sub-roles are unmet. */
  readonly isOwn: boolean;
  /** The use that the role's guarantee covers. */
  readonly met: number;
}

const sum = (amounts: readonly number[]): number => amounts.reduce((all, one) => all + one, 0);

/**
 * Returns the unmet guarantees of the pools, as far as each pool has room that is free or borrowed.
 * If that is too little, the roles get it in order of their paths. For the headroom of `untainted`
 * agents, the free room of tainted agents does not count. For `limits`, each top-level role counts
 * on all of the room, since any of them may ask first.
 */
export function poolDues(
  pools: readonly ClusterRoom[],
  resource: string,
  purpose: 'limits' | 'untainted' | 'tainted',
): PoolDues {
  const byRole = new Map<string, Due[]>();
  let [total, idle] = [0, 0];
  for (const { consumption, free, tainted } of pools) {
    const unmet = new UnmetResource(consumption, resource);
    const divide = (parent: string | undefined, room: number): void => {
      let left = room;
      for (const path of unmet.childrenOf(parent)) {
        const [amount, own] = [Math.min(left, unmet.of(path)), unmet.guaranteeLeft(path)];
        const met = amountOf(consumption.consumed.get(path) ?? {}, resource) + Math.min(0, own);
        const due = { pool: consumption.pool, amount, isOwn: own > 0 && amount > 0, met };
        entryOf(byRole, path, () => []).push(due);
        divide(path, amount);
        if (parent !== undefined || purpose !== 'limits') left -= amount;
      }
    };
    const onTainted = purpose === 'untainted' ? 0 : amountOf(tainted?.free ?? {}, resource);
    const freeHere = amountOf(free, resource) + onTainted;
    const room = freeHere + reclaimable(consumption, resource);
    divide(undefined, room);
    idle += Math.min(freeHere, unmet.below(undefined));
    total += Math.min(room, unmet.below(undefined));
  }
  const sumFor = (path: string, part: (due: Due) => number) =>
    sum(byRole.get(path)?.map(part) ?? []);
  return {
    total,
    idle,
    outside: (pool, path) => sumFor(path, (due) => (due.pool === pool ? 0 : due.amount)),
    floorOf: (path, consumed) =>
      byRole.get(path)?.some(({ isOwn }) => isOwn) === true
        ? consumed + sumFor(path, ({ amount }) => amount)
        : sumFor(path, ({ met }) => met),
  };
}

/** Returns the use of preemptible tasks in those parts of the tree where guarantees reclaim. */
function reclaimable(pool: RoleConsumption, resource: string, path?: string): number {
  const { roles, preemptible } = pool;
  const children = guaranteedRoles(roles).children.get(path);
  if (preemptible === undefined || children === undefined) return 0;
  if (sharingAt(roles, path).reclaim === 'Never')
    return sum(children.map((child) => reclaimable(pool, resource, child)));
  const tops = path ? [path] : [...preemptible.keys()].filter((role) => !parentPath(role));
  return sum(tops.map((role) => amountOf(preemptible.get(role) ?? {}, resource)));
}
