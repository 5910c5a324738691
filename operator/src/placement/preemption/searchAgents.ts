import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { countedSentence, type Sentence } from '../fitChecks.ts';
import type { Candidates } from './candidates.ts';
import { type Obstacle, obstacleOn } from './obstacle.ts';
import { isAllowed, searchVictims } from './searchVictims.ts';
import type { Damage } from './victimOrder.ts';

/** Why there is no plan. */
export interface NoPlan {
  readonly why: string;
  /** True if the evictions that would make room are not allowed now. */
  readonly isBlocked: boolean;
  /** True if only a change of the agents can change the answer, whatever tasks start or end. */
  readonly dependsOnAgentsOnly: boolean;
}

/** The search ends after this many agents if it has found room. It takes the most promising first. */
const MAX_AGENTS_COMPARED = 16;
/** After this many failures at one obstacle that spans agents, further agents behind it are skipped. */
const MAX_SAME_FAILURES = 8;

interface Found {
  readonly agent: AllocatorAgent;
  readonly victims: readonly TaskView[];
  readonly damage: Damage;
}

/** The number of agents at each obstacle that no victim removes. */
type Failures = Map<string, { readonly sentence: Sentence; agents: number }>;

/** Finds the agent on which one more task does the least damage. */
export function searchAgents(candidates: Candidates): Found | Failures {
  const { group, forecast } = candidates;
  const free = candidates.freeAgent();
  if (free !== undefined) return { agent: free, victims: [], damage: [] };
  const failures: Failures = new Map();
  const fail = ({ code, sentence }: Pick<Obstacle, 'code' | 'sentence'>, agents = 1): void => {
    const row = failures.get(code);
    if (row === undefined) failures.set(code, { sentence, agents });
    else row.agents += agents;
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
      obstacle: () => obstacleOn(forecast, group, agent),
      obstacleAfter: (victims) => candidates.obstacleAfter(victims, agent),
      candidates: (obstacle) => candidates.easing(obstacle, agent),
      limitOf: (task) => candidates.limitOf(task),
      damageOf: (victims) => candidates.damageOn(agent, victims),
      bound: best?.damage,
    });
    if (result.best !== undefined) best = { agent, ...result.best };
    if (best !== undefined || result.deadEnd === undefined) continue;
    fail(result.deadEnd);
    walls.note(result.deadEnd, agent);
  }
  return best ?? failures;
}

/** Remembers obstacles that stand before many agents at once, such as a limit. */
class Walls {
  readonly #candidates: Candidates;
  readonly #obstacles = new Map<string, Obstacle>();
  readonly #failures = new Map<string, number>();

  constructor(candidates: Candidates) {
    this.#candidates = candidates;
  }

  note(obstacle: Obstacle, agent: AllocatorAgent): void {
    if (obstacle.reach === 'agent') return;
    const key = this.#keyOf(obstacle, agent);
    this.#obstacles.set(obstacle.id, obstacle);
    this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
  }

  before(agent: AllocatorAgent): Obstacle | undefined {
    for (const obstacle of this.#obstacles.values())
      if ((this.#failures.get(this.#keyOf(obstacle, agent)) ?? 0) >= MAX_SAME_FAILURES)
        return obstacle;
    return undefined;
  }

  /** A quota treats agents alike unless they differ in reservations or taints. */
  #keyOf({ id, reach }: Obstacle, agent: AllocatorAgent): string {
    if (typeof reach === 'object')
      return `${id} ${this.#candidates.domainOf(agent.id, reach.label)}`;
    return `${id} ${agent.reservations.length > 0 ? agent.id : JSON.stringify(agent.taints)}`;
  }
}

/** Explains why `searchAgents` has failed. */
export function explain(candidates: Candidates, failures: Failures): NoPlan {
  const found = candidates.hasMetLimit ? searchAgents(candidates.withoutBudgets()) : failures;
  if (found instanceof Map) return whyNoHelp(found);
  const { victims } = found;
  const limits = { limitOf: (task: TaskView) => candidates.limitOf(task) };
  const causes = victims
    .filter((task, at) => !isAllowed(limits, victims.slice(0, at), task))
    .map((task) => candidates.limitOf(task)?.cause);
  const why = `preemption is blocked ${[...new Set(causes)].slice(0, 2).join('; it is also blocked ')}`;
  // The bounded search can miss a set that the budgets allow.
  return causes.length === 0
    ? {
        why: 'preemption has found no victims within the disruption budgets',
        isBlocked: true,
        dependsOnAgentsOnly: false,
      }
    : { why, isBlocked: true, dependsOnAgentsOnly: false };
}

function whyNoHelp(failures: Failures): NoPlan {
  const rows = [...failures]
    .toSorted(
      ([left, first], [right, other]) => other.agents - first.agents || comparePaths(left, right),
    )
    .slice(0, 3)
    .map(([code, { sentence, agents }]) => countedSentence(code, sentence, agents));
  const why =
    rows.length === 0
      ? 'no agent could run the task even if all tasks of Mezzo were stopped'
      : `even without the tasks that it may preempt, ${rows.join(' and ')}`;
  return { why: `${NO_HELP}: ${why}`, isBlocked: false, dependsOnAgentsOnly: rows.length === 0 };
}

export const NO_HELP = 'preemption would not help';
