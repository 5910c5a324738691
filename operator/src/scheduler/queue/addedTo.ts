import { shortHash, stableJson } from '../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Demand } from '../workload.ts';

/**
 * Compares `demand` with the earlier list `before`, and returns the new and changed tasks. A task
 * always counts as changed if the set `resized` contains its group.
 */
export function addedTo(
  demand: readonly Demand[],
  before: readonly Demand[],
  resized: ReadonlySet<TaskGroup>,
): readonly Demand[] {
  const textOf = (entry: Demand): string =>
    `${entry.task.podName} ${entry.notBeforeMs ?? 0} ${entry.templateHash} ${needsHashOf(entry.task.group)}`;
  const known = new Set(before.map(textOf));
  return demand.filter((entry) => resized.has(entry.task.group) || !known.has(textOf(entry)));
}

const needsHashes = new WeakMap<TaskGroup, string>();

/**
 * Hashes the group's resources and tolerations. The template's hash is not enough to detect a
 * change, because admission webhooks can change both while the template stays the same.
 */
function needsHashOf(group: TaskGroup): string {
  const { resources, placement } = group;
  const hash =
    needsHashes.get(group) ?? shortHash(stableJson([resources, placement?.tolerations ?? []]));
  needsHashes.set(group, hash);
  return hash;
}
