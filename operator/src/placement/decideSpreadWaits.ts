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

/** A larger job never waits, because waiting takes one allocation cycle per agent. */
const MAX_INSTANCES = 20;
/** Only so many agents are compared with the offers, so that a large cluster costs no more. */
const MAX_AGENTS = 200;

export interface SpreadInput extends MatchInput {
  /** The agents of the cluster, offered or not. */
  readonly agents: () => Iterable<AgentFacts>;
  /** True while the cycle may have planned offers that it has not sent yet. */
  readonly isOffering: boolean;
  /** False for a task that has waited long enough. */
  readonly mayWait: (task: PendingTask) => boolean;
}

/**
 * Decides which placements wait for the offer of an agent that spreads their job better. Offers
 * show only a part of the free room: a limit caps them, roles share the agents, and a cycle sends
 * them in batches.
 * Guarantees: no task waits that has a hold, or for room that is offered to a rival.
 * Does not: check that the allocator will offer the better agent. `mayWait` ends such a wait.
 */
export function decideSpreadWaits(
  input: SpreadInput,
  placements: readonly Placement[],
): readonly Placement[] {
  const { offers, pending, holds } = input;
  const hasRivals =
    placements.length < pending.length &&
    pending.some(({ group }) => group.role !== pending[0]?.group.role);
  if (hasRivals && input.isOffering) return [];
  const open = new Set(crowdedPlacements(input, placements));
  if (open.size === 0) return [];
  const roles = new Set([...open].map(({ task }) => task.group.role));
  const unoffered = [...roles].flatMap((role) => unofferedHosts(input, role, hasRivals));
  const simulation = new Simulation<Host>({
    ...input,
    hosts: [...offers.map(hostOf), ...unoffered],
  });
  const offered = new Map(offers.map(({ id }, at) => [id, simulation.hosts[at] as Host]));
  for (const placement of placements)
    if (!open.has(placement))
      simulation.place(placement.task.group, offered.get(placement.offer) as Host);
  let places: JobPlaces<Host> | undefined;
  return [...open].filter(({ task }) => {
    if (places?.group !== task.group) places = new JobPlaces(simulation, task.group, holds);
    return places.take(task)?.isUnoffered === true;
  });
}

/** Returns the placements that may wait, of small jobs whose instances share an agent or a zone. */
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

/** Returns the free room that the role was not offered, and that no rival was offered either. */
function unofferedHosts(input: SpreadInput, role: RolePath, hasRivals: boolean): readonly Host[] {
  // Without rivals, the job scheduler is about to decline the rest of its other roles' offers.
  const isTaken = (allocation: Allocation): boolean =>
    hasRivals ||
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
