// A waiting task may fit nowhere although the cluster has enough free room in total. For example,
// it needs 4 CPUs, and two agents have 2 free CPUs each. If a task of 2 CPUs moves from one to the
// other, the waiting task fits. `decideMoves` searches for such moves in the forecast, whose
// `toggle` removes a running task or puts it back. A *mover* is a task that may move. Its `order`
// is `StartFirst` if an extra instance starts before it stops, or `StopFirst` if it stops first.
// With `OneByOne` it stops first too, but only while all other Pods of its owner are ready.

import {
  MOVE_HINDRANCES,
  type MoveHindrance,
  type WaitCause,
} from '../../../../../common/model/causes/waitCause.ts';
import type { AgentId } from '../../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import { amountOf, sumOf } from '../../../../../common/model/resources.ts';
import { MAX_MOVED, MAX_MOVED_PER_INSTANCE } from '../../../../../common/schema/crd/moves.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { stepRank } from '../../../placement/poolSteps.ts';
import { obstacleOn } from '../../../placement/preemption/agentObstacle.ts';
import { compareDamage, type Damage, sortAgents } from '../../../placement/preemption/damage.ts';
import { domainsOf } from '../../../placement/preemption/draftGang.ts';
import type { Whole } from '../../../placement/preemption/draftRoom.ts';
import { Effort } from '../../../placement/preemption/effort.ts';
import type { Forecast, Placed } from '../../../placement/preemption/forecast.ts';
import { domainsBeside } from '../../../placement/preemption/partDomains.ts';
import { COUNT, isAllowed, searchVictims } from '../../../placement/preemption/searchVictims.ts';
import type { PreemptionState } from '../../../placement/preemption/state.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import {
  decideDestination,
  earnsEviction,
  type Mover,
  mayFitElsewhere,
} from './decideDestination.ts';

/** Once the search has found moves for an instance, it compares at most this many further agents. */
const MAX_AGENTS_COMPARED = 16;
export const MAX_MOVE_VISITS = 150_000;

export interface MoveQuestion {
  /** The needs of each waiting instance. */
  readonly groups: readonly TaskGroup[];
  /** Set for a gang, whose instances get room together or not at all. */
  readonly whole?: Whole | undefined;
  /** Returns undefined for a task that may not move. */
  readonly moverOf: (task: TaskView) => Mover | undefined;
  /** Says why a task may not move, as in "may not move while it is not ready". */
  readonly whyFixed: (task: TaskView) => string | undefined;
  /** The agents to which no task may move. */
  readonly closed: ReadonlySet<AgentId>;
}

export interface PlannedMove extends Mover {
  readonly to: AllocatorAgent;
}

/** The agent of one waiting instance, and the tasks that leave it. */
export interface MovePlan {
  readonly group: TaskGroup;
  readonly agent: AllocatorAgent;
  readonly moves: readonly PlannedMove[];
}

export interface MoveDecision {
  /** The plans of the first instances, in the order of `groups`. Empty if no task would move. */
  readonly plans: readonly MovePlan[];
  /** Unset if there are plans, or if the instances do not wait because of other tasks. */
  readonly why?: WaitCause | undefined;
}

/**
 * Chooses the fewest tasks whose move lets waiting instances start, and a new agent for each.
 * Guarantees: with all moves made, the instances and the moved tasks pass every fit and quota check.
 * The forecast ends up unchanged.
 * Does not: move a task to make room for another moved task.
 */
export function decideMoves(state: PreemptionState, question: MoveQuestion): MoveDecision {
  const { forecast } = state;
  const { groups, whole } = question;
  const search = new MoveSearch(state, question);
  const agents = groups[0] === undefined ? [] : forecast.agentsFor(groups[0]);
  const domains = whole === undefined ? [agents] : domainsOf(forecast, agents, whole);
  const [best] = domains
    .flatMap((domain) => search.planIn(domain) ?? [])
    .sort((left, right) => compareDamage(left.damage, right.damage));
  for (const group of groups) forecast.forget(group); // Only drops a cache.
  if (best === undefined) return { plans: [], why: closestHindrance(search.hindrances) };
  return { plans: best.plans.some(({ moves }) => moves.length > 0) ? best.plans : [] };
}

