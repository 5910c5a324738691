import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { NodeRequirement } from '../../../../common/model/podPlacement.ts';
import { fits, type Resources, subtract } from '../../../../common/model/resources.ts';
import { type AgentHost, checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { GUARANTEE_CHECKS, quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import type { Simulation } from '../../placement/simulation.ts';
import type { NodeDemand } from './decideNodeDemand.ts';
import { HOSTNAME_LABEL, labelFor } from './rules/nodeTerms.ts';

/** Maximum number of `NodeDemand`s whose placement is simulated in one pass. */
const MAX_SIMULATIONS = 32;
/** The reasons for which Mezzo places no tasks on a node that Kubernetes considers schedulable. */
const CLOSED_BY_MEZZO: ReadonlySet<string | undefined> = new Set(['AgentFrozen', 'InMaintenance']);
const OPEN_CHECKS = checksReading('agent', 'podCount', 'otherPods');
const CLOSED_CHECKS = OPEN_CHECKS.filter(({ name }) => name !== 'AgentSchedulable');

export interface HeldRoomInput {
  /** The free resources of each agent as an autoscaler sees them: held room counts as free. */
  readonly free: ReadonlyMap<AgentId, Resources>;
  readonly simulate: (group: TaskGroup) => Simulation;
  readonly maxPods: number;
}

/**
 * Adds extra placeholders to fill the room that looks free to an autoscaler but that the tasks may
 * not use. Mezzo keeps this room for a guarantee, a reservation or maintenance. Without the extra
 * placeholders, the autoscaler would expect the tasks to fit there, and would add no node.
 *
 * Example: one task of 1 CPU waits, and the only 3 free CPUs are reserved for another role. The
 * demand grows to 4 placeholders, so that one of them needs a new node.
 */
export function decideHeldRoom(
  demands: readonly NodeDemand[],
  input: HeldRoomInput,
): readonly NodeDemand[] {
  const free = new Map(input.free);
  let spare = demands.reduce((left, { count }) => left - count, input.maxPods);
  let simulations = 0;
  return demands.map((demand) => {
    const hasRoom = (room: Resources) => fits(demand.group.resources, room);
    if (simulations >= MAX_SIMULATIONS || ![...free.values()].some(hasRoom)) return demand;
    simulations += 1;
    const simulation = input.simulate(demand.group);
    const held = fillFreeRoom(simulation, demand, { free, spare });
    if (held === undefined) return demand;
    spare -= held;
    return {
      ...demand,
      count: demand.count + held,
      excluded: crowdedDomains(simulation, demand.group),
    };
  });
}

/**
 * Simulates placing the group's tasks in the free room, and subtracts their resources from `free`.
 * 1. Fills the room that the tasks may use. If all `count` tasks fit there, returns undefined.
 * 2. Fills the room that looks free but that the tasks may not use, with at most `spare` tasks.
 * Returns the number of tasks that step 2 has placed.
 */
function fillFreeRoom(
  simulation: Simulation,
  { group, count }: NodeDemand,
  { free, spare }: { readonly free: Map<AgentId, Resources>; readonly spare: number },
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
  const isHeld = (host: AgentHost): boolean =>
    !isUsable(host) &&
    !failedCheck(
      host,
      context,
      CLOSED_BY_MEZZO.has(host.agent.unschedulableReason) ? CLOSED_CHECKS : OPEN_CHECKS,
    );
  const usable = fill(count, isUsable);
  if (usable === count) return undefined;
  const held = fill(spare, isHeld);
  for (let step = 0; step < usable + held; step += 1) simulation.undo();
  return held;
}

/**
 * Returns node requirements that keep placeholders out of crowded topology domains, such as zones.
 * A domain is crowded if it has room but already runs too many tasks of the group. A topology
 * spread constraint cannot replace these requirements: it would count only the Pods in the
 * placeholders' namespace, and the running tasks are in another namespace.
 */
function crowdedDomains(simulation: Simulation, group: TaskGroup): readonly NodeRequirement[] {
  const context = simulation.contextOf(group);
  const rules = [
    ...(group.placement?.spread ?? []).map(({ topologyKey: key }) => ({
      key,
      code: 'TopologySpread',
    })),
    ...group.constraints
      .filter(({ operator }) => operator === 'MaxPerValue')
      .map(({ attribute: key }) => ({ key, code: 'Constraint' })),
  ];
  return rules
    .filter(({ key }) => labelFor(key) !== HOSTNAME_LABEL)
    .flatMap(({ key, code }) => {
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
