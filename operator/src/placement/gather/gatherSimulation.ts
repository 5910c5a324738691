import { chargeReservations } from '../../allocator/chargeReservations.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import { chargeTier } from '../../allocator/tierCheck.ts';
import type { AgentRoom, Allocation, AllocatorAgent } from '../../allocator/types.ts';
import type { RollbackQuota } from '../../capacity/rollbackQuota.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { agentsWithHolds, clusterFigures } from '../clusterFigures.ts';
import type { AgentHost } from '../fitChecks.ts';
import { type QuotaUse, quotaUseOf } from '../quotaChecks.ts';
import { withoutHold } from '../quotaUse.ts';
import { refusalsOf } from '../refusals.ts';
import { Simulation, type SimulationInput } from '../simulation.ts';
import { gatherOccupancy, type OccupancySources } from './gatherOccupancy.ts';

export interface SimulationSources
  extends OccupancySources,
    Pick<SimulationInput<AgentHost>, 'cluster' | 'podSlots'> {
  readonly world: Pick<World, 'pods' | 'pools'>;
  readonly kept: readonly RollbackQuota[];
  /** All tasks of the simulated job, including ended tasks. */
  readonly tasks: readonly TaskView[];
  /**
   * The key of the simulated workload. Setting it has two effects:
   * - The workload's own holds do not count against the role's quota. The simulated task will use
   *   the held room, so that room would otherwise count twice.
   * - The holds of other workloads are charged to their tiers.
   */
  readonly holder?: string | undefined;
  /** The agents on which tasks may be placed. Default: all. */
  readonly agents?: readonly AllocatorAgent[] | undefined;
}

/**
 * Creates a simulation in which one job may use all free resources, whether they are on offer or
 * not.
 */
export function gatherSimulation(sources: SimulationSources): Simulation {
  const { snapshot, kept, role, tasks, nowMs, cluster, podSlots } = sources;
  const { roomOn, attributesOf } = clusterFigures(snapshot);
  const hosts = (sources.agents ?? snapshot.agents).map((agent) =>
    hostOf(agent, roomOn(agent), role),
  );
  return new Simulation({
    hosts,
    attributesOf,
    agentsOfJob: () => tasks.filter((task) => !task.terminal).map((task) => task.agent),
    refusedBy: () => refusalsOf(tasks, nowMs),
    cluster,
    podSlots,
    knownPools: () => ({
      objects: sources.world.pools.list(),
      withAgents: poolsAmong(snapshot.agents),
    }),
    occupancy: gatherOccupancy(sources),
    quota: withOtherHoldsInTiers(withoutOwnHolds(quotaUseOf(snapshot, kept), sources), sources),
  });
}

/** Returns the part of an agent's room that the role may use. */
export const hostOf = (
  agent: AllocatorAgent,
  { resources, revocable, taken }: AgentRoom,
  role: AgentHost['role'],
): AgentHost =>
  agent.reservations.length === 0
    ? { agent, role, resources, revocable }
    : { agent, role, revocable, ...roomFor(agent, role, taken) };

/**
 * Charges the holds of other workloads to their tiers, as `Matcher` does. The tier usage in the
 * allocator's snapshot includes only tasks, not holds.
 */
function withOtherHoldsInTiers(use: QuotaUse, { snapshot, holder }: SimulationSources): QuotaUse {
  if (holder === undefined || use.tierUse === undefined) return use;
  const { roomOn } = clusterFigures(snapshot);
  const taken = agentsWithHolds(snapshot).flatMap((agent) => roomOn(agent).taken);
  if (taken.length === 0) return use;
  const tierUse = new Map(use.tierUse);
  for (const { heldFor, heldInTier: tier, ...hold } of taken)
    if (tier !== undefined && heldFor !== holder) chargeTier(tierUse, { ...hold, tier });
  return { ...use, tierUse };
}

function withoutOwnHolds(use: QuotaUse, { snapshot, role, holder }: SimulationSources): QuotaUse {
  if (holder === undefined) return use;
  const { roomOn } = clusterFigures(snapshot);
  const isOwn = ({ heldFor }: Allocation) => heldFor === holder;
  const charges = agentsWithHolds(snapshot)
    .filter((agent) => roomOn(agent).taken.some(isOwn))
    .flatMap((agent) => chargeReservations(agent, roomOn(agent).taken))
    .filter(isOwn);
  return charges.reduce(
    (rest, { agent, unreserved }) => withoutHold(rest, { role, agent }, unreserved),
    use,
  );
}
