import type { RolePath } from '../../../../common/model/ids.ts';
import { isEmpty, subtract, sumOf } from '../../../../common/model/resources.ts';
import type { AllocatorSnapshot } from '../../allocator/types.ts';
import type { KeptRoom } from '../../capacity/keptRoom.ts';
import { reservedForOthers } from '../../capacity/reservedForOthers.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { clusterFigures } from '../clusterFigures.ts';
import { refusalsOf } from '../refusals.ts';
import { type AgentHost, Simulation, type SimulationInput } from '../simulation.ts';

export interface SimulationSources extends Pick<SimulationInput<AgentHost>, 'cluster' | 'places'> {
  readonly snapshot: AllocatorSnapshot;
  readonly kept: readonly KeptRoom[];
  /** The role and all tasks of the simulated job, including ended tasks. */
  readonly role: RolePath;
  readonly tasks: readonly TaskView[];
  readonly nowMs: number;
}

/** Starts a simulation in which one job may use all free resources, offered or not. */
export function gatherSimulation(sources: SimulationSources): Simulation {
  const { snapshot, kept, role, tasks, nowMs, cluster, places } = sources;
  const { consumption, roomOn, attributesOf } = clusterFigures(snapshot);
  const hosts = snapshot.agents.map((agent) => {
    const { resources: free, revocable, taken } = roomOn(agent);
    const reserved = reservedForOthers(agent, role, taken);
    const resources = isEmpty(reserved) ? free : subtract(free, reserved);
    return { agent, role, resources, revocable };
  });
  const hasGuarantees = consumption.roles.some(({ guarantees }) => !isEmpty(guarantees));
  const counted = hasGuarantees ? hosts.filter(({ agent }) => agent.schedulable) : [];
  return new Simulation({
    hosts,
    attributesOf,
    agentsOfJob: () => tasks.filter((task) => !task.terminal).map((task) => task.agent),
    refusedBy: () => refusalsOf(tasks, nowMs),
    cluster,
    places,
    quota: { ...consumption, kept, free: sumOf(counted.map((host) => host.resources)) },
  });
}
