import { nameRules } from '../../../common/explain/evictionRules.ts';
import { GRADE } from '../../../common/model/grade.ts';
import { NAMESPACE_TIER } from '../../../common/model/guest.ts';
import { memoize } from '../../../common/model/memo.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { ARE_ESSENTIAL, NOT_TAKEN_BACK } from '../../../common/model/sharing.ts';
import { pastShareOf } from '../allocator/effectiveWeight.ts';
import { shortList } from '../capacity/rolePermissions.ts';
import { ownPath } from './decideEntitlements.ts';
import type { Level } from './levels.ts';
import { EVICTION_RULES } from './rank.ts';
import type { ShareBook } from './shareBook.ts';
import type { ShareBooks } from './shareBooks.ts';
import { Taker } from './taker.ts';
import type { TaskClass } from './taskClasses.ts';

const MAX_NAMED_ROLES = 3;

/**
 * Names the roles that borrow the room which a waiting instance is owed, and the setting that
 * decides when it comes back. Returns undefined if the instance is owed nothing. `canHelp` is
 * false for a role whose tasks all run where their room is of no use to the instance. If evictions
 * are blocked, as by a disruption budget or essential Pods, the sentence promises no time.
 */
export function describeShare(
  book: ShareBook,
  waiting: TaskClass,
  canHelp: (role: string) => boolean,
  { isBlocked = false, pool }: { isBlocked?: boolean; pool?: string | undefined } = {},
): string | undefined {
  const taker = new Taker(book, waiting);
  if (!taker.levels.some(({ isGuaranteed, isEntitled }) => isGuaranteed || isEntitled))
    return undefined;
  const borrowed = borrowedIn(book).filter(
    (taskClass) =>
      taskClass.role !== waiting.role &&
      taker.ruleFor(taskClass, 'FairShare') &&
      taker.isBorrowed(taskClass) &&
      canHelp(taskClass.role),
  );
  const due = borrowed.filter((taskClass) => taker.ruleFor(taskClass) !== undefined);
  const coming = due.find(
    (taskClass) =>
      !isExempt(book, taskClass) || taker.ruleFor(taskClass) === EVICTION_RULES.guarantee,
  );
  const first = coming ?? due[0] ?? borrowed[0];
  if (first === undefined) return undefined;
  const where = pool === undefined ? '' : ` in pool ${pool}`;
  // The owners of such Pods have done nothing wrong, and production would take their room first.
  if (!coming && due.length > 0 && due.every((taskClass) => book.isCrowdedOut(taskClass)))
    return `role ${waiting.role} is below its fair share${where}, because ${CROWDED_OUT}; ${LIMIT_PRODUCTION}`;
  const level = taker.levelTo(first.role);
  const roles = [...new Set(borrowed.map(({ role }) => role))].filter(
    (role) => taker.levelTo(role) === level,
  );
  const borrowers = `${nameRoles(roles)} ${roles.length === 1 ? 'borrows' : 'borrow'}`;
  const owed = level.isGuaranteed ? 'guarantee' : 'fair share';
  const fact = `role ${waiting.role} is below its ${owed}${where} while ${borrowers} capacity`;
  const rule = nameRules([level.isGuaranteed ? 'Guarantee' : 'FairShare']);
  if (due.length === 0) return `${fact}, ${howToTurnOn(level)} (${rule})`;
  return isBlocked ? fact : `${fact}, ${coming ? whenItComes(level) : ONLY_WITH_CONSENT} (${rule})`;
}

const CROWDED_OUT = "production Pods hold more than their role's part, and are never reclaimed";
export const LIMIT_PRODUCTION = 'limit the tier production in spec.tierLimits of the Quotas';

const ONLY_WITH_CONSENT = `which is held by ${ARE_ESSENTIAL}: a fair share takes them only if their namespace has the label ${NAMESPACE_TIER}=preemptible and their disruption budgets keep one disruption; if a rollout has an extra Pod, its capacity comes back after at most 600 s`;

const isExempt = (book: ShareBook, taskClass: TaskClass): boolean =>
  book.countOf(taskClass, GRADE.exempt) === book.countOf(taskClass);

/** Returns one borrowed class of each role that has any. All reports share a book, and this list. */
const borrowedIn = memoize((book: ShareBook): readonly TaskClass[] => {
  const all = [...book.classes()].filter(
    (taskClass) => taskClass.tier === 'preemptible' && book.exceeds(taskClass, 'entitled'),
  );
  // The last class of a role stands for it, so that is exempt only if all are.
  all.sort((left, right) => Number(isExempt(book, right)) - Number(isExempt(book, left)));
  return [...new Map(all.map((taskClass) => [taskClass.role, taskClass])).values()];
});

/** Returns `role a`, or `roles a, b, c and 2 more`. */
export function nameRoles(roles: readonly string[]): string {
  const names = shortList(roles.toSorted(comparePaths), MAX_NAMED_ROLES);
  return `${roles.length === 1 ? 'role' : 'roles'} ${names}`;
}

export function howToTurnOn({
  parent,
  isGuaranteed,
}: Pick<Level, 'parent' | 'isGuaranteed'>): string {
  const setting =
    parent === undefined
      ? "the operator's --reclaim (chart value operator.sharing.reclaim)"
      : `spec.sharing.reclaim of the Role with path ${parent}`;
  return `which ${NOT_TAKEN_BACK} ${setting} is ${isGuaranteed ? 'Guarantee or ' : ''}FairShare`;
}

export const whenItComes = ({ sharing: { afterMs, minRunMs } }: Pick<Level, 'sharing'>): string =>
  `which may be reclaimed after a wait of ${afterMs / 1000} s from tasks that have run ${minRunMs / 1000} s`;

/** A factor above this is not worth a sentence. */
const MAX_NAMED_FACTOR = 0.95;

/**
 * Names the lowest factor by which usage history cuts the weight of a role or of a role above it.
 */
export function describeUsageHistory(
  { roles, hasPools }: ShareBooks,
  role: string,
  pools: readonly string[],
): string | undefined {
  const [lowest] = pathAndAncestors(ownPath(role))
    .flatMap((path) =>
      pools.flatMap((pool) => {
        const share = pastShareOf(roles, path, pool);
        return share && share.factor <= MAX_NAMED_FACTOR ? { ...share, path, pool } : [];
      }),
    )
    .sort((left, right) => left.factor - right.factor);
  if (lowest === undefined) return undefined;
  const { path, pool, used, due, factor } = lowest;
  const whose = path === ownPath(role) ? `role ${role}'s own work` : `role ${path}`;
  const where = hasPools ? ` in pool ${pool}` : '';
  return `usage history multiplies the weight of ${whose}${where} by ${factor.toFixed(2)} (${Math.round(100 * used)}% used, ${Math.round(100 * due)}% due)`;
}
