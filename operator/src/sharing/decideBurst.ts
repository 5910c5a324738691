/**
 * Work that is larger than its role's share can be served fairly only over time. A role that has
 * used less than its share therefore gets a *burst*, in which it may use more.
 *
 * Example: two equal roles share 64 GPUs, and b has a gang of 48. While it waits, a uses all 64. The
 * gang gets a burst, which lasts until b's average has risen to 6/5 of its 32 GPUs. Role a must wait
 * for that, because it was ahead. A role c that has had nothing owes b nothing, and need not wait.
 */

import { nameRoles } from '../../../common/explain/phrases.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import {
  amountOf,
  isDevice,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isWithin, parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Burst } from '../../../common/schema/crd/accumulation.ts';
import { effectiveWeightMilli } from '../allocator/effectiveWeight.ts';
import { sharingAt } from '../allocator/sharingAt.ts';
import { type Branch, ownPath } from './decideEntitlements.ts';
import type { ShareBook } from './shareBook.ts';
import { countCovered } from './taskClasses.ts';

/** A role is behind if it gets at most this part of its share, compared with its siblings. */
const BEHIND = 4 / 5;
/** A burst lasts until the role's average use would be this multiple of its share. */
const AHEAD = 6 / 5;
/** The bounds of each phase of a burst. */
export const PHASE = { shortestMs: 3_600_000, longestMs: 86_400_000 } as const;

export interface BurstFacts {
  readonly book: ShareBook;
  /** Returns the average use of a role with its sub-roles, or of an `ownPath`. */
  readonly usageHistoryOf: (path: string) => Resources;
  readonly idleOf: (path: string) => Resources;
  readonly hasBurst: (path: string) => boolean;
  readonly role: string;
  /** The resources of the task, or of the minimum of the gang. */
  readonly size: Resources;
  /** What the role's other work holds. */
  readonly beside: Resources;
  readonly halfLifeMsOf: (path: string) => number;
}

/** A level under `FairShare` at which the work does not fit the entitlement of its branch. */
interface Excess {
  readonly path: string;
  /** The work's dominant resource. The amounts below are in it. */
  readonly resource: string;
  readonly entitled: number;
  readonly wanted: number;
  readonly average: number;
  /** True if the level has a half-life, so that the entitlement shrinks as the work runs. */
  readonly isShrinking: boolean;
}

/** Returns the role of a branch. Users never see an `ownPath`. */
const roleOf = (path: string): string => path.replace(/\/\.$/, '');
export const roleAt = (path: string): string => `role ${roleOf(path)}`;

const hadShare = ({ path }: Excess): string =>
  `it gets no burst yet, because ${roleAt(path)} has lately had its part`;

function dominantResourceOf({ book, size }: BurstFacts): string {
  const partOf = (name: string): number =>
    amountOf(size, name) / Math.max(1, amountOf(book.entitlements.input.capacity, name));
  const [first = ''] = Object.keys(size).sort(
    (left, right) =>
      Number(isDevice(right)) - Number(isDevice(left)) || partOf(right) - partOf(left),
  );
  return first;
}

/**
 * Returns the levels at which work is larger than its share, from its role up. Work that is no
 * larger than what its role holds has none: such a role gets its share to within one task.
 */
export const excessesOf = memoize((facts: BurstFacts): readonly Excess[] => {
  const { book, role, size, beside, usageHistoryOf } = facts;
  const resource = dominantResourceOf(facts);
  if (amountOf(beside, resource) >= amountOf(size, resource)) return [];
  const wanted = amountOf(beside, resource) + amountOf(size, resource);
  return pathAndAncestors(ownPath(role)).flatMap((path) => {
    const { reclaim, halfLifeMs } = sharingAt(book.roles, parentPath(path));
    if (reclaim !== 'FairShare') return [];
    const entitled = amountOf(book.entitlementOf(path), resource);
    if (entitled === 0 || wanted <= entitled) return [];
    const isShared = levelOf(book, path).some(
      (other) => other.path !== path && resource in other.demand,
    );
    if (!isShared) return [];
    const average = amountOf(usageHistoryOf(path), resource);
    return { path, resource, entitled, wanted, average, isShrinking: halfLifeMs !== undefined };
  });
});

