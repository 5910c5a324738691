import { expectEnd } from '../../placement/preemption/state.ts';
import type { Workload } from '../workload.ts';
import { byGroup, inPlanOrder } from './gangs.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import { planRoom } from './planRoom.ts';
import type { PlanTools } from './planTools.ts';
import { holdsBeside } from './yieldingHolds.ts';

/**
 * Whether these instances would all find room without an eviction if they gave up their holds now.
 *
 * Most tasks simply start in room that comes free, which ends their preemption. But a gang and a
 * successor wait for their held room, and no task adds free room to a hold that still waits.
 * This is the search of a pass, so the next pass does not choose the same victims again.
 */
export function needsNoVictims(
  tools: PlanTools,
  { key, successors = [] }: Workload,
  isAsked: (instance: number) => boolean,
): boolean {
  const own = tools.holds.allRequests().filter((of) => of.jobKey === key && isAsked(of.instance));
  const state = gatherPreemption({ ...tools, holds: holdsBeside(tools, own, new Set([key])) });
  for (const { victims, movedPod } of own)
    for (const old of victims) if (old.pod.metadata.uid === movedPod) expectEnd(state, old);
  const waiting = [...tools.scheduler.front(), ...successors.map(({ task }) => task)].filter(
    ({ group, instance }) => group.jobKey === key && isAsked(instance),
  );
  const [first, ...rest] = inPlanOrder(waiting);
  if (first === undefined) return false;
  return (first.group.gang ? [[first, ...rest] as const] : byGroup(waiting)).every((tasks) => {
    const { plans, isWhole } = planRoom(tools, state, { tasks, queues: [], displaces: true });
    const isServed = isWhole ? plans.length > 0 : plans.length === tasks.length;
    return isServed && plans.every(({ victims }) => victims.length === 0);
  });
}
