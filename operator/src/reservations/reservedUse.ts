import { add, isEmpty, min, type Resources, subtract } from '../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../common/model/rolePaths.ts';
import type { AgentReservation } from '../allocator/types.ts';
import type { TaskView } from '../tasks/taskView.ts';

/**
 * Sums the resources that tasks use from each reservation across all agents, keyed by reservation
 * id. As in the allocator, a task is charged first to the reservation of the nearest role.
 */
export function usedByReservation(
  reserved: ReadonlyMap<string, readonly AgentReservation[]>,
  tasks: readonly Pick<TaskView, 'agent' | 'role' | 'reserved' | 'volumes'>[],
): ReadonlyMap<string, Resources> {
  const used = new Map<string, Resources>();
  const free = new Map<AgentReservation, Resources>();
  for (const task of tasks) {
    let open = task.reserved;
    const here = reserved.get(task.agent) ?? [];
    for (const reservation of here) {
      if (reservation.volume === undefined || !task.volumes.includes(reservation.reservationId))
        continue;
      if (!reservation.volume.shared) open = subtract(open, reservation.resources);
      used.set(reservation.reservationId, reservation.resources);
    }
    if (isEmpty(open)) continue;
    const eligible = here
      .filter(
        (reservation) =>
          reservation.volume === undefined && isAllocatableTo(reservation.role, task.role),
      )
      .toSorted((left, right) => right.role.length - left.role.length);
    for (const reservation of eligible) {
      const left = free.get(reservation) ?? reservation.resources;
      const amount = min(open, left);
      if (isEmpty(amount)) continue;
      open = subtract(open, amount);
      free.set(reservation, subtract(left, amount));
      used.set(reservation.reservationId, add(used.get(reservation.reservationId) ?? {}, amount));
    }
  }
  return used;
}
