// Finds the agents on which reclaim will soon make room, and enters them in `ComingReclaims`.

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
import type { Contender } from './decideSearchOrder.ts';
import type { Pass } from './pass.ts';
import type { PlannedTask } from './plan.ts';
import { planRoom } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';

/** The agents and tasks that one pass examines for reclaims that are not due yet. */
const MAX_VISITS = 10_000;

/** Returns infinity if no level owes room. */
const delayAt = (levels: readonly Level[] = []): number =>
  Math.min(...levels.flatMap((level) => (coverAt(level) ? level.sharing.afterMs : [])));

/** Repeats the failed search of each group as it will run when reclaim's delay is over. */
export async function expectReclaims(tools: PlanTools, pass: Pass, failed: readonly Contender[]) {
  const { comingReclaims } = tools.scheduler;
  const maxVisits = pass.visits + MAX_VISITS;
  let hasPlans = false;
  for (const contender of failed) {
    const [{ group, sinceMs }, queue = ''] = [contender.tasks[0], contender.queues.at(-1)];
    if (pass.visits >= maxVisits || comingReclaims.has(queue)) continue;
    if (pass.isSliceOver) await pass.yield();
    const afterMs = delayAt(new Rights(pass.state(), group).taker?.levels);
    const [atMs, nowMs] = [sinceMs + afterMs, tools.clock.nowMs()];
    if (atMs <= nowMs || atMs === Infinity) continue;
    const { plans, hasChangedState } = planRoom(tools, pass.state(), { ...contender, atMs });
    hasPlans ||= plans.length > 0 || hasChangedState;
    const reclaim = { taskClass: classOf(group, group), sinceMs, afterMs, queue };
    if (plans.some(({ rules }) => rules.some(isReclaim)))
      for (const { agent } of plans) comingReclaims.add(agent.id, reclaim, nowMs);
  }
  if (hasPlans) pass.dropState();
}

/**
 * The extra Pod of a rollout needs its victim's room only until an old Pod ends. The victim then waits
 * for that room, although its Job takes 10 s to replace it. Call this before the plan takes effect.
 *
 * Example: an extra Pod of 1 CPU evicts a guaranteed Pod of 2 CPUs. One CPU comes free at once, and
 * the other when the old Pod ends. If a borrower took either, the victim could not return.
 */
export function expectReturns(tools: PlanTools, { task: { group }, plan }: PlannedTask): void {
  const { world, scheduler, shares, index, clock } = tools;
  if (plan.victims.length === 0 || !scheduler.servedFirst().isSurge(group)) return;
  const [old, nowMs] = [liveTasksOf(world, serviceOf(group) as string), clock.nowMs()];
  for (const [victim, taskClass] of plan.victims.map((of) => [of, index.classOf(of)] as const)) {
    const { agent } =
      old.find((task) => task.agent === victim.agent) ??
      old.find((task) => fits(victim.resources, task.resources)) ??
      {};
    const book = shares.latest().in(poolOf(plan.agent).name);
    const levels = book.supposing(taskClass, -1, () => readLevels(book, taskClass));
    const afterMs = delayAt(levels);
    const fromMs = preemptsFromMs(gatherRoles(world).get(victim.role), nowMs) ?? Infinity;
    if (agent !== undefined && afterMs < Infinity && fromMs < nowMs + afterMs)
      scheduler.comingReclaims.add(agent, { taskClass, sinceMs: nowMs, afterMs, levels }, nowMs);
  }
}
