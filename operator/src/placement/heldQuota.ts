import { isWithin } from '../../../common/model/rolePaths.ts';
import { type Hold } from '../capacity/hold.ts';
import type { QuotaLedger } from '../capacity/quotaLedger.ts';
import { type Rank, ruleFor } from '../sharing/rank.ts';

interface WaitingTask extends Omit<Rank, 'priority'> {
  readonly jobKey?: string | undefined;
  readonly priority?: number | undefined;
}

/**
 * Returns the entries whose quota a task must leave. Of the promises to its own job, it must leave
 * those to other instances: its start would not end them, so the quota would count twice.
 * It may use the promises to a job that it could preempt, unless they are holds.
 * Otherwise preempting that job would not help, as its rollback would get the freed quota.
 */
export function keptFrom(ledger: QuotaLedger, task: WaitingTask, instance?: number): QuotaLedger {
  const own = { ...task, priority: task.priority ?? 0 };
  return ledger.filter(({ jobKey, rank, instance: other }) =>
    jobKey === task.jobKey
      ? other !== undefined && (instance ?? other) !== other
      : rank === undefined || ruleFor(own, rank) === undefined,
  );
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
