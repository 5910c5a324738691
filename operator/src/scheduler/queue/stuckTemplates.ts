import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';
import { revisionOf } from '../holds/storedReplacements.ts';
import type { Demand, Workload } from '../workload.ts';

const MAX_WORKLOADS = 1_000;

/**
 * Remembers the Pod templates that are *stuck*: reclaim has evicted one of their Pods before it
 * became ready. The next Pod would probably end in the same way, so `ServedFirst` no longer prefers
 * such a rollout.
 */
export class StuckTemplates {
  readonly #pods: World['pods'];
  /** The last Pod of each workload that was stopped while it was not ready. */
  readonly #stopped = new BoundedMap<string, { pod: string; template: string }>(MAX_WORKLOADS);

  constructor({ pods }: World) {
    this.#pods = pods;
    pods.track((before, after) => {
      const isDeleted = after === undefined || after.metadata.deletionTimestamp;
      const task = before && isDeleted ? liveTaskOf(before) : undefined;
      if (!task || !task.jobKey || task.deleting || task.readySinceMs !== undefined) return;
      // A guest names its template in a revision label. Mezzo's own jobs have a template hash.
      const template = revisionOf(task.pod) ?? task.templateHash;
      this.#stopped.set(task.jobKey, { pod: task.key, template });
    });
  }

  /** Whether the pending task has the stuck template of its workload. */
  has({ key, records }: Workload, { task, templateHash }: Demand): boolean {
    const stopped = this.#stopped.get(key);
    const eviction = records.preempted.findLast(({ pod }) => pod === stopped?.pod);
    if (!eviction?.rule.startsWith('Reclaim')) return false;
    const pod = this.#pods.get({ namespace: parseJobKey(key).namespace, name: task.podName });
    const template = (pod && revisionOf(pod)) ?? templateHash;
    return template === stopped?.template;
  }
}
