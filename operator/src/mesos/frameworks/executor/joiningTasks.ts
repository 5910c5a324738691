import type { TaskId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { entryOf } from '../../../../../common/model/memo.ts';
import { min, type Resources, subtract } from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../../../common/schema/quantity.ts';
import { taskViewOf } from '../../../tasks/taskView.ts';
import { missingAmounts } from './executorAmounts.ts';
import type { ExecutorEntry } from './executorEntry.ts';
import { hasTaskEnded } from './executorRecord.ts';

interface Join {
  readonly task: TaskId;
  /** The assumed Pod, with all resources of the task. */
  readonly placed: Pod;
  readonly assume: (rest: Pod) => void;
}

/**
 * Moves the resources of joining tasks from their assumed Pods to the executor's Pod.
 * Guarantees: the ledger counts them once, whether the watch or the response shows a write first.
 * Counted twice, they would overdraw the agent, and its offers would be rescinded.
 */
export class JoiningTasks {
  readonly #joins = new Map<ExecutorEntry, Set<Join>>();

  /** Follows a task while `write` records it and resizes the Pod. */
  async during<T>(entry: ExecutorEntry, join: Join, write: () => Promise<T>): Promise<T> {
    const joins = entryOf(this.#joins, entry, () => new Set<Join>()).add(join);
    try {
      return await write();
    } finally {
      joins.delete(join);
      if (joins.size === 0) this.#joins.delete(entry);
    }
  }

  /** Reduces the assumed Pods of recorded tasks to the amounts that the cached Pod still lacks. */
  observe(entry: ExecutorEntry): void {
    const joins = this.#joins.get(entry);
    if (joins === undefined) return;
    const counted = taskViewOf(entry.pod);
    let missing = missingAmounts(entry.pod, entry.view);
    // Reservations are charged at most a Pod's resources.
    let missingReserved = subtract(counted.reserved, counted.resources);
    for (const { task, placed, assume } of joins) {
      const stored = entry.view.tasks.get(task);
      // An ended task is an earlier one with the same id.
      if (stored === undefined || hasTaskEnded(stored)) continue;
      const resources = min(taskViewOf(placed).resources, missing);
      const reserved = min(resources, missingReserved);
      missing = subtract(missing, resources);
      missingReserved = subtract(missingReserved, reserved);
      assume(withAmounts(placed, resources, reserved));
    }
  }
}

function withAmounts(pod: Pod, resources: Resources, reserved: Resources): Pod {
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION.resources]: JSON.stringify(formatResources(resources)),
    [ANNOTATION.reserved]: JSON.stringify(formatResources(reserved)),
  };
  const containers = pod.spec.containers.map((container) => ({ ...container, resources: {} }));
  return { ...pod, metadata: { ...pod.metadata, annotations }, spec: { ...pod.spec, containers } };
}
