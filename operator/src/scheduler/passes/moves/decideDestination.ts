/**
 * Chooses the agent to which a task moves. Its replacement either starts first, as an extra instance
 * (`StartFirst`), or after the task has stopped (`OneByOne`, `StopFirst`).
 */

import { describeRefusal } from '../../../../../common/explain/vetoes.ts';
import type { MoveHindrance } from '../../../../../common/model/causes/waitCause.ts';
import type { AgentId } from '../../../../../common/model/ids.ts';
import { entryOf } from '../../../../../common/model/memo.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import {
  fits,
  isEmpty,
  max,
  type Resources,
  sumOf,
} from '../../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { blameOn } from '../../../placement/failures.ts';
import { leftOver } from '../../../placement/jobPlaces.ts';
import { obstacleOn } from '../../../placement/preemption/agentObstacle.ts';
import type { Budgets } from '../../../placement/preemption/budgets.ts';
import { sortAgents } from '../../../placement/preemption/damage.ts';
import type { Forecast } from '../../../placement/preemption/forecast.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import type { Mobility } from '../../workload.ts';

/** A running task that may move now. */
export interface Mover extends Mobility {
  readonly task: TaskView;
}

/** The plan's other tasks: the `earlier` ones have a destination, the `later` ones not yet. */
interface OtherMovers {
  readonly earlier: readonly (Mover & { readonly to: AllocatorAgent })[];
  readonly later: readonly Mover[];
  /** True if the task would keep the waiting instance from starting, even from that agent. */
  readonly isInTheWayOn: (agent: AllocatorAgent) => boolean;
}

/** True if the extra instance will make the task's PodDisruptionBudget allow the eviction. */
export const earnsEviction = (budgets: Budgets, { task, order }: Mover): boolean =>
  order === 'StartFirst' && budgets.limitOf(task.pod)?.growsWithPods === true;

/** Returns a quick test that rules out the tasks for which no agent has enough free resources. */
export function mayFitElsewhere(forecast: Forecast): (mover: Mover) => boolean {
  const mostFree = new Map<string, Resources>();
  return ({ group }) => {
    const most = entryOf(mostFree, group.role, () => {
      const agents = [...forecast.agents.values()];
      forecast.visits += agents.length;
      return agents.map((agent) => forecast.hostFor(agent, group).resources).reduce(max, {});
    });
    return fits(group.resources, most);
  };
}

/**
 * Returns the best agent that has room for a moved task now, or else what hinders the move. The
 * task stays in its pool, so that no share changes, and in the topology domain of its gang. A
 * spreading service that has several agents keeps at least two. No task moves to a `closed` agent.
 * Assumes: the forecast lacks the task and the `later` ones, and has placed the `earlier` ones.
 */
export function decideDestination(
  forecast: Forecast,
  mover: Mover,
  closed: ReadonlySet<AgentId>,
  { earlier, later, isInTheWayOn }: OtherMovers,
): AllocatorAgent | MoveHindrance {
  const { task, group } = mover;
  const agents = forecast.agentsFor(group);
  const movedPeers = earlier.filter((move) => move.task.jobUid === task.jobUid);
  const staying = forecast.stayingOf(group.jobUid).map(({ agent }) => agent);
  const agentsOfPeers = new Set([...staying, ...movedPeers.map(({ to }) => to.id)]);
  const formerAgentsOfPeers = [...staying, ...movedPeers.map((move) => move.task.agent)];
  const hadSeveralAgents = formerAgentsOfPeers.some((id) => id !== task.agent);
  const wouldHaveWholeService = ({ id }: AllocatorAgent) =>
    group.spread === true && agentsOfPeers.size === 1 && agentsOfPeers.has(id);
  // The first difference decides, and less is better: the Pod's preferences, unused devices,
  // spreading, the role's reserved room, the fit of devices, and the room that is left over.
  const rankOf = (agent: AllocatorAgent) => [
    -(forecast.contextOf(group).rules?.nodePoints(agent.id) ?? 0),
    forecast.unusedDevicesOn(agent.id, group),
    Number(wouldHaveWholeService(agent)),
    -forecast.reservedPartOn(agent, group),
    ...forecast.deviceFitOn(agent, group),
    leftOver(forecast.hostFor(agent, group), group),
  ];
  forecast.visits += agents.length;
  const candidates = candidatesAmong(agents, forecast, mover, { closed, earlier });
  const ranked = sortAgents(candidates, rankOf);
  let whyNot: MoveHindrance = { kind: 'noPlace', detail: task.key };
  let best: AllocatorAgent | undefined;
  for (const agent of ranked) {
    const hindrance: MoveHindrance | undefined =
      hindranceOn(forecast, mover, agent, later) ??
      (hadSeveralAgents && wouldHaveWholeService(agent)
        ? { kind: 'oneAgent', detail: task.key }
        : undefined);
    if (hindrance === undefined && !isInTheWayOn(agent)) {
      best = agent;
      break;
    }
    // Report the first hindrance that says more than `noPlace`.
    if (hindrance && whyNot.kind === 'noPlace') whyNot = hindrance;
  }
  // This only drops the forecast's cached context of the group.
  forecast.forget(group);
  return best ?? whyNot;
}

