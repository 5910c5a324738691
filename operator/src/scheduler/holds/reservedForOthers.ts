import {
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { isAllocatableTo } from '../../../../common/model/rolePaths.ts';
import { chargeReservations } from '../../allocator/chargeReservations.ts';
import { type AgentFigures, taskAllocation } from '../../capacity/snapshot.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Returns the reserved room that the victims on one agent free, and that `role` may not use. A role
 * shares the reservations of its ancestors with their other sub-roles.
 */
export function reservedForOthers(
  victims: readonly TaskView[],
  role: string,
  readAgent: () => Pick<AgentFigures, 'agent' | 'ledger'> | undefined,
): Resources {
  const others = victims.filter((task) => task.role !== role);
  const reserved = sumOf(others.map((task) => task.reserved));
  const figures = isEmpty(reserved) ? undefined : readAgent();
  if (figures === undefined) return reserved;
  const closedPartOf = (tasks: readonly TaskView[]): Resources =>
    sumOf(
      chargeReservations(figures.agent, tasks.map(taskAllocation))
        .flatMap(({ reservedParts }) => reservedParts)
        .filter(({ reservation }) => reservation.volume || !isAllocatableTo(reservation.role, role))
        .map(({ amount }) => amount),
    );
  const staying = figures.ledger.tasks.filter((task) =>
    others.every(({ key }) => key !== task.key),
  );
  return min(reserved, subtract(closedPartOf([...staying, ...others]), closedPartOf(staying)));
}
