// A large task accumulates room only once smaller tasks overtake it, and so would starve it.

import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import { compareRanks } from '../../sharing/rank.ts';
import type { PreemptionState } from '../preemption/state.ts';

interface Wait {
  readonly sinceMs: number;
  readonly pool: string | undefined;
  /**
   * Set if tasks of the group's role, tier and priority were ahead of it in the queue. Those that
   * started until `untilMs` overtook nobody. `areMore` is true if more of them still wait ahead of it.
   */
  readonly ahead?: { readonly untilMs: number; readonly areMore: boolean } | undefined;
}

/**
 * Whether a task that is smaller than the waiting `group` has started since `sinceMs`, although the
 * group should have gone first. The group goes before:
 * - tasks of a lower tier;
 * - tasks of the same tier in another role that has a higher share;
 * - tasks of the same tier in any other role, if the group is *served first*, like the replacement for
 *   an essential task that a drain has evicted;
 * - tasks of the same tier and role that have no higher priority, unless they were `ahead` of it.
 * Revocable tasks do not count. With a `pool`, only the tasks and shares in that pool count.
 */
export function isOvertaken(
  { forecast, order }: PreemptionState,
  group: TaskGroup,
  { sinceMs, pool, ahead }: Wait,
): boolean {
  const { index } = forecast;
  const needed = minimumSizeOf(group);
  // A task of the group's own role counts only if it is newer than all tasks of the group's job.
  const ownSinceMs = index
    .tasksOfJob(group.jobUid)
    .reduce((latest, task) => Math.max(latest, task.createdAtMs), sinceMs);
  const isBehindInQueue = ahead?.areMore && ahead.untilMs > sinceMs;
  // Each entry has the running tasks of one role, tier and priority (`rank`), divided into `classes`.
  return index.kinds().some(({ rank, classes }) => {
    forecast.visits += 1;
    const isOwnRole = rank.role === group.role;
    // Priority counts only within a role, so other roles can have the same rank at any priority.
    const groupsLead = compareRanks(group, rank);
    const hasSameRank = groupsLead === 0;
    const aheadUntilMs = ahead !== undefined && hasSameRank ? ahead.untilMs : 0;
    const fromMs = isOwnRole ? Math.max(ownSinceMs, aheadUntilMs) : sinceMs;
    const hasStarted = [...classes.values()].some(
      (taskClass) =>
        (pool === undefined || taskClass.pool === pool) &&
        taskClass.newestMs > fromMs &&
        !fits(needed, taskClass.resources),
    );
    if (!hasStarted || rank.tier === 'revocable') return false;
    // A smaller task has started. Should the group have gone first?
    if (!hasSameRank) return groupsLead > 0;
    if (isOwnRole || forecast.isServedFirst(group)) return true;
    // A turn of the group's role would have gone to the tasks ahead of it.
    if (isBehindInQueue) return false;
    return order.compareShares(rank.role, group.role, pool) > 0;
  });
}
