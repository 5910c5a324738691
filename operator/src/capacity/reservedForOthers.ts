import { NO_RESOURCES, type Resources, subtract, sumOf } from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';

/**
 * Returns the agent's free resources that are reserved for roles other than `role`. `allocations`
 * are the allocations on that agent.
 */
export function reservedForOthers(
  agent: AllocatorAgent,
  role: string,
  allocations: readonly Allocation[],
): Resources {
  if (agent.reservations.length === 0) return NO_RESOURCES;
  const others = agent.reservations.filter(
    (reservation) => !isAllocatableTo(reservation.role, role),
  );
  const used = allocations
    .filter((allocation) => others.some((other) => isAllocatableTo(other.role, allocation.role)))
    .map((allocation) => allocation.reserved ?? {});
  return subtract(sumOf(others.map((reservation) => reservation.resources)), sumOf(used));
}
