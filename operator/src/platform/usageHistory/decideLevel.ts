import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  fits,
  isEmpty,
  max,
  type Resources,
  sumOf,
  times,
} from '../../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { PastSeries, PastShare } from '../../../../common/model/usageHistory.ts';
import { writtenWeightMilli } from '../../allocator/effectiveWeight.ts';
import { sharingAt } from '../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { type Branch, countedInShares, ownPath } from '../../sharing/decideEntitlements.ts';
import { decideFactors, type Factor } from '../../sharing/decideFactors.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import type { LevelRecord } from './levelRecords.ts';

const STEPS_PER_HALF_LIFE = 24;
const POINTS_PER_HALF_LIFE = 12;
const MAX_POINTS = 7 * POINTS_PER_HALF_LIFE + 1;
/** After so many half-lives without demand, a thousandth of the use is left. */
const FORGOTTEN_AFTER = 10;

interface LevelInput extends Pick<LevelRecord, 'pool' | 'parent' | 'halfLifeMs'> {
  readonly roles: readonly RoleSpec[];
  readonly book: ShareBook;
  readonly averageOf: (path: string, pool: string) => Resources;
  readonly former: LevelRecord | undefined;
  /** True if a Role has changed since `former`. */
  readonly isEdited: boolean;
  readonly nowMs: number;
}

const childrenByParent = memoize((roles: readonly RoleSpec[]) =>
  Map.groupBy(new Set<string>(roles.flatMap(({ path }) => pathAndAncestors(path))), parentPath),
);

const holdersByParent = memoize((book: ShareBook) => {
  const running = [...book.classes()].filter(({ count }) => count > 0);
  return Map.groupBy(
    new Set<string>(running.flatMap(({ role }) => pathAndAncestors(ownPath(role)))),
    parentPath,
  );
});

/** Returns the next record of a level: `former` between steps, and undefined if it is unused. */
export function decideLevel(input: LevelInput): LevelRecord | undefined {
  const { pool, parent, halfLifeMs, roles, book, former, nowMs } = input;
  const { tops, branches } = book.entitlements.tree;
  const all = parent === undefined ? tops : (branches.get(parent)?.children ?? []);
  const wanting = new Map(all.filter(({ demand }) => !isEmpty(demand)).map((it) => [it.path, it]));
  // A flexible task may run here although it counts as demand in another pool.
  const present = new Set([...wanting.keys(), ...(holdersByParent(book).get(parent) ?? [])]);
  const known = new Map(former?.children.map((child) => [child.path, child]));
  const wasWanted = (path: string, halfLives: number): boolean =>
    nowMs - (known.get(path)?.wantedMs ?? -Infinity) < halfLives * halfLifeMs;
  // New demand counts immediately. So does demand that the steps have missed, before it expires.
  if (!isStepDue(input) && [...present].every((path) => wasWanted(path, 1 / 2))) return former;
  const remembered = [...known.keys()].filter((path) => wasWanted(path, FORGOTTEN_AFTER));
  const users = new Set([...present, ...remembered]);
  if (users.size === 0) return undefined;
  const paths = [...new Set([...users, ...(childrenByParent(roles).get(parent) ?? [])])].sort();
  const averages = paths.map((path) => input.averageOf(path, pool));
  const partOf = partsOfParent(input, sumOf(averages));
  const factors = decideFactors(
    paths.map((path, at) => ({
      weightMilli: writtenWeightMilli(roles, path),
      used: partOf(averages[at] ?? {}),
      isActive: present.has(path) || wasWanted(path, 1),
      demand: Math.min(1, partOf(wanting.get(path)?.demand ?? {})),
      largestTask: partOf(largestTaskIn(wanting.get(path))),
      former: known.get(path),
    })),
    sharingAt(roles, parent).reclaim === 'FairShare' &&
      all.some(({ path, demand }) => !fits(demand, book.heldBy(path))),
  );
  const children = paths.map((path, at) => {
    const [factor, { wantedMs, series } = {}] = [factors[at] as Factor, known.get(path)];
    return {
      path,
      ...factor,
      wantedMs: present.has(path) ? nowMs : wantedMs,
      series: users.has(path) ? withPoint(series, factor, input) : undefined,
    };
  });
  return { pool, parent, halfLifeMs, decidedMs: nowMs, children };
}

/** Steps follow the wall clock, so all levels with one half-life change together. */
function isStepDue({ former, isEdited, halfLifeMs, nowMs }: LevelInput): boolean {
  const stepAt = (atMs: number): number => Math.floor((atMs * STEPS_PER_HALF_LIFE) / halfLifeMs);
  return isEdited || former === undefined || stepAt(former.decidedMs) !== stepAt(nowMs);
}

/**
 * Returns a function that expresses amounts as a fraction of what the parent divides: the pool, or
 * the parent's entitlement. If that has shrunk below the children's usage history, their use is the
 * whole.
 */
function partsOfParent({ book, parent }: LevelInput, usedByAll: Resources) {
  const { capacity, fairnessExclude } = book.entitlements.input;
  const total = countedInShares(max(capacity, usedByAll), fairnessExclude);
  // A resource that the pool has lost would stay dominant for ever.
  const present = Object.fromEntries(Object.entries(total).filter(([name]) => name in capacity));
  const shareOf = (amounts: Resources): number => dominantShare(amounts, present).share;
  const whole = parent === undefined ? 1 : shareOf(max(usedByAll, book.entitlementOf(parent)));
  return (amounts: Resources): number => (whole > 0 ? shareOf(amounts) / whole : 0);
}

function largestTaskIn(branch: Branch | undefined): Resources {
  const { classes = [], children = [] } = branch ?? {};
  return classes
    .filter(({ tier, count }) => tier === 'preemptible' && count > 0)
    .map(({ resources, minCount }) => times(resources, minCount))
    .concat(children.map(largestTaskIn))
    .reduce(max, {});
}

function withPoint(
  series: PastSeries | undefined,
  share: PastShare,
  { halfLifeMs, nowMs }: LevelInput,
): PastSeries {
  const stepMs = Math.round(halfLifeMs / POINTS_PER_HALF_LIFE);
  const endMs = nowMs - (nowMs % stepMs);
  const kept = series?.stepMs === stepMs ? series : undefined;
  if (kept !== undefined && kept.endMs >= endMs) return kept;
  const missed = kept ? Math.min((endMs - kept.endMs) / stepMs - 1, MAX_POINTS) : 0;
  const gap = Array.from({ length: missed }, () => null);
  const extended = (name: 'used' | 'due') =>
    [...(kept?.[name] ?? []), ...gap, Math.round(1000 * share[name])].slice(-MAX_POINTS);
  return { endMs, stepMs, used: extended('used'), due: extended('due') };
}