/** Returns the healthy agents in the task's pool and topology domain that have enough free resources. */
function candidatesAmong(
  agents: readonly AllocatorAgent[],
  forecast: Forecast,
  { task, group }: Mover,
  { closed, earlier }: Pick<OtherMovers, 'earlier'> & { readonly closed: ReadonlySet<AgentId> },
): AllocatorAgent[] {
  const from = forecast.agents.get(task.agent);
  const domainKey = group.gang?.topologyKey;
  const lendsEnough = (agent: AllocatorAgent): boolean => {
    const arriving = earlier.flatMap((move) => (move.to === agent ? move.task : []));
    const borrowers = [task, ...arriving, ...forecast.index.stockOn(agent.id).tasks];
    return fits(sumOf(borrowers.map(({ revocable }) => revocable)), agent.revocable);
  };
  return agents.filter(
    (agent) =>
      !closed.has(agent.id) &&
      agent.deviceFaults === undefined &&
      blameOn(forecast.contextOf(group), agent.id) === 0 &&
      poolOf(agent).name === poolOf(from).name &&
      (domainKey === undefined || agent.attributes[domainKey] === from?.attributes[domainKey]) &&
      fits(group.resources, forecast.hostFor(agent, group).resources) &&
      (isEmpty(task.revocable) || lendsEnough(agent)),
  );
}

/**
 * Returns what keeps the replacement from starting on the agent without a wait. It must fit twice:
 * once all moves are done, and beside the tasks that still run when it starts: the agent's
 * terminating tasks, the old task with `StartFirst`, and the job's `later` movers with `OneByOne`.
 */
function hindranceOn(
  forecast: Forecast,
  { task, group, order }: Mover,
  agent: AllocatorAgent,
  later: readonly Mover[],
): MoveHindrance | undefined {
  const startsFirst = order === 'StartFirst';
  const afterAllMoves = obstacleOn(forecast, group, agent);
  const siblings = later.flatMap((other) =>
    order === 'OneByOne' && other.task.jobUid === task.jobUid ? other.task : [],
  );
  const running = [...forecast.leavingFrom(agent.id), ...siblings, ...(startsFirst ? [task] : [])];
  // The forecast lacks these tasks. `toggle` puts each back for the second test, until its `undo`.
  for (const other of running) forecast.toggle(other);
  const obstacle = afterAllMoves ?? obstacleOn(forecast, group, agent);
  for (const _other of running) forecast.undo();
  if (obstacle?.limitOf !== undefined)
    return { kind: 'limit', detail: `${task.key} ${describeRefusal(obstacle)}` };
  const waits = obstacle !== undefined || (startsFirst && forecast.awaitsQuota(agent, group));
  return waits ? { kind: 'noPlace', detail: task.key } : undefined;
}