/**
 * Returns why work that is larger than its share gets no burst, or undefined if it gets one.
 * Work that has waited a day since its branch's last burst needs only that its role is not ahead. Otherwise the small tasks of its
 * own role would keep it waiting for ever.
 */
export function decideBurst(facts: BurstFacts, waitedMs: number): string | undefined {
  if (waitedMs >= PHASE.longestMs) return decideNextBurst(facts);
  const excesses = excessesOf(facts);
  const holding = excesses.find((excess) => holdsShare(facts, excess));
  const ahead = excesses.find((excess) => !isBehind(facts, excess));
  return (
    keptForOthers(facts) ??
    (holding &&
      `it waits a day for a burst while other work of ${roleAt(holding.path)} holds most of that share`) ??
    (ahead && hadShare(ahead))
  );
}

/** Like `decideBurst`, for work that takes over the room of a running burst of its role. */
export function decideNextBurst(facts: BurstFacts): string | undefined {
  const ahead = excessesOf(facts).find(({ average, entitled }) => average >= AHEAD * entitled);
  return keptForOthers(facts) ?? (ahead && hadShare(ahead));
}

/**
 * Whether running work gets a burst. With a half-life it may start within a share that usage
 * history has enlarged, and would be reclaimed long before its role has caught up.
 */
export const outgrowsShare = (facts: BurstFacts): boolean =>
  excessesOf(facts).some(({ isShrinking }) => isShrinking) &&
  excessesOf(facts).every((excess) => isBehind(facts, excess)) &&
  keptForOthers(facts) === undefined;

const withGuarantees = memoize((level: readonly Branch[]) =>
  level.filter(({ guarantees }) => !isEmpty(guarantees)),
);

/** No burst holds against the guarantees that other roles want to use. */
function keptForOthers(facts: BurstFacts): string | undefined {
  const { book, role, size } = facts;
  const resource = dominantResourceOf(facts);
  const keptBy = ({ guarantees, demand }: Branch): number =>
    Math.min(amountOf(guarantees, resource), amountOf(demand, resource));
  const others = pathAndAncestors(ownPath(role))
    .flatMap((path) => withGuarantees(levelOf(book, path)).filter((other) => other.path !== path))
    .filter((branch) => keptBy(branch) > 0);
  const kept = others.reduce((sum, branch) => sum + keptBy(branch), 0);
  const left = amountOf(book.entitlements.input.capacity, resource) - kept;
  if (others.length === 0 || amountOf(size, resource) <= left) return undefined;
  return `it gets no burst, because the guarantee of ${nameRoles(others.map(({ path }) => path))} leaves too little`;
}

/** What a branch is due of a resource, and what it has had on average. */
type Standing = Pick<Excess, 'path' | 'resource' | 'entitled' | 'average'>;

/** Only tasks count, as in the averages. The work may be waiting to fill its role's reservation. */
const holdsShare = ({ book, idleOf }: BurstFacts, { path, resource, entitled }: Standing) =>
  amountOf(subtract(book.heldBy(path), idleOf(path)), resource) > BEHIND * entitled;

/** The siblings count together, so that one whose work cannot start blocks no burst. */
function isBehind(facts: BurstFacts, { path, resource, entitled, average }: Standing): boolean {
  const { used, due } = siblingUseOf(facts, path, resource);
  return average <= entitled && average * due <= BEHIND * used * entitled;
}

/**
 * Returns the siblings of the role and of its parents that are ahead: those that could not get a
 * burst themselves. A sibling's due goes by its weight here. Its entitlement ends at its demand, so
 * a role with one small task would always seem to have had its share.
 */
export function rolesAhead(facts: BurstFacts): readonly string[] {
  const { book, role, usageHistoryOf } = facts;
  const resource = dominantResourceOf(facts);
  const weightOf = (path: string) => effectiveWeightMilli(book.roles, path);
  const paths = book.roles.flatMap(({ path }) => pathAndAncestors(ownPath(path)));
  const byParent = Map.groupBy(new Set(paths), parentPath);
  const ahead = pathAndAncestors(ownPath(role)).flatMap((own) => {
    const perWeight = amountOf(book.entitlementOf(own), resource) / weightOf(own);
    const siblings = (byParent.get(parentPath(own)) ?? []).filter((path) => path !== own);
    return siblings.filter((path) => {
      const average = amountOf(usageHistoryOf(path), resource);
      const standing = { path, resource, entitled: perWeight * weightOf(path), average };
      return holdsShare(facts, standing) || !isBehind(facts, { ...standing, path: own });
    });
  });
  return ahead.map(roleOf);
}

