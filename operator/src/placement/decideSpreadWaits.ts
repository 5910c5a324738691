import { JOBS_FRAMEWORK, type RolePath } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import type { AgentFacts, Allocation } from '../allocator/types.ts';
import { holdKey } from '../capacity/hold.ts';
import { roomFor } from '../capacity/roomFor.ts';
import { hostOf, type MatchInput, type Placement } from './decideMatch.ts';
import type { Host } from './fitChecks.ts';
import { JobPlaces, ZONE } from './jobPlaces.ts';
import { Simulation } from './simulation.ts';

/**
 * A job with more instances than this never waits for an agent that would spread it better. Waiting
 * takes one allocation cycle per agent, which is too slow for a large job.
 */
const MAX_INSTANCES = 20;
/**
 * Maximum number of agents that are considered as alternatives to the offered agents. It bounds the
 * cost in a large cluster.
 */
const MAX_AGENTS = 200;

export interface SpreadInput extends MatchInput {
  /** Returns all agents of the cluster, including those that are not on offer. */
  readonly agents: () => Iterable<AgentFacts>;
  /** True while an allocation cycle is running, and may have more offers to send. */
  readonly isOffering: boolean;
  /** Returns false for a task that has already waited for the maximum time. */
  readonly mayWait: (task: PendingTask) => boolean;
}

/**
 * Returns the placements that should wait, because an agent that was not offered would spread their
 * job better. Offers show only a part of the free room, for three reasons: the role's limit caps
 * the offers, other roles get some of the agents, and a cycle sends its offers in batches.
 * Guarantees: a task with a hold never waits. No task waits for room that is offered to another
 * framework, or to a competing role.
 * Does not: check that the allocator will offer the better agent. If no such offer comes, the wait
 * ends after a maximum time (`mayWait`).
 */
export function decideSpreadWaits(
  input: SpreadInput,
  placements: readonly Placement[],
): readonly Placement[] {
  const { offers, pending, holds } = input;
  const doRolesCompete =
    placements.length < pending.length &&
    pending.some(({ group }) => group.role !== pending[0]?.group.role);
  if (doRolesCompete && input.isOffering) return [];
  const candidates = new Set(crowdedPlacements(input, placements));
  if (candidates.size === 0) return [];
  const roles = new Set([...candidates].map(({ task }) => task.group.role));
  const unoffered = [...roles].flatMap((role) => unofferedHosts(input, role, doRolesCompete));
  const simulation = new Simulation<Host>({
    ...input,
    hosts: [...offers.map(hostOf), ...unoffered],
  });
  const offered = new Map(offers.map(({ id }, at) => [id, simulation.hosts[at] as Host]));
  for (const placement of placements)
    if (!candidates.has(placement))
      simulation.place(placement.task.group, offered.get(placement.offer) as Host);
  let ranking: JobPlaces<Host> | undefined;
  return [...candidates].filter(({ task }) => {
    if (ranking?.group !== task.group) ranking = new JobPlaces(simulation, task.group, holds);
    return ranking.take(task)?.isUnoffered === true;
  });
}

/**
 * Returns the placements that may wait for a better agent. A placement qualifies if its job is
 * small and would have two instances on the same agent or in the same zone.
 */
function crowdedPlacements(input: SpreadInput, placements: readonly Placement[]): Placement[] {
  const held = new Set(input.holds.map(holdKey));
  const mayWait = ({ task }: Placement): boolean =>
    input.mayWait(task) &&
    !held.has(holdKey({ jobKey: task.group.jobKey, instance: task.instance }));
  const spreading = placements.filter(({ task }) => task.group.spread === true);
  if (spreading.length === 0) return [];
  const pending = Map.groupBy(input.pending, ({ group }) => group.jobUid);
  return [...Map.groupBy(spreading, ({ task }) => task.group.jobUid)].flatMap(([jobUid, own]) => {
    const live = input.agentsOfJob(jobUid);
    if (live.length + (pending.get(jobUid)?.length ?? 0) > MAX_INSTANCES) return [];
    const agents = [...live, ...own.map(({ agent }) => agent)];
    const domains = new Set(agents.map((agent) => input.attributesOf(agent)[ZONE] ?? agent));
    return domains.size < agents.length ? own.filter(mayWait) : [];
  });
}

/**
 * Returns one `Host` per agent, with the room that could still be offered to `role`. This excludes
 * the room in open offers to `role` or to its competitors.
 */
function unofferedHosts(
  input: SpreadInput,
  role: RolePath,
  doRolesCompete: boolean,
): readonly Host[] {
  // The job scheduler may have open offers for other roles. If no roles compete, the room in those
  // offers counts as free, because the scheduler is about to decline them.
  const isTaken = (allocation: Allocation): boolean =>
    doRolesCompete ||
    allocation.kind !== 'offer' ||
    allocation.framework !== JOBS_FRAMEWORK ||
    allocation.role === role;
  const hosts: Host[] = [];
  for (const { agent, allocations } of input.agents()) {
    if (hosts.length === MAX_AGENTS) break;
    if (agent === undefined) continue;
    const taken = allocations.filter(isTaken);
    const revocable = subtract(agent.revocable, sumOf(taken.map((part) => part.revocable)));
    hosts.push({ agent, role, revocable, ...roomFor(agent, role, taken), isUnoffered: true });
  }
  return hosts;
}
