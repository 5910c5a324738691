import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { poolOf, poolsToTry } from '../../../common/model/pools.ts';
import { poolsAmong } from '../allocator/poolRoles.ts';
import { brokenConstraint } from '../placement/constraints.ts';
import { decideStarts } from '../placement/decideStarts.ts';
import { copiesIn, fitsWhenEmpty } from '../placement/roomWhenEmpty.ts';
import type { Simulation } from '../placement/simulation.ts';
import { largestDomains, withDomain } from '../workloads/gangDomain.ts';
import { inGangPools } from '../workloads/gangPools.ts';

/** Each trial reads every agent, so only the domains with the most free resources are tried. */
const MAX_TRIED_DOMAINS = 8;

/** Confines a gang to the first pool with room for all of `pending`, or else with the most room. */
export function inBestPlace(
  simulation: Simulation,
  group: TaskGroup,
  pending: readonly PendingTask[],
): TaskGroup {
  if (!group.gang?.choosesPool) return inBestDomain(simulation, group, pending);
  const context = simulation.contextOf(group);
  const agents = simulation.hosts
    .map(({ agent }) => agent)
    .filter((agent) => fitsWhenEmpty(agent, context));
  // The place of a single task shows which of the pools of equal order the ranking prefers.
  const [first] = tryStarts(simulation, group, pending.slice(0, 1));
  const preferred = agents.filter(({ id }) => id === first).map(poolOf);
  const groups = [...preferred, ...poolsToTry(poolsAmong(agents), group.constraints)].map(
    ({ name }) => inBestDomain(simulation, withDomain(group, inGangPools([name])), pending),
  );
  return withMostStarts(simulation, groups, pending) ?? group;
}

/** Confines a group to the topology domain in which most of `pending` would start. */
function inBestDomain(
  simulation: Simulation,
  group: TaskGroup,
  pending: readonly PendingTask[],
): TaskGroup {
  const attribute = group.gang?.topologyKey;
  if (attribute === undefined) return group;
  const room = new Map<string, number>();
  for (const { agent, resources } of simulation.hosts) {
    const value = agent.attributes[attribute];
    if (
      value !== undefined &&
      brokenConstraint(group.constraints, agent.attributes, () => 0) === undefined
    )
      room.set(value, (room.get(value) ?? 0) + copiesIn(resources, group.resources));
  }
  const domains = largestDomains(attribute, room).slice(0, MAX_TRIED_DOMAINS);
  const groups = domains.map((domain) => withDomain(group, domain));
  return withMostStarts(simulation, groups, pending) ?? group;
}

function withMostStarts(
  simulation: Simulation,
  groups: readonly TaskGroup[],
  pending: readonly PendingTask[],
): TaskGroup | undefined {
  let best = { group: groups[0], starts: 0 };
  for (const group of groups) {
    const starts = tryStarts(simulation, group, pending).length;
    if (starts > best.starts) best = { group, starts };
    if (starts === pending.length) break;
  }
  return best.group;
}

function tryStarts(simulation: Simulation, group: TaskGroup, pending: readonly PendingTask[]) {
  const agents = decideStarts(
    simulation,
    pending.map((task) => ({ ...task, group })),
  );
  for (const _agent of agents) simulation.undo();
  return agents;
}
