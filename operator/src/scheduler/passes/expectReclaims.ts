// A task must wait for a delay before it may reclaim. A preemptible task that started on its agent
// meanwhile would be safe for its minimum run time, and could turn a wait of 30 s into one of 330 s.
// So the two functions here predict where a task will soon reclaim, and note those agents in
// `ComingReclaims`. The queue then keeps such tasks out of their free room.

import { poolOf } from '../../../../common/model/pools.ts';
import { fits } from '../../../../common/model/resources.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { Rights } from '../../placement/preemption/rights.ts';
import { coverAt, type Level, readLevels } from '../../sharing/levels.ts';
import { isReclaim } from '../../sharing/rank.ts';
import { classOf } from '../../sharing/taskClasses.ts';
import { serviceOf } from '../../tasks/essential.ts';
import { preemptsFromMs } from '../mayPreempt.ts';
import { liveTasksOf } from '../queue/gatherJobShares.ts';
import { type Contender, searchKeyOf } from './decideSearchOrder.ts';
import type { Pass } from './pass.ts';
import type { PlannedTask } from './plan.ts';
import { planRoom } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';

/** The agents and tasks that one pass examines for reclaims that are not due yet. */
const MAX_VISITS = 10_000;

/**
 * Repeats the failed search of each group as it will run when reclaim's delay is over. If that search
 * reclaims, notes the agents of its plans. The plans themselves are thrown away.
 */
export async function expectReclaims(tools: PlanTools, pass: Pass, failed: readonly Contender[]) {
  const { comingReclaims } = tools.scheduler;
  const maxVisits = pass.visits + MAX_VISITS;
  let hasChangedForecast = false;
  for (const contender of failed) {
    const { group, sinceMs } = contender.tasks[0];
    const queue = searchKeyOf(contender);
    if (pass.visits >= maxVisits || comingReclaims.has(queue)) continue;
    if (pass.isSliceOver) await pass.yield();
    const afterMs = shortestDelayMs(new Rights(pass.state(), group).taker?.levels);
    const atMs = sinceMs + afterMs;
    const nowMs = tools.clock.nowMs();
    if (atMs <= nowMs || atMs === Infinity) continue;
    const { plans, hasChangedState } = planRoom(tools, pass.state(), { ...contender, atMs });
    if (plans.length > 0 || hasChangedState) hasChangedForecast = true;
    const reclaim = { taskClass: classOf(group, group), sinceMs, afterMs, queue };
    if (plans.some(({ rules }) => rules.some(isReclaim)))
      for (const { agent } of plans) comingReclaims.add(agent.id, reclaim, nowMs);
  }
  if (hasChangedForecast) pass.dropState();
}

/**
 * Predicts where the victims of a rollout will return. A rollout's extra (*surge*) Pod beyond its
 * replicas needs its victim's room only until an old Pod ends. The victim's replacement may then
 * reclaim, but its Job takes 10 s to create it. Call this before the plan takes effect.
 *
 * Example: an extra Pod of 1 CPU evicts a guaranteed Pod of 2 CPUs. One CPU comes free at once, and
 * the other when the old Pod ends. If another task took either, the victim could not return.
 */
export function expectReturns(tools: PlanTools, { task: { group }, plan }: PlannedTask): void {
  const { world, scheduler, shares, index, clock } = tools;
  if (plan.victims.length === 0 || !scheduler.servedFirst().isSurge(group)) return;
  const oldTasks = liveTasksOf(world, serviceOf(group) as string);
  const nowMs = clock.nowMs();
  const victims = plan.victims.map((victim) => ({ victim, taskClass: index.classOf(victim) }));
  for (const { victim, taskClass } of victims) {
    // The victim will return in place of an old Pod: one on its own agent, or else one large enough.
    const old =
      oldTasks.find((task) => task.agent === victim.agent) ??
      oldTasks.find((task) => fits(victim.resources, task.resources));
    // Work out what the victim's role may reclaim once the victim no longer counts in its use.
    const book = shares.latest().in(poolOf(plan.agent).name);
    const levels = book.supposing(taskClass, -1, () => readLevels(book, taskClass));
    const afterMs = shortestDelayMs(levels);
    const mayEvictFromMs = preemptsFromMs(gatherRoles(world).get(victim.role), nowMs) ?? Infinity;
    const willReclaim = afterMs < Infinity && mayEvictFromMs < nowMs + afterMs;
    if (old === undefined || !willReclaim) continue;
    scheduler.comingReclaims.add(old.agent, { taskClass, sinceMs: nowMs, afterMs, levels }, nowMs);
  }
}

/**
 * Each level of the tree of roles has its own delay of reclaim. Returns the shortest among the levels
 * at which a task may reclaim, or infinity if there is no such level.
 */
const shortestDelayMs = (levels: readonly Level[] = []): number =>
  Math.min(...levels.flatMap((level) => (coverAt(level) ? level.sharing.afterMs : [])));
