import { holdKey, isAssumed } from '../../capacity/hold.ts';
import { isOfFramework } from '../../tasks/jobOfPod.ts';
import { isLeaving } from '../../tasks/taskView.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import { isAged } from '../records/decideStep.ts';
import type { Preemption } from '../workload.ts';
import { membersOf } from './gangs.ts';
import { gatherPreemption } from './gatherPreemption.ts';
import type { PlanTools } from './planTools.ts';

/** True if the hold waits for tasks that run on for a while. A new plan evicts at once, unless it warns. */
function isDelayed(hold: HoldRequest): boolean {
  const isNew = isAssumed(hold) || hold.purpose.evictions === 'planned';
  return hold.victims.some((task) => !isLeaving(task) && (!isNew || isOfFramework(task.pod)));
}

/**
 * Returns the due preemptions whose task fits even if all delayed preemptions are dropped. The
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
    const isWarned = () => warned.some(({ instance }) => instance === hold.instance);
    return (hold.jobKey === jobKey ? isWarned() : isDelayed(hold)) ? 'unsure' : 'sure';
  });
  const isFresh = !due.some((record) => isAged(record, clock.nowMs()));
  if (unsure.length === 0 && isFresh && !group?.gang) return due;
  // If room is short, the later hold counts as broken. That must not be a plan that has evicted.
  const turnOf = (hold: HoldRequest): number =>
    hold.jobKey === jobKey ? 1 : hold.purpose.yieldsTo === 'nothing' ? 0 : 2;
  const requests = () => sure.toSorted((left, right) => turnOf(left) - turnOf(right));
  const state = gatherPreemption({ ...tools, holds: { accumulated: holds.accumulated, requests } });
  // A gang evicts only while all its members have room, also those that need no victims.
  const { record: gang, places = [] } = state.accumulated.of(jobKey) ?? {};
  const isShort =
    gang?.phase === 'Starting'
      ? places.some((place) => place.state === 'short')
      : group?.gang && membersOf(state, group).length < group.gang.minCount;
  return isShort
    ? []
    : due.filter(({ instance }) => state.placed.has(holdKey({ jobKey, instance })));
}
