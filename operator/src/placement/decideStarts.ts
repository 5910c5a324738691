import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { times } from '../../../common/model/resources.ts';
import { JobPlaces } from './jobPlaces.ts';
import { type QuotaUse, quotaVeto } from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/**
 * Places tasks of one group as if all free resources were offered to it. Returns the agent of each
 * task, up to the first task that does not fit.
 * Does not: consider other frameworks that may get the offers first.
 */
export function decideStarts(
  simulation: Simulation,
  pending: readonly PendingTask[],
): readonly AgentId[] {
  const group = pending[0]?.group;
  if (group === undefined) return [];
  // Held capacity does not count as free, so no hold needs to be subtracted.
  const places = new JobPlaces(simulation, group, []);
  return pending
    .slice(0, admittedCount(simulation.quota, group, pending.length))
    .flatMap((task) => places.take(task)?.agent.id ?? []);
}

/**
 * Uses binary search to find how many of `count` tasks pass the quota checks, because each check
 * scans every role.
 */
function admittedCount(quota: QuotaUse | undefined, group: TaskGroup, count: number): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const [resources, revocable] = [times(group.resources, middle), times(group.revocable, middle)];
    if (quotaVeto(quota, { ...group, resources, revocable }) === undefined) low = middle;
    else high = middle - 1;
  }
  return low;
}