/**
 * Ranks a set of moves in the format of a preemption's `Damage`, whose other criteria are 0 here.
 * Fewer tasks are better. Among equals, so are fewer tasks that stop before they are replaced.
 */
const damageOf = (movers: readonly Mover[]): Damage => [
  ...Array.from({ length: COUNT }, () => 0), // The criteria before the number of victims.
  movers.length,
  0, // The shares of the victims' roles.
  movers.filter(({ order }) => order === 'StopFirst').length,
  movers.filter(({ order }) => order === 'OneByOne').length,
];

/** Enters a plan in the forecast, and returns a function that takes it out again. */
function enter(forecast: Forecast, { group, agent, moves }: MovePlan): () => void {
  for (const { task } of moves) forecast.toggle(task);
  const placed = moves.map((move) => forecast.place(move.group, move.to));
  placed.push(forecast.place(group, agent));
  return () => {
    for (const task of placed) forecast.unplace(task);
    for (const { task } of moves) forecast.toggle(task);
  };
}

class MoveSearch {
  readonly #state: PreemptionState;
  readonly #question: MoveQuestion;
  readonly #maxVisits: number;
  readonly #mayFitElsewhere: (mover: Mover) => boolean;
  readonly hindrances: MoveHindrance[] = [];
  /** The plans in the present domain, which the forecast includes. */
  #plans: MovePlan[] = [];

  constructor(state: PreemptionState, question: MoveQuestion) {
    this.#state = state;
    this.#question = question;
    state.forecast.effort = new Effort();
    this.#maxVisits = state.forecast.visits + MAX_MOVE_VISITS;
    this.#mayFitElsewhere = mayFitElsewhere(state.forecast);
  }

