/**
 * Work that is larger than its role's share can be served fairly only over time. A role that has
 * used less than its share therefore gets a *burst*, in which it may use more.
 *
 * Example: two equal roles share 64 GPUs, and b has a gang of 48. While it waits, a uses all 64. The
 * gang gets a burst, which lasts until b's average has risen to 6/5 of its 32 GPUs.
 */

import { memoize } from '../../../common/model/memo.ts';
import { amountOf, isDevice, isEmpty, type Resources } from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { sharingAt } from '../allocator/sharingAt.ts';
import { type Branch, ownPath } from './decideEntitlements.ts';
import { levelOf, siblingUseOf, type UseSources } from './siblingUse.ts';

/** A role is behind if it gets at most this part of its share, compared with its siblings. */
const BEHIND = 4 / 5;
/** A burst lasts until the role's average use would be this multiple of its share. */
const AHEAD = 6 / 5;
/** The bounds of each phase of a burst. */
const PHASE = { shortestMs: 3_600_000, longestMs: 86_400_000 } as const;

export interface BurstFacts extends UseSources {
  readonly role: string;
  /** The resources of the task, or of the minimum of the gang. */
  readonly size: Resources;
  /** What the role's other work holds. */
  readonly beside: Resources;
}

/** A level under `FairShare` at which the work does not fit the entitlement of its branch. */
export interface Excess {
  readonly path: string;
  /** The work's dominant resource. The amounts below are in it. */
  readonly resource: string;
  readonly entitled: number;
  readonly wanted: number;
  readonly average: number;
  /** True if the level has a half-life, so that the entitlement shrinks as the work runs. */
  readonly isShrinking: boolean;
}

export type BurstRefusal =
  | { readonly kind: 'keptForOthers'; readonly roles: readonly string[] }
  | { readonly kind: 'holdsShare' | 'hadShare'; readonly path: string };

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
export function excessesOf(facts: BurstFacts): readonly Excess[] {
  const { book, role, size, beside, pastUseOf } = facts;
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
    const average = amountOf(pastUseOf(path), resource);
    return {
      path,
      resource,
      entitled,
      wanted,
      average,
      isShrinking: halfLifeMs !== undefined,
    };
  });
}

/**
 * Returns why work with these excesses gets no burst, or undefined if it gets one.
 * Work that has waited a day since its branch's last burst needs only that its role is not ahead. Otherwise the small tasks of its
 * own role would keep it waiting for ever.
 */
export function decideBurst(
  facts: BurstFacts,
  excesses: readonly Excess[],
  waitedMs: number,
): BurstRefusal | undefined {
  if (waitedMs >= PHASE.longestMs) return decideNextBurst(facts, excesses);
  const holding = excesses.find(
    ({ path, resource, entitled }) =>
      amountOf(facts.book.heldBy(path), resource) > BEHIND * entitled,
  );
  const ahead = excesses.find((excess) => !isBehind(facts, excess));
  return (
    keptForOthers(facts) ??
    (holding && { kind: 'holdsShare', path: holding.path }) ??
    (ahead && { kind: 'hadShare', path: ahead.path })
  );
}

/** Like `decideBurst`, for work that takes over the room of a running burst of its role. */
export function decideNextBurst(
  facts: BurstFacts,
  excesses: readonly Excess[],
): BurstRefusal | undefined {
  const ahead = excesses.find(({ average, entitled }) => average >= AHEAD * entitled);
  return keptForOthers(facts) ?? (ahead && { kind: 'hadShare', path: ahead.path });
}

/**
 * Whether running work gets a burst. With a half-life it may start within a share that past use has
 * enlarged, and would be reclaimed long before its role has caught up.
 */
export const outgrowsShare = (facts: BurstFacts, excesses: readonly Excess[]): boolean =>
  excesses.some(({ isShrinking }) => isShrinking) &&
  excesses.every((excess) => isBehind(facts, excess)) &&
  keptForOthers(facts) === undefined;

const withGuarantees = memoize((level: readonly Branch[]) =>
  level.filter(({ guarantees }) => !isEmpty(guarantees)),
);

/** No burst holds against the guarantees that other roles want to use. */
function keptForOthers(facts: BurstFacts): BurstRefusal | undefined {
  const { book, role, size } = facts;
  const resource = dominantResourceOf(facts);
  const keptBy = ({ guarantees, demand }: Branch): number =>
    Math.min(amountOf(guarantees, resource), amountOf(demand, resource));
  const others = pathAndAncestors(ownPath(role))
    .flatMap((path) => withGuarantees(levelOf(book, path)).filter((other) => other.path !== path))
    .filter((branch) => keptBy(branch) > 0);
  const left = amountOf(book.entitlements.input.capacity, resource) - sum(others, keptBy);
  if (others.length === 0 || amountOf(size, resource) <= left) return undefined;
  return { kind: 'keptForOthers', roles: others.map(({ path }) => path) };
}

/** The siblings count together, so that one whose work cannot start blocks no burst. */
function isBehind(facts: BurstFacts, { path, resource, entitled, average }: Excess): boolean {
  const { used, due } = siblingUseOf(facts, path, resource);
  return average <= entitled && average * due <= BEHIND * used * entitled;
}

const sum = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((total, item) => total + of(item), 0);

const bounded = (ms: number): number => Math.min(PHASE.longestMs, Math.max(PHASE.shortestMs, ms));

/** Returns how long work may gather room for a burst: as long as it has waited. */
export const patienceMs = (waitedMs: number): number => bounded(waitedMs);

/** Returns how long a burst runs. It is at least twice its gathering, during which room was idle. */
export function burstLengthMs(
  excesses: readonly Excess[],
  { gatheredMs, halfLifeMsOf }: { gatheredMs: number; halfLifeMsOf: (path: string) => number },
): number {
  const untilAhead = excesses.map(({ path, wanted, entitled, average, isShrinking }) => {
    if (average >= Math.min(wanted, AHEAD * entitled)) return 0;
    const halfLives = Math.log2((wanted - average) / Math.max(0, wanted - AHEAD * entitled));
    return halfLifeMsOf(path) * (isShrinking ? Math.min(2, halfLives) : halfLives);
  });
  return bounded(Math.max(2 * gatheredMs, excesses.length === 0 ? 0 : Math.min(...untilAhead)));
}
