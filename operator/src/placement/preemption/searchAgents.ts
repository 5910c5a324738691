import { nameRules } from '../../../../common/explain/evictionRules.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { namesOf } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { countedSentence, vetoText } from '../vetoes.ts';
import type { AgentObstacle, Failure } from './agentObstacle.ts';
import type { Candidates } from './candidates.ts';
import type { Damage } from './damage.ts';
import { isAllowed, searchVictims } from './searchVictims.ts';

/** Why preemption has found no room for a task. */
export interface NoPlan {
  /**
   * - `blocked`: victims would make room, but they may not be evicted now.
   * - `noVictims`: the tasks that may be preempted do not make enough room.
   * - `noAgent`: no agent could run the task even when empty, so the agents must change.
   * - `waiting`: a gang waits until all its members have room, or a rule of reclaim protects the
   *   possible victims.
   */
  readonly kind: 'blocked' | 'noVictims' | 'noAgent' | 'waiting';
  /** The sentence for the workload's status. */
  readonly why: string;
  /** A shorter form of `why`, for a pending report that already lists the obstacles. */
  readonly briefly?: string;
  /** The obstacles in `why`, which remain without the victims. */
  readonly obstacles?: readonly RemainingObstacle[];
  /** The role whose limit is too low for a gang's missing members together. */
  readonly limitOf?: string | undefined;
}

interface RemainingObstacle {
  readonly text: string;
  readonly isLimit: boolean;
}

/** Once the search has found room, it compares at most this many further agents. */
const MAX_AGENTS_COMPARED = 16;
/**
 * One obstacle, such as a role's limit, can affect many agents alike. Once the search has failed on
 * this many of those agents, it skips the rest.
 */
const MAX_SAME_FAILURES = 8;

interface Found {
  readonly agent: AllocatorAgent;
  readonly victims: readonly TaskView[];
  readonly damage: Damage;
}

/**
 * The obstacles that no choice of victims removed. `agents` counts the agents that each ruled out.
 */
type Failures = Map<string, { readonly failure: Failure; agents: number }>;

/**
 * Finds the agent where making room for one waiting task causes the least `Damage`. If no agent can
 * take the task, returns the obstacles instead.
 */
export function searchAgents(candidates: Candidates): Found | Failures {
  const { forecast } = candidates;
  const free = candidates.freeAgent();
  if (free !== undefined) return { agent: free, victims: [], damage: [] };
  const failures: Failures = new Map();
  const fail = (failure: Failure, agents = 1): void => {
    const key = `${failure.needsTooMany ? 'TooManyVictims/' : ''}${vetoText(failure.veto)}`;
    entryOf(failures, key, () => ({ failure, agents: 0 })).agents += agents;
  };
  const walls = new Walls(candidates);
  let best: Found | undefined;
  let compared = 0;
  const isBehindWall = (agent: AllocatorAgent): boolean => {
    const wall = walls.before(agent);
    if (wall !== undefined) fail(wall);
    return wall !== undefined;
  };
  for (const agent of candidates.promisingAgents(fail, isBehindWall)) {
    if (best !== undefined && ++compared > MAX_AGENTS_COMPARED) break;
    const result = searchVictims({
      forecast,
      obstacle: () => candidates.obstacleOn(agent),
      candidates: (obstacle) => candidates.easing(obstacle, agent),
      stillEases: (obstacle, task) => candidates.stillEases(obstacle, task),
      limitOf: (task) => candidates.limitOf(task),
      damageOf: (victims) => candidates.damageOn(agent, victims),
      bound: best?.damage,
    });
    if (result.best !== undefined) best = { agent, ...result.best };
    if (best !== undefined || result.deadEnd === undefined) continue;
    candidates.deadEnd = result.deadEnd;
    fail(result.deadEnd);
    walls.note(result.deadEnd, agent);
  }
  return best ?? failures;
}

/**
 * Counts how often the search has failed because of a shared obstacle. A shared obstacle affects
 * many agents: for example a role's limit, or a conflicting Pod in a zone. The counts let the
 * search skip agents on which it would fail in the same way.
 */
export class Walls {
  readonly #candidates: Candidates;
  readonly #obstacles = new Map<string, AgentObstacle>();
  readonly #failures = new Map<string, number>();

  constructor(candidates: Candidates) {
    this.#candidates = candidates;
  }

