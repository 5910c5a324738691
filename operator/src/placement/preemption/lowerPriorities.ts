/**
 * A role's tasks fill its guarantee by priority. So while a role is below its guarantee, its lower
 * priorities must not keep an instance from reclaiming: the instance takes their room first, and
 * reclaims only the rest.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { guaranteesOf } from '../../sharing/levels.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { obstacleAfterGangs } from './brokenGangs.ts';
import { isReachable } from './candidates.ts';
import { compareDamage } from './damage.ts';
import { booksFor, Rights } from './rights.ts';
import { MAX_VICTIMS } from './searchVictims.ts';
import type { Draft } from './spareVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';
import type { Terms } from './terms.ts';

const isBelowGuarantee = (book: ShareBook, { role, resources }: TaskGroup): boolean =>
  pathAndAncestors(role).some((path) => {
    const named = Object.entries(guaranteesOf(book.roles, path)).filter(
      ([name]) => name in resources,
    );
    return (
      named.length > 0 && named.every(([name, all]) => amountOf(book.heldBy(path), name) < all)
    );
  });

/**
 * Removes the lower priorities that the instance may preempt from the forecast, and returns them.
 * Removes none unless the role is below its guarantee, and that would cover the instance.
 */
export function removeLowerPriorities(
  state: PreemptionState,
  group: TaskGroup,
  terms: Terms,
): readonly TaskView[] {
  const { forecast, order, budgets } = state;
  const books = booksFor(state, group);
  const pool = books
    ?.poolsOf(group)
    .find(
      (name) =>
        isBelowGuarantee(books.in(name), group) &&
        books.in(name).wouldCover(books.classOfWaiting(group), 'guaranteed'),
    );
  if (pool === undefined) return [];
  const rights = new Rights(state, group, { ...terms, pool });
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
    if (rights.ruleFor(task) !== 'PriorityWithinRole') continue;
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
