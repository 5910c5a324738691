import type { TaskGroup } from '../../../../common/model/job.ts';
import { add, sumOf } from '../../../../common/model/resources.ts';
import { poolsAmong } from '../../allocator/poolRoles.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { copiesIn } from '../roomWhenEmpty.ts';
import { Candidates } from './candidates.ts';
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
 * ignores the usual limits on victims and on work (`maxVictims`, `maxVisits`).
 *
 * A *draft* is the provisional plan for one member. There are two methods:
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
  const exact = isSmall ? draftRoom(state, group, { ...wanted, ...UNBOUNDED }, agents) : undefined;
  if (exact && (exact.drafts.length === 0 || exact.drafts.length === wanted.tasks)) return exact;
  if (exact) undraft(state, exact.drafts);
  // For a gang that spans pools, these rights only rank the agents. `draftRoom` judges each pool.
  const [only, other] = poolsAmong(agents);
  const pool = other === undefined ? only?.name : undefined;
  const rights = new Rights(state, group, { ...wanted, pool, isLastResort: true });
  const places = new Map(agents.map((agent) => [agent, mostPlaces(state, group, rights, agent)]));
  const { changesAtMs } = rights;
  let drafted: Drafted = { ...NOTHING_DRAFTED, noPlan: exact?.noPlan, changesAtMs };
  if ([...places.values()].reduce((sum, count) => sum + count, 0) < wanted.tasks) return drafted;
  const candidates = new Candidates(state, group, { agents, rights, heedsBudgets: false });
  const ranked = [...candidates.promisingAgents()];
  if (isSmall) ranked.sort((left, right) => (places.get(right) ?? 0) - (places.get(left) ?? 0));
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
      if (part.drafts.length > 0) obstacles = new SharedObstacles(candidates);
      else if (part.deadEnd) obstacles.note(part.deadEnd, agent);
      tasks -= part.drafts.length;
      parts.push(part);
    }
  }
  return { ...joinDrafted(parts), ...(tasks === 0 && { noPlan: undefined }) };
}

/**
 * Returns how many gang members would fit on the agent if all possible victims were gone. Considers
 * only resources.
 */
function mostPlaces(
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