/**
 * A named role includes its sub-roles, unless it is a parent of the burst's role: those are judged
 * one by one. A burst that an earlier release has stored names no roles, and holds against all.
 */
export const holdsAgainst = ({ role: own, against }: Burst, role: string): boolean =>
  role === own ||
  (against?.some((path) => (isWithin(own, path) ? role === path : isWithin(role, path))) ?? true);

/** Returns a time within the bounds of a phase. */
export const asPhaseMs = (ms: number): number =>
  Math.min(PHASE.longestMs, Math.max(PHASE.shortestMs, ms));

/**
 * Whether a burst covers a declared run time. It is rounded to hours, because a limit of one day
 * ends some minutes later: it counts from the start of the Pods, and that of a Job is extended.
 */
export const coversRunTime = (declaredMs: number): boolean =>
  declaredMs < PHASE.longestMs + PHASE.shortestMs / 2;

/**
 * Returns the usual length of a burst: at least twice its accumulation, during which room was idle.
 */
export function burstLengthMs(facts: BurstFacts, accumulatedMs: number): number {
  const untilAhead = excessesOf(facts).map(({ path, wanted, entitled, average, isShrinking }) => {
    if (average >= Math.min(wanted, AHEAD * entitled)) return 0;
    const halfLives = Math.log2((wanted - average) / Math.max(0, wanted - AHEAD * entitled));
    return facts.halfLifeMsOf(path) * (isShrinking ? Math.min(2, halfLives) : halfLives);
  });
  return asPhaseMs(
    Math.max(2 * accumulatedMs, untilAhead.length > 0 ? Math.min(...untilAhead) : 0),
  );
}

/** Returns the branches at the level of a path, with its own. */
function levelOf({ entitlements: { tree } }: ShareBook, path: string): readonly Branch[] {
  const parent = parentPath(path);
  return parent === undefined ? tree.tops : (tree.branches.get(parent)?.children ?? []);
}

const isOversized = ({ classes = [], children }: Branch, share: Resources): boolean =>
  classes.every(({ resources, minCount }) => countCovered(resources, share) < minCount) &&
  children.every((child) => isOversized(child, share));

/** Each row and sum has what its branches have `used` of the resource, what they are `due`, and their `count`. */
function sumLevel({ book, usageHistoryOf, hasBurst }: BurstFacts, path: string, resource: string) {
  const [all, ordinary] = [new Map<string, Resources>(), new Map<string, Resources>()];
  for (const branch of levelOf(book, path).filter(({ demand }) => resource in demand)) {
    const share = book.entitlementOf(branch.path);
    const used = amountOf(usageHistoryOf(branch.path), resource);
    const row = { count: 1, used, due: amountOf(share, resource) };
    all.set(branch.path, row);
    if (!isOversized(branch, share) && !hasBurst(branch.path)) ordinary.set(branch.path, row);
  }
  return [ordinary, all].map((rows) => ({ rows, sum: sumOf(rows.values()) }));
}

const levelsIn = memoize((_book: ShareBook) => new Map<string, ReturnType<typeof sumLevel>>());

/**
 * Returns the use of a branch's siblings together. Those that have a burst, or only work that needs one,
 * count only if there are no others: small work must get its share between the bursts of many roles.
 * Guarantees: a level is summed once for each book.
 */
function siblingUseOf(sources: BurstFacts, path: string, resource: string) {
  const key = `${parentPath(path) ?? ''} ${resource}`;
  const { used = 0, due = 0 } =
    entryOf(levelsIn(sources.book), key, () => sumLevel(sources, path, resource))
      .map(({ rows, sum }) => subtract(sum, rows.get(path) ?? {}))
      .find((others) => 'count' in others) ?? {};
  return { used, due };
}
