import { expectEnd } from '../../placement/preemption/state.ts';
import type { Workload } from '../workload.ts';
import { byGroup, inPlanOrder } from './gangs.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import { planRoom } from './planRoom.ts';
import type { PlannedTask, PlanTools } from './planTools.ts';
import { holdsBeside } from './yieldingHolds.ts';

/**
 * Returns the room that these instances would find without an eviction if they gave up their holds
 * now, or undefined if one of them would find none.
 *
 * Most tasks simply start in room that comes free, which ends their preemption. But a gang and a
 * successor wait for their held room, and no task adds free room to a hold that still waits.
 * This is the search of a pass, so the next pass does not choose the same victims again.
 */
export function roomWithoutVictims(
  tools: PlanTools,
  { key, successors = [] }: Workload,
  isAsked: (instance: number) => boolean,
): readonly PlannedTask[] | undefined {
  const own = tools.holds.allRequests().filter((of) => of.jobKey === key && isAsked(of.instance));
  const state = gatherPreemption({ ...tools, holds: holdsBeside(tools, own, new Set([key])) });
  for (const { victims, movedPod } of own)
    for (const old of victims) if (old.pod.metadata.uid === movedPod) expectEnd(state, old);
  const waiting = [...tools.scheduler.front(), ...successors.map(({ task }) => task)].filter(
    ({ group, instance }) => group.jobKey === key && isAsked(instance),
  );
  const [first, ...rest] = inPlanOrder(waiting);
  if (first === undefined) return undefined;
  const found: PlannedTask[] = [];
  for (const tasks of first.group.gang ? [[first, ...rest] as const] : byGroup(waiting)) {
    const { due, isWhole } = planRoom(tools, state, { tasks, queues: [], displaces: true });
    const isServed = isWhole ? due.length > 0 : due.length === tasks.length;
    if (!isServed || due.some(({ plan }) => plan.victims.length > 0)) return undefined;
    found.push(...due);
  }
  return found;
}
