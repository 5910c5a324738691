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

/**
 * Whether the eviction of a gang's placed members would let something start that cannot start now: a
 * waiting task, the minimum of another gang, or this gang as a whole in any pool or topology domain.
 */
export function wouldLetStart({ world, preemption }: StartOptions, placed: readonly GuestPod[]) {
  const stopped = placed.map(taskViewOf);
  const untied = memoize((group: TaskGroup) => {
    const constraints = group.constraints.filter(({ ofGang }) => !ofGang);
    return withGangPools(world, { ...group, constraints });
  });
  const replacementOf = (pod: GuestPod, like: PendingTask): PendingTask => {
    const gang = like.group.gang && { gang: gangOfMember(like.group.gang, pod) };
    return { ...like, group: { ...needsOf(pod).group, ...guestRulesOf(pod), ...gang } };
  };
  return preemption.contenders().some(({ tasks }) => {
    const isOwn = tasks[0].group.jobKey === stopped[0]?.jobKey;
    const after = isOwn
      ? [...tasks, ...placed.map((pod) => replacementOf(pod, tasks[0]))].map((task) => ({
          ...task,
          group: untied(task.group),
        }))
      : tasks;
    return preemption.hasRoomFor(inPlanOrder(after), stopped) && !preemption.hasRoomFor(tasks, []);
  });
}
