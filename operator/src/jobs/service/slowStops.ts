import { ANNOTATION } from '../../../../common/model/labels.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { wasReady } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ServiceJobFacts } from './types.ts';

/** A task that was never ready usually stops within this time. */
const STOP_WAIT_MS = 5_000;

interface SlowStop {
  readonly task: TaskView;
  /** When the task is replaced by an instance with a different number. */
  readonly dueMs: number;
}

/**
 * Returns the tasks that were never ready and are being stopped. Stopping may take long: a kubelet
 * that is pulling an image stops the Pod only after the pull has failed. Source: Kubernetes
 * `Kubelet.SyncPod`, which cannot be cancelled.
 */
function slowStopsOf({ spec, tasks, exclusiveClaim }: ServiceJobFacts): SlowStop[] {
  if (spec.strictNumbers === true || exclusiveClaim !== undefined) return [];
  return tasks.flatMap((task) => {
    if (!task.deleting || task.terminal || hasWorked(task)) return [];
    const killedAtMs = parseTime(task.pod.metadata.annotations?.[ANNOTATION.killedAt] ?? '');
    return Number.isNaN(killedAtMs) ? [] : [{ task, dueMs: killedAtMs + STOP_WAIT_MS }];
  });
}

const hasWorked = ({ pod, readySinceMs }: TaskView): boolean =>
  readySinceMs !== undefined || wasReady(pod);

/**
 * Instance numbers that are abandoned and replaced by other numbers, because their tasks stop too
 * slowly.
 */
export const givenUp = (facts: ServiceJobFacts): ReadonlySet<number> =>
  new Set(
    slowStopsOf(facts)
      .filter(({ dueMs }) => dueMs <= facts.nowMs)
      .map(({ task }) => task.instance),
  );

/** When the next slowly stopping instance is abandoned. */
export const nextGivenUpMs = (facts: ServiceJobFacts): number | undefined =>
  slowStopsOf(facts)
    .map(({ dueMs }) => dueMs)
    .filter((dueMs) => dueMs > facts.nowMs)
    .toSorted((left, right) => left - right)[0];
