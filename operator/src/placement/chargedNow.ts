import { JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { isEmpty, subtract, sumOf } from '../../../common/model/resources.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import type { ExistingTask } from './simulation.ts';

/**
 * Corrects a task's `reserved` amount, so that a simulation frees the right quota when it removes the
 * task. A role pays for a Reservation in full, so only the unreserved part of a task frees quota. A
 * Pod records the reserved room that it got at its start, but the Reservation may have shrunk since.
 *
 * Example: a task of 4 CPUs started in a Reservation that now has 1 CPU. Its end frees 3 CPUs of
 * quota, so `reserved` is 1 CPU. `others` returns the agent's other tasks, which share the Reservation.
 */
export function chargedNow(
  task: ExistingTask,
  agent: AllocatorAgent | undefined,
  others: () => readonly Allocation[] = () => [],
): ExistingTask {
  if (task.reserved === undefined || isEmpty(task.reserved)) return task;
  if (agent === undefined) return { ...task, reserved: {} };
  const unreservedOf = (tasks: readonly Allocation[]) =>
    sumOf(chargeReservations(agent, tasks).map(({ unreserved }) => unreserved));
  const own = {
    framework: JOBS_FRAMEWORK,
    ...task,
    role: rolePath(task.role),
    kind: 'task',
  } as const;
  const rest = others();
  const freed = subtract(unreservedOf([...rest, own]), unreservedOf(rest));
  return { ...task, reserved: subtract(task.resources, freed) };
}
