import { JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { isEmpty, subtract, sumOf } from '../../../common/model/resources.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import type { ExistingTask } from './simulation.ts';

/**
 * Returns the task with the `reserved` amount whose end frees no quota beside `others`. A Pod records
 * the reserved room that it got at its start, and the Reservation may since have shrunk or ended.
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
