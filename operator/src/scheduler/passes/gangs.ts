import { largestFirst } from '../../../../common/model/gang.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import type { GatheredState } from './gatherPreemption.ts';

/** Returns the agent of each task that keeps running, and of each hold with its `whole` room. */
export const membersOf = (
  { forecast, whole }: GatheredState,
  { jobKey, jobUid }: TaskGroup,
): readonly AgentId[] =>
  [...forecast.stayingOf(jobUid), ...whole.filter((hold) => hold.jobKey === jobKey)].map(
    ({ agent }) => agent,
  );

/**
 * Orders the waiting tasks of one group or gang for a search. The members that make up a gang's
 * minimum come first, group by group, and the largest first. A group with Pod affinity comes after
 * the others, because it may have to follow them.
 */
export function inPlanOrder(waiting: readonly PendingTask[]): readonly PendingTask[] {
  const gang = waiting[0]?.group.gang;
  if (gang === undefined) return waiting.toSorted(byUrgency);
  const tasks = withOneRank(waiting).toSorted(byUrgency);
  const needed = new Set(tasks.filter(({ isElastic }) => !isElastic).slice(0, gang.minCount));
  const affinityRank = ({ placement }: TaskGroup) => (placement?.podAffinity.length ? 1 : 0);
  const first = [...Map.groupBy(needed, ({ group }) => group)]
    .sort(
      ([left], [right]) =>
        affinityRank(left) - affinityRank(right) || largestFirst(left.resources, right.resources),
    )
    .flatMap(([, alike]) => alike);
  return [...first, ...tasks.filter((task) => !needed.has(task))];
}

/** A gang preempts with the tier and priority of its first member. */
function withOneRank(tasks: readonly PendingTask[]): readonly PendingTask[] {
  const { tier, priority, onlyReclaims = false } = (tasks[0] as PendingTask).group;
  const ranked = memoize((group: TaskGroup) => ({ ...group, tier, priority, onlyReclaims }));
  return tasks.map((task) =>
    task.group.tier === tier && task.group.priority === priority
      ? task
      : { ...task, group: ranked(task.group) },
  );
}

export const byGroup = (tasks: readonly PendingTask[]) =>
  [...Map.groupBy(tasks, ({ group }) => group).values()] as [PendingTask, ...PendingTask[]][];
