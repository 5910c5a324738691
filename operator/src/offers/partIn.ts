import { poolOf } from '../../../common/model/pools.ts';
import { backingOf } from '../allocator/backing.ts';
import { rolesIn } from '../allocator/poolRoles.ts';
import type { AllocatorAgent, AllocatorSnapshot } from '../allocator/types.ts';
import type { Offers } from './rescindRules.ts';

/** Returns one pool as a cluster of its own, in which tainted agents keep guarantees like others. */
export function partIn(pool: string, snapshot: AllocatorSnapshot, offers: Offers) {
  const byId = new Map(snapshot.agents.map((agent) => [agent.id, agent]));
  const isInPool = (id: AllocatorAgent['id']): boolean => poolOf(byId.get(id)).name === pool;
  return {
    snapshot: {
      ...snapshot,
      roles: rolesIn(snapshot.roles, pool),
      agents: snapshot.agents.filter(({ id }) => isInPool(id)).map(ignoringTaints),
      allocations: snapshot.allocations.filter(({ agent }) => isInPool(agent)),
    },
    offers: offers.filter(({ agent }) => isInPool(agent)),
  };
}

const ignoringTaints = (agent: AllocatorAgent): AllocatorAgent =>
  backingOf(agent) === 'tainted' ? { ...agent, backing: 'untainted' } : agent;
