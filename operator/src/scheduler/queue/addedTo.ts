import { shortHash, stableJson } from '../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Demand } from '../workload.ts';

/** Tasks that are new or changed since `before`. The tasks of `resized` groups count as changed. */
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

/** Returns a hash of the needs that a later dry run of the same template can change. */
function needsHashOf(group: TaskGroup): string {
  const { resources, placement } = group;
  const hash =
    needsHashes.get(group) ?? shortHash(stableJson([resources, placement?.tolerations ?? []]));
  needsHashes.set(group, hash);
  return hash;
}
