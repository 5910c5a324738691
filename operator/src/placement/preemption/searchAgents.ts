import { vetoText } from '../../../../common/model/causes/veto.ts';
import type { Refusal } from '../../../../common/model/causes/waitCause.ts';
import { addCount, entryOf } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { AgentObstacle } from './agentObstacle.ts';
import type { Candidates } from './candidates.ts';
import type { Damage } from './damage.ts';
import { searchVictims } from './searchVictims.ts';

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

/** The obstacles that no choice of victims removed, each with the number of agents that it ruled out. */
export type Failures = Map<string, { readonly failure: Refusal; agents: number }>;

/** Finds the agent where room for one waiting task causes the least `Damage`, or the obstacles. */
export function searchAgents(candidates: Candidates): Found | Failures {
  const { forecast } = candidates;
  const free = candidates.freeAgent();
  if (free !== undefined) return { agent: free, victims: [], damage: [] };
  const failures: Failures = new Map();
  const fail = (failure: Refusal, agents = 1): void => {
    const key = `${failure.maxVictims ? 'TooManyVictims/' : ''}${vetoText(failure.veto)}`;
    entryOf(failures, key, () => ({ failure, agents: 0 })).agents += agents;
  };
  const shared = new SharedObstacles(candidates);
  let best: Found | undefined;
  let compared = 0;
  const failIfRuledOut = (agent: AllocatorAgent): boolean => {
    const obstacle = shared.skipReasonFor(agent);
    if (obstacle !== undefined) fail(obstacle);
    return obstacle !== undefined;
  };
  for (const agent of candidates.promisingAgents(fail, failIfRuledOut)) {
    if (best !== undefined) compared += 1;
    if (compared > MAX_AGENTS_COMPARED) break;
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
    // A *dead end* is an obstacle that no victims could remove. The caller reads the last one.
    candidates.deadEnd = result.deadEnd;
    fail(result.deadEnd);
    shared.note(result.deadEnd, agent);
  }
  return best ?? failures;
}

/**
 * Counts the failures by obstacles that affect many agents, such as a role's limit or a conflicting
 * Pod in a zone. The search then skips agents on which it would fail in the same way.
 */
export class SharedObstacles {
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

  /** Returns an obstacle that has already ruled out `MAX_SAME_FAILURES` agents like this one. */
  skipReasonFor(agent: AllocatorAgent): AgentObstacle | undefined {
    const failuresAt = (obstacle: AgentObstacle) =>
      this.#failures.get(this.#keyOf(obstacle, agent)) ?? 0;
    return this.#obstacles.values().find((obstacle) => failuresAt(obstacle) >= MAX_SAME_FAILURES);
  }

  /**
   * Returns the key under which failures are counted. Agents share a key if the obstacle affects
   * them alike. For an anti-affinity or spread rule, the agents of one topology domain share a key.
   * For a quota, agents share a key if they have the same pool and taints, and no reservations.
   */
  #keyOf({ id, reach }: AgentObstacle, agent: AllocatorAgent): string {
    const affectsDomain = typeof reach === 'object';
    if (affectsDomain) return `${id} ${this.#candidates.domainOf(agent.id, reach.label)}`;
    return `${id} ${poolOf(agent).name} ${agent.reservations.length > 0 ? agent.id : JSON.stringify(agent.taints)}`;
  }
}
