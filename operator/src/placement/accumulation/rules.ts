// Says whether smaller tasks overtake a large task, and which other tasks may use or take the
// capacity that is reserved for the large task.

import { minimumSizeOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { coverAt } from '../../sharing/levels.ts';
import { compareRanks, ruleFor } from '../../sharing/rank.ts';
import { ruleOnceStarted, Taker } from '../../sharing/taker.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Placed } from '../preemption/forecast.ts';
import { booksFor, Rights } from '../preemption/rights.ts';
import type { PreemptionState } from '../preemption/state.ts';
import type { Terms } from '../preemption/terms.ts';
import { LIMIT_CHECKS, quotaVeto } from '../quotaChecks.ts';

interface Wait {
  readonly sinceMs: number;
  readonly pool: string | undefined;
  /**
   * Set if the peers that have started until `untilMs` were ahead of the group in their queue. While
   * there `areMore` like them, no turn of the role would have gone to the group.
   */
  readonly ahead?: { readonly untilMs: number; readonly areMore: boolean } | undefined;
}

/**
 * Whether a task that is smaller than the waiting `group` has started since `sinceMs`, although the
 * group should have gone first. The group goes before:
 * - tasks of a lower tier;
 * - tasks of the same tier in another role that has a higher share, or in any if it is served first;
 * - tasks of the same tier and role that have no higher priority, unless they were `ahead` of it.
 * Revocable tasks do not count. With a `pool`, only the tasks and shares in that pool count.
 */
export function isOvertaken(
  { forecast, order }: PreemptionState,
  group: TaskGroup,
  { sinceMs, pool, ahead }: Wait,
): boolean {
  const { index } = forecast;
  const needed = minimumSizeOf(group);
  // A task of the group's own role counts only if it is newer than all tasks of the group's job.
  const ownSinceMs = index
    .tasksOfJob(group.jobUid)
    .reduce((latest, task) => Math.max(latest, task.createdAtMs), sinceMs);
  const isQueued = ahead?.areMore && ahead.untilMs > sinceMs;
  return index.kinds().some(({ rank, classes }) => {
    forecast.visits += 1;
    const [isOwn, lead] = [rank.role === group.role, compareRanks(group, rank)];
    const fromMs = isOwn ? Math.max(ownSinceMs, (lead === 0 && ahead?.untilMs) || 0) : sinceMs;
    const hasStarted = [...classes.values()].some(
      (taskClass) =>
        (pool === undefined || taskClass.pool === pool) &&
        taskClass.newestMs > fromMs &&
        !fits(needed, taskClass.resources),
    );
    if (!hasStarted || rank.tier === 'revocable') return false;
    if (lead !== 0) return lead > 0;
    if (isOwn || forecast.isServedFirst(group)) return true;
    return !isQueued && order.compareShares(rank.role, group.role, pool) > 0;
  });
}

/**
 * Two task groups that compete for room. The room is being accumulated for `accumulating`, and the
 * waiting `group` wants to use it.
 */
interface Rivalry {
  readonly state: PreemptionState;
  readonly group: TaskGroup;
  /** Returns the time by which the tasks of `group` will have ended, if they start now. */
  readonly goneByMs: () => number;
  readonly accumulating: TaskGroup;
  /** The pool of the room. Guarantees and shares are judged there. */
  readonly pool: string;
  readonly startsByMs: number | undefined;
  /**
   * True if `group` belongs to a service or a running gang, and all tasks of that workload were
   * running when `accumulating` began to accumulate room.
   */
  readonly isEstablished?: boolean;
  /**
   * True while `group` must look for room beside the burst of `accumulating`, even if it is a
   * service.
   */
  readonly awaitsOtherRoom?: boolean;
}

/** The reasons for which a group may use accumulated room. */
const MAY_USE_ACCUMULATED: { readonly [reason: string]: (rivalry: Rivalry) => boolean } = {
  HigherRank: ({ group, accumulating }) => ruleFor(group, accumulating) !== undefined,
  Essential: (rivalry) => !rivalry.awaitsOtherRoom && goesFirstInRole(rivalry),
  Backfill: ({ goneByMs, startsByMs }) => startsByMs !== undefined && goneByMs() <= startsByMs,
  Established: ({ isEstablished = false, awaitsOtherRoom }) => isEstablished && !awaitsOtherRoom,
  Guarantee: hasBetterGuarantee,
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

/** A guarantee keeps its room also against a higher tier, and while reclaim is off. */
function hasBetterGuarantee({ state: { forecast }, group, accumulating, pool }: Rivals): boolean {
  const books = forecast.guarantees;
  if (books === undefined || group.role === accumulating.role) return false;
  const isGuaranteed = (own: TaskGroup, other: TaskGroup): boolean =>
    new Taker(books.in(pool), books.classOfWaiting(own)).levelTo(other.role).isGuaranteed;
  return isGuaranteed(group, accumulating) && !isGuaranteed(accumulating, group);
}

const yieldsToBurst = ({
  state: { forecast },
  group,
  accumulating,
  awaitsOtherRoom = false,
}: Rivalry): boolean =>
  forecast.bursts.keepsRoomFor(accumulating) &&
  (awaitsOtherRoom || !forecast.bursts.yieldsTo(accumulating, group));

function couldReclaim({ state, group, accumulating, pool }: Rivals): boolean {
  const books = booksFor(state, group);
  const rule =
    books &&
    ruleOnceStarted(
      books.in(pool),
      books.classOfWaiting(group),
      books.classOfWaiting(accumulating),
    );
  return rule !== undefined;
}

/**
 * Whether `group` could reclaim running tasks of the accumulating workload's role, and would have
 * to make up for the accumulated room with them. That is so if the accumulating workload is owed
 * nothing itself, or if a limit of both roles is used up even without that room.
 */
function couldReclaimInstead({ state, group, accumulating, pool }: Rivals): boolean {
  const books = accumulating.tier === 'preemptible' ? booksFor(state, group) : undefined;
  if (books === undefined || accumulating.role === group.role) return false;
  const takerFor = (own: TaskGroup) => new Taker(books.in(pool), books.classOfWaiting(own));
  const { limitOf } = quotaVeto(state.forecast.quota, { ...group, pool }, LIMIT_CHECKS) ?? {};
  const isOwed = coverAt(takerFor(accumulating).levelTo(group.role)) !== undefined;
  if (isOwed && !(limitOf && isWithin(accumulating.role, limitOf))) return false;
  const taker = takerFor(group);
  return [...books.in(pool).classesOf(accumulating.role)].some(
    (running) => running.count > 0 && taker.ruleFor(running) !== undefined,
  );
}

/** An unstarted gang is owed room only as a whole, so its other parts count in the role's share. */
export function rightsAsWhole(state: PreemptionState, group: TaskGroup, terms: Terms): Rights {
  const { gang, jobUid } = group;
  const books = booksFor(state, group);
  if (!books || !gang?.parts || state.forecast.stayingOf(jobUid).length > 0)
    return new Rights(state, group, terms);
  const others = gang.parts.filter(({ name }) => name !== gang.part);
  const charge = (by: 1 | -1): void => {
    for (const { name: part, resources, minCount } of others) {
      const taskClass = books.classOfWaiting({ ...group, resources, gang: { ...gang, part } });
      books.in(terms.pool).change(taskClass, by * minCount);
    }
  };
  charge(1);
  const rights = new Rights(state, group, terms);
  charge(-1);
  return rights;
}

/** The waiting work that could reclaim a task for which room is accumulated. */
export interface Reclaimers {
  readonly groups: () => readonly TaskGroup[];
  /** A job that runs all the tasks that the cluster can hold needs room again when one of them ends. */
  readonly canRun: (group: TaskGroup, stay: (task: TaskView) => boolean) => boolean;
  /** Set if the accumulating workload is about to get a burst. */
  readonly hasBurst?: true;
}

/**
 * Whether the instance would only borrow its room, and waiting work of another role could reclaim it.
 * Room that is accumulated for it would stay idle for nothing. That role is judged without its
 * tasks in `mayEndFirst`, because the instance may get their room.
 * Assumes: the forecast shows the instance, and not the tasks whose end it awaits.
 */
export function wouldBeReclaimed(
  state: PreemptionState,
  instance: Placed,
  { groups, canRun, hasBurst }: Reclaimers,
  mayEndFirst: () => readonly TaskView[],
): boolean {
  const { forecast } = state;
  const { group, agent } = instance;
  const { gang, role } = group;
  // A member has the standing of its gang's largest part, and a running gang must become whole.
  if (gang?.parts && gang.parts[0]?.name !== gang.part) return false;
  if (gang && forecast.stayingOf(group.jobUid).length > 0) return false;
  if (forecast.isServedFirst(group)) return false;
  const books = group.tier === 'preemptible' ? forecast.shares : undefined;
  const pool = poolOf(agent).name;
  if (!books?.in(pool).exceeds(books.classOfWaiting(group), 'entitled')) return false;
  const ending = lazy(mayEndFirst);
  return groups().some((rival) => {
    if (rival.role === role) return false;
    forecast.visits += 1;
    const ended = ending().filter((task) => task.role === rival.role);
    for (const task of ended) forecast.toggle(task);
    const rights = rightsAsWhole(state, rival, { pool });
    const mayReclaim =
      rights.taker !== undefined &&
      rights.mayDisplace(instance, { hasBurst }) &&
      canRun(rival, (task) => !forecast.isGone(task));
    for (const _task of ended) forecast.undo();
    return mayReclaim && forecast.agentsFor(rival).some(({ id }) => id === agent.id);
  });
}
