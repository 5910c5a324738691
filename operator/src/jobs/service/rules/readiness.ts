import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { lastCrashOf } from '../../../tasks/crashes.ts';
import { wasReady } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';

/** The observed readiness of a task. A run ends when a container exits. */
export interface Readiness {
  /** Since when the task has been ready, or not ready. */
  readonly sinceMs: number;
  /** True if the current run has been ready for the whole watch. */
  readonly hasPassed: boolean;
  /** How often the task ended, crashed or lost its readiness before it had passed. */
  readonly lapses: number;
}

export interface Observation extends Readiness {
  readonly isReady: boolean;
  readonly runs: number;
  /** False if the run may have passed before this process first saw it. */
  readonly isWatched: boolean;
  /** True from a loss of readiness until the next readiness or exit, which is the same lapse. */
  readonly isLapsing: boolean;
}

interface Moment {
  readonly nowMs: number;
  readonly watchMs: number;
  /** True if this process observed the job's tasks before. */
  readonly isJobKnown: boolean;
}

/** Returns what is known of a task after one more look at it. */
export function observe(
  before: Observation | undefined,
  task: TaskView,
  { nowMs, watchMs, isJobKnown }: Moment,
): Observation {
  const isReady = task.readySinceMs !== undefined;
  const runs = endedRuns(task, before);
  const fresh = { isReady, runs, sinceMs: nowMs, hasPassed: false, isLapsing: false };
  if (before === undefined) {
    const isWatched = isJobKnown || !(isReady || wasReady(task.pod));
    return { ...fresh, hasPassed: isReady && watchMs === 0, lapses: 0, isWatched };
  }
  const hasPassed = before.hasPassed || (before.isReady && nowMs - before.sinceMs >= watchMs);
  const lapse = before.isWatched && !hasPassed && !before.isLapsing ? 1 : 0;
  if (runs > before.runs) return { ...fresh, lapses: before.lapses + lapse, isWatched: true };
  if (isReady === before.isReady) return { ...before, hasPassed };
  const isLapsing = !isReady && isUnreadyByItself(task);
  return {
    ...fresh,
    hasPassed: hasPassed || (isReady && watchMs === 0),
    isLapsing,
    lapses: before.lapses + (isLapsing ? lapse : 0),
    isWatched: true,
  };
}

/** True if the task's program ended on its own. */
export const hasExited = ({ state: { state } }: TaskView): boolean =>
  state === 'FAILED' || state === 'FINISHED';

/** True if the task or the one before it in its slot ended soon after its start. */
export const hasFailedBefore = (task: TaskView): boolean =>
  task.flaps > 0 || lastCrashOf(task.pod) !== undefined;

function endedRuns(task: TaskView, before: Observation | undefined): number {
  const known = before?.runs ?? 0;
  if (hasExited(task)) return Number.MAX_SAFE_INTEGER;
  return task.deleting ? known : Math.max(lastCrashOf(task.pod)?.count ?? 0, known);
}

/** A revocable task also fails its checks while the CPU that it borrows is taken back. */
const isUnreadyByItself = (task: TaskView): boolean =>
  task.state.state === 'STARTING' && task.tier !== 'revocable' && !awaitsKubelet(task);

/**
 * True if the task is not ready only because its kubelet has not reported. That is so on a dead
 * node, whose Pods Kubernetes marks as not ready. It is also so on a healthy node, for a moment
 * after a readiness gate has opened, so it is no evidence against the node.
 */
export function awaitsKubelet({ pod, state: { state } }: TaskView): boolean {
  if (state === 'PARTITIONED') return true;
  const containers = pod.status?.containerStatuses ?? [];
  const gates = (pod.spec.readinessGates ?? []).map(({ conditionType }) => conditionType);
  return (
    state === 'STARTING' &&
    containers.length > 0 &&
    containers.every(({ ready }) => ready === true) &&
    conditionOf(pod, 'ContainersReady') !== 'False' &&
    gates.every((gate) => conditionOf(pod, gate) === 'True')
  );
}

const conditionOf = ({ status }: Pod, type: string): string | undefined =>
  status?.conditions?.find((condition) => condition.type === type)?.status;
