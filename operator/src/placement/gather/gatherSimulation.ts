import { resourcesOf, subtract, sumOf } from '../../../../common/model/resources.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import type { AgentRoom, AllocatorAgent } from '../../allocator/types.ts';
import type { QuotaLedger } from '../../capacity/quotaLedger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { clusterFigures } from '../clusterFigures.ts';
import type { AgentHost } from '../fitChecks.ts';
import { quotaUseOf } from '../quotaChecks.ts';
import { refusalsOf } from '../refusals.ts';
import { Simulation, type SimulationInput } from '../simulation.ts';
import { gatherOccupancy, type OccupancySources } from './gatherOccupancy.ts';

export interface SimulationSources
  extends OccupancySources,
    Pick<SimulationInput<AgentHost>, 'cluster' | 'podSlots' | 'gone'> {
  readonly world: Pick<World, 'pods' | 'pools' | 'frameworks'>;
  /** The quota that is promised to work which has not started. */
  readonly kept: QuotaLedger;
  /** All tasks of the simulated job, including ended tasks. */
  readonly tasks: readonly TaskView[];
  /** Replaces `tasks` if several jobs are simulated. */
  readonly tasksOf?: (jobUid: string) => readonly TaskView[];
  /** The key of a workload whose tasks may use the room that is held for it. */
  readonly holder?: string | undefined;
  /** The agents on which tasks may be placed. Default: all. */
  readonly agents?: readonly AllocatorAgent[] | undefined;
}

/** Creates a simulation in which one job may use all free resources, even those on offer. */
export function gatherSimulation(sources: SimulationSources): Simulation {
  const { snapshot, kept, role, tasks, tasksOf = () => tasks, nowMs, cluster, podSlots } = sources;
  const { roomOn, attributesOf } = clusterFigures(snapshot);
  const hosts = (sources.agents ?? snapshot.agents).map((agent) =>
    hostOf(agent, roomOn(agent), role),
  );
  return new Simulation({
    hosts,
    attributesOf,
    agentsOfJob: (uid) => tasksOf(uid).flatMap((task) => (task.terminal ? [] : task.agent)),
    // By how much the tasks of an overfull agent exceed its capacity. `subtract` stops at 0.
    deficitOn: (agent) => {
      const running = roomOn(agent).taken.filter(({ kind }) => kind === 'task');
      return {
        resources: subtract(resourcesOf(running), agent.total),
        revocable: subtract(sumOf(running.map(({ revocable }) => revocable)), agent.revocable),
      };
    },
    refusedBy: (uid) => refusalsOf(tasksOf(uid), nowMs),
    cluster,
    podSlots,
    gone: sources.gone,
    knownPools: () => ({
      objects: sources.world.pools.list(),
      withAgents: poolsAmong(snapshot.agents),
    }),
    occupancy: gatherOccupancy(sources),
    quota: { ...quotaUseOf(snapshot, kept), holder: sources.holder },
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
