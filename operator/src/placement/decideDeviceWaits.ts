import type { RolePath } from '../../../common/model/ids.ts';
import { fits, min, subtract, sumOf } from '../../../common/model/resources.ts';
import type { AgentFacts, AllocatorAgent } from '../allocator/types.ts';
import { holdKey } from '../capacity/hold.ts';
import { roomFor } from '../capacity/roomFor.ts';
import type { Placement } from './decideMatch.ts';
import type { SpreadInput } from './decideSpreadWaits.ts';
import type { Host } from './fitChecks.ts';
import { JobPlaces } from './jobPlaces.ts';
import { unusedDevices } from './scarceDevices.ts';
import { Simulation } from './simulation.ts';

/** Maximum number of agents that are considered as alternatives to the offered agents. */
const MAX_AGENTS = 1_000;

export interface DeviceWait extends Placement {
  /**
   * True if the task waits for an agent that is currently on offer. The framework with that offer
   * may take the room at any moment.
   */
  readonly isUncertain: boolean;
}

type FreeHost = Host & { readonly isOnOffer: boolean };

/**
 * Returns the placements that should wait for a better agent. A task can leave scarce devices, such
 * as GPUs, unused on its agent. Another agent is better if it has room and fewer such devices would
 * stay unused there. Offered room counts as free, because most offers are declined.
 * Guarantees: a task does not wait if it has a hold, or if its template prefers the offered agent.
 * Does not: check that the allocator will offer the better agent. If no such offer comes, the wait
 * ends after a maximum time (`mayWait`).
 */
export function decideDeviceWaits(
  input: SpreadInput,
  placements: readonly Placement[],
): readonly DeviceWait[] {
  const scarce = input.cluster?.scarceDevices?.();
  if (scarce === undefined || scarce.size === 0) return [];
  const held = new Set(input.holds.map(holdKey));
  const candidates = placements.filter(
    ({ agent, task }) =>
      unusedDevices(scarce, agent, task.group) > 0 &&
      input.mayWait(task) &&
      !held.has(holdKey({ jobKey: task.group.jobKey, instance: task.instance })),
  );
  const fixed = new Set(placements);
  for (const placement of candidates) fixed.delete(placement);
  return [...Map.groupBy(candidates, ({ task }) => task.group.role)].flatMap(([role, own]) => {
    const simulation = new Simulation({ ...input, hosts: hostsFor(input, role, own) });
    for (const { agent, task } of fixed) {
      const host = simulation.hostOn(agent);
      if (host !== undefined) simulation.place(task.group, host);
    }
    return [...Map.groupBy(own, ({ task }) => task.group)].flatMap(([group, ofGroup]) => {
      // Pass no holds, because held room is already subtracted from the hosts' free resources.
      const ranking = new JobPlaces(simulation, group, []);
      const unusedOn = (agent: string): number => unusedDevices(scarce, agent, group);
      return ofGroup.flatMap((placement) => {
        const best = ranking.take(placement.task);
        const isBetter = best !== undefined && unusedOn(best.agent.id) < unusedOn(placement.agent);
        return isBetter ? { ...placement, isUncertain: best.isOnOffer } : [];
      });
    });
  });
}

/**
 * Returns the agents to compare, each with its free room. These are the agents of `candidates`,
 * plus agents with fewer kinds of scarce devices. Omits agents that are too full.
 */
function hostsFor(
  input: SpreadInput,
  role: RolePath,
  candidates: readonly Placement[],
): FreeHost[] {
  const scarce = input.cluster?.scarceDevices?.();
  const kindsOn = (agent: string): number => scarce?.get(agent)?.length ?? 0;
  const chosen = new Set(candidates.map(({ agent }) => agent));
  const maxKinds = Math.max(...Array.from(chosen, kindsOn));
  const smallest = candidates.map(({ task }) => task.group.resources).reduce(min);
  const hosts: FreeHost[] = [];
  for (const facts of input.agents()) {
    const { agent } = facts;
    if (agent === undefined) continue;
    const isWanted = hosts.length < MAX_AGENTS && kindsOn(agent.id) < maxKinds;
    if (!isWanted && !chosen.has(agent.id)) continue;
    const host = freeHostOf(facts, agent, role);
    if (fits(smallest, host.resources)) hosts.push({ ...host, role });
  }
  return hosts;
}

/**
 * Caches the free room of each agent. In a full cluster, every batch of offers causes a search of
 * all agents, and few agents change between two batches.
 */
const freeHosts = new WeakMap<AgentFacts, FreeHost>();

function freeHostOf(facts: AgentFacts, agent: AllocatorAgent, role: RolePath): FreeHost {
  const known = freeHosts.get(facts);
  if (known && (known.role === role || agent.reservations.length === 0)) return known;
  const taken = facts.allocations.filter(({ kind }) => kind !== 'offer');
  const revocable = subtract(agent.revocable, sumOf(taken.map((part) => part.revocable)));
  const isOnOffer = taken.length < facts.allocations.length;
  const host = { agent, role, revocable, ...roomFor(agent, role, taken), isOnOffer };
  freeHosts.set(facts, host);
  return host;
}
