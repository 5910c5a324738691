import { decodeIndexRanges } from '../../../common/model/indexRanges.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { tasksOf } from '../../../operator/src/jobs/shared/gatherJob.ts';
import type { TaskView } from '../../../operator/src/tasks/taskView.ts';
import type { Recount } from './recount.ts';

/**
 * Compares the part of each steady job that its next decision would see with the whole job. The
 * property in `decideSteady.test.ts` shows that such a part gives the plan of the whole job.
 */
export const recountOpenSlots: Recount =
  ({ world, controllers }, operator) =>
  ({ hasPodChange, nowMs }) => {
    if (!hasPodChange || !operator.isLeader()) return undefined;
    for (const [key, { slots }] of controllers.jobs.memory) {
      const job = slots && world.serviceJobs.get(parseJobKey(key));
      const part = job && slots.partOf(job, world.pods, nowMs);
      if (job?.status === undefined || part === undefined) continue;
      const { templateHash, numbers = '' } = job.status;
      const hidden = tasksOf(world, job.metadata.uid ?? '').filter(
        (task) => !part.tasks.includes(task),
      );
      const needsDecision = (task: TaskView): boolean =>
        part.instances.includes(task.instance) ||
        task.deleting ||
        !(task.terminal || (task.state.state === 'RUNNING' && task.templateHash === templateHash));
      const missed = hidden.find(needsDecision);
      if (missed !== undefined) return `the open slots of ${key} lack ${missed.key}`;
      const ready = hidden.filter(({ terminal }) => !terminal).map(({ instance }) => instance);
      const all = [...ready, ...part.instances].sort((left, right) => left - right).join();
      if (ready.length !== part.others || all !== [...decodeIndexRanges(numbers)].join())
        return `${key} counts ${part.others} closed slots of ${numbers}, but these run: ${ready.join()}`;
    }
    return undefined;
  };
