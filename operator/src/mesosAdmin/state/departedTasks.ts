import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { executorViewOf } from '../../mesos/frameworks/executor/executorRecord.ts';
import { updatesOf } from '../../mesos/frameworks/status/podUpdates.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import { NOTHING_SENT, viewedTasks } from './gatherTasks.ts';
import { BUCKETS, type ViewedTask } from './types.ts';

/**
 * Returns the tasks that a Pod change removes from the cluster view, each in its final state.
 * Without this, a task's end could be missed: if the end is acknowledged quickly, the task can
 * disappear between two snapshots.
 */
export function departedTasks(event: CacheEvent<Pod>): readonly ViewedTask[] {
  switch (event.kind) {
    case 'added':
      return [];
    case 'deleted':
      return endedTasks(event.object);
    case 'modified': {
      // The tasks of a custom executor are stored in its Pod's annotations.
      if (executorViewOf(event.previous) === undefined) return [];
      const left = new Set<string>(executorViewOf(event.object)?.tasks.keys() ?? []);
      return endedTasks(event.previous).filter((task) => !left.has(task.id));
    }
  }
}

function endedTasks(pod: Pod): readonly ViewedTask[] {
  return viewedTasks(pod, NOTHING_SENT).map((task) =>
    BUCKETS[task.state] === 'completed' ? task : { ...task, ...lastStateOf(pod, task) },
  );
}

/** The final state of a task whose Pod was removed before the task ended. */
function lastStateOf(pod: Pod, { container }: ViewedTask): Pick<ViewedTask, 'state' | 'message'> {
  if (executorViewOf(pod) !== undefined) return { state: 'TASK_GONE', message: '' };
  const end = updatesOf(pod, true, container).find((update) => update.step === 'ended');
  return { state: end?.state ?? 'TASK_GONE', message: end?.message ?? '' };
}
