import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import type { JobObject } from '../../../common/schema/mezzoKinds.ts';
import { attributesOf } from '../capacity/agents.ts';
import type { World } from '../runtime/world.ts';
import { isLeaving, type TaskView } from '../tasks/taskView.ts';
import { isStuckTerminating } from '../tasks/terminating.ts';
import { gatherGangPools, withGangPools } from './gangPools.ts';

interface Job extends Pick<JobObject, 'spec' | 'status'> {
  readonly tasks: readonly TaskView[];
  readonly nowMs: number;
  /** True for a job that is not stored. It leaves no trace. */
  readonly isImagined?: boolean;
}

/** Keeps the new instances of a gang in the pool and the topology domain of its tasks. */
export function besideMembers(world: World, group: TaskGroup, job: Job): TaskGroup {
  const { spec, status = {}, nowMs } = job;
  if (spec.gang === undefined) return group;
  // Pods that are stuck in Terminating never count, so that the gang can start again elsewhere.
  const tasks = job.tasks.filter(({ pod }) => !isStuckTerminating(pod, nowMs));
  const update = 'update' in status ? status.update : undefined;
  const isUpdating = update !== undefined && update.finishedAt === undefined;
  const members = { ...group, tasks, gathering: status.gathering, isUpdating };
  const pools = gatherGangPools(world, members, { remembers: !job.isImagined });
  return withDomain(
    withGangPools(world, group, pools),
    gatherDomain(world, spec.gang.topologyKey, tasks),
  );
}

/**
 * Returns the constraint that keeps new instances in the topology domain with most of the gang's
 * tasks. Leaving tasks count only if no task stays, as when an update replaces all of them.
 */
export function gatherDomain(
  world: Pick<World, 'nodes' | 'agents'>,
  attribute: string | undefined,
  tasks: readonly TaskView[],
): PlacementConstraint | undefined {
  if (attribute === undefined) return undefined;
  const live = tasks.filter((task) => !task.terminal);
  const staying = live.filter((task) => !isLeaving(task));
  const counts = new Map<string, number>();
  for (const [name, onAgent] of Map.groupBy(
    staying.length > 0 ? staying : live,
    ({ agent }) => agent,
  )) {
    const node = world.nodes.get({ name });
    const value = node && attributesOf(node, world.agents.get({ name }))[attribute];
    if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + onAgent.length);
  }
  return largestDomains(attribute, counts)[0];
}

/** Returns a constraint for each value of `attribute`, by descending count and then by value. */
export const largestDomains = (
  attribute: string,
  counts: ReadonlyMap<string, number>,
): readonly PlacementConstraint[] =>
  [...counts]
    .toSorted(([left, inLeft], [right, inRight]) => inRight - inLeft || (left < right ? -1 : 1))
    .map(([value]) => ({ attribute, operator: 'In', ofGang: true, values: [value] }));

export const withDomain = (group: TaskGroup, domain: PlacementConstraint | undefined): TaskGroup =>
  domain === undefined ? group : { ...group, constraints: [...group.constraints, domain] };
