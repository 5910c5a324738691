import {
  add,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';

/**
 * Returns the reserved room that no task occupies, by the role for which it is reserved.
 *
 * The sums of a role cannot tell it, because a sub-role's task may run in the Reservation of its
 * parent. Room that is only offered or held for a waiting task is idle.
 */
export function decideIdleReserved(
  snapshot: Pick<AllocatorSnapshot, 'agents' | 'allocations'>,
): ReadonlyMap<string, Resources> {
  const inReservations = snapshot.allocations.filter(
    ({ kind, reserved = NO_RESOURCES }) => kind === 'task' && !isEmpty(reserved),
  );
  const tasksOn = Map.groupBy(inReservations, ({ agent }) => agent);
  const idle = new Map<string, Resources>();
  const idleOf = (role: string): Resources => idle.get(role) ?? NO_RESOURCES;
  for (const agent of snapshot.agents) {
    for (const { role, resources } of agent.reservations)
      idle.set(role, add(idleOf(role), resources));
    for (const { reservedParts } of chargeReservations(agent, tasksOn.get(agent.id) ?? []))
      for (const {
        reservation: { role },
        amount,
      } of reservedParts)
        idle.set(role, subtract(idleOf(role), amount));
  }
  return idle;
}
