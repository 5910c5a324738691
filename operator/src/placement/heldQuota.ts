// Says when a waiting task must leave quota unused, because it is promised to other work.

import { isWithin } from '../../../common/model/rolePaths.ts';
import { type Hold } from '../capacity/hold.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { type Rank, ruleFor } from '../sharing/rank.ts';

interface WaitingTask extends Omit<Rank, 'priority'> {
  readonly jobKey?: string | undefined;
  readonly priority?: number | undefined;
}

/**
 * Returns the promises whose quota the task must not use. The ledger has one entry for each promise
 * under each limit. Without `instance`, the task may use all promises to its own job.
 */
export function keptFrom(ledger: QuotaLedger, task: WaitingTask, instance?: number): QuotaLedger {
  const ownRank = { ...task, priority: task.priority ?? 0 };
  return ledger.filter((promise) => {
    // A promise to another instance of the job lasts after this task has started, so both need quota.
    if (promise.jobKey === task.jobKey)
      return (
        instance !== undefined && promise.instance !== undefined && promise.instance !== instance
      );
    // The promise to a hold has no rank. Only a pass can give its quota to another task.
    if (promise.rank === undefined) return true;
    // A task may use the promises to a job that it could preempt. Otherwise evicting that job would
    // not help, because the freed quota would be promised to the job's rollback.
    const couldPreempt = ruleFor(ownRank, promise.rank) !== undefined;
    return !couldPreempt;
  });
}

/**
 * True if the hold forbids a task of `group` to start. A hold with a `guard` keeps the remaining
 * quota of `guard.role` for its own instance. It blocks a task in that role or a sub-role if the
 * instance could preempt the task. Without `pool`, only guards that apply in every pool count.
 */
export const isGuarded = (
  { role, tier = 'preemptible', guard }: Hold,
  group: Rank,
  pool: string | undefined,
): boolean =>
  guard !== undefined &&
  (guard.pool === undefined || guard.pool === pool) &&
  isWithin(group.role, guard.role) &&
  ruleFor({ role, tier, priority: guard.priority }, group) !== undefined;
