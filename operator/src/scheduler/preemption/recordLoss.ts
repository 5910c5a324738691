import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { type JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { findJob, type Preempted, withPreempted } from './records.ts';

export interface Loss {
  readonly task: TaskView;
  readonly record: Omit<Preempted, 'pod'>;
  /** The event on the job that loses the task. */
  readonly event: { readonly reason: string; readonly why: string };
}

/**
 * Records on a task's job, before the eviction, why the task is evicted and which job or Pod
 * benefits.
 */
export async function recordLoss(
  tools: { readonly world: World; readonly kube: KubeApi; readonly recorder: Recorder },
  { task, record, event }: Loss,
): Promise<void> {
  const found = task.jobKey === undefined ? undefined : findJob(tools.world, task.jobKey);
  const isRecorded = found?.job.status?.preempted?.some(
    ({ id, pod }) => id === record.id && pod === task.key,
  );
  if (found === undefined || isRecorded === true) return;
  const preempted = withPreempted(found.job.status?.preempted, { ...record, pod: task.key });
  await writeStatus<JobObject>(tools.kube, found.ref, found.job, {
    ...found.job.status,
    preempted,
  });
  const note = `instance ${task.instance} on ${task.agent} was ${event.why}`;
  tools.recorder.event(found.job, 'Warning', event.reason, note);
}
