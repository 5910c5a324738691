/**
 * Which eviction rules spare an essential task. The rules in `sharing/rank.ts` allow an eviction, and
 * this file can only forbid one. `Rights` collects the facts (`VictimProtection`), and asks `spares`.
 * The *taker* is the waiting group. docs/concepts/preemption.md shows the rules to users.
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

/** The facts that can forbid an eviction, or the end of a hold. The functions are costly. */
export interface VictimProtection extends Pick<TaskGroup, 'role' | 'tier' | 'isTierNamed'> {
  readonly isGuest: boolean;
  readonly grade: () => Grade;
  /** Whether a user's disruption budget needs the task. */
  readonly isForBudget: () => boolean;
  /** Whether no fair share may take the task. */
  readonly isExempt: () => boolean;
  /** Whether the task is beyond its role's fair share, divided as if production did not come first. */
  readonly exceedsShare: () => boolean;
}

/**
 * Whether a guest is safe from a production task of another role. Any tenant can label its Pods as
 * production, so the tier alone must not evict an essential guest within its role's fair share.
 * A guest beyond that share is not safe. Otherwise an annotation that forbids disruption would keep
 * borrowed room from production for ever.
 */
export function keepsFromTier(taker: TaskGroup, protection: VictimProtection): boolean {
  if (!preemptsByTier(taker) || protection.role === taker.role) return false;
  if (!protection.isGuest || protection.tier !== 'preemptible') return false;
  // An owner who has named the tier `preemptible` has agreed to lose merely essential Pods.
  const lowestSafeGrade = protection.isTierNamed ? GRADE.exempt : GRADE.essential;
  return protection.grade() >= lowestSafeGrade && !protection.exceedsShare();
}

/** Whether the task stays, although the rule would let the taker evict it. */
export function spares(
  rule: EvictionRule,
  taker: TaskGroup,
  protection: VictimProtection,
): boolean {
  if (isReclaim(rule)) return isForShare(rule) && protection.isExempt();
  if (keepsFromTier(taker, protection)) return true;
  // A taker whose rank nobody chose, such as a protected database, spares exempt tasks as a fair
  // share does. The task of a Mezzo job is spared only if a user's budget needs it.
  return (
    taker.isRankedByDefault === true &&
    (protection.isGuest || protection.isForBudget()) &&
    protection.isExempt()
  );
}

/**
 * Asks the book of the task's pool whether the task is beyond its role's share even if production
 * did not come first, or only because it does (`isCrowdedOut`). Undefined without books.
 */
export function askBook(
  forecast: Forecast,
  task: TaskView,
  question: 'exceedsDespiteTiers' | 'isCrowdedOut',
): boolean | undefined {
  const { books } = forecast;
  const running = forecast.index.classOf(task);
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
  /** True if the task would get a burst. */
  readonly hasBurst?: true | undefined;
  /** True if, while the hold stays, the taker would evict an essential task of the hold's role. */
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
    // The taker's plan has already removed an essential task of this role from the books. The role
    // would wrongly look as if it were within its share.
    if (books === undefined || savesEssential) return true;
    const book = books.in(poolOf(agent).name);
    const own = { ...books.classOfWaiting(group), grade };
    // The task of a partial hold is not in the books yet.
    const uncounted = isWhole ? 0 : 1;
    return book.supposing(own, uncounted, () => book.exceedsDespiteTiers(own));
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
