// Room may come free between the plan of a preemption and its evictions, for example while a
// framework is warned. Before a late eviction, these functions check which victims are still needed.

import type { OfferId } from '../../../../common/model/ids.ts';
import { holdKey } from '../../capacity/hold.ts';
import { obstacleAfterGangs, withBrokenGangs } from '../../placement/preemption/brokenGangs.ts';
import { compareDamage } from '../../placement/preemption/damage.ts';
import { delayOn } from '../../placement/preemption/delay.ts';
import type { Placed } from '../../placement/preemption/forecast.ts';
import { expectEnd } from '../../placement/preemption/state.ts';
import { topOf } from '../../sharing/decideEntitlements.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { liveVictims } from '../records/preemptionRecords.ts';
import type { Preemption, Workload } from '../workload.ts';
import { byGroup, inPlanOrder } from './gangs.ts';
import { type GatheredState, gatherPreemption } from './gatherPreemption.ts';
import { withoutVictims } from './newRecord.ts';
import type { PlannedTask } from './plan.ts';
import { planRoom } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';
import { holdsBeside } from './yieldingHolds.ts';

/**
 * Returns the room that the instances for which `isAsked` is true would find without an eviction, if
 * they gave up their holds now. Returns undefined if one of them would find none.
 *
 * A gang and a successor need this check, because they wait for their held room even if other room
 * comes free. The search is that of a pass, so the next pass will find the same room.
 */
export function roomWithoutVictims(
  tools: PlanTools,
  { key, successors = [] }: Workload,
  isAsked: (instance: number) => boolean,
): readonly PlannedTask[] | undefined {
  const givenUp = tools.holds
    .allRequests()
    .filter((hold) => hold.jobKey === key && isAsked(hold.instance));
  // Build a private forecast without those holds, and without the workload's accumulated room.
  const state = gatherPreemption({ ...tools, holds: holdsBeside(tools, givenUp, new Set([key])) });
  // The old task of a successor (`movedPod`) ends in any case, so take it out of the forecast.
  for (const { victims, movedPod: oldUid } of givenUp)
    for (const old of victims) if (old.pod.metadata.uid === oldUid) expectEnd(state, old);
  const waiting = [...tools.scheduler.front(), ...successors.map(({ task }) => task)].filter(
    ({ group, instance }) => group.jobKey === key && isAsked(instance),
  );
  const [first, ...rest] = inPlanOrder(waiting);
  if (first === undefined) return undefined;
  const found: PlannedTask[] = [];
  const searches = first.group.gang ? [[first, ...rest] as const] : byGroup(waiting);
  for (const tasks of searches) {
    // With `displaces`, `due` lists every plan, even one in free room. `isWhole` means a gang.
    const { due, isWhole } = planRoom(tools, state, { tasks, queues: [], displaces: true });
    const isServed = isWhole ? due.length > 0 : due.length === tasks.length;
    if (!isServed || due.some(({ plan }) => plan.victims.length > 0)) return undefined;
    found.push(...due);
  }
  return found;
}

const KEEPS_RUNNING = -1;

interface Spared {
  /** The records that have lost victims. */
  readonly records: readonly Preemption[];
  /** The offers of the room that their holds take instead. */
  readonly rescind: readonly OfferId[];
}

/**
 * Drops the victims without which the tasks now fit on their agents, the most damaging first.
 *
 * Example: a task needs 3 CPUs, and has three victims of 1 CPU. While they are warned, another task
 * of 1 CPU ends on the agent. One victim stays, and the hold takes the free CPU instead.
 */
export function spareNeedless(
  tools: PlanTools,
  jobKey: string,
  records: readonly Preemption[],
): Spared {
  const state = gatherPreemption(tools);
  const rescind: OfferId[] = [];
  const changedRecords = records.flatMap((record) => {
    const holder = state.placed.get(holdKey({ ...record, jobKey }));
    if (holder === undefined) return [];
    const { group, agent } = holder;
    const running = liveVictims(tools.world, record).filter((task) => !isLeaving(task));
    const isOwn = ({ role }: TaskView): boolean => topOf(role) === topOf(group.role);
    // A reclaim from other roles may be allowed only because the victims within the own top-level
    // role lower its use. Those victims are then not spared.
    const mustEvictOwn = record.rule.startsWith('Reclaim') && !running.every(isOwn);
    const candidates = mustEvictOwn ? running.filter((task) => !isOwn(task)) : running;
    const spared: TaskView[] = [];
    for (const tasks of worstFirst(state, candidates)) {
      // One record of a gang may have the victims of several members.
      const agents = new Set([agent.id, ...tasks.map((task) => task.agent)]);
      const holders = state.forecast.placedOf(jobKey).filter((each) => agents.has(each.agent.id));
      const offers = trySparing(state, tasks, holders);
      if (offers === undefined) continue;
      spared.push(...tasks);
      rescind.push(...offers);
    }
    return spared.length > 0 ? withoutVictims(record, spared) : [];
  });
  return { records: changedRecords, rescind };
}

/** Sorts victims by the damage of their loss. The members of a gang are one entry, as they go together. */
function worstFirst({ order }: GatheredState, victims: readonly TaskView[]) {
  const together = Map.groupBy(victims, (task) =>
    order.standingOf(task).gang ? task.jobUid : task,
  );
  return Array.from(together.values(), (tasks) => ({ tasks, damage: order.damageOf(tasks) }))
    .sort((left, right) => compareDamage(right.damage, left.damage))
    .map(({ tasks }) => tasks);
}

/**
 * Puts the victims back into the forecast, which is the cluster after all evictions. If the tasks for
 * which room is held (`holders`) still fit, returns the offers in their way. Otherwise removes the
 * victims again, and returns undefined.
 */
function trySparing(
  state: GatheredState,
  victims: readonly TaskView[],
  holders: readonly Placed[],
): readonly OfferId[] | undefined {
  const { forecast } = state;
  const rescind: OfferId[] = [];
  for (const task of victims) {
    // A task that keeps running passes none of its room to a hold.
    forecast.handedOver.delete(task);
    expectEnd(state, task, KEEPS_RUNNING);
  }
  const stillFits = (holder: Placed): boolean => {
    const { group, agent } = holder;
    forecast.unplace(holder);
    const fits = obstacleAfterGangs(state, group, agent) === undefined;
    if (fits) rescind.push(...delayOn(forecast, group, agent).rescind);
    forecast.place(group, agent, holder);
    return fits;
  };
  // To spare members of a gang is useless if the gang stops anyway, as it loses other members.
  const breaksAnyway = withBrokenGangs(state, victims).length !== victims.length;
  if (!breaksAnyway && holders.every(stillFits)) return rescind;
  for (const task of victims) expectEnd(state, task);
  return undefined;
}