  note(obstacle: AgentObstacle, agent: AllocatorAgent): void {
    if (obstacle.reach === 'agent') return;
    this.#obstacles.set(obstacle.id, obstacle);
    addCount(this.#failures, this.#keyOf(obstacle, agent), 1);
  }

  /**
   * Returns the obstacle that justifies skipping `agent`, if any. The obstacle must already have
   * ruled out `MAX_SAME_FAILURES` similar agents. `#keyOf` defines which agents are similar.
   */
  before(agent: AllocatorAgent): AgentObstacle | undefined {
    const failuresAt = (wall: AgentObstacle) => this.#failures.get(this.#keyOf(wall, agent)) ?? 0;
    return this.#obstacles.values().find((wall) => failuresAt(wall) >= MAX_SAME_FAILURES);
  }

  /**
   * Returns the key under which failures are counted. Agents share a key if the obstacle affects
   * them alike. For an anti-affinity or spread rule, the agents of one topology domain share a key.
   * For a quota, agents share a key if they have the same pool and taints, and no reservations.
   */
  #keyOf({ id, reach }: AgentObstacle, agent: AllocatorAgent): string {
    if (typeof reach === 'object')
      return `${id} ${this.#candidates.domainOf(agent.id, reach.label)}`;
    return `${id} ${poolOf(agent).name} ${agent.reservations.length > 0 ? agent.id : JSON.stringify(agent.taints)}`;
  }
}

export interface FailedSearch {
  readonly candidates: Candidates;
  readonly failures: Failures;
}

/**
 * Explains why `searchAgents` has failed. If the search met an exempt task, a disruption budget or a refused
 * eviction, this function repeats the search without those restrictions. If the second search finds
 * room, the restrictions are the cause.
 */
export function explain(searches: readonly FailedSearch[]): NoPlan {
  const all: Failures = new Map();
  for (const { candidates, failures } of searches) {
    const found = candidates.hasMetLimit ? searchAgents(candidates.withoutBudgets()) : failures;
    if (!(found instanceof Map))
      return { kind: 'blocked', why: whyBlocked(candidates, found) + orGuarantee(failures) };
    for (const [key, { failure, agents }] of found)
      all.set(key, { failure, agents: agents + (all.get(key)?.agents ?? 0) });
  }
  return whyNoHelp(all);
}

function orGuarantee(failures: Failures): string {
  const held = failures.values().find(({ failure }) => failure.veto.code === 'HeldForGuarantee');
  const role = held?.failure.veto.detail;
  return role ? `; other evictions would leave too little for the guarantee of role ${role}` : '';
}

function whyBlocked(candidates: Candidates, { victims }: Found): string {
  const rules = [
    ...new Set(victims.flatMap((task) => candidates.rights.ruleWithConsent(task) ?? [])),
  ];
  const ground = rules.length === 0 ? '' : ` (${nameRules(namesOf(rules))})`;
  const limits = { limitOf: (task: TaskView) => candidates.limitOf(task) };
  const causes = victims
    .filter((task, at) => !isAllowed(limits, victims.slice(0, at), task))
    .map((task) => candidates.limitOf(task)?.cause);
  // Whether a task is essential depends on the victims before it.
  for (const task of victims) {
    const exemption = causes.length === 0 ? candidates.exemptionOf(task) : undefined;
    if (exemption !== undefined) causes.push(exemption);
    candidates.forecast.toggle(task);
  }
  for (const _task of victims) candidates.forecast.undo();
  const why = `preemption is blocked ${[...new Set(causes)].slice(0, 2).join('; it is also blocked ')}${ground}`;
  if (causes.length > 0) return why;
  const [ofGang] = victims
    .flatMap(({ pod, jobUid }) => (pod.guest?.gang ? candidates.forecast.stayingOf(jobUid) : []))
    .flatMap((member) => candidates.exemptionOf(member) ?? []);
  if (ofGang !== undefined) return `preemption is blocked ${ofGang}${ground}`;
  // The disruption budgets allow all of these victims, yet the search with budgets failed. Either a
  // budget protects other members of a victim's gang, or that search reached its step limit.
  const cause = victims.map((task) => candidates.limitOf(task)?.cause).find(Boolean);
  const detail = cause === undefined ? '' : `: it is limited ${cause}`;
  return `preemption has found no victims within the disruption budgets${detail}${ground}`;
}

function whyNoHelp(failures: Failures): NoPlan {
  const rows = [...failures]
    .toSorted(
      ([left, first], [right, other]) => other.agents - first.agents || comparePaths(left, right),
    )
    .slice(0, 3)
    .map(([, { failure, agents }]) => ({
      text: countedSentence(failure.veto, failure.sentence, agents),
      isLimit: failure.veto.code === 'RoleLimit' || failure.veto.code === 'TierLimit',
    }));
  if (rows.length === 0) {
    const why = `${NO_HELP}: no node could run the task even if all tasks of Mezzo were stopped`;
    return { kind: 'noAgent', why };
  }
  return { kind: 'noVictims', why: evenWithoutVictims(rows), obstacles: rows };
}

export const evenWithoutVictims = (obstacles: readonly RemainingObstacle[]): string =>
  `${NO_HELP}: even without the tasks that it may preempt, ${obstacles.map(({ text }) => text).join(' and ')}`;

export const NO_HELP = 'preemption would not help';
