/**
 * A waiting task may already have a *partial* hold, which covers less than it needs: for example, the
 * room of the smaller task that it replaces. When a group searches for room, the partial holds of all
 * its tasks count as free. Afterwards the plans must be matched with those holds.
 *
 * Example: two tasks of 3 CPUs hold 2 CPUs each on one agent. If only the first gets a plan, which
 * uses 3 of these 4 CPUs, the second must give up its hold.
 */

import type { PendingTask } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import { holdKeyFor } from '../../capacity/hold.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import { openPreemptions } from '../records/preemptionRecords.ts';
import type { GatheredState } from './gatherPreemption.ts';
import type { PlannedTask } from './plan.ts';
import type { PlanTools } from './planTools.ts';

const partialHoldOf = ({ partial }: GatheredState, task: PendingTask) =>
  partial.get(holdKeyFor(task));

/** Before the search: shows the partial holds of the tasks as free. Returns true if there were any. */
export function openOwnRoom(state: GatheredState, tasks: readonly PendingTask[]): boolean {
  const rooms = tasks.flatMap((task) => partialHoldOf(state, task) ?? []);
  for (const room of rooms) state.forecast.unplace(room);
  return rooms.length > 0;
}

/**
 * Orders the tasks so that each has the index of its plan, and those without a plan come last. A plan
 * goes to a task that holds room on its agent, or else to the next of the other tasks.
 */
export function inOwnRoom(
  state: GatheredState,
  tasks: readonly PendingTask[],
  plans: readonly PreemptionPlan[],
): readonly PendingTask[] {
  const byAgent = Map.groupBy(tasks, (task) => partialHoldOf(state, task)?.agent.id);
  const holders: (PendingTask | undefined)[] = [];
  for (const { agent } of plans) holders.push(byAgent.get(agent.id)?.shift());
  const others = tasks.filter((task) => !holders.includes(task));
  const withPlans: PendingTask[] = [];
  for (const holder of holders) {
    const task = holder ?? others.shift();
    if (task) withPlans.push(task);
  }
  return [...withPlans, ...others];
}

/**
 * Puts the holds of the tasks without a plan (`unserved`) back into the forecast, and returns the
 * instances whose hold no longer fits or exceeds a limit. Does nothing if no plan evicts.
 */
export function findTakenRoom(
  state: GatheredState,
  unserved: readonly PendingTask[],
  due: readonly PlannedTask[],
): readonly number[] {
  const { forecast } = state;
  if (due.every(({ plan }) => plan.victims.length === 0)) return [];
  const losers: number[] = [];
  for (const task of unserved) {
    const room = partialHoldOf(state, task);
    if (room === undefined) continue;
    const { group, agent } = room;
    const host = forecast.hostFor(agent, group);
    const isOverLimit = quotaVeto(forecast.quota, requestOn(host, group))?.limitOf !== undefined;
    if (isOverLimit || !fits(group.resources, host.resources)) losers.push(task.instance);
    else forecast.place(group, agent, room);
  }
  return losers;
}

/** Ends the holds that `findTakenRoom` has found, if a preemption of `due` was stored. */
export function releaseTakenRoom(
  { holds, workloads }: PlanTools,
  jobKey: string,
  { due, takesRoomOf }: { due: readonly PlannedTask[]; takesRoomOf: readonly number[] },
): void {
  const stored = new Set(openPreemptions(workloads, jobKey).map(({ instance }) => instance));
  if (due.some(({ task }) => stored.has(task.instance)))
    for (const instance of takesRoomOf) holds.successors.release({ jobKey, instance });
}
