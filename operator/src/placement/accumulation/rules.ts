// The table `MAY_USE_ACCUMULATED` says which waiting tasks may use the room that Mezzo accumulates for
// a large task or a gang. A `Taker` says what one waiting task may reclaim, according to the books.

import type { TaskGroup } from '../../../../common/model/job.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { coverAt } from '../../sharing/levels.ts';
import { compareRanks, ruleFor } from '../../sharing/rank.ts';
import { ruleOnceStarted, Taker } from '../../sharing/taker.ts';
import { booksFor } from '../preemption/rights.ts';
import type { PreemptionState } from '../preemption/state.ts';
import { LIMIT_CHECKS, quotaVeto } from '../quotaChecks.ts';

/** The waiting `group` wants to use room that is being accumulated for `accumulating`. */
interface Rivalry {
  readonly state: PreemptionState;
  readonly group: TaskGroup;
  /** Returns the time by which the tasks of `group` will have ended, if they start now. */
  readonly goneByMs: () => number;
  readonly accumulating: TaskGroup;
  /** The pool of the room. Guarantees and shares are judged there. */
  readonly pool: string;
  /** The time by which `accumulating` will have all its room, if that is known. */
  readonly startsByMs: number | undefined;
  /** True for a service or running gang all of whose tasks ran when the accumulation began. */
  readonly isEstablished?: boolean;
  /**
   * True if `accumulating` has a burst, and `group` must first look for other room, even if it is a
   * service. One task in the way would waste the whole burst.
   */
  readonly awaitsOtherRoom?: boolean;
}

/** The reasons for which `group` may use the accumulated room. One of them is enough. */
const MAY_USE_ACCUMULATED: { readonly [reason: string]: (rivalry: Rivalry) => boolean } = {
  /** The group could preempt the accumulating task if that task ran. */
  HigherRank: ({ group, accumulating }) => ruleFor(group, accumulating) !== undefined,
  /** The group goes first in their common role, for example because its task is essential. */
  Essential: (rivalry) => !rivalry.awaitsOtherRoom && goesFirstInRole(rivalry),
  /** The group's tasks will have ended before the room is needed. */
  Backfill: ({ goneByMs, startsByMs }) => startsByMs !== undefined && goneByMs() <= startsByMs,
  /** The group only replaces a task that ran before the accumulation began. */
  Established: ({ isEstablished = false, awaitsOtherRoom }) => isEstablished && !awaitsOtherRoom,
  Guarantee: hasBetterGuarantee,
  /**
   * The group would get the room by reclaim anyway. That does not count if `accumulating` is due
   * the next free room (`isServedFirst`), for example because it was evicted.
   */
  FairShare: (rivalry) =>
    !yieldsToBurst(rivalry) &&
    !rivalry.state.forecast.isServedFirst(rivalry.accumulating) &&
    (couldReclaim(rivalry) || couldReclaimInstead(rivalry)),
};

type Rivals = Pick<Rivalry, 'state' | 'group' | 'accumulating' | 'pool'>;

/**
 * Whether `rivalry.group` may use the room that is being kept for `rivalry.accumulating`.
 * Assumes: the forecast shows that room as free, so that no role is charged for it.
 */
export const mayUseAccumulated = (rivalry: Rivalry): boolean =>
  Object.values(MAY_USE_ACCUMULATED).some((applies) => applies(rivalry));

/**
 * Whether `group` may take the room that is accumulated for `accumulating`.
 * Only rank, essential tasks, guarantee and fair share count here.
 */
export const precedes = (rivals: Rivals): boolean =>
  mayUseAccumulated({
    ...rivals,
    startsByMs: undefined,
    goneByMs: () => 0,
    awaitsOtherRoom: rivals.state.forecast.bursts.keepsRoomFor(rivals.accumulating),
  });

function goesFirstInRole({ state: { forecast }, group, accumulating }: Rivals): boolean {
  if (group.role !== accumulating.role || group.tier !== accumulating.tier) return false;
  return compareRanks(forecast.rankOf(group), forecast.rankOf(accumulating)) > 0;
}

/**
 * Whether `group` is within its role's guarantee and `accumulating` is not. This counts even against
 * a higher tier, and while reclaim is off.
 */
function hasBetterGuarantee({ state: { forecast }, group, accumulating, pool }: Rivals): boolean {
  const books = forecast.guarantees; // Undefined if no role has a guarantee.
  if (books === undefined || group.role === accumulating.role) return false;
  const isGuaranteed = (own: TaskGroup, other: TaskGroup): boolean =>
    new Taker(books.in(pool), books.classOfWaiting(own)).levelTo(other.role).isGuaranteed;
  return isGuaranteed(group, accumulating) && !isGuaranteed(accumulating, group);
}

/** Whether `accumulating` has a burst that keeps the room from the fair share of `group`. */
const yieldsToBurst = ({
  state: { forecast },
  group,
  accumulating,
  awaitsOtherRoom = false,
}: Rivalry): boolean =>
  forecast.bursts.keepsRoomFor(accumulating) &&
  (awaitsOtherRoom || !forecast.bursts.yieldsTo(accumulating, group));

/** Whether `group` could reclaim the accumulating task as soon as that task had started. */
function couldReclaim({ state, group, accumulating, pool }: Rivals): boolean {
  const books = booksFor(state, group); // Undefined if the group does not evict by reclaim.
  if (books === undefined) return false;
  const book = books.in(pool);
  const waiting = books.classOfWaiting(group);
  return ruleOnceStarted(book, waiting, books.classOfWaiting(accumulating)) !== undefined;
}

/**
 * Whether `group` would otherwise evict running tasks of the accumulating workload's role. Giving up
 * idle room is better than that. The accumulating workload still keeps its room if it has a right to
 * reclaim too, unless a limit that covers both roles stops `group` even without that room.
 */
function couldReclaimInstead({ state, group, accumulating, pool }: Rivals): boolean {
  const books = accumulating.tier === 'preemptible' ? booksFor(state, group) : undefined;
  if (books === undefined || accumulating.role === group.role) return false;
  const takerFor = (own: TaskGroup) => new Taker(books.in(pool), books.classOfWaiting(own));
  const { limitOf: roleAtLimit } =
    quotaVeto(state.forecast.quota, { ...group, pool }, LIMIT_CHECKS) ?? {};
  // `coverAt` is the guarantee or share by which a task may reclaim where the roles' paths part.
  const mayReclaimToo = coverAt(takerFor(accumulating).levelTo(group.role)) !== undefined;
  if (mayReclaimToo) {
    const isAtCommonLimit = roleAtLimit !== undefined && isWithin(accumulating.role, roleAtLimit);
    if (!isAtCommonLimit) return false;
  }
  const taker = takerFor(group);
  return [...books.in(pool).classesOf(accumulating.role)].some(
    (running) => running.count > 0 && taker.ruleFor(running) !== undefined,
  );
}
