/**
 * A role's tasks fill its guarantee and its fair share by priority. So while a role is below one of
 * them, its lower priorities must not keep an instance from reclaiming: the instance takes their room
 * first, and reclaims only the rest.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import { readLevels } from '../../sharing/levels.ts';
import { EVICTION_RULES } from '../../sharing/rank.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { obstacleAfterGangs } from './brokenGangs.ts';
import { compareDamage } from './damage.ts';
import { isReachable } from './isReachable.ts';
import { booksFor, Rights } from './rights.ts';
import { MAX_VICTIMS } from './searchVictims.ts';
import type { Draft } from './spareVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';
import type { Terms } from './terms.ts';

/** Finds a pool in which the role is below a guarantee or fair share that would cover the instance. */
export function findClaim(
  state: PreemptionState,
  group: TaskGroup,
  terms: Terms,
): Pick<Terms, 'pool' | 'forSharesOf'> | undefined {
  const books = booksFor(state, group);
  if (books === undefined) return undefined;
  const [pools, waiting] = [books.poolsOf(group), books.classOfWaiting(group)];
  const standings = pools.map((pool) => {
    const book = books.in(pool);
    return { pool, book, levels: readLevels(book, waiting) };
  });
  for (const { pool, book, levels } of standings)
    if (
      levels.some(({ isBelow }) => isBelow('guaranteed')) &&
      book.wouldCover(waiting, 'guaranteed')
    )
      return { pool };
  for (const { pool, book, levels } of standings) {
    const hasLower = terms.lowerSinceMs !== undefined || hasLowerPriorities(book, group);
    const forSharesOf = (hasLower && levels[0]?.isBelow('entitled') ? levels : [])
      .filter(({ sharing, isBelow }) => sharing.reclaim === 'FairShare' && isBelow('entitled'))
      .map(({ branch }) => branch);
    if (forSharesOf.length > 0 && book.wouldCover(waiting, 'entitled'))
      return { pool, forSharesOf };
  }
  return undefined;
}

/** A lower priority that has waited longer would reclaim first, and then lose the room to the instance. */
export function withLowerWait<T extends Terms>(terms: T): T {
  const { times, lowerSinceMs: sinceMs = Number.POSITIVE_INFINITY } = terms;
  return times && sinceMs < times.sinceMs ? { ...terms, times: { ...times, sinceMs } } : terms;
}

export const hasLowerPriorities = (book: ShareBook, { role, tier, priority }: TaskGroup): boolean =>
  [...book.classesOf(role)].some(
    (tasks) => tasks.count > 0 && tasks.tier === tier && tasks.priority < priority,
  );

/** Removes the lower priorities that the instance may preempt from the forecast, and returns them. */
export function removeLowerPriorities(
  state: PreemptionState,
  group: TaskGroup,
  terms: Terms,
): readonly TaskView[] {
  const { forecast, order, budgets } = state;
  const rights = new Rights(state, group, terms);
  const lower = rights
    .kinds(group.role)
    .filter(
      ({ rank }) =>
        rank.role === group.role && rank.tier === group.tier && rank.priority < group.priority,
    )
    .sort((left, right) => left.rank.priority - right.rank.priority)
    .flatMap(({ tasks }) => [...tasks]);
  const removed: TaskView[] = [];
  for (const task of lower) {
    if (removed.length === MAX_VICTIMS) break;
    forecast.visits += 1;
    if (forecast.isGone(task) || !isReachable(forecast.agents.get(task.agent))) continue;
    if (order.standingOf(task).gang || budgets.limitOf(task.pod)?.left === 0) continue;
    if (rights.ruleFor(task) !== EVICTION_RULES.higherPriority) continue;
    expectEnd(state, task);
    removed.push(task);
  }
  return removed;
}

/** Puts back the removed tasks whose room the draft does not need, and returns the others. */
export function keepNeeded(
  state: PreemptionState,
  draft: Draft,
  removed: readonly TaskView[],
): readonly TaskView[] {
  const { forecast, order } = state;
  const { group, agent } = draft.placed;
  const needed: TaskView[] = [];
  forecast.unplace(draft.placed);
  const worstFirst = removed
    .map((task) => ({ task, damage: order.damageOf([task]) }))
    .sort((left, right) => compareDamage(right.damage, left.damage));
  for (const { task } of worstFirst) {
    expectEnd(state, task, -1);
    if (obstacleAfterGangs(state, group, agent) === undefined) continue;
    expectEnd(state, task);
    needed.push(task);
  }
  draft.placed = forecast.place(group, agent);
  return needed;
}
