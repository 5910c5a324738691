import type { AgentId } from '../../../common/model/ids.ts';
import { isEmpty, sumOf } from '../../../common/model/resources.ts';
import type { AgentReservation, AllocatorAgent } from '../allocator/types.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { idleIn } from './agents.ts';

/** Returns the reserved resources that no task uses, summed by the role of the reservation. */
export function idleReservations(
  agents: readonly AllocatorAgent[],
  tasksOn: (agent: AgentId) => readonly TaskView[],
): readonly Pick<AgentReservation, 'role' | 'resources'>[] {
  const idle = agents.flatMap(({ id, reservations }) => {
    if (reservations.length === 0) return [];
    const idleOf = idleIn(reservations, tasksOn(id));
    return reservations.map((each) => ({ role: each.role, resources: idleOf(each) }));
  });
  return Array.from(
    Map.groupBy(idle, ({ role }) => role),
    ([role, ofRole]) => ({
      role,
      resources: sumOf(ofRole.map(({ resources }) => resources)),
    }),
  ).filter(({ resources }) => !isEmpty(resources));
}
