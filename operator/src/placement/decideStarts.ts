import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import type { AgentHost } from './fitChecks.ts';
import { JobPlaces } from './jobPlaces.ts';
import { quotaVeto, requestOn } from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/**
 * Places tasks of one group as if all free resources were offered to it. Returns the agent of each
 * task, up to the first task that does not fit.
 * Does not: consider other frameworks that may get the offers first.
 */
export function decideStarts(
  simulation: Simulation,
  pending: readonly PendingTask[],
): readonly AgentId[] {
  const group = pending[0]?.group;
  if (group === undefined) return [];
  // Held capacity does not count as free, so no hold needs to be subtracted.
  const places = new JobPlaces(simulation, group, []);
  const isAllowed = (host: AgentHost): boolean =>
    quotaVeto(simulation.quota, requestOn(host, group)) === undefined;
  const agents: AgentId[] = [];
  for (const task of pending) {
    const host = places.take(task, isAllowed);
    if (host === undefined) break;
    agents.push(host.agent.id);
  }
  return agents;
}