  get #moves(): readonly PlannedMove[] {
    return this.#plans.flatMap(({ moves }) => moves);
  }

  /**
   * Plans for the instances one after another, within one topology domain. A gang needs a plan for
   * each member. Other work stops at the first instance that has no plan, or needs no move.
   */
  planIn(domain: readonly AllocatorAgent[]) {
    const { groups, whole } = this.#question;
    const undo: (() => void)[] = [];
    this.#plans = [];
    for (const group of groups) {
      const plan = this.#planInDomain(group, domain);
      if (plan === undefined || (whole === undefined && plan.moves.length === 0)) break;
      this.#plans.push(plan);
      undo.unshift(enter(this.#state.forecast, plan));
    }
    for (const step of undo) step();
    const [first] = this.#plans;
    if (first === undefined || (whole && this.#plans.length < groups.length)) return undefined;
    const damage = [...damageOf(this.#moves), stepRank(poolOf(first.agent), first.group)];
    return { plans: this.#plans, damage };
  }

  /** A gang's first part stays in `domain`. Its agent decides where the other parts may run. */
  #planInDomain(group: TaskGroup, domain: readonly AllocatorAgent[]): MovePlan | undefined {
    const [first] = this.#plans;
    const domains =
      first === undefined || first.group === group
        ? [domain]
        : domainsBeside(this.#state.forecast, group, { anchor: first.agent, placed: this.#plans });
    for (const agents of domains) {
      const plan = this.#bestPlanOn(group, new Set(agents));
      if (plan !== undefined) return plan;
    }
    return undefined;
  }

  /** Returns an agent that has room already, or else the agent whose moves do the least damage. */
  #bestPlanOn(group: TaskGroup, domain: ReadonlySet<AllocatorAgent>): MovePlan | undefined {
    const { forecast } = this.#state;
    const agents = this.#mostFreeFirst(group, domain);
    const free = agents.find((agent) => obstacleOn(forecast, group, agent) === undefined);
    if (free !== undefined) return { group, agent: free, moves: [] };
    const destinations = new Set(this.#moves.map(({ to }) => to));
    let best: MovePlan | undefined;
    let compared = 0;
    for (const agent of agents.filter((each) => !destinations.has(each))) {
      if (best !== undefined) compared += 1;
      if (compared > MAX_AGENTS_COMPARED) break;
      if (forecast.visits >= this.#maxVisits) {
        this.hindrances.push({ kind: 'tooLong' });
        break;
      }
      const moves = this.#movesToFree(agent, group, best && damageOf(best.moves));
      if (moves !== undefined) best = { group, agent, moves };
    }
    return best;
  }

  #mostFreeFirst(group: TaskGroup, domain: ReadonlySet<AllocatorAgent>): readonly AllocatorAgent[] {
    const { forecast } = this.#state;
    const rankOf = (agent: AllocatorAgent) => {
      const { resources } = forecast.hostFor(agent, group);
      const parts = Object.entries(group.resources).map(
        ([name, needed]) => amountOf(resources, name) / needed,
      );
      return [stepRank(poolOf(agent), group), -Math.min(1, ...parts)];
    };
    forecast.visits += domain.size;
    const agents = forecast.agentsFor(group).filter((agent) => domain.has(agent));
    return sortAgents(agents, rankOf);
  }

  /**
   * Returns moves that make room for the group on the agent, if they do less damage than `bound`.
   * It chooses tasks as preemption chooses victims, and then looks for their new agents. If a task
   * finds none, it chooses again without that task.
   */
  #movesToFree(agent: AllocatorAgent, group: TaskGroup, bound: Damage | undefined) {
    const { forecast } = this.#state;
    const movers = new Map(
      this.#moversOrNoteWhyNot(agent, group).map((mover) => [mover.task, mover]),
    );
    const among = (tasks: readonly TaskView[]) => tasks.flatMap((task) => movers.get(task) ?? []);
    const stuckTasks = new Set<TaskView>();
    while (movers.size > 0) {
      const { best } = searchVictims({
        forecast,
        obstacle: () => obstacleOn(forecast, group, agent),
        candidates: ({ isEasedBy }) =>
          [...movers.keys()].filter((task) => !forecast.isGone(task) && isEasedBy(task)),
        limitOf: this.#limitOf,
        damageOf: (tasks) => damageOf(among(tasks)),
        bound,
      });
      if (best === undefined) return undefined;
      const excess = this.#excessOf(best.victims);
      if (excess !== undefined) {
        this.hindrances.push(excess);
        return undefined;
      }
      const { moves, stuck } = this.#relocate(among(best.victims), agent, group);
      if (stuck === undefined) return moves;
      movers.delete(stuck.task);
      stuckTasks.add(stuck.task);
      const remaining = this.#moversOrNoteWhyNot(agent, group, stuckTasks);
      if (remaining.length === 0) break;
    }
    return undefined;
  }

  /**
   * Returns the PodDisruptionBudget that the task's move uses up. Tasks that stop one by one share
   * one allowed disruption, and an extra instance may add one (`earnsEviction`): both use up none.
   */
  readonly #limitOf = (task: TaskView) => {
    const { budgets } = this.#state;
    const mover = this.#question.moverOf(task);
    const isFree = mover && (mover.order === 'OneByOne' || earnsEviction(budgets, mover));
    return isFree ? undefined : budgets.limitOf(task.pod);
  };

  /** Returns a hindrance if these further moves are too many, or more than a budget allows. */
  #excessOf(tasks: readonly TaskView[]): MoveHindrance | undefined {
    const all = [...this.#moves.map(({ task }) => task), ...tasks];
    if (tasks.length > MAX_MOVED_PER_INSTANCE || all.length > MAX_MOVED) return { kind: 'tooMany' };
    const limits = { limitOf: this.#limitOf };
    const excess = all.find((task, at) => !isAllowed(limits, all.slice(0, at), task));
    return excess && { kind: 'budget', detail: this.#limitOf(excess)?.cause };
  }

  /**
   * Returns the tasks that could leave the agent, or none if they would free too little. To note
   * why, it first supposes that all tasks leave (`noRoom`). Then the `fixed` ones stay, then also
   * those with `noPlace`, and then those that a `budget` keeps. The first shortage is the reason.
   */
  #moversOrNoteWhyNot(
    agent: AllocatorAgent,
    group: TaskGroup,
    stuckTasks?: ReadonlySet<TaskView>,
  ): readonly Mover[] {
    const { forecast } = this.#state;
    const { resources: free } = forecast.hostFor(agent, group);
    let remaining = forecast
      .tasksOn(agent.id)
      .map((task) => ({ task, hindrance: this.#hindranceOf(task, group, stuckTasks?.has(task)) }));
    forecast.visits += remaining.length;
    for (const kind of ['noRoom', 'fixed', 'noPlace', 'budget'] as const) {
      const hindered = remaining.filter(({ hindrance }) => hindrance?.kind === kind);
      remaining = remaining.filter(({ hindrance }) => hindrance?.kind !== kind);
      const room = sumOf([free, ...remaining.map(({ task }) => task.resources)]);
      const shortage = Object.entries(group.resources).find(
        ([name, needed]) => amountOf(room, name) < needed,
      );
      if (shortage === undefined) continue;
      const [lacking] = shortage;
      const inTheWay = hindered.find(({ task }) => amountOf(task.resources, lacking) > 0);
      this.hindrances.push(inTheWay?.hindrance ?? { kind });
      return [];
    }
    return remaining.flatMap(({ task }) => this.#question.moverOf(task) ?? []);
  }

  #hindranceOf(task: TaskView, group: TaskGroup, isStuck = false): MoveHindrance | undefined {
    const { forecast, budgets } = this.#state;
    const mover = this.#question.moverOf(task);
    // An anchor is a task that an already placed one needs for its Pod affinity or spread.
    if (!mover || forecast.anchors?.has(task, group)) {
      const why = this.#question.whyFixed(task) ?? 'may not move now';
      return { kind: 'fixed', detail: `${task.key} ${why}` };
    }
    if (isStuck || !this.#mayFitElsewhere(mover)) return { kind: 'noPlace', detail: task.key };
    const limit = budgets.limitOf(task.pod);
    return limit?.left === 0 && !earnsEviction(budgets, mover)
      ? { kind: 'budget', detail: limit.cause }
      : undefined;
  }

  /**
   * True if the task would be in the way from its new agent too: by a rule about a topology domain,
   * such as a zone, or by the quota that it uses there. A move can free quota, for example if the task
   * leaves a Reservation for a tainted agent, on which no guarantee counts.
   */
  #wouldStillBlock(move: PlannedMove, agent: AllocatorAgent, group: TaskGroup): boolean {
    const { forecast } = this.#state;
    const placed = forecast.place(move.group, move.to);
    const reach = obstacleOn(forecast, group, agent)?.reach;
    forecast.unplace(placed);
    forecast.visits += 1;
    if (reach === undefined || reach === 'agent') return false;
    if (reach === 'cluster') return true;
    return move.to.attributes[reach.label] === agent.attributes[reach.label];
  }

  /**
   * Finds a new agent for each task, or names one that has none. Returns neither if the moved tasks
   * still keep the group from starting.
   */
  #relocate(movers: readonly Mover[], agent: AllocatorAgent, group: TaskGroup) {
    const { forecast } = this.#state;
    const freed = this.#plans.flatMap((plan) => (plan.moves.length > 0 ? plan.agent.id : []));
    const closed = new Set([...this.#question.closed, ...freed, agent.id]);
    const moves: PlannedMove[] = [];
    const placed: Placed[] = [];
    let stuck: Mover | undefined;
    for (const { task } of movers) forecast.toggle(task);
    for (const [at, mover] of movers.entries()) {
      const others = { earlier: [...this.#moves, ...moves], later: movers.slice(at + 1) };
      const isInTheWayOn = (to: AllocatorAgent) =>
        this.#wouldStillBlock({ ...mover, to }, agent, group);
      const to = decideDestination(forecast, mover, closed, { ...others, isInTheWayOn });
      const isHindrance = 'kind' in to;
      if (isHindrance) {
        this.hindrances.push(to);
        stuck = mover;
        break;
      }
      moves.push({ ...mover, to });
      placed.push(forecast.place(mover.group, to));
    }
    const helps = stuck === undefined && obstacleOn(forecast, group, agent) === undefined;
    for (const task of placed) forecast.unplace(task);
    for (const { task } of movers) forecast.toggle(task);
    return { moves: helps ? moves : undefined, stuck };
  }
}

/** Returns the hindrance that came closest to a move: the last in `MOVE_HINDRANCES`. */
function closestHindrance(hindrances: readonly MoveHindrance[]): WaitCause | undefined {
  const hindrance = MOVE_HINDRANCES.flatMap(
    (kind) => hindrances.find((each) => each.kind === kind) ?? [],
  ).at(-1);
  return hindrance && { code: 'NoMoveHelps', hindrance };
}
