import { nameRoles } from '../../../../common/explain/phrases.ts';
import { howToTurnOn, whenItComes } from '../../../../common/explain/waits/shareWording.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  amountOf,
  capTo,
  min,
  type Resources,
  subtract,
  sumOf,
  times,
} from '../../../../common/model/resources.ts';
import { commonAncestor, isWithin, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { rowsWithin } from '../../../../common/model/rowsWithin.ts';
import {
  GUARANTEE_OCCUPIED,
  isShareWarning,
  UNLIMITED_PRODUCTION,
} from '../../../../common/model/sharing.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import { sharingAt } from '../../allocator/sharingAt.ts';
import {
  type ConditionValue,
  type StoredCondition,
  withCondition,
} from '../../runtime/rules/conditions.ts';
import {
  decideEntitlements,
  type Entitlements,
  ownPath,
} from '../../sharing/decideEntitlements.ts';
import { needsReclaim } from '../../sharing/rank.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import type { ShareBooks, WaitingClass } from '../../sharing/shareBooks.ts';
import {
  type Bound,
  boundAfter,
  type CountedClass,
  countCovered,
} from '../../sharing/taskClasses.ts';

// The messages have no amounts, so that they do not change with every task.

/** Returns the status with the warning, or without any if there is none. */
export function withShareWarning<
  Status extends {
    readonly observedGeneration?: number | undefined;
    readonly conditions?: readonly StoredCondition[] | undefined;
  },
>(status: Status, warning: ConditionValue | undefined, nowIso: string): Status {
  const conditions =
    warning === undefined
      ? status.conditions?.filter((condition) => !isShareWarning(condition))
      : withCondition(status.conditions, warning, status.observedGeneration ?? 0, nowIso);
  return { ...status, conditions };
}

/** One pool, or the whole cluster. `where` names it in a message. */
interface Scope {
  readonly book: ShareBook;
  readonly waiting: readonly WaitingClass[];
  readonly where: string;
}

/** Returns the warning of the first pool that has one. */
function inFirstPool(
  books: ShareBooks,
  decide: (scope: Scope, pool: string) => ConditionValue | undefined,
) {
  for (const [pool, book] of books.pools) {
    const where = books.hasPools ? ` in pool ${pool}` : '';
    const warning = decide({ book, where, waiting: books.waitingIn(pool) }, pool);
    if (warning !== undefined) return warning;
  }
  return undefined;
}

/** Warns if production tasks without a limit hold more than the role's share while others wait. */
export const decideUnlimitedProduction = (books: ShareBooks, path: string) =>
  inFirstPool(books, (scope) => unlimitedProductionIn(scope, path));

function unlimitedProductionIn(
  { book, waiting, where }: Scope,
  path: string,
): ConditionValue | undefined {
  for (const name of Object.keys(excessProduction(book, path)).sort()) {
    // A limit protects only the roles outside the limited one.
    const limited = specsFrom(book, path).find(
      ({ tierLimits }) => name in (tierLimits?.production ?? {}),
    );
    const deprived = rolesOutside(path, waiting).filter(
      (role) =>
        (limited === undefined || isWithin(role, limited.path)) &&
        isDeprived(book, ownPath(role), name),
    );
    if (deprived.length === 0) continue;
    const message =
      `production tasks of role ${path} hold more ${name} than its weighted share${where} while tasks of ${nameRoles(deprived)} wait, and production is never reclaimed; ` +
      `move jobs to tier preemptible, and limit ${name} of tier production in spec.tierLimits of a Quota for ${path}`;
    return { type: UNLIMITED_PRODUCTION, status: 'True', reason: 'AboveWeightedShare', message };
  }
  return undefined;
}

/** Warns if waiting instances fit the role's guarantee, and tasks of other roles hold that room. */
export function decideGuaranteeOccupied(
  books: ShareBooks,
  path: string,
): ConditionValue | undefined {
  const inPool = inFirstPool(books, (scope, pool) => {
    // A pool's book has a part of the cluster guarantee, which tasks in other pools may meet.
    const { book } = scope;
    const waiting = rowsWithin(scope.waiting, path).filter(
      (tasks) =>
        fitsIn(tasks, book.guaranteeFor(tasks, books.roles, path), books.heldBy(path)) ||
        fitsIn(
          tasks,
          book.guaranteeFor(tasks, rolesIn(books.roles, pool), path),
          book.heldBy(path),
        ),
    );
    return guaranteeOccupiedIn({ ...scope, waiting }, path);
  });
  if (inPool !== undefined || !books.hasPools) return inPool;
  // No pool gets the part of a cluster guarantee whose room production tasks hold.
  const cluster = { book: books.asOneCluster(), waiting: books.waitingIn(), where: '' };
  const warning = guaranteeOccupiedIn(cluster, path);
  return warning?.reason === 'HeldByProduction' ? warning : undefined;
}

const fitsIn = (tasks: CountedClass, guarantee: Bound, held: Resources): boolean =>
  countCovered(tasks.resources, boundAfter(guarantee, held)) >=
  Math.min(tasks.count, tasks.minCount);

function guaranteeOccupiedIn(scope: Scope, path: string): ConditionValue | undefined {
  const { book, where } = scope;
  const waiting = rowsWithin(scope.waiting, path);
  if (waiting.length === 0) return undefined;
  const guarantees = specsByPath(book.roles).get(path)?.guarantees ?? {};
  const owed = waiting.filter((tasks) =>
    fitsIn(tasks, book.guaranteeFor(tasks, book.roles, path), book.heldBy(path)),
  );
  if (owed.length === 0) return undefined;
  const due = min(guarantees, weightedShareOf(book, path));
  const wanted = min(amountsOf(owed), subtract(due, book.heldBy(path)));
  const others = rolesOutside(path, [...book.classes()]);
  // Free room may suffice in sum and be too scattered to use, so any borrowing counts too.
  const borrowed = sumOf(others.map((role) => book.borrowedBy(ownPath(role))));
  const lacking = subtract(wanted, freeFor(book, path));
  const names = Object.keys(wanted)
    .filter((name) => name in lacking || name in borrowed)
    .sort();
  const isLacking = (amounts: Resources): boolean => names.some((name) => name in amounts);
  const producers = isLacking(subtract(due, book.entitlementOf(path)))
    ? others.filter((role) =>
        isLacking(
          subtract(
            book.entitlements.input.production.get(role) ?? {},
            weightedShareOf(book, ownPath(role)),
          ),
        ),
      )
    : [];
  // The other waiting tasks preempt borrowers by their tier, whatever the policy.
  const borrowers = owed.some(needsReclaim)
    ? rolesOutside(
        path,
        [...book.classes()].filter(({ tier }) => tier === 'preemptible'),
      ).filter((role) => isLacking(book.borrowedBy(ownPath(role))))
    : [];
  const causes = [...productionCauses(producers), ...borrowerCauses(book, path, borrowers)];
  if (causes[0] === undefined) return undefined;
  const message = [
    `tasks of role ${path} wait for its guarantee of ${names.join(' and ')}${where}`,
    ...causes.map((cause) => cause.message),
  ].join('; ');
  return { type: GUARANTEE_OCCUPIED, status: 'True', reason: causes[0].reason, message };
}

type Cause = Pick<ConditionValue, 'reason' | 'message'>;

function productionCauses(roles: readonly string[]): readonly Cause[] {
  const message = `production tasks of ${nameRoles(roles)} hold the capacity and are never reclaimed, so move them to tier preemptible, scale them down or add nodes`;
  return roles.length === 0 ? [] : [{ reason: 'HeldByProduction', message }];
}

/** Returns one cause for each role whose policy decides, starting with those that do not reclaim. */
function borrowerCauses(
  book: ShareBook,
  path: string,
  borrowers: readonly string[],
): readonly Cause[] {
  const byLevel = Map.groupBy(borrowers.toSorted(), (role) => commonAncestor(path, role));
  return Array.from(byLevel, ([parent, roles]): Cause => {
    const sharing = sharingAt(book.roles, parent);
    const holders = `preemptible tasks of ${nameRoles(roles)} hold the capacity`;
    return sharing.reclaim === 'Never'
      ? {
          reason: 'ReclaimOff',
          message: `${holders}, ${howToTurnOn({ parent, isGuaranteed: true })}`,
        }
      : { reason: 'Lent', message: `${holders}, ${whenItComes(sharing)}` };
  }).sort((left, right) => Number(left.reason === 'Lent') - Number(right.reason === 'Lent'));
}

const weightedShares = new WeakMap<Entitlements, Entitlements>();
/** The next computation reuses its unchanged branches. */
let latestShares: Entitlements | undefined;

/** Returns what the entitlement would be if running production tasks did not come first. */
function weightedShareOf({ entitlements }: ShareBook, path: string): Resources {
  const { input } = entitlements;
  const shares =
    weightedShares.get(entitlements) ??
    (input.production.size === 0
      ? entitlements
      : decideEntitlements({ ...input, production: new Map() }, latestShares));
  weightedShares.set(entitlements, shares);
  latestShares = shares;
  return shares.ofBranch.entitled.get(path) ?? {};
}

const productionRows = memoize(({ input }: Entitlements) =>
  Array.from(input.production, ([role, held]) => ({ role, held })),
);

function excessProduction(book: ShareBook, path: string): Resources {
  const within = rowsWithin(productionRows(book.entitlements), path);
  return within.length === 0
    ? {}
    : subtract(sumOf(within.map(({ held }) => held)), weightedShareOf(book, path));
}

/** Whether the production tasks of others keep a role below its weighted share of a resource. */
const isDeprived = (book: ShareBook, path: string, name: string): boolean =>
  amountOf(weightedShareOf(book, path), name) >
  Math.max(amountOf(book.entitlementOf(path), name), amountOf(book.heldBy(path), name));

/** Returns the capacity that no task holds, as far as the limits above the role allow it. */
const freeFor = (book: ShareBook, path: string): Resources =>
  specsFrom(book, path).reduce(
    (free, spec) => capTo(free, boundAfter(spec.limits, min(spec.limits, book.heldBy(spec.path)))),
    subtract(book.entitlements.input.capacity, amountsOf([...book.classes()])),
  );

/** Returns the specs of a role and its ancestors, from the lowest up. */
const specsFrom = ({ roles }: ShareBook, path: string) =>
  pathAndAncestors(path).flatMap((above) => specsByPath(roles).get(above) ?? []);

const rolesOutside = (path: string, classes: readonly CountedClass[]): readonly string[] =>
  [...new Set(classes.map(({ role }) => role))].filter((role) => !isWithin(role, path));

const amountsOf = (classes: readonly CountedClass[]): Resources =>
  sumOf(classes.map(({ resources, count }) => times(resources, count)));
