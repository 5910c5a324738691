import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { max } from '../../../../common/model/resources.ts';
import type { GatheredState } from './gatherPreemption.ts';

/**
 * Returns the agents of a workload's members, with one entry per member. A member is a task that
 * keeps running, or an instance that has a whole hold.
 */
export const membersOf = (
  { forecast, whole }: GatheredState,
  { jobKey, jobUid }: TaskGroup,
): readonly AgentId[] =>
  [...forecast.stayingOf(jobUid), ...whole.filter((hold) => hold.jobKey === jobKey)].map(
    ({ agent }) => agent,
  );

/**
 * Gives all waiting members of a gang the same `TaskGroup`, so that they can be planned together.
 * If the members differ in size, as during an update, the shared group has the largest amount of
 * each resource.
 */
export function inOneGroup(tasks: readonly PendingTask[]): readonly PendingTask[] {
  const groups = [...new Set(tasks.map(({ group }) => group))];
  if (groups.length === 1) return tasks;
  const resources = groups.map((group) => group.resources).reduce(max);
  const group = { ...(groups[0] as TaskGroup), resources };
  return tasks.map((task) => ({ ...task, group }));
}
