// Computes the free resources of an agent as one role sees them. A role may use the unreserved
// room, and the idle part of the Reservations for itself or its ancestors.

import {
  add,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type {
  AgentRoom,
  Allocation,
  AllocatorAgent,
  Backing,
  ClusterTotals,
} from '../allocator/types.ts';

export interface Room {
  readonly resources: Resources;
  /** The part of `resources` that is reserved for the role or for one of its ancestors. */
  readonly reserved: Resources;
}

/** Returns what `allocations` leave free on their agent for the jobs of `role`. */
export function roomFor(
  agent: AllocatorAgent,
  role: string,
  allocations: readonly Allocation[],
): Room {
  const free = subtract(agent.total, sumOf(allocations.map(({ resources }) => resources)));
  if (agent.reservations.length === 0) return { resources: free, reserved: NO_RESOURCES };
  const { reserved, unreserved } = freeParts(agent, role, allocations);
  const resources = min(free, add(reserved, unreserved));
  return { resources, reserved: min(reserved, resources) };
}

/**
 * Returns what is unused in the reservations that `role` may use, and outside all reservations.
 * Other Pods may leave less free than is reserved. The first reservations then come first, as in
 * the allocator: if 3 CPUs are free and two reservations have 2 unused each, they get 2 and 1.
 */
export function freeParts(agent: AllocatorAgent, role: string, allocations: readonly Allocation[]) {
  const charged = chargeReservations(agent, allocations);
  const parts = charged
    .flatMap(({ reservedParts }) => reservedParts)
    .filter(({ reservation }) => reservation.volume?.shared !== true);
  let left = subtract(agent.total, sumOf(charged.map(({ resources }) => resources)));
  let reserved = NO_RESOURCES;
  for (const each of agent.reservations) {
    const used = parts
      .filter(({ reservation }) => reservation === each)
      .map(({ amount }) => amount);
    const unused = min(left, subtract(each.resources, sumOf(used)));
    left = subtract(left, unused);
    // The disk of a persistent volume is no room for jobs.
    if (each.volume === undefined && isAllocatableTo(each.role, role))
      reserved = add(reserved, unused);
  }
  return { reserved, unreserved: left };
}

/**
 * Returns the agent's capacity for a role. It includes the role's suspended Reservations
 * (`withheld`), which come back into effect once the role has quota for them.
 */
export const totalFor = (
  { total, withheld }: Pick<AllocatorAgent, 'total' | 'withheld'>,
  role: string,
): Resources =>
  withheld?.reduce(
    (sum, each) => (isAllocatableTo(each.role, role) ? add(sum, each.resources) : sum),
    total,
  ) ?? total;

/** An offer can be rescinded, so its room does not count as taken. */
export const isTaken = ({ kind }: Allocation): boolean => kind !== 'offer';

export const roomBeside = (agent: AllocatorAgent, taken: readonly Allocation[]): AgentRoom => ({
  resources: subtract(agent.total, sumOf(taken.map((allocation) => allocation.resources))),
  revocable: subtract(agent.revocable, sumOf(taken.map((allocation) => allocation.revocable))),
  taken,
  hasHolds: taken.some(({ kind }) => kind === 'hold'),
});

/** Adds up the free resources that are not reserved, separately for untainted and tainted agents. */
export function freeOn(
  agents: readonly AllocatorAgent[],
  roomOn: (agent: AllocatorAgent) => Pick<AgentRoom, 'taken'>,
): ClusterTotals['free'] {
  const roleWithoutReservations = '';
  const unreservedOn = (agent: AllocatorAgent): Resources =>
    roomFor(agent, roleWithoutReservations, roomOn(agent).taken).resources;
  const freeIn = (backing: Backing): Resources =>
    sumOf(agents.filter((agent) => freeBackingOf(agent) === backing).map(unreservedOn));
  return { untainted: freeIn('untainted'), tainted: freeIn('tainted') };
}
