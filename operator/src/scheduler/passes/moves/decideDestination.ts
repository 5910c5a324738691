import type { AgentId } from '../../../../../common/model/ids.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import {
  fits,
  isEmpty,
  max,
  type Resources,
  sumOf,
} from '../../../../../common/model/resources.ts';
import { comparePaths } from '../../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { leftOver } from '../../../placement/jobPlaces.ts';
import type { Forecast } from '../../../placement/preemption/forecast.ts';
import { obstacleOn } from '../../../placement/preemption/obstacle.ts';
import { compareDamage } from '../../../placement/preemption/victimOrder.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import type { Mobility } from '../../workload.ts';

/** A running task that may move now. */
export interface Mover extends Mobility {
  readonly task: TaskView;
}

/** Returns a quick test that rules out the tasks for which no agent has enough free resources. */
export function mayFitElsewhere(forecast: Forecast): (mover: Mover) => boolean {
  const mostFree = new Map<string, Resources>();
  return ({ group }) => {
    let most = mostFree.get(group.role);
    if (most === undefined) {
      const agents = [...forecast.agents.values()];
      most = agents.map((agent) => forecast.hostFor(agent, group).resources).reduce(max, {});
      mostFree.set(group.role, most);
      forecast.visits += agents.length;
    }
    return fits(group.resources, most);
  };
}

/**
 * Returns the best agent that has room for a moved task now. The task stays in its pool, so that no
 * share changes, and in the topology domain of its gang.
 * Assumes: the forecast has removed the task, and has placed the `earlier` ones.
 */
export function decideDestination(
  forecast: Forecast,
  mover: Mover,
  closed: ReadonlySet<AgentId>,
  earlier: readonly (Mover & { readonly to: AllocatorAgent })[],
): AllocatorAgent | undefined {
  const { task, group } = mover;
  const from = forecast.agents.get(task.agent);
  const key = group.gang?.topologyKey;
  const lends = (agent: AllocatorAgent): boolean => {
    const arriving = earlier.flatMap((move) => (move.to === agent ? move.task : []));
    const borrowers = [task, ...arriving, ...forecast.index.stockOn(agent.id).tasks];
    return fits(sumOf(borrowers.map(({ revocable }) => revocable)), agent.revocable);
  };
  const isCandidate = (agent: AllocatorAgent): boolean =>
    !closed.has(agent.id) &&
    poolOf(agent).name === poolOf(from).name &&
    (key === undefined || agent.attributes[key] === from?.attributes[key]) &&
    fits(group.resources, forecast.hostFor(agent, group).resources) &&
    (isEmpty(task.revocable) || lends(agent));
  const agents = forecast.agentsFor(group);
  const others = new Set([
    ...forecast.stayingOf(group.jobUid).map(({ agent }) => agent),
    ...earlier.flatMap((move) => (move.task.jobUid === task.jobUid ? move.to.id : [])),
  ]);
  const rankOf = (agent: AllocatorAgent) => [
    -(forecast.contextOf(group).rules?.nodePoints(agent.id) ?? 0),
    forecast.unusedDevicesOn(agent.id, group),
    // A service should not end up on a single agent.
    Number(group.spread === true && others.size === 1 && others.has(agent.id)),
    ...forecast.deviceFitOn(agent, group),
    leftOver(forecast.hostFor(agent, group), group),
  ];
  forecast.visits += agents.length;
  const best = agents
    .filter(isCandidate)
    .map((agent) => ({ agent, rank: rankOf(agent) }))
    .sort((a, b) => compareDamage(a.rank, b.rank) || comparePaths(a.agent.id, b.agent.id))
    .find(({ agent }) => startsPromptly(forecast, mover, agent));
  forecast.forget(group);
  return best?.agent;
}

/** The replacement must wait for no other task. If it starts first, it must fit beside the old one. */
function startsPromptly(forecast: Forecast, { task, group, order }: Mover, agent: AllocatorAgent) {
  const startsFirst = order === 'StartFirst';
  if (obstacleOn(forecast, group, agent) || (startsFirst && forecast.awaitsQuota(agent, group)))
    return false;
  const running = [...forecast.leavingFrom(agent.id), ...(startsFirst ? [task] : [])];
  for (const other of running) forecast.toggle(other);
  const obstacle = obstacleOn(forecast, group, agent);
  for (const _other of running) forecast.undo();
  return obstacle === undefined;
}
