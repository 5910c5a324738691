import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';

/**
 * The cost of a preemption, as a list of criteria that `VictimOrder.damageOf` describes. Two lists
 * are compared at the first number that differs, and less is better.
 */
export type Damage = readonly number[];

export function compareDamage(left: Damage, right: Damage): number {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Sorts by a rank that is computed once for each item. `byTie` orders equal ranks. */
export const sortByRank = <T>(
  items: readonly T[],
  rankOf: (item: T) => Damage,
  byTie = (_left: T, _right: T) => 0,
): T[] =>
  items
    .map((item) => ({ item, rank: rankOf(item) }))
    .sort((a, b) => compareDamage(a.rank, b.rank) || byTie(a.item, b.item))
    .map(({ item }) => item);

type Agents = readonly AllocatorAgent[];

/** Sorts agents by a list of criteria that is compared like a `Damage`, and then by id. */
export const sortAgents = (agents: Agents, rankOf: (agent: AllocatorAgent) => Damage): Agents =>
  sortByRank(agents, rankOf, (left, right) => comparePaths(left.id, right.id));
