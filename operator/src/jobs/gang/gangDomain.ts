import type { PlacementConstraint, TaskGroup } from '../../../../common/model/job.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { attributesOf } from '../../capacity/agents.ts';
import type { World } from '../../runtime/world.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { isStuckTerminating } from '../../tasks/terminating.ts';

/**
 * Returns the constraint that keeps new instances in the topology domain with most of the gang's
 * tasks. Leaving tasks count only if no task stays, as when an update replaces all of them.
 * Pods that are stuck in Terminating never count, so that the gang can start again elsewhere.
 */
export function gatherDomain(
  world: Pick<World, 'nodes' | 'agents'>,
  { gang }: JobObject['spec'],
  tasks: readonly TaskView[],
  nowMs: number,
): PlacementConstraint | undefined {
  const attribute = gang?.topologyKey;
  if (attribute === undefined) return undefined;
  const live = tasks.filter((task) => !task.terminal && !isStuckTerminating(task.pod, nowMs));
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
