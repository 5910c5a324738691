/**
 * A group searches in the partial holds of all its tasks. If only some tasks get a plan, the holds
 * of the others must not be in the way of these plans.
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

const roomOf = ({ partial }: GatheredState, task: PendingTask) => partial.get(holdKeyFor(task));

/** Takes the partial holds of the tasks out of the forecast. Returns true if there were any. */
export function openOwnRoom(state: GatheredState, tasks: readonly PendingTask[]): boolean {
  const rooms = tasks.flatMap((task) => roomOf(state, task) ?? []);
  for (const room of rooms) state.forecast.unplace(room);
  return rooms.length > 0;
}

/** Orders equal tasks like their plans. A task that holds room on a plan's agent gets that plan. */
export function inOwnRoom(
  state: GatheredState,
  tasks: readonly PendingTask[],
  plans: readonly PreemptionPlan[],
): readonly PendingTask[] {
  const byAgent = Map.groupBy(tasks, (task) => roomOf(state, task)?.agent.id);
  const holders = plans.map(({ agent }) => byAgent.get(agent.id)?.shift());
  const others = tasks.filter((task) => !holders.includes(task));
  return holders.flatMap((holder) => holder ?? others.splice(0, 1)).concat(others);
}

/** Puts the holds of `unserved` back beside the evicting plans, and returns those that do not fit. */
export function findTakenRoom(
  state: GatheredState,
  unserved: readonly PendingTask[],
  due: readonly PlannedTask[],
): readonly number[] {
  const { forecast } = state;
  if (due.every(({ plan }) => plan.victims.length === 0)) return [];
  return unserved.flatMap((task) => {
    const room = roomOf(state, task);
    if (room === undefined) return [];
    const { group, agent } = room;
    const host = forecast.hostFor(agent, group);
    const isOverLimit = quotaVeto(forecast.quota, requestOn(host, group))?.limitOf !== undefined;
    if (isOverLimit || !fits(group.resources, host.resources)) return task.instance;
    forecast.place(group, agent, room);
    return [];
  });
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
