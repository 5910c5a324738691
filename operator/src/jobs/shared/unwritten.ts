/** Until a job's status is written, its Pods are the record of stops and failures. */
import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isReplaced } from '../../tasks/successor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { newestTasks } from './decideSlotPlan.ts';
import type { JobPlan, JobStatus } from './types.ts';

/** Brings `status.update.replaced` up to date with the stops and successors that the Pods show. */
export function withStoppedInstances(status: JobStatus, tasks: readonly TaskView[]): JobStatus {
  if (status.update === undefined || status.update.finishedAt !== undefined) return status;
  const { replaced = '', ...update } = status.update;
  const stopped = new Set(decodeIndexRanges(replaced));
  const wanted = decodeIndexRanges(status.numbers ?? '');
  const recorded = decodeIndexRanges([update.waiting, update.behind].join());
  for (const [instance, { pod, templateHash }] of newestTasks(tasks)) {
    if (recorded.has(instance) || !wanted.has(instance)) continue;
    if (isReplaced(pod)) stopped.add(instance);
    else if (templateHash === status.templateHash) stopped.delete(instance);
  }
  const ranges = stopped.size === 0 ? {} : { replaced: encodeIndexRanges(stopped) };
  return { ...status, update: { ...update, ...ranges } };
}

/** Returns a test for the tasks whose failure is in `next`, but not yet in the stored status. */
export function hasUnwrittenFailure(stored: JobStatus, next: JobStatus) {
  const timeIn = ({ recentFailures }: JobStatus, { pod: { metadata } }: TaskView): string =>
    recentFailures?.find(({ pod }) => pod === metadata.name)?.at ?? '';
  return (task: TaskView): boolean => timeIn(next, task) > timeIn(stored, task);
}

/** True if the Pods may fail to show a batch, a stop or a failure that the stored status lacks. */
export function isRecordAtRisk(
  stored: JobStatus,
  { status, releases, beginsBatch = false }: JobPlan<JobStatus>,
  tasks: readonly TaskView[],
): boolean {
  const stopped = decodeIndexRanges(status.update?.replaced ?? '');
  return (
    beginsBatch ||
    releases.some(({ instance }) => stopped.has(instance)) ||
    tasks
      .filter(hasUnwrittenFailure(stored, status))
      .some((task) => !task.terminal || task.deleting)
  );
}
