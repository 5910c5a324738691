/** Rules for a status that is written late. Meanwhile the Pods record starts, stops and failures. */
import {
  decodeIndexRanges,
  encodeIndexRanges,
  IndexRanges,
} from '../../../../common/model/indexRanges.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { showsPassedRoom } from '../../scheduler/queue/retryWaits.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { isReplaced } from '../../tasks/successor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { newestTasks } from './decideSlotPlan.ts';
import type { JobFacts, JobPlan, JobStatus } from './types.ts';

/**
 * Adds the upcoming stops to `status.update.replaced`, so that they need no write of their own.
 * Readers of that field ignore the instances in it that still run.
 */
export function withUpcomingStops<Status extends JobStatus>({
  status,
  upcoming = [],
}: JobPlan<Status>): Status {
  if (status.update === undefined || upcoming.length === 0) return status;
  const replaced = new IndexRanges(status.update.replaced ?? '', encodeIndexRanges(upcoming)).text;
  return { ...status, update: { ...status.update, replaced } };
}

/**
 * Returns the job's status, with `update.replaced` reduced to the instances that are stopped and
 * have no successor. With `waitForBatch`, the rest of their batch stays too.
 */
export function withStoppedInstances(job: JobObject, tasks: readonly TaskView[]): JobStatus {
  const { spec, metadata } = job;
  const status: JobStatus = job.status ?? {};
  if (status.update === undefined || status.update.finishedAt !== undefined) return status;
  const { replaced = '', ...update } = status.update;
  const stopped = new Set(decodeIndexRanges(replaced));
  const wanted = decodeIndexRanges(status.numbers ?? '');
  const recorded = decodeIndexRanges([update.waiting, update.behind].join());
  const isBatch =
    'update' in spec &&
    spec.update?.waitForBatch &&
    status.observedGeneration === metadata.generation;
  for (const [instance, { pod, templateHash }] of newestTasks(tasks)) {
    if (recorded.has(instance) || !wanted.has(instance)) continue;
    if (isReplaced(pod)) stopped.add(instance);
    else if (!isBatch || templateHash === status.templateHash) stopped.delete(instance);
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

/** True if the Pod of a job's only instance is newer than the stored wait, which has then ended. */
export const hasOutlivedWait = (
  { counts, pending }: JobStatus,
  tasks: readonly TaskView[],
): boolean =>
  counts?.desired === 1 &&
  tasks.some(({ createdAtMs }) => createdAtMs > (timeOf(pending?.since) ?? Infinity));

/** True if a new leader could read from the job's Pods when it started, and that its wait has ended. */
export const isStartShownByPods = (
  stored: JobStatus,
  { status, releases }: JobPlan<JobStatus>,
  { isAlone, tasks }: JobFacts<unknown, unknown>,
): boolean =>
  isAlone === true &&
  releases.length === 0 &&
  ([undefined, status.pending?.since].includes(stored.pending?.since) ||
    hasOutlivedWait(stored, tasks));

/**
 * True if the stored status lacks a stop that begins now, a failure that its Pod may lose, or the
 * state of a retry's wait.
 */
export function isRecordAtRisk(
  stored: JobStatus,
  { status, kills }: JobPlan<JobStatus>,
  { tasks, defersRestarts }: JobFacts<unknown, unknown>,
): boolean {
  const recorded = new IndexRanges(stored.update?.replaced ?? '');
  const restarts = defersRestarts ? [] : kills.filter(({ intent }) => intent === 'restart');
  return (
    showsPassedRoom({ object: { status } }) !== showsPassedRoom({ object: { status: stored } }) ||
    restarts.some(({ task }) => !recorded.has(task.instance)) ||
    tasks
      .filter(hasUnwrittenFailure(stored, status))
      .some((task) => !task.terminal || task.deleting)
  );
}
