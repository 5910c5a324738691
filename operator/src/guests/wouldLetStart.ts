import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import { gangOfMember } from '../placement/gangParts.ts';
import { guestRulesOf } from '../placement/guestRules.ts';
import { inPlanOrder } from '../scheduler/passes/gangs.ts';
import type { PreemptionAnswers } from '../scheduler/passes/preemptionController.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { withGangPools } from '../workloads/gangPools.ts';
import type { GuestTools } from './guestTools.ts';
import type { GuestPod } from './rules/members.ts';
import { needsOf } from './rules/needs.ts';

export interface StartOptions extends Pick<GuestTools, 'world'> {
  readonly preemption: Pick<PreemptionAnswers, 'contenders' | 'hasRoomFor'>;
}

const NONE_STOPPED = [] as const;

/**
 * A gang has `placed` members, but too few to run. True if their eviction would let something start
 * that cannot now: a waiting task, another gang, or this whole gang in any pool or topology domain.
 */
export function wouldLetStart({ world, preemption }: StartOptions, placed: readonly GuestPod[]) {
  const stopped = placed.map(taskViewOf);
  // Once no member runs, nothing ties the gang to its present pool or topology domain.
  const withoutTies = memoize((group: TaskGroup) => {
    const constraints = group.constraints.filter(({ ofGang }) => !ofGang);
    return withGangPools(world, { ...group, constraints });
  });
  const replacementOf = (pod: GuestPod, waiting: PendingTask): PendingTask => {
    const { gang } = waiting.group;
    const group = { ...needsOf(pod).group, ...guestRulesOf(pod) };
    return { ...waiting, group: gang ? { ...group, gang: gangOfMember(gang, pod) } : group };
  };
  // A contender is a waiting group or gang for which no room is being made yet. If it is this gang,
  // the replacements of the evicted members would need room together with its waiting members.
  return preemption.contenders().some(({ tasks }) => {
    const isSameGang = tasks[0].group.jobKey === stopped[0]?.jobKey;
    const afterEviction = isSameGang
      ? [...tasks, ...placed.map((pod) => replacementOf(pod, tasks[0]))].map((task) => ({
          ...task,
          group: withoutTies(task.group),
        }))
      : tasks;
    const fitsAfterEviction = preemption.hasRoomFor(inPlanOrder(afterEviction), stopped);
    return fitsAfterEviction && !preemption.hasRoomFor(tasks, NONE_STOPPED);
  });
}
