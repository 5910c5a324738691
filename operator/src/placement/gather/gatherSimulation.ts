import type { AllocatorAgent } from '../../allocator/types.ts';
import type { KeptRoom } from '../../capacity/keptRoom.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { clusterFigures } from '../clusterFigures.ts';
import type { AgentHost } from '../fitChecks.ts';
import { quotaUseOf } from '../quotaChecks.ts';
import { refusalsOf } from '../refusals.ts';
import { Simulation, type SimulationInput } from '../simulation.ts';
import { gatherOccupancy, type OccupancySources } from './gatherOccupancy.ts';

export interface SimulationSources
  extends OccupancySources,
    Pick<SimulationInput<AgentHost>, 'cluster' | 'places'> {
  readonly kept: readonly KeptRoom[];
  /** All tasks of the simulated job, including ended tasks. */
  readonly tasks: readonly TaskView[];
  /** The agents on which tasks may be placed. Default: all. */
  readonly agents?: readonly AllocatorAgent[] | undefined;
}

/** Starts a simulation in which one job may use all free resources, offered or not. */
export function gatherSimulation(sources: SimulationSources): Simulation {
  const { snapshot, kept, role, tasks, nowMs, cluster, places } = sources;
  const { roomOn, attributesOf } = clusterFigures(snapshot);
  const hosts = (sources.agents ?? snapshot.agents).map((agent) => {
    const { resources, revocable, taken } = roomOn(agent);
    return agent.reservations.length === 0
      ? { agent, role, resources, revocable }
      : { agent, role, revocable, ...roomFor(agent, role, taken) };
  });
  return new Simulation({
    hosts,
    attributesOf,
    agentsOfJob: () => tasks.filter((task) => !task.terminal).map((task) => task.agent),
    refusedBy: () => refusalsOf(tasks, nowMs),
    cluster,
    places,
    occupancy: gatherOccupancy(sources),
    quota: quotaUseOf(snapshot, kept),
  });
}
