import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { NodeRequirement } from '../../../../common/model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import { add, fits, max, type Resources, subtract } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { type AgentHost, checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { HOSTNAME_LABEL, labelFor } from '../../placement/nodeTerms.ts';
import { GUARANTEE_CHECKS, quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import type { Simulation } from '../../placement/simulation.ts';
import type { NodeDemand } from './decideNodeDemand.ts';

/** Maximum number of `NodeDemand`s whose placement is simulated in one pass. */
const MAX_SIMULATIONS = 32;
/** The reasons for which Mezzo places no tasks on a node that Kubernetes considers schedulable. */
const CLOSED_BY_MEZZO: ReadonlySet<string | undefined> = new Set(['AgentFrozen', 'InMaintenance']);
/** The checks that an autoscaler makes too. It cannot see what Mezzo has paused or closed. */
const AUTOSCALER_CHECKS = checksReading('agent', 'podCount', 'otherPods').filter(
  ({ name }) => name !== 'DevicesPaused',
);
const CHECKS_ON_CLOSED_NODE = AUTOSCALER_CHECKS.filter(({ name }) => name !== 'AgentSchedulable');

export interface HeldRoomInput {
  /** The free resources of each agent as an autoscaler sees them: held room counts as free. */
  readonly free: ReadonlyMap<AgentId, Resources>;
  readonly agents: readonly AllocatorAgent[];
  /** True if no open agent could take the task even when empty. */
  readonly hasNoAgent: (group: TaskGroup) => boolean;
  readonly simulate: (group: TaskGroup) => Simulation;
  readonly maxPods: number;
}

/**
 * Adds placeholders that fill the room which only looks free to an autoscaler. Mezzo may keep room
 * for a guarantee, a reservation, maintenance or a pause of devices. The autoscaler would expect the
 * waiting tasks to fit there, and would add no node.
 *
 * Example: one task of 1 CPU waits, and the only 3 free CPUs are reserved for another role. The
 * demand grows to 4 placeholders, so that one of them needs a new node.
 */
export function decideHeldRoom(
  demands: readonly NodeDemand[],
  input: HeldRoomInput,
): readonly NodeDemand[] {
  const free = new Map(input.free);
  // An autoscaler also sees paused devices as free.
  for (const { id, paused } of input.agents)
    if (paused) free.set(id, add(free.get(id) ?? {}, paused));
  let podsLeft = demands.reduce((left, { count }) => left - count, input.maxPods);
  let simulations = 0;
  const mostFreeOnAnyAgent = [...free.values()].reduce(
    (most, room) => (fits(room, most) ? most : max(most, room)),
    {},
  );
  const hasClosed = input.agents.some(
    (agent) => CLOSED_BY_MEZZO.has(agent.unschedulableReason) || agent.deviceFaults,
  );
  // A task that no agent can take fills no room, but `crowdedDomains` may apply to it.
  const needsNoSimulation = (group: TaskGroup): boolean =>
    !hasClosed && spreadRulesOf(group).length === 0 && input.hasNoAgent(group);
  return demands.map((demand) => {
    const hasRoom = (room: Resources) => fits(demand.group.resources, room);
    if (simulations >= MAX_SIMULATIONS || !hasRoom(mostFreeOnAnyAgent)) return demand;
    if (needsNoSimulation(demand.group) || ![...free.values()].some(hasRoom)) return demand;
    simulations += 1;
    const simulation = input.simulate(demand.group);
    const extra = fillFreeRoom(simulation, demand, { free, podsLeft });
    if (extra === undefined) return demand;
    podsLeft -= extra;
    return {
      ...demand,
      count: demand.count + extra,
      excluded: crowdedDomains(simulation, demand.group),
    };
  });
}

/**
 * Counts the extra placeholders that a demand needs:
 * 1. Place the demand's tasks in the room that they may use. If all fit, return undefined.
 * 2. Place at most `podsLeft` extra tasks in the room that only looks free.
 * 3. Undo both in the simulation. The map `free` stays reduced, for the next demands.
 */
function fillFreeRoom(
  simulation: Simulation,
  { group, count }: NodeDemand,
  { free, podsLeft }: { readonly free: Map<AgentId, Resources>; readonly podsLeft: number },
): number | undefined {
  const context = simulation.contextOf(group);
  const fill = (limit: number, accepts: (host: AgentHost) => boolean): number => {
    let placed = 0;
    for (const host of simulation.hosts) {
      const room = () => free.get(host.agent.id) ?? {};
      for (; placed < limit && fits(group.resources, room()) && accepts(host); placed += 1) {
        simulation.place(group, host);
        free.set(host.agent.id, subtract(room(), group.resources));
      }
    }
    return placed;
  };
  const isUsable = (host: AgentHost): boolean =>
    !failedCheck(host, context) &&
    !quotaVeto(simulation.quota, requestOn(host, group), GUARANTEE_CHECKS);
  const onlyLooksFree = (host: AgentHost): boolean => {
    const isClosed = CLOSED_BY_MEZZO.has(host.agent.unschedulableReason);
    const checks = isClosed ? CHECKS_ON_CLOSED_NODE : AUTOSCALER_CHECKS;
    return !isUsable(host) && !failedCheck(host, context, checks);
  };
  const usable = fill(count, isUsable);
  if (usable === count) return undefined;
  const extra = fill(podsLeft, onlyLooksFree);
  for (let step = 0; step < usable + extra; step += 1) simulation.undo();
  return extra;
}

/**
 * Returns node requirements that keep placeholders out of crowded topology domains, such as zones.
 * A domain is crowded if it has room but already runs too many tasks of the group. A topology
 * spread constraint cannot replace these requirements: it would count only the Pods in the
 * placeholders' namespace, and the running tasks are in another namespace.
 */
function crowdedDomains(simulation: Simulation, group: TaskGroup): readonly NodeRequirement[] {
  const context = simulation.contextOf(group);
  return spreadRulesOf(group).flatMap(({ key, code }) => {
    const values = simulation.hosts
      .filter((host) => {
        if (!fits(group.resources, host.resources)) return false;
        const veto = failedCheck(host, context)?.veto(host, context);
        return veto?.code === code && veto.detail === key;
      })
      .flatMap(({ agent }) => agent.attributes[key] ?? []);
    return values.length === 0
      ? []
      : [{ key, operator: 'NotIn', values: [...new Set(values)].toSorted() }];
  });
}

/** Returns the rules that limit the group's tasks per domain of several nodes, with their vetoes. */
const spreadRulesOf = ({ placement, constraints }: TaskGroup) =>
  [
    ...(placement?.spread ?? []).map(({ topologyKey: key }) => ({ key, code: 'TopologySpread' })),
    ...constraints
      .filter(({ operator }) => operator === 'MaxPerValue')
      .map(({ attribute: key }) => ({ key, code: 'Constraint' })),
  ].filter(({ key }) => labelFor(key) !== HOSTNAME_LABEL && key !== POOL_ATTRIBUTE);
