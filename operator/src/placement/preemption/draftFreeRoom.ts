// Places the members of a gang in free room (`draftFreeRoom`), and ranks agents and domains for that.
// *Blame* counts against an agent on which the job's Pods have failed.

import type { TaskGroup } from '../../../../common/model/job.ts';
import { byOrder, poolOf } from '../../../../common/model/pools.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { blameOn } from '../failures.ts';
import { leftOver } from '../jobPlaces.ts';
import { stepRank } from '../poolSteps.ts';
import { type AgentObstacle, obstacleOn } from './agentObstacle.ts';
import { compareDamage as compareRanks, sortAgents, sortByRank } from './damage.ts';
import type { Forecast } from './forecast.ts';
import type { Draft } from './spareVictims.ts';

/** Agents on which a gang could run together, such as those of one pool or zone. */
export type Domain = readonly AllocatorAgent[];

const VISITS_PER_AGENT_TRIED = 4;

/** Returns the position of the agent's pool in the order in which the group prefers pools. */
export const stepOf = (group: TaskGroup, agent: AllocatorAgent | undefined): number =>
  stepRank(poolOf(agent), group);

/** Returns the criteria by which a group prefers an agent. The first difference decides; less is better. */
export function preferenceFor(forecast: Forecast, group: TaskGroup, agent: AllocatorAgent) {
  const poolPosition = stepOf(group, agent);
  const affinityScore = forecast.contextOf(group).rules?.nodePoints(agent.id) ?? 0;
  const blame = blameOn(forecast.contextOf(group), agent.id);
  const unusedDevices = forecast.unusedDevicesOn(agent.id, group);
  const reservedPart = forecast.reservedPartOn(agent, group);
  return [poolPosition, -affinityScore, blame, unusedDevices, -reservedPart];
}

export function blameIn(forecast: Forecast, group: TaskGroup, agents: Domain): number {
  const context = forecast.contextOf(group);
  if (!context.failures?.size) return 0;
  return agents.reduce((most, { id }) => Math.max(most, blameOn(context, id)), 0);
}

/** Sorts domains by the order of their pools. Among equals, the best agent of each decides. */
export function inPoolOrder(
  forecast: Forecast,
  group: TaskGroup,
  domains: readonly Domain[],
): Domain[] {
  const rankOf = (agents: Domain) =>
    agents
      .map((agent) => preferenceFor(forecast, group, agent))
      .reduce((best, rank) => (compareRanks(rank, best) < 0 ? rank : best));
  const byPool = (left: Domain, right: Domain) => byOrder(poolOf(left[0]), poolOf(right[0]));
  return sortByRank(domains, (all) => [...rankOf(all), blameIn(forecast, group, all)], byPool);
}

export interface FreeRoomDrafts {
  readonly drafts: readonly Draft[];
  /** For each agent, the reason why another task does not fit there. */
  readonly obstacles: ReadonlyMap<AllocatorAgent, AgentObstacle>;
}

/**
 * Places up to `count` tasks without preempting. The agents are ranked only once, because a new
 * search for each task would cost far more.
 */
export function draftFreeRoom(
  forecast: Forecast,
  group: TaskGroup,
  count: number,
  agents: readonly AllocatorAgent[],
): FreeRoomDrafts {
  const rankOf = (agent: AllocatorAgent): readonly number[] => {
    const preference = preferenceFor(forecast, group, agent);
    const awaitsEndingTasks = forecast.leavingFrom(agent.id).length > 0 ? 1 : 0;
    const deviceFit = forecast.deviceFitOn(agent, group);
    const roomLeft = leftOver(forecast.hostFor(agent, group), group);
    return [...preference, awaitsEndingTasks, ...deviceFit, roomLeft];
  };
  const ranked = sortAgents(agents, rankOf);
  // An agent is *plain* unless the gang would leave its scarce devices, such as GPUs, unused, or has
  // failed there. The plain agents, and any that ranks above all of them, are filled before the rest.
  const isPlain = (agent: AllocatorAgent): boolean =>
    forecast.unusedDevicesOn(agent.id, group) + blameOn(forecast.contextOf(group), agent.id) === 0;
  const firstPlain = ranked.findIndex(isPlain);
  const best = ranked.filter((agent, at) => at < firstPlain || isPlain(agent));
  const first = fill(forecast, group, count, best);
  if (best.length === ranked.length) return first;
  const { drafts, obstacles } = fill(forecast, group, count - first.drafts.length, ranked);
  return { drafts: [...first.drafts, ...drafts], obstacles };
}

/** Uses the reserved room of the leading agents, before any of their shared room. */
function fillReserved(
  forecast: Forecast,
  group: TaskGroup,
  count: number,
  agents: Domain,
): Draft[] {
  const drafts: Draft[] = [];
  for (const agent of agents) {
    const isReserved = (): boolean => forecast.reservedPartOn(agent, group) > 0;
    if (!isReserved()) break;
    while (drafts.length < count && isReserved() && !obstacleOn(forecast, group, agent))
      drafts.push({ placed: forecast.place(group, agent), victims: [] });
  }
  return drafts;
}

/**
 * Fills the agents in their order, in rounds, until a round places nothing. A service that spreads
 * puts only one task on each agent in a round.
 */
function fill(
  forecast: Forecast,
  group: TaskGroup,
  count: number,
  agents: readonly AllocatorAgent[],
): FreeRoomDrafts {
  let remaining = agents;
  const obstacles = new Map<AllocatorAgent, AgentObstacle>();
  const drafts = group.spread === true ? [] : fillReserved(forecast, group, count, agents);
  const fillAgent = (agent: AllocatorAgent): 'mayTakeMore' | 'full' => {
    while (drafts.length < count) {
      const obstacle = obstacleOn(forecast, group, agent);
      if (obstacle !== undefined) {
        obstacles.set(agent, obstacle);
        // A rule for a topology domain, such as a spread, may pass once tasks are placed elsewhere.
        const isOfDomain = obstacle.reach !== 'agent' && obstacle.reach !== 'cluster';
        return isOfDomain ? 'mayTakeMore' : 'full';
      }
      drafts.push({ placed: forecast.place(group, agent), victims: [] });
      // A service that spreads moves on after each task. One that needs scarce devices packs its
      // tasks instead, and moves on only before its last task, if all others share this agent.
      const isLastNext = drafts.length === count - 1;
      const maySpread = isLastNext || !forecast.isPackedService(group);
      const hasCrowdedAgent = maySpread && forecast.crowdingOn(group, agent.id) > 0;
      if (hasCrowdedAgent) break;
    }
    return 'mayTakeMore';
  };
  while (drafts.length < count) {
    const placedBefore = drafts.length;
    forecast.visits += VISITS_PER_AGENT_TRIED * remaining.length;
    const forNextRound: AllocatorAgent[] = [];
    for (const agent of remaining) {
      const outcome = fillAgent(agent);
      if (outcome === 'mayTakeMore') forNextRound.push(agent);
    }
    remaining = forNextRound;
    if (drafts.length === placedBefore) break;
  }
  return { drafts, obstacles };
}
