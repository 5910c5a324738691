import type { RolePath } from '../../../common/model/ids.ts';
import { type PendingTask, TIER_RANK } from '../../../common/model/job.ts';
import { add, amountOf, type Resources } from '../../../common/model/resources.ts';

/** The data needed to sort the jobs of a role that has `jobOrder: fair`. */
export interface JobShares {
  /** The cluster's resources that count towards a share. */
  readonly total: Resources;
  isFair(role: RolePath): boolean;
  heldBy(jobUid: string): Resources;
  /**
   * Returns the job's past use: a moving average of its resources, in which older use counts less.
   */
  averageOf(jobUid: string): Resources;
}

/**
 * A pending task with the keys that sort it in its role's queue. Both shares are 0 if the role
 * serves its jobs in the order of arrival.
 */
export interface Turn {
  readonly task: PendingTask;
  /** The job's dominant share before the task starts. */
  readonly share: number;
  /** The dominant share of the job's past use (`JobShares.averageOf`). */
  readonly pastShare: number;
}

/** Returns the sort keys for the next task of a job. */
export function nextTurnOf(task: PendingTask, shares: JobShares): Turn {
  const { role, jobUid } = task.group;
  if (!shares.isFair(role)) return { task, share: 0, pastShare: 0 };
  const share = shareOf(shares.heldBy(jobUid), shares);
  return { task, share, pastShare: shareOf(shares.averageOf(jobUid), shares) };
}

/**
 * Compares by tier, then priority, then share, then past use. Returns 0 for a tie, which the caller
 * breaks by waiting time.
 */
export const byShare = (left: Turn, right: Turn): number =>
  TIER_RANK[right.task.group.tier] - TIER_RANK[left.task.group.tier] ||
  right.task.group.priority - left.task.group.priority ||
  left.share - right.share ||
  left.pastShare - right.pastShare;

/**
 * Reorders the tasks of the roles that have `jobOrder: fair`. Within one tier and priority, the
 * next task always comes from the job with the lowest share. Each task in the list raises its job's
 * share as if it had started. For example, if two equal jobs A and B run no tasks yet, the order is
 * A, B, A, B.
 * Input: `tasks` are sorted by urgency.
 * Guarantees: tasks swap positions only with tasks of the same role.
 */
export function inJobOrder(
  tasks: readonly PendingTask[],
  shares: JobShares | undefined,
): readonly PendingTask[] {
  if (shares === undefined) return tasks;
  const fair = tasks.filter(({ group }) => shares.isFair(group.role));
  if (fair.length === 0) return tasks;
  const jobs = new Map<string, { held: Resources; readonly pastShare: number }>();
  const turns = fair.map((task): Turn => {
    const { jobUid, resources, revocable } = task.group;
    const { held, pastShare } = jobs.get(jobUid) ?? {
      held: shares.heldBy(jobUid),
      pastShare: shareOf(shares.averageOf(jobUid), shares),
    };
    jobs.set(jobUid, { held: add(add(held, resources), revocable), pastShare });
    return { task, share: shareOf(held, shares), pastShare };
  });
  const byRole = Map.groupBy(turns.sort(byShare).reverse(), ({ task }) => task.group.role);
  return tasks.map((task) => byRole.get(task.group.role)?.pop()?.task ?? task);
}

/**
 * Returns the dominant share of `amounts`, unrounded. A job that ran only briefly has a tiny past
 * share, and that share must still break a tie.
 */
function shareOf(amounts: Resources, { total }: JobShares): number {
  let share = 0;
  for (const name in total)
    share = Math.max(share, amountOf(amounts, name) / amountOf(total, name));
  return share;
}
