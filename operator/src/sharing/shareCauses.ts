import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { GRADE } from '../../../common/model/grade.ts';
import { memoize } from '../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { pastShareOf } from '../allocator/effectiveWeight.ts';
import { ownPath } from './decideEntitlements.ts';
import { EVICTION_RULES } from './rank.ts';
import type { ShareBook } from './shareBook.ts';
import type { ShareBooks } from './shareBooks.ts';
import { Taker } from './taker.ts';
import type { TaskClass } from './taskClasses.ts';

/**
 * Names the roles that borrow the room which a waiting instance is owed, and the setting that
 * decides when it comes back. Returns undefined if the instance is owed nothing. `canHelp` is
 * false for a role whose tasks all run where their room is of no use to the instance. If evictions
 * are blocked, as by a disruption budget or essential Pods, the cause promises no time.
 */
export function belowShare(
  book: ShareBook,
  waiting: TaskClass,
  canHelp: (role: string) => boolean,
  { isBlocked = false, pool }: { isBlocked?: boolean; pool?: string | undefined } = {},
): WaitCause | undefined {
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
  const { role } = waiting;
  // The owners of such Pods have done nothing wrong, and production would take their room first.
  if (!coming && due.length > 0 && due.every((taskClass) => book.isCrowdedOut(taskClass)))
    return { code: 'CrowdedOutByProduction', role, pool };
  const level = taker.levelTo(first.role);
  const borrowers = [...new Set(borrowed.map((taskClass) => taskClass.role))].filter(
    (borrower) => taker.levelTo(borrower) === level,
  );
  const share = { role, pool, isGuaranteed: level.isGuaranteed, borrowers };
  if (due.length === 0) return { code: 'ReclaimOff', ...share, parent: level.parent };
  if (isBlocked) return { code: 'ReclaimBlocked', ...share };
  if (!coming) return { code: 'EssentialPodsBorrow', ...share };
  const { afterMs, minRunMs } = level.sharing;
  return { code: 'ReclaimDue', ...share, afterMs, minRunMs };
}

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

/** A factor above this is not worth a sentence. */
const MAX_NAMED_FACTOR = 0.95;

/**
 * Names the lowest factor by which usage history cuts the weight of a role or of a role above it.
 */
export function usageHistoryCause(
  { roles, hasPools }: ShareBooks,
  role: string,
  pools: readonly string[],
): WaitCause | undefined {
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
  const isOwnWork = path === ownPath(role);
  const scope = { role: isOwnWork ? role : path, pool: hasPools ? pool : undefined };
  return { code: 'UsageHistory', ...scope, isOwnWork, factor, used, due };
}
