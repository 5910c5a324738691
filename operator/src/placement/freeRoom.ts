// A task may not take free room that another role's guarantee needs. This file adds up the free
// resources that this check reads. Untainted and tainted agents have separate sums, because not every
// task can use a tainted agent. An agent's `Backing` says in which sum it counts, if in any.

import type { AgentId } from '../../../common/model/ids.ts';
import { memoize, memoizeInKey } from '../../../common/model/memo.ts';
import { add, NO_RESOURCES, type Resources, subtract } from '../../../common/model/resources.ts';
import { excessGuarantees, freeBackingOf, isOffered } from '../allocator/backing.ts';
import type { ClusterRoom } from '../allocator/guaranteeCheck.ts';
import { rolesIn } from '../allocator/poolRoles.ts';
import type { AllocatorAgent, AllocatorSnapshot, Backing } from '../allocator/types.ts';
import { totalsIn } from '../capacity/clusterTotals.ts';
import { freeOn } from '../capacity/roomFor.ts';
import { agentsByPool, clusterFigures } from './clusterFigures.ts';

/**
 * The free resources that can meet the guarantees of roles. `free` is the sum over untainted
 * agents, and `tainted` has the sum over tainted agents.
 */
export interface FreeRoom extends Pick<ClusterRoom, 'free' | 'tainted'> {
  /** Says for each agent which of the two sums includes it. `none` means neither. */
  readonly backings: ReadonlyMap<AgentId, Backing>;
  /**
   * The `Backing` that the checks assume for a task that has no agent yet. A veto must then hold on
   * every agent, so this is the lenient `none` if the task might go to a tainted one.
   */
  readonly anywhere: Backing;
  /** The sum from which `freeAfter` subtracts a task without an agent. Default: `untainted`. */
  readonly usual?: Backing;
}

/** Returns the free resources in a snapshot. Offered resources count as free. */
export const freeRoomOf = memoizeInKey((snapshot: AllocatorSnapshot): FreeRoom => {
  const { agents, roles, sums } = snapshot;
  const free = sums?.totals().free ?? freeOn(agents, clusterFigures(snapshot).roomOn);
  const { excessFor, backings, anywhere } = backingFactsOf(agents);
  return {
    backings,
    anywhere,
    free: free.untainted,
    tainted: { free: free.tainted, excess: excessFor(roles) },
  };
});

/** Returns the free resources of one pool's agents. */
export function freeRoomIn(
  snapshot: AllocatorSnapshot,
  pool: string,
): Pick<FreeRoom, 'free' | 'tainted' | 'usual'> {
  const { roles, sums } = snapshot;
  const agents = agentsByPool(snapshot.agents).get(pool) ?? [];
  const free = sums
    ? totalsIn(sums.totals(), pool).free
    : freeOn(agents, clusterFigures(snapshot).roomOn);
  const { excessFor, hasUntainted } = backingFactsOf(agents);
  const tainted = { free: free.tainted, excess: excessFor(rolesIn(roles, pool)) };
  return { free: free.untainted, tainted, usual: hasUntainted ? 'untainted' : 'tainted' };
}

const backingFactsOf = memoize((agents: readonly AllocatorAgent[]) => {
  const hasTainted = agents.some((agent) => isOffered(agent) && !agent.schedulable);
  return {
    /** By how much the roles' guarantees exceed the capacity of the untainted agents. */
    excessFor: memoize((roles: AllocatorSnapshot['roles']) => excessGuarantees({ agents, roles })),
    backings: new Map(agents.map((agent) => [agent.id, freeBackingOf(agent)])),
    hasUntainted: agents.some((agent) => freeBackingOf(agent) === 'untainted'),
    anywhere: hasTainted ? 'none' : 'untainted',
  } as const;
});

/** Returns the fields that change when a task takes (`by = 1`) or releases (-1) `amounts` on an agent. */
export function freeAfter(
  { free = NO_RESOURCES, tainted, backings, usual = 'untainted' }: Partial<FreeRoom>,
  agent: AgentId | undefined,
  amounts: Resources,
  by: 1 | -1,
): Partial<FreeRoom> {
  const adjust = by === 1 ? subtract : add;
  const backing = agent === undefined || backings === undefined ? usual : backings.get(agent);
  if (backing === 'untainted') return { free: adjust(free, amounts) };
  if (backing !== 'tainted' || tainted === undefined) return {};
  return { tainted: { ...tainted, free: adjust(tainted.free, amounts) } };
}
