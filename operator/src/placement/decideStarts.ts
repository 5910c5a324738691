import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import type { AgentHost } from './fitChecks.ts';
import { JobPlaces } from './jobPlaces.ts';
import { quotaVeto, requestOn } from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/**
 * Predicts where the pending tasks of one group would start if all free resources were offered to
 * them. Returns the agent of each task, and stops at the first task that does not fit.
 * Does not: consider other frameworks that may get the offers first.
 */
export function decideStarts(
  simulation: Simulation,
  pending: readonly PendingTask[],
): readonly AgentId[] {
  const group = pending[0]?.group;
  if (group === undefined) return [];
  // The list of holds is empty, because the simulation's free resources already exclude held room.
  const ranking = new JobPlaces(simulation, group, []);
  const isAllowed = (host: AgentHost): boolean =>
    quotaVeto(simulation.quota, requestOn(host, group)) === undefined;
  const agents: AgentId[] = [];
  for (const task of pending) {
    const host = ranking.take(task, isAllowed);
    if (host === undefined) break;
    agents.push(host.agent.id);
  }
  return agents;
}
