// Mezzo holds room for a large task only if the task would otherwise starve. That is so once smaller
// tasks overtake it, by taking each gap before the gap is large enough.

import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import { compareRanks } from '../../sharing/rank.ts';
import type { PreemptionState } from '../preemption/state.ts';

interface Wait {
  readonly sinceMs: number;
  readonly pool: string | undefined;
  /**
   * Set if the last task that started with the group's role, tier and priority was ahead of the group
   * in their queue. Such tasks that started until `untilMs` overtook nobody. `areMore` is true if more
   * of them wait ahead of the group, so that no turn of the role would have gone to the group.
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
  // A kind has the running tasks of one role, tier and priority. Its classes divide them further.
  return index.kinds().some(({ rank, classes }) => {
    forecast.visits += 1;
    const isOwnRole = rank.role === group.role;
    // It is positive if the group has the higher rank.
    const byRank = compareRanks(group, rank);
    const aheadUntilMs = ahead !== undefined && byRank === 0 ? ahead.untilMs : 0;
    const fromMs = isOwnRole ? Math.max(ownSinceMs, aheadUntilMs) : sinceMs;
    const hasStarted = [...classes.values()].some(
      (taskClass) =>
        (pool === undefined || taskClass.pool === pool) &&
        taskClass.newestMs > fromMs &&
        !fits(needed, taskClass.resources),
    );
    if (!hasStarted || rank.tier === 'revocable') return false;
    if (byRank !== 0) return byRank > 0;
    if (isOwnRole || forecast.isServedFirst(group)) return true;
    return !isBehindInQueue && order.compareShares(rank.role, group.role, pool) > 0;
  });
}
