import type { PendingSlot, TaskGroup } from '../../../../common/model/job.ts';
import { wasNotBound } from '../../tasks/agentOfPod.ts';
import { graceSecondsOf } from '../../tasks/buildTaskPod.ts';
import { clockOffsetMs } from '../../tasks/podTimes.ts';
import { isLingering } from '../../tasks/program.ts';
import { isReplaced } from '../../tasks/successor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { otherFinalizersOf } from '../../tasks/terminating.ts';
import type { SlotPod } from './rules/slots.ts';
import type { DemandSlot, JobTemplate } from './types.ts';

/**
 * `<job>-<hash of the job's uid>-<instance>-<generation>`: the same decision always gives the same
 * name.
 */
export function podNameOf(
  jobName: string,
  uidHash: string,
  slot: { instance: number; generation: number },
): string {
  return `${jobName}-${uidHash}-${slot.instance}-${slot.generation}`;
}

/** Time beyond the grace period for a kubelet to begin a stop and to report it. */
const STOP_REPORT_MS = 5_000;

export function slotPodOf(view: TaskView, uidHash: string): SlotPod {
  return {
    name: view.pod.metadata.name,
    uid: view.pod.metadata.uid ?? '',
    jobUidHash: uidHash,
    instance: view.instance,
    generation: view.generation,
    templateHash: view.templateHash,
    state: view.state.state,
    deleting: view.deleting,
    hasOtherFinalizer: otherFinalizersOf(view.pod).length > 0,
    createdAtMs: view.createdAtMs,
    flaps: view.flaps,
    failures: view.failures,
    mayStillRun:
      view.state.state === 'LOST' &&
      view.pod.status?.phase !== 'Failed' &&
      view.pod.status?.phase !== 'Succeeded',
    ...(view.terminalAtMs !== undefined && isLingering(view.pod)
      ? { lingersUntilMs: view.terminalAtMs + graceSecondsOf(view.pod) * 1000 + STOP_REPORT_MS }
      : {}),
    ...(wasNotBound(view.pod) ? { notBound: true } : {}),
    ...(isReplaced(view.pod) ? { isReplaced: true } : {}),
    ...(view.startedAtMs === undefined ? {} : { startedAtMs: view.startedAtMs }),
    ...(view.terminalAtMs === undefined ? {} : { terminalAtMs: view.terminalAtMs }),
    ...(view.terminal && clockOffsetMs(view) > 0 ? { clockAheadMs: clockOffsetMs(view) } : {}),
  };
}

export function demandOf(
  slot: PendingSlot,
  job: {
    readonly name: string;
    readonly uidHash: string;
    readonly group: TaskGroup;
    readonly sinceMs: number;
  },
  former?: JobTemplate,
): DemandSlot {
  return {
    ...(former === undefined ? {} : { former }),
    task: {
      group: former?.group ?? job.group,
      instance: slot.instance,
      generation: slot.generation,
      podName: podNameOf(job.name, job.uidHash, slot),
      sinceMs: job.sinceMs,
    },
    flaps: slot.flaps,
    failures: slot.failures,
    notBeforeMs: slot.notBeforeMs,
  };
}

/** The newest task of each instance. */
export function newestTasks(tasks: readonly TaskView[]): ReadonlyMap<number, TaskView> {
  const newest = new Map<number, TaskView>();
  for (const task of tasks) {
    const known = newest.get(task.instance);
    if (known === undefined || task.generation > known.generation) newest.set(task.instance, task);
  }
  return newest;
}
