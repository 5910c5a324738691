import type { World } from '../../runtime/world.ts';
import { isLeaving, taskViewOf } from '../../tasks/taskView.ts';
import type { Workload } from '../workload.ts';
import type { Replacement } from './replacements.ts';
import type { ReplacementTable } from './replacementTable.ts';

/**
 * Lets members keep only their quota, if their gang has no tasks and looks for room as a whole.
 * A job's gang does so after an eviction. A gang of guests does so after two failures
 * on one of its agents, because its topology domain may have no other room.
 * Returns true if another replacement has changed.
 */
export function noteIdleGang(
  { pods, failuresOf }: Pick<World, 'pods' | 'failuresOf'>,
  all: ReplacementTable<Replacement>,
  replacement: Replacement,
  workload: Workload | undefined,
): boolean {
  const gang = workload?.gang;
  const { jobKey, old, isEvicted } = replacement;
  const hasCause = old.pod.guest
    ? gang?.topologyKey && (failuresOf?.(jobKey).get(old.agent) ?? 0) >= 2
    : gang && isEvicted;
  if (!hasCause) return false;
  const tasks = pods.byIndex('job', jobKey).map(taskViewOf);
  if (!tasks.every((task) => task.terminal || isLeaving(task))) return false;
  replacement.hasLeftRoom = true;
  const others = old.pod.guest ? all.ofJob(jobKey).filter((each) => !each.hasLeftRoom) : [];
  for (const other of others) other.hasLeftRoom = true;
  return others.length > 0;
}
