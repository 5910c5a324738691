import { decodeIndexRanges } from '../../../common/model/indexRanges.ts';
import { tasksOf } from '../../../operator/src/jobs/shared/gatherJob.ts';
import { findJob } from '../../../operator/src/jobs/shared/jobWorkloads.ts';
import type { JobStatus } from '../../../operator/src/jobs/shared/types.ts';
import type { TaskView } from '../../../operator/src/tasks/taskView.ts';
import type { Recount } from './recount.ts';

/**
 * Compares the part of each steady job that its next decision would see with the whole job. The
 * properties in `decideSteady.test.ts` show that such a part gives the plan of the whole job.
 */
export const recountOpenSlots: Recount =
  ({ world, controllers }, operator) =>
  ({ hasPodChange, nowMs }) => {
    if (!hasPodChange || !operator.isLeader()) return undefined;
    for (const [key, { slots }] of controllers.jobs.memory) {
      const job = slots && findJob(world, key);
      const part = job && slots.partOf(job, world.pods, nowMs);
      if (job?.status === undefined || part === undefined) continue;
      const { templateHash, numbers, finished, failed }: JobStatus = job.status;
      const ended = decodeIndexRanges([finished, failed].join());
      const hidden = tasksOf(world, job.metadata.uid ?? '').filter(
        (task) => !part.tasks.includes(task),
      );
      const needsDecision = (task: TaskView): boolean =>
        part.instances.includes(task.instance) ||
        task.deleting ||
        (task.terminal
          ? !ended.has(task.instance) && !part.others.has(task.instance)
          : task.state.state !== 'RUNNING' ||
            task.templateHash !== (templateHash ?? task.templateHash));
      const missed = hidden.find(needsDecision);
      if (missed !== undefined) return `the open slots of ${key} lack ${missed.key}`;
      const ready = hidden.filter(({ terminal }) => !terminal).map(({ instance }) => instance);
      const all = [...ready, ...part.instances].sort((left, right) => left - right).join();
      const isCounted =
        ready.length === part.others.size && ready.every((at) => part.others.has(at));
      if (!isCounted || (numbers !== undefined && all !== [...decodeIndexRanges(numbers)].join()))
        return `${key} has closed the slots ${[...part.others].join()}, but these run: ${ready.join()}`;
    }
    return undefined;
  };
