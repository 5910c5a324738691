/**
 * Which eviction rules spare an essential task. The rules in `sharing/rank.ts` allow an eviction, and
 * this file can only forbid one. docs/concepts/preemption.md shows the table to users.
 */

import { GRADE, type Grade } from '../../../../common/model/grade.ts';
import { isPodSetKey } from '../../../../common/model/guest.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { type EvictionRule, isForShare, isReclaim, preemptsByTier } from '../../sharing/rank.ts';
import { inGrade } from '../../sharing/taskClasses.ts';
import { serviceOfGuest, stakeOf } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Forecast, Placed } from './forecast.ts';

/**
 * The facts that can forbid the eviction of a running task, or the end of a hold. Those that are
 * functions are costly to compute.
 */
export interface VictimProtection extends Pick<TaskGroup, 'role' | 'tier' | 'isTierNamed'> {
  readonly isGuest: boolean;
  readonly grade: () => Grade;
  /** Whether a user's disruption budget needs the task. */
  readonly isForBudget: () => boolean;
  /** Whether no fair share may take the task. */
  readonly isExempt: () => boolean;
  /** See `ShareBook.exceedsDespiteTiers`. */
  readonly exceedsShare: () => boolean;
}

/**
 * Any tenant can write the tier `production`, so the tier alone takes no essential guest that the
 * fair share of another role covers. Beyond the share it does, or an annotation that forbids
 * disruption would keep borrowed room from production for ever.
 */
export function keepsFromTier(taker: TaskGroup, protection: VictimProtection): boolean {
  if (!preemptsByTier(taker) || protection.role === taker.role) return false;
  if (!protection.isGuest || protection.tier !== 'preemptible') return false;
  const least = protection.isTierNamed ? GRADE.exempt : GRADE.essential;
  return protection.grade() >= least && !protection.exceedsShare();
}

/** Whether the task stays, although the rule would let the taker evict it. */
export function spares(
  rule: EvictionRule,
  taker: TaskGroup,
  protection: VictimProtection,
): boolean {
  if (isReclaim(rule)) return isForShare(rule) && protection.isExempt();
  if (keepsFromTier(taker, protection)) return true;
  // Nobody chose this rank, so it counts for no more than a share. Mezzo's own jobs yield to any.
  return (
    taker.isRankedByDefault === true &&
    (protection.isGuest || protection.isForBudget()) &&
    protection.isExempt()
  );
}

/** Asks the book of the task's pool about the task in its grade. Undefined without books. */
export function askBook(
  forecast: Forecast,
  task: TaskView,
  question: 'exceedsDespiteTiers' | 'isCrowdedOut',
): boolean | undefined {
  const [{ books }, running] = [forecast, forecast.index.classOf(task)];
  const { grade } = forecast.essentials.judge(task);
  return books?.in(running.pool)[question](inGrade(running, grade));
}

export function protectionOfTask(
  forecast: Forecast,
  task: TaskView,
  isExempt: () => boolean,
): VictimProtection {
  const { role, tier, pod } = task;
  const loss = lazy(() => forecast.essentials.judge(task));
  return {
    role,
    tier,
    isGuest: pod.guest !== undefined,
    isTierNamed: pod.guest?.isTierNamed,
    grade: () => loss().grade,
    isForBudget: () => loss().isForBudget,
    isExempt,
    exceedsShare: () => askBook(forecast, task, 'exceedsDespiteTiers') ?? true,
  };
}

/** What a caller supposes about the task of a hold. */
export interface Supposed {
  readonly hasBurst?: true | undefined;
  /** True if a running essential task of the hold's role would be evicted otherwise. */
  readonly savesEssential?: boolean | undefined;
}

export const protectionOfHold = (
  forecast: Forecast,
  { group, agent, isWhole }: Placed,
  { grade, savesEssential }: Supposed & { readonly grade: Grade },
  isExempt: () => boolean,
): VictimProtection => ({
  role: group.role,
  tier: group.tier,
  isGuest: isPodSetKey(group.jobKey),
  isTierNamed: group.isTierNamed,
  grade: () => grade,
  isForBudget: () => group.budget !== undefined,
  isExempt,
  exceedsShare() {
    const { books } = forecast;
    // The books already lack that victim, so the role would look as if it were within its share.
    if (books === undefined || savesEssential) return true;
    const [book, own] = [books.in(poolOf(agent).name), { ...books.classOfWaiting(group), grade }];
    return book.supposing(own, Number(!isWhole), () => book.exceedsDespiteTiers(own));
  },
});

/**
 * Like `keepsFromTier`, for the room of a guest that is still stopping. Its successor may have no Pod
 * yet, as in a StatefulSet, so the old Pod says what the hold is for.
 */
export function keepsSuccessorFromTier(
  forecast: Forecast,
  taker: TaskGroup,
  held: Placed,
  old: TaskView | undefined,
): boolean {
  if (!preemptsByTier(taker) || old?.pod.guest === undefined || held.group.service !== undefined)
    return false;
  const { isTierNamed } = old.pod.guest;
  const service = serviceOfGuest(old.pod);
  const group = { ...held.group, ...(service && { service }), isTierNamed };
  const grade = Math.max(stakeOf(old).grade, forecast.essentials.gradeOfWaiting(group)) as Grade;
  const protection = protectionOfHold(
    forecast,
    { ...held, group, isWhole: false },
    { grade },
    () => false,
  );
  return keepsFromTier(taker, protection);
}
