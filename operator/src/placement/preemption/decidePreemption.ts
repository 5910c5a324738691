import type { TaskGroup } from '../../../../common/model/job.ts';
import { comparePaths, isWithin } from '../../../../common/model/rolePaths.ts';
import { hasQuota } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { countedSentence, type Sentence } from '../fitChecks.ts';
import { quotaVeto } from '../quotaChecks.ts';
import { Candidates } from './candidates.ts';
import { type Delay, delayOn, offersUnderQuota } from './delay.ts';
import type { Forecast } from './forecast.ts';
import { type Obstacle, obstacleOn } from './obstacle.ts';
import { type PreemptionRule, ruleFor } from './rules.ts';
import { isAllowed, searchVictims } from './searchVictims.ts';
import { type Draft, spareVictims } from './spareVictims.ts';
import { expectEnd, type PreemptionState } from './state.ts';
import { type Damage } from './victimOrder.ts';

/** Where one task can run, and what must happen first. */
export interface PreemptionPlan extends Delay {
  readonly agent: AllocatorAgent;
  /** Victims may be on other agents, if a limit, a guarantee or a Pod rule is in the way. */
  readonly victims: readonly TaskView[];
  readonly rule: PreemptionRule | undefined;
  /** The role in which lower work must not start meanwhile, because it could take the quota. */
  readonly quotaRole: string | undefined;
}

/** Why there is no plan. */
export interface NoPlan {
  readonly why: string;
  /** True if the evictions that would make room are not allowed now. */
  readonly isBlocked: boolean;
  /** True if only a change of the agents can change the answer, whatever tasks start or end. */
  readonly dependsOnAgentsOnly: boolean;
}

export interface Decision {
  readonly plans: readonly PreemptionPlan[];
  /** Set if the task after the planned ones gets no room. */
  readonly noPlan: NoPlan | undefined;
}

/** The search ends after this many agents if it has found room. It takes the most promising first. */
const MAX_AGENTS_COMPARED = 16;
/** After this many failures at one obstacle that spans agents, further agents behind it are skipped. */
const MAX_SAME_FAILURES = 8;

/**
 * Finds room for the wanted tasks of a group, one after another, and promises it in the forecast.
 * Stops early once the plans have `maxVictims` victims or the forecast has `maxVisits` visits.
 * Guarantees: a plan has victims only if no agent has room without them, even after offers are
 * rescinded and leaving tasks have ended. Once the victims are gone, the task passes all fit and
 * quota checks.
 */
export function decidePreemption(
  state: PreemptionState,
  group: TaskGroup,
  wanted: { readonly tasks: number; readonly maxVictims?: number; readonly maxVisits?: number },
): Decision {
  const { forecast } = state;
  const {
    tasks,
    maxVictims = Number.POSITIVE_INFINITY,
    maxVisits = Number.POSITIVE_INFINITY,
  } = wanted;
  if (tasks <= 0) return { plans: [], noPlan: undefined };
  const candidates = new Candidates(state, group);
  const drafts: Draft[] = [];
  let noPlan: NoPlan | undefined;
  for (let victims = 0; drafts.length < tasks && victims < maxVictims; ) {
    const found = searchAgents(candidates);
    if (found instanceof Map) {
      noPlan = explain(candidates, found);
      break;
    }
    for (const task of found.victims) expectEnd(state, task);
    drafts.push({ placed: forecast.place(group, found.agent), victims: found.victims });
    victims += found.victims.length;
    candidates.refresh([found.agent.id, ...found.victims.map(({ agent }) => agent)]);
    if (forecast.visits >= maxVisits) break;
  }
  spareVictims(state, group, drafts);
  // The delay of a task is judged before it is placed, and after all victims are known.
  for (const { placed } of drafts) forecast.unplace(placed);
  const placed = drafts.map((draft) => planOf(state, group, draft));
  const quotaRole = contestedQuota(forecast, group, placed);
  const plans = placed.map((plan) => ({ ...plan, quotaRole }));
  forecast.forget(group);
  return { plans, noPlan };
}

interface Found {
  readonly agent: AllocatorAgent;
  readonly victims: readonly TaskView[];
  readonly damage: Damage;
}

function planOf(
  { forecast, order }: PreemptionState,
  group: TaskGroup,
  { placed: { agent }, victims }: Draft,
): Omit<PreemptionPlan, 'quotaRole'> {
  const rules = victims.map((task) => ruleFor(group, order.standingOf(task)));
  const rule = rules.includes('PriorityWithinRole') ? 'PriorityWithinRole' : rules[0];
  const delay = delayOn(forecast, group, agent);
  const rescind = [...delay.rescind, ...offersUnderQuota(forecast, group, agent, delay.rescind)];
  forecast.rescind(rescind);
  forecast.place(group, agent);
  return { ...delay, agent, victims, rule, rescind };
}

/** Returns the highest role with a quota, if the plans wait for quota or use up a limit. */
function contestedQuota(
  { quota }: Forecast,
  group: TaskGroup,
  plans: readonly Delay[],
): string | undefined {
  if (plans.length === 0) return undefined;
  const isTight =
    plans.some(({ awaitsQuota }) => awaitsQuota) || quotaVeto(quota, group)?.limitOf !== undefined;
  const roles = isTight
    ? quota?.roles.filter((role) => isWithin(group.role, role.path) && hasQuota(role))
    : [];
  return roles?.map(({ path }) => path).sort(comparePaths)[0];
}

/** The number of agents at each obstacle that no victim removes. */
type Failures = Map<string, { readonly sentence: Sentence; agents: number }>;

function searchAgents(candidates: Candidates): Found | Failures {
  const { group, forecast } = candidates;
  const failures: Failures = new Map();
  const fail = ({ code, sentence }: Pick<Obstacle, 'code' | 'sentence'>): void => {
    const row = failures.get(code);
    if (row === undefined) failures.set(code, { sentence, agents: 1 });
    else row.agents += 1;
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

function explain(candidates: Candidates, failures: Failures): NoPlan {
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
