/**
 * A task reclaims only if it fits into its role's guarantee beside the role's running tasks. So small
 * tasks of low priority could keep a large task of their own role from ever reclaiming. This file makes
 * one plan that preempts such tasks by priority, and reclaims the remaining room for the guarantee.
 *
 * Example: role b has a guarantee of 4 CPUs and runs two tasks of 1 CPU. Role a borrows the other 6
 * CPUs of the agent. A task of 3 CPUs and a higher priority preempts one task of b. It then fits
 * into the guarantee, and reclaims 2 CPUs from a. Its victim in b no longer fits, and cannot reclaim.
 */

import type { TaskGroup } from '../../../../common/model/job.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { coverAt, type Level } from '../../sharing/levels.ts';
import { EVICTION_RULES, isReclaim } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { obstacleAfterGangs } from './brokenGangs.ts';
import { sortByRank } from './damage.ts';
import { draftOrWait } from './draftOrWait.ts';
import { type Drafted, draftRoom, NOTHING_DRAFTED, undraft, type Wanted } from './draftRoom.ts';
import { isReachable } from './isReachable.ts';
import { booksFor, Rights } from './rights.ts';
import { searchSteps } from './searchSteps.ts';
import { MAX_VICTIMS } from './searchVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';

/**
 * Finds room for one task after its usual search has `failed`, in each pool whose guarantee would
 * cover it ahead of lower ranks. If more tasks become possible victims later (`changesAtMs`), the
 * task waits instead. Gangs take no part, on either side. `books` is unset if it cannot reclaim.
 */
export function draftOverLowerPriorities(
  state: PreemptionState,
  group: TaskGroup,
  { wanted, agents }: { readonly wanted: Wanted; readonly agents: readonly AllocatorAgent[] },
  failed: Drafted,
): Drafted {
  const books = booksFor(state, group);
  const getsVictimsByWaiting = Number.isFinite(failed.changesAtMs);
  if (!books || group.gang || wanted.stopsNothing || getsVictimsByWaiting) return failed;
  let { noPlan, changesAtMs } = failed;
  for (const step of searchSteps(state, group, { isLastResort: false }, agents)) {
    const { pool = wanted.pool, stopsNothing } = step.terms;
    if (stopsNothing || !books.in(pool).wouldCover(books.classOfWaiting(group), 'guaranteed'))
      continue;
    const one = { ...wanted, pool, tasks: 1, isOnlyForGuarantee: true };
    const found = draftInPool(state, group, one, step.agents);
    if (found.drafts.length > 0) return found;
    if (found.noPlan?.kind === 'blocked') noPlan = found.noPlan;
    changesAtMs = Math.min(changesAtMs, found.changesAtMs);
  }
  return { ...failed, noPlan, changesAtMs };
}

/** `expectEnd` takes a task out of the forecast and charges its budget. This value undoes that. */
const KEEPS_RUNNING = -1;

const isGuaranteedAt = (level: Level): boolean => coverAt(level) === 'guaranteed';

/** Preempts just enough lower priorities for the task to fit into a guarantee, and then reclaims. */
function draftInPool(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  agents: readonly AllocatorAgent[],
): Drafted {
  const lower = makeRoomInGuarantee(state, group, wanted);
  if (lower.length === 0) return NOTHING_DRAFTED;
  const found = draftOrWait(state, group, wanted, (terms) =>
    draftRoom(state, group, terms, agents),
  );
  const [draft] = found.drafts;
  if (draft === undefined || lower.length + draft.victims.length > MAX_VICTIMS) {
    undraft(state, found.drafts);
    for (const task of lower) expectEnd(state, task, KEEPS_RUNNING);
    return { ...found, drafts: [] };
  }
  // The search may have preempted further tasks of the role, so some of `lower` may stay after all.
  // Test that with the task unplaced: it must still fit, and still have the right to reclaim.
  const { agent } = draft.placed;
  const reclaimed = draft.victims.filter((task) => isReclaim(found.rules.get(task)));
  state.forecast.unplace(draft.placed);
  const needed = putBackNeedless(state, lower, () => {
    const { taker, isGuaranteed } = new Rights(state, group, { ...wanted, agent });
    const mayReclaim = ({ role }: TaskView) =>
      role === group.role ? isGuaranteed : taker && isGuaranteedAt(taker.levelTo(role));
    return reclaimed.every(mayReclaim) && obstacleAfterGangs(state, group, agent) === undefined;
  });
  draft.placed = state.forecast.place(group, agent);
  draft.victims = [...needed, ...draft.victims];
  const rules = new Map(found.rules);
  for (const task of needed) rules.set(task, EVICTION_RULES.higherPriority);
  return { ...found, rules };
}

/** Removes all lower priorities, puts back those that block no guarantee, and returns the rest. */
function makeRoomInGuarantee(state: PreemptionState, group: TaskGroup, wanted: Wanted) {
  const countGuaranteedLevels = () =>
    new Rights(state, group, wanted).taker?.levels.filter(isGuaranteedAt).length;
  const withAll = countGuaranteedLevels();
  const removed = removeLowerPriorities(state, group, wanted);
  const withNone = countGuaranteedLevels();
  const gainsNothing = withNone === withAll;
  return putBackNeedless(
    state,
    removed,
    () => gainsNothing || countGuaranteedLevels() === withNone,
  );
}

/** Removes the pool's tasks that the group may preempt by priority, the least damaging first. */
function removeLowerPriorities(state: PreemptionState, group: TaskGroup, wanted: Wanted) {
  const { forecast, order, budgets } = state;
  const rights = new Rights(state, group, wanted);
  const tasks = rights
    .kinds(group.role)
    .filter(({ rank }) => EVICTION_RULES.higherPriority.applies(group, rank))
    .flatMap((kind) => [...kind.tasks]);
  forecast.visits += tasks.length;
  const singles = tasks
    .filter((task) => !wanted.pool || forecast.index.classOf(task).pool === wanted.pool)
    .filter((task) => !forecast.isGone(task) && !order.standingOf(task).gang);
  const removed: TaskView[] = [];
  for (const task of sortByRank(singles, (each) => order.damageOf([each]))) {
    if (removed.length === MAX_VICTIMS) break;
    if (!isReachable(forecast.agents.get(task.agent))) continue;
    if (!rights.ruleFor(task) || budgets.limitOf(task.pod)?.left === 0) continue;
    expectEnd(state, task);
    removed.push(task);
  }
  return removed;
}

/** Puts back each removed task, the last first, if `isEnough` still holds then. Returns the others. */
function putBackNeedless(
  state: PreemptionState,
  removed: readonly TaskView[],
  isEnough: () => boolean,
) {
  const needed: TaskView[] = [];
  for (const task of removed.toReversed()) {
    expectEnd(state, task, KEEPS_RUNNING);
    if (isEnough()) continue;
    expectEnd(state, task);
    needed.unshift(task);
  }
  return needed;
}
