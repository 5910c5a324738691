import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask } from '../../../common/model/job.ts';
import { type AgentHost, checksReading, failedCheck } from './fitChecks.ts';
import { JobPlaces } from './jobPlaces.ts';
import { quotaVeto, requestOn } from './quotaChecks.ts';
import type { Simulation } from './simulation.ts';

/**
 * Predicts where the pending tasks of one group would start if they had all free resources to
 * themselves. Places them in `simulation` until one does not fit, and returns their agents.
 * Does not: consider other roles and frameworks whose turns may come first.
 */
export function decideStarts(
  simulation: Simulation,
  pending: readonly PendingTask[],
): readonly AgentId[] {
  const group = pending[0]?.group;
  if (group === undefined) return [];
  const context = simulation.contextOf(group);
  const checks = checksReading('resources', 'agent');
  const hosts = simulation.hosts.filter(
    (host) => host.role === group.role && !failedCheck(host, context, checks),
  );
  const ranking = new JobPlaces(simulation, group, hosts);
  const isAllowed = (host: AgentHost): boolean =>
    quotaVeto(simulation.quota, requestOn(host, group)) === undefined;
  const agents: AgentId[] = [];
  while (agents.length < pending.length) {
    const host = ranking.best(isAllowed);
    if (host === undefined) break;
    simulation.place(group, host);
    ranking.notePlaced(host.agent.id);
    ranking.update(host.agent.id, () => host);
    agents.push(host.agent.id);
  }
  return agents;
}
