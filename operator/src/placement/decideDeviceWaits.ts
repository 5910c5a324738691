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

/** Maximum number of agents with room that are compared with the offers. */
const MAX_AGENTS = 1_000;

export interface DeviceWait extends Placement {
  /** True if the better agent is on offer, so that its room may be gone in a moment. */
  readonly isUncertain: boolean;
}

type FreeHost = Host & { readonly isOnOffer: boolean };

/**
 * Decides which placements wait, because their agent has scarce devices that the task does not use
 * while a better agent has room. Offered room counts as free, since most of it is declined.
 * Guarantees: no task waits that has a hold, or whose template prefers the agent it has.
 * Does not: check that the allocator will offer the better agent. `mayWait` ends such a wait.
 */
export function decideDeviceWaits(
  input: SpreadInput,
  placements: readonly Placement[],
): readonly DeviceWait[] {
  const scarce = input.cluster?.scarceDevices?.();
  if (scarce === undefined || scarce.size === 0) return [];
  const held = new Set(input.holds.map(holdKey));
  const open = placements.filter(
    ({ agent, task }) =>
      unusedDevices(scarce, agent, task.group) > 0 &&
      input.mayWait(task) &&
      !held.has(holdKey({ jobKey: task.group.jobKey, instance: task.instance })),
  );
  const settled = new Set(placements);
  for (const placement of open) settled.delete(placement);
  return [...Map.groupBy(open, ({ task }) => task.group.role)].flatMap(([role, own]) => {
    const simulation = new Simulation({ ...input, hosts: hostsFor(input, role, own) });
    for (const { agent, task } of settled) {
      const host = simulation.hostOn(agent);
      if (host !== undefined) simulation.place(task.group, host);
    }
    return [...Map.groupBy(own, ({ task }) => task.group)].flatMap(([group, ofGroup]) => {
      // Held capacity does not count as free, so no hold needs to be subtracted.
      const places = new JobPlaces(simulation, group, []);
      const unusedOn = (agent: string): number => unusedDevices(scarce, agent, group);
      return ofGroup.flatMap((placement) => {
        const best = places.take(placement.task);
        const isBetter = best !== undefined && unusedOn(best.agent.id) < unusedOn(placement.agent);
        return isBetter ? { ...placement, isUncertain: best.isOnOffer } : [];
      });
    });
  });
}

/** Returns the agents of the placements, and agents with fewer kinds of devices that have room. */
function hostsFor(input: SpreadInput, role: RolePath, open: readonly Placement[]): FreeHost[] {
  const scarce = input.cluster?.scarceDevices?.();
  const kindsOn = (agent: string): number => scarce?.get(agent)?.length ?? 0;
  const chosen = new Set(open.map(({ agent }) => agent));
  const maxKinds = Math.max(...Array.from(chosen, kindsOn));
  const smallest = open.map(({ task }) => task.group.resources).reduce(min);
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

/** A full cluster is searched for every offer, and few of its agents change in between. */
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
