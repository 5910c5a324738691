import { holdKey, isAssumed } from '../../capacity/hold.ts';
import { isOfFramework } from '../../tasks/jobOfPod.ts';
import { isLeaving } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { isAged } from '../records/decideStep.ts';
import type { Preemption } from '../workload.ts';
import { membersOf } from './gangs.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

/** Who gets short room first: holds that yield to nothing, this workload's, and then the rest. */
const ORDER = { begun: 0, own: 1, other: 2 } as const;

/**
 * Returns those of a workload's `due` preemptions that may evict now. A plan can count on room that
 * another preemption will free. If that one is *delayed*, so that its victims run on for a while, it may
 * yet be dropped. So a preemption evicts only if its task fits without the room of all delayed ones.
 * The workload's own delayed preemptions are in `warned`.
 *
 * Example: on a full node, A needs 1 CPU and its victim has 2. B needs 3 CPUs, so it counts on the
 * CPU that A leaves, and on its own victim of 2. While A's victim is warned, A may start elsewhere,
 * and its victim then stays. So B evicts only after A has.
 * A search that ignored A's victim would choose a second victim for B. A never waits for B, because
 * A's plan was made without B's.
 */
export function withSureRoom(
  tools: PlanTools,
  jobKey: string,
  due: readonly Preemption[],
  warned: readonly Preemption[],
): readonly Preemption[] {
  if (due.length === 0) return due;
  const { holds, clock, workloads } = tools;
  const group = workloads.get(jobKey)?.pending[0]?.task.group;
  const { unsure = [], sure = [] } = Object.groupBy(holds.requests(), (hold) => {
    const mayBeDropped =
      hold.jobKey === jobKey
        ? warned.some(({ instance }) => instance === hold.instance)
        : isDelayed(hold);
    return mayBeDropped ? 'unsure' : 'sure';
  });
  // A plan is *aged* a few seconds after its search, because the cluster may have changed since.
  const isFresh = !due.some((record) => isAged(record, clock.nowMs()));
  const isSearchStillValid = unsure.length === 0 && isFresh && !group?.gang;
  if (isSearchStillValid) return due;
  // Build a new forecast that has only the sure holds. Those that still fit are in `state.placed`.
  const positionOf = (hold: HoldRequest): number => {
    if (hold.jobKey === jobKey) return ORDER.own;
    const hasStoppedTasks = hold.purpose.yieldsTo === 'nothing';
    return hasStoppedTasks ? ORDER.begun : ORDER.other;
  };
  const requests = () => sure.toSorted((left, right) => positionOf(left) - positionOf(right));
  const state = gatherPreemption({ ...tools, holds: { accumulated: holds.accumulated, requests } });
  // A gang evicts only while all its members have room, also those that need no victims.
  const { record: accumulation, places = [] } = state.accumulated.of(jobKey) ?? {};
  const gangLacksRoom =
    accumulation?.phase === 'Starting'
      ? places.some((place) => place.state === 'short')
      : group?.gang && membersOf(state, group).length < group.gang.minCount;
  if (gangLacksRoom) return [];
  return due.filter(({ instance }) => state.placed.has(holdKey({ jobKey, instance })));
}

/**
 * True if a victim of the hold is not being stopped yet. In a plan that has not begun, only the
 * tasks of frameworks count: they get a warning first, while other victims are evicted at once.
 */
function isDelayed(hold: HoldRequest): boolean {
  const hasNotBegun = isAssumed(hold) || hold.purpose.evictions === 'planned';
  return hold.victims.some((task) => !isLeaving(task) && (!hasNotBegun || isOfFramework(task.pod)));
}
