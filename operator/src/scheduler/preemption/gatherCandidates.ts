import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { CapacityHold } from '../../capacity/capacityHold.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { byUrgency } from '../../placement/decideMatch.ts';
import type { World } from '../../runtime/world.ts';
import { preemptsFromMs } from '../mayPreempt.ts';
import type { Workloads } from '../workload.ts';
import { openPreemptions } from './records.ts';

/** Maximum number of open preemptions per workload. */
const MAX_OPEN = 5;

interface CandidateSources {
  readonly world: World;
  readonly workloads: Workloads;
  readonly clock: Clock;
  readonly delayMs: number;
}

/** Returns the tasks of one group that are waiting and may preempt now, most urgent first. */
export function gatherCandidates(
  { world, workloads, clock, delayMs }: CandidateSources,
  group: TaskGroup,
  {
    tasks,
    held,
  }: { readonly tasks: readonly PendingTask[]; readonly held: readonly CapacityHold[] },
): readonly PendingTask[] {
  const open = openPreemptions(workloads, group.jobKey);
  if (group.tier === 'revocable' || open.length >= MAX_OPEN) return [];
  const holds = held.filter((hold) => hold.jobKey === group.jobKey);
  const underWay = new Set([...open, ...holds].map(({ instance }) => instance));
  const role = roleTableOf(world.roles.list(), world.quotas.list()).roleOf.get(group.role);
  const nowMs = clock.nowMs();
  return tasks
    .filter((task) => {
      const fromMs = preemptsFromMs(role, task.sinceMs, delayMs);
      return !underWay.has(task.instance) && fromMs !== undefined && nowMs >= fromMs;
    })
    .toSorted(byUrgency);
}
