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

type Agents = readonly AllocatorAgent[];

/** Sorts agents by a list of criteria that is compared like a `Damage`, and then by id. */
export const sortAgents = (agents: Agents, rankOf: (agent: AllocatorAgent) => Damage): Agents =>
  agents
    .map((agent) => ({ agent, rank: rankOf(agent) }))
    .sort((a, b) => compareDamage(a.rank, b.rank) || comparePaths(a.agent.id, b.agent.id))
    .map(({ agent }) => agent);
