import {
  amountOf,
  capTo,
  isEmpty,
  max,
  min,
  type Resources,
  resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { mapBound, sumOfTasks } from '../taskClasses.ts';
import { sumsByRole } from '../unlentRoom.ts';
import { type Allotment, classesWith, type PoolsInput } from './allotment.ts';

/**
 * Returns the roles of each pool, with their parts of the cluster's guarantees.
 * Input: `placed` is the result of `placeGuarantees`, which has started from `first`.
 */
export function apportionGuarantees(
  input: PoolsInput,
  first: Allotment,
  placed: Allotment,
): ReadonlyMap<string, readonly RoleSpec[]> {
  const pools = Array.from(input.pools, ([name, { capacity }]) => {
    const all = sumsIn(input, placed, name);
    const unclaimed = subtract(capacity, all.total);
    const roles = [...rolesIn(input.roles, name)];
    return { name, roles, unclaimed, all: all.of, before: sumsIn(input, first, name).of };
  });
  for (const [at, { path, guarantees }] of input.roles.entries()) {
    if (isEmpty(guarantees)) continue;
    const used = pools.filter(({ all }) => !isEmpty(all(path)));
    let left = subtract(guarantees, sumOf(used.map(({ before }) => before(path))));
    for (const { name, roles, all, before, unclaimed } of used) {
      const cap = mapBound(guarantees, (_all, resource) => amountOf(left, resource));
      const added = capTo(subtract(all(path), before(path)), cap);
      left = subtract(left, added);
      // The last pool gets the amounts that whole tasks leave over.
      const rest = name === used.at(-1)?.name ? min(left, unclaimed) : {};
      const part = sumOf([before(path), added, rest]);
      const own = roles[at] as RoleSpec;
      const names = { ...own.guarantees, ...guarantees };
      const named = resources(mapBound(names, (_all, resource) => amountOf(part, resource)));
      roles[at] = { ...own, guarantees: max(own.guarantees, named) };
    }
  }
  return new Map(pools.map(({ name, roles }) => [name, roles]));
}

/** Sums the allotted tasks of one pool: in total, and for each role with its sub-roles. */
function sumsIn(input: PoolsInput, allotment: Allotment, pool: string) {
  const classes = classesWith(input.demand, (demand) => allotment.of(demand, pool));
  const byPath = sumsByRole(classes);
  return { total: sumOfTasks(classes), of: (path: string): Resources => byPath.get(path) ?? {} };
}
