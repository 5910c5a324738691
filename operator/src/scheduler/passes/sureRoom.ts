import { holdKey, isAssumed } from '../../capacity/hold.ts';
import { isOfFramework } from '../../tasks/jobOfPod.ts';
import { isLeaving } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { isAged } from '../records/decideStep.ts';
import type { Preemption } from '../workload.ts';
import { membersOf } from './gangs.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Keeps a preemption from evicting in vain. A *delayed* preemption, whose victims run on for a while,
 * may yet be dropped. Returns the due preemptions whose task fits even if all delayed ones are. The
 * others must not evict yet. Of the workload's open preemptions, those in `due` have victims to
 * evict now, and those in `warned` have victims that are being warned.
 *
 * Example: on a full node, A needs 1 CPU and its victim has 2. B needs 3 CPUs, so it counts on the
 * CPU that A leaves, and on its own victim of 2. While A's victim is warned, A may start elsewhere,
 * and its victim then stays. So B evicts only after A has.
 *
 * A search that ignored A's victim would be simpler, but would choose a second victim for B.
 * Two plans do not wait for each other, because the earlier one was made without the later one.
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
  const isFresh = !due.some((record) => isAged(record, clock.nowMs()));
  if (unsure.length === 0 && isFresh && !group?.gang) return due;
  // Place the sure holds again. If room is short, the later hold loses. So the holds for which tasks
  // have already been stopped come first, then those of this workload, and then the rest.
  const positionOf = (hold: HoldRequest): number => {
    if (hold.jobKey === jobKey) return 1;
    return hold.purpose.yieldsTo === 'nothing' ? 0 : 2;
  };
  const requests = () => sure.toSorted((left, right) => positionOf(left) - positionOf(right));
  const state = gatherPreemption({ ...tools, holds: { accumulated: holds.accumulated, requests } });
  // A gang evicts only while all its members have room, also those that need no victims.
  const { record: gang, places = [] } = state.accumulated.of(jobKey) ?? {};
  const gangLacksRoom =
    gang?.phase === 'Starting'
      ? places.some((place) => place.state === 'short')
      : group?.gang && membersOf(state, group).length < group.gang.minCount;
  if (gangLacksRoom) return [];
  return due.filter(({ instance }) => state.placed.has(holdKey({ jobKey, instance })));
}

/**
 * True if a victim of the hold is not being stopped yet. A plan that has not begun does not count,
 * because it is about to evict, unless the victim belongs to a framework, which is warned first.
 */
function isDelayed(hold: HoldRequest): boolean {
  const isNew = isAssumed(hold) || hold.purpose.evictions === 'planned';
  return hold.victims.some((task) => !isLeaving(task) && (!isNew || isOfFramework(task.pod)));
}
