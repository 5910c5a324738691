import { GRADE } from '../../../common/model/grade.ts';
import { memoize } from '../../../common/model/memo.ts';
import {
  add,
  capTo,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { sharingAt } from '../allocator/sharingAt.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { COVERS, ownPath } from './decideEntitlements.ts';
import { guaranteesOf } from './levels.ts';
import type { ShareBook } from './shareBook.ts';
import {
  boundAfter,
  countFrom,
  countWithin,
  type Filling,
  fill,
  mapBound,
  sumOfTasks,
  type TaskClass,
} from './taskClasses.ts';

/**
 * Whether a misplaced task could start again in another pool than that of `book`, behind the
 * entitled tasks of its class that wait already. A policy may protect all holders there.
 * Does not: know disruption budgets, or how the room is scattered.
 */
export function canMove(book: ShareBook, taskClass: TaskClass): boolean {
  const { pools = [], minCount } = taskClass;
  const places = pools
    .map((pool) => book.scope?.cluster.in(pool) ?? book)
    .filter((other) => other !== book)
    .map((other) => placesIn(obtainable(other, taskClass), taskClass));
  if (minCount > 1) return places.some((count) => count >= minCount);
  return places.reduce((sum, count) => sum + count, 0) > Math.max(0, -book.surplusOf(taskClass));
}

/**
 * Whether a task could get no room in any of these pools. Only a guarantee gets the room of exempt tasks.
 * Assumes: the books never change.
 */
export const isShutOutOf = (books: readonly ShareBook[], taskClass: TaskClass): boolean =>
  books.every((book) => placesIn(obtainable(book, taskClass, exemptExcess(book)), taskClass) === 0);

const placesIn = (room: Resources, { resources }: TaskClass): number =>
  countWithin(
    resources,
    mapBound(resources, (_size, name) => room[name] ?? 0),
  );

/** What the exempt tasks of a branch hold beyond their roles' entitlements. No path means the whole pool. */
type ExemptExcess = ReadonlyMap<string | undefined, Resources>;

const exemptExcess = memoize((book: ShareBook): ExemptExcess => {
  const sums = new Map<string | undefined, Resources>();
  for (const [role, classes] of Map.groupBy(book.classes(), (tasks) => tasks.role)) {
    const held = sumOfTasks(classes, (tasks) => countFrom(tasks, GRADE.exempt));
    const excess = subtract(held, book.entitlementOf(ownPath(role)));
    for (const path of isEmpty(excess) ? [] : [...pathAndAncestors(ownPath(role)), undefined])
      sums.set(path, add(sums.get(path) ?? {}, excess));
  }
  return sums;
});

/** Returns the room of the role's lower priorities that its entitlement leaves out at full demand. */
function outranked(book: ShareBook, { role, priority }: TaskClass): Resources {
  const lower = [...book.classesOf(role)].filter(
    (other) => other.tier === 'preemptible' && other.priority < priority,
  );
  if (lower.length === 0) return {};
  const { ofTasks, tree } = book.entitlements;
  const entitled = COVERS.reduce<Filling | undefined>(
    (inner, cover) =>
      fill(ofTasks[cover].get(ownPath(role)) ?? {}, tree.classesOf.get(role) ?? [], inner),
    undefined,
  );
  return sumOfTasks(lower, ({ key, count }) => Math.max(0, count - (entitled?.get(key) ?? 0)));
}

/**
 * Returns the free room of a pool, plus what the task may preempt in its role, and what is borrowed
 * at the levels where the role reclaims.
 */
function obtainable(book: ShareBook, taskClass: TaskClass, exempt?: ExemptExcess): Resources {
  const { role } = taskClass;
  const { capacity } = book.entitlements.input;
  const parts = [subtract(capacity, book.heldByAll())];
  let hasGuarantee = false;
  for (const branch of pathAndAncestors(ownPath(role))) {
    const parent = parentPath(branch);
    const { reclaim } = sharingAt(book.roles, parent);
    hasGuarantee ||= !isEmpty(guaranteesOf(book.roles, branch));
    if (reclaim === 'Never' || (reclaim === 'Guarantee' && !hasGuarantee)) continue;
    const held = parent === undefined ? book.heldByAll() : book.heldBy(parent);
    const entitled = parent === undefined ? capacity : book.entitlementOf(parent);
    const borrowed = subtract(
      subtract(held, book.heldBy(branch)),
      subtract(entitled, book.entitlementOf(branch)),
    );
    const kept = subtract(exempt?.get(parent) ?? {}, exempt?.get(branch) ?? {});
    parts.push(hasGuarantee ? borrowed : subtract(borrowed, kept));
  }
  const { limits = {} } = guaranteedRoles(book.roles).specs.get(role) ?? {};
  const own = outranked(book, taskClass);
  return capTo(sumOf([...parts, own]), boundAfter(limits, subtract(book.heldBy(role), own)));
}
