import type { TaskGroup } from '../../../../common/model/job.ts';
import { add, sumOf } from '../../../../common/model/resources.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { copiesIn } from '../roomWhenEmpty.ts';
import { Candidates } from './candidates.ts';
import type { Domain } from './draftFreeRoom.ts';
import {
  type Drafted,
  draftRoom,
  joinDrafted,
  NOTHING_DRAFTED,
  undraft,
  type Wanted,
} from './draftRoom.ts';
import { Rights } from './rights.ts';
import { SharedObstacles } from './searchAgents.ts';
import type { PreemptionState } from './state.ts';

/** A gang counts as small if (tasks that need room) × (agents) is at most this number. */
const MAX_EXACT = 400;
/** For a small gang, `draftMembers` tries up to this many different agents as the first to fill. */
const MAX_FIRST_AGENTS = 4;
const UNBOUNDED = { maxVictims: Number.POSITIVE_INFINITY, maxVisits: Number.POSITIVE_INFINITY };

/**
 * Finds victims for the members of a gang. Room for only some members is useless, so the search
 * ignores the usual limits on victims and on work (`maxVictims`, `maxVisits`). Each *draft* stays
 * in the forecast, with its member placed and its victims removed, until `undraft` reverts it.
 *
 * There are two methods:
 * 1. Compare the agents anew for each member (`draftRoom`).
 * 2. Rank the agents once, and fill one agent after another. This leaves less freed room unused.
 *
 * A large gang uses only method 2. A small gang (see `MAX_EXACT`) starts with method 1, and tries
 * method 2 if method 1 placed some members but not all.
 */
export function draftMembers(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  agents: readonly AllocatorAgent[],
): Drafted {
  const isSmall = wanted.tasks * agents.length <= MAX_EXACT;
  if (!isSmall) return draftAgentByAgent(state, group, wanted, { agents, isSmall });
  const drafted = draftRoom(state, group, { ...wanted, ...UNBOUNDED }, agents);
  if (drafted.drafts.length === 0 || drafted.drafts.length === wanted.tasks) return drafted;
  undraft(state, drafted.drafts);
  return draftAgentByAgent(state, group, wanted, { agents, isSmall, noPlan: drafted.noPlan });
}

/** Method 2. `noPlan` says why method 1 has failed. */
function draftAgentByAgent(
  state: PreemptionState,
  group: TaskGroup,
  wanted: Wanted,
  { agents, isSmall, noPlan }: { agents: Domain; isSmall: boolean; noPlan?: Drafted['noPlan'] },
): Drafted {
  // For a gang that spans pools, these rights only rank the agents. `draftRoom` judges each pool.
  const pools = poolsAmong(agents);
  const pool = pools.length === 1 ? pools[0]?.name : undefined;
  const rights = new Rights(state, group, { ...wanted, pool, isLastResort: true });
  const mostOn = new Map(agents.map((agent) => [agent, mostMembers(state, group, rights, agent)]));
  const { changesAtMs } = rights;
  let drafted: Drafted = { ...NOTHING_DRAFTED, noPlan, changesAtMs };
  const mostInAll = [...mostOn.values()].reduce((sum, count) => sum + count, 0);
  if (mostInAll < wanted.tasks) return drafted;
  const candidates = new Candidates(state, group, { agents, rights, heedsBudgets: false });
  const ranked = [...candidates.promisingAgents()];
  if (isSmall) ranked.sort((left, right) => (mostOn.get(right) ?? 0) - (mostOn.get(left) ?? 0));
  for (const first of ranked.slice(0, isSmall ? MAX_FIRST_AGENTS : 1)) {
    undraft(state, drafted.drafts);
    const order = [first, ...ranked.filter((agent) => agent !== first)];
    const isLastResort = wanted.isLastResort ?? rights.hasLastResort(changesAtMs);
    drafted = {
      ...fillAgentsInOrder(state, candidates, { ...wanted, isLastResort }, order),
      changesAtMs,
    };
    if (drafted.drafts.length === wanted.tasks) break;
  }
  return drafted;
}

/**
 * Goes through the agents in order, and places as many members as possible on each, choosing
 * victims as needed. The first round reclaims only borrowed tasks. If `isLastResort` is set, a
 * second round may also reclaim tasks that are within their role's entitlement.
 */
function fillAgentsInOrder(
  state: PreemptionState,
  candidates: Candidates,
  wanted: Wanted,
  agents: readonly AllocatorAgent[],
): Omit<Drafted, 'changesAtMs'> {
  const parts: Drafted[] = [];
  let tasks = wanted.tasks;
  for (const isLastResort of wanted.isLastResort ? [false, true] : [false]) {
    let obstacles = new SharedObstacles(candidates);
    for (const agent of agents) {
      if (tasks === 0) break;
      if (obstacles.skipReasonFor(agent)) continue;
      const rest = { ...wanted, ...UNBOUNDED, tasks, isLastResort };
      const part = draftRoom(state, candidates.group, rest, [agent]);
      // `obstacles` skips agents that would fail as earlier ones did. New victims outdate that.
      if (part.drafts.length > 0) obstacles = new SharedObstacles(candidates);
      else if (part.deadEnd) obstacles.note(part.deadEnd, agent);
      tasks -= part.drafts.length;
      parts.push(part);
    }
  }
  return { ...joinDrafted(parts), ...(tasks === 0 && { noPlan: undefined }) };
}

/** Returns how many members the agent's resources would fit if all possible victims were gone. */
function mostMembers(
  { forecast }: PreemptionState,
  group: TaskGroup,
  rights: Rights,
  agent: AllocatorAgent,
): number {
  const tasks = forecast.tasksOn(agent.id);
  const freed = tasks.filter((task) => rights.ruleFor(task)).map(({ resources }) => resources);
  const room = add(forecast.hostFor(agent, group).resources, sumOf(freed));
  forecast.visits += 2 * tasks.length;
  return copiesIn(room, group.resources);
}
