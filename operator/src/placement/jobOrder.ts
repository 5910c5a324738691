// Orders the pending tasks within one role, by the sort keys in a `Turn`.

import type { RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, type TaskGroup } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { byTierAndPriority, compareRanks, type Rank, rankOfWaiting } from '../sharing/rank.ts';
import { byUser, shareOf, type UserShares, type UserStanding } from './userShares.ts';

/** The data needed to sort the jobs of a role. Shares matter only under `jobOrder: fair`. */
export interface JobShares {
  /** Returns how many waiting tasks of the group's service are essential, for their rank. */
  readonly lackedBy?: (group: TaskGroup) => number;
  /** True if the task replaces a service's task that a drain has evicted and left without room. */
  readonly isDrained?: ((task: PendingTask) => boolean) | undefined;
  /** The cluster's resources that count towards a share. */
  readonly total: Resources;
  readonly users?: UserShares;
  isFair(role: RolePath): boolean;
  heldBy(jobUid: string): Resources;
  /** Returns the job's usage history: a moving average of its resources. */
  averageOf(jobUid: string): Resources;
}

/**
 * A pending task with the keys that sort it in its role's queue. Both shares are 0 if the role
 * serves its jobs in the order of arrival.
 */
export interface Turn {
  readonly task: PendingTask;
  readonly rank: Rank;
  readonly isDrained: boolean;
  /** The shares of the task's namespace and user, which grow as tasks start. Only a fair role has them. */
  readonly user?: UserStanding | undefined;
  /** The job's dominant share before the task starts. */
  readonly share: number;
  /** The dominant share of the job's usage history (`JobShares.averageOf`). */
  readonly pastShare: number;
}

export function nextTurnOf(task: PendingTask, shares: JobShares): Turn {
  const { role, jobUid } = task.group;
  const rank = rankOfWaiting(task.group, shares.lackedBy?.(task.group) ?? 0);
  const isDrained = shares.isDrained?.(task) ?? false;
  if (!shares.isFair(role)) return { task, rank, isDrained, share: 0, pastShare: 0 };
  const share = shareOf(shares.heldBy(jobUid), shares.total);
  return {
    task,
    rank,
    isDrained,
    user: shares.users?.of(task.group),
    share,
    pastShare: shareOf(shares.averageOf(jobUid), shares.total),
  };
}

/**
 * Orders a role's queue: by rank, drained tasks first, then by user, by the job's share and usage
 * history, and by waiting time.
 */
export const byTurn = (left: Turn, right: Turn): number =>
  compareRanks(right.rank, left.rank) ||
  Number(right.isDrained) - Number(left.isDrained) ||
  byUser(left.user, right.user) ||
  left.share - right.share ||
  left.pastShare - right.pastShare ||
  byUrgency(left.task, right.task);

/** Orders tasks by tier (production first), by priority, and by waiting time (longest first). */
export const byUrgency = (left: PendingTask, right: PendingTask): number =>
  byTierAndPriority(left.group, right.group) ||
  left.sinceMs - right.sinceMs ||
  (left.podName < right.podName ? -1 : 1);
