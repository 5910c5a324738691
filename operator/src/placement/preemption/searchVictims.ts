import { attached } from '../../../../common/model/attached.ts';
import { stableJson } from '../../../../common/model/hash.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { EvictionLimit } from './budgets.ts';
import type { Forecast } from './forecast.ts';
import { mayBeCausedByVictims, type Obstacle } from './obstacle.ts';
import { compareDamage, type Damage } from './victimOrder.ts';

/** Maximum number of victims for one instance: more than a kubelet runs by default. */
export const MAX_VICTIMS = 128;
/** Maximum number of sets tried on one agent: until one suffices, and then to find a better one. */
const MAX_STEPS = { finding: 1_000, improving: 100 } as const;

/** The search for room on one agent. */
export interface VictimSearch {
  readonly forecast: Forecast;
  readonly obstacle: () => Obstacle | undefined;
  /** Returns an obstacle that appears only once the gangs of the victims have stopped. */
  readonly obstacleAfter: (victims: readonly TaskView[]) => Obstacle | undefined;
  /** Returns the tasks that may be preempted and whose end eases the obstacle. */
  readonly candidates: (obstacle: Obstacle) => readonly TaskView[];
  readonly limitOf: (task: TaskView) => EvictionLimit | undefined;
  readonly damageOf: (victims: readonly TaskView[]) => Damage;
  /** Only sets with less damage are of interest. */
  readonly bound: Damage | undefined;
}

export interface SearchResult {
  readonly best: { readonly victims: readonly TaskView[]; readonly damage: Damage } | undefined;
  /** The obstacle at which the first attempt failed. */
  readonly deadEnd: Obstacle | undefined;
}

/**
 * Searches for the least damaging victims by branch and bound. Each step asks the fit and quota
 * checks for the first obstacle, and branches over the tasks that ease it, so the first descent is
 * the greedy choice.
 * Guarantees: the victims suffice, none of them can be left out, and their budgets allow all of
 * them at once. The damage is the least unless `MAX_STEPS` ended the search. The forecast is
 * unchanged.
 */
export function searchVictims(search: VictimSearch): SearchResult {
  const { forecast } = search;
  const excluded = new Set<TaskView>();
  let best: SearchResult['best'];
  let deadEnd: Obstacle | undefined;
  let stepsLeft: number = search.bound ? MAX_STEPS.improving : MAX_STEPS.finding;
  const isBetter = (damage: Damage): boolean => {
    const bound = best?.damage ?? search.bound;
    return bound === undefined || compareDamage(damage, bound) < 0;
  };

  function accept(chosen: readonly TaskView[]): void {
    const obstacle = search.obstacleAfter(chosen);
    deadEnd ??= obstacle;
    if (obstacle !== undefined) return;
    const victims = reprieve(search, chosen);
    const damage = search.damageOf(victims);
    if (isBetter(damage)) best = { victims, damage };
    stepsLeft = Math.min(stepsLeft, MAX_STEPS.improving);
  }

  function descend(chosen: readonly TaskView[], roles = 0): void {
    stepsLeft -= 1;
    const obstacle = search.obstacle();
    if (obstacle === undefined) return accept(chosen);
    const easing = search.candidates(obstacle).filter((task) => !excluded.has(task));
    const allowed = easing.filter((task) => isAllowed(search, chosen, task));
    forecast.visits += STEP_VISITS + easing.length;
    if (allowed.length === 0 || chosen.length === MAX_VICTIMS) {
      deadEnd ??= allowed.length === 0 ? obstacle : withTooMany(obstacle);
      // If all tasks that could help are gone already, another choice can rarely succeed.
      if (easing.length + excluded.size === 0)
        stepsLeft = Math.min(stepsLeft, mayBeCausedByVictims(obstacle) ? MAX_STEPS.improving : 0);
      return;
    }
    const ordered = mostPromisingFirst(allowed, obstacle.lacks, (task) =>
      search.damageOf([...chosen, task]),
    );
    const leastOf = lowerBounds(obstacle, ordered, { count: chosen.length, roles });
    for (const { task, damage } of ordered) {
      if (stepsLeft <= 0) break;
      if (excluded.has(task) || !isBetter(damage) || !isBetter(leastOf(task, damage))) continue;
      forecast.toggle(task);
      descend([...chosen, task], damage[ROLES]);
      forecast.undo();
      // All sets with this task were tried, and a task of the same kind would be no better.
      for (const other of allowed) if (kindOf(other) === kindOf(task)) excluded.add(other);
    }
    for (const task of allowed) excluded.delete(task);
  }

  descend([]);
  return { best, deadEnd };
}

/** The cost of one step, in visits of a task. */
const STEP_VISITS = 50;

/** Keeps the obstacle's own sentence, which says what the victims would be needed for. */
function withTooMany(obstacle: Obstacle): Obstacle {
  const [singular, plural = singular] = obstacle.sentence;
  const cap = ` (one instance may preempt at most ${MAX_VICTIMS} tasks)`;
  const sentence = [singular + cap, plural + cap] as const;
  return { ...obstacle, code: `TooManyVictims/${obstacle.code}`, sentence };
}

/** Whether the task's budget allows its eviction in addition to those of `chosen`. */
export function isAllowed(
  { limitOf }: Pick<VictimSearch, 'limitOf'>,
  chosen: readonly TaskView[],
  task: TaskView,
): boolean {
  const limit = limitOf(task);
  return limit === undefined || chosen.filter((it) => limitOf(it) === limit).length < limit.left;
}

/** Spares each victim that is not needed, beginning with the most damaging. */
function reprieve(search: VictimSearch, chosen: readonly TaskView[]): readonly TaskView[] {
  const { forecast } = search;
  const spared = new Set<TaskView>();
  const worstFirst = mostPromisingFirst(chosen, {}, (task) => search.damageOf([task])).toReversed();
  for (const { task } of chosen.length > 1 ? worstFirst : []) {
    forecast.toggle(task);
    if (search.obstacle() === undefined) spared.add(task);
    else forecast.undo();
  }
  for (const _task of spared) forecast.undo();
  return chosen.filter((task) => !spared.has(task));
}

/** The position of the number of victims in a `Damage`. */
export const COUNT = 5;
/** The position of the sum of their roles' places. */
const ROLES = 6;

/**
 * Returns a lower bound for the damage of all sufficient sets that begin with an option. It counts
 * the victims that a missing resource will still cost, so that most sets need not be tried.
 */
function lowerBounds(
  { code, lacks }: Obstacle,
  options: readonly Option[],
  chosen: { readonly count: number; readonly roles: number },
): (task: TaskView, damage: Damage) => Damage {
  const [check, name = ''] = code.split(':');
  // The members of a gang do not count one by one.
  const isAdditive = options.every(({ damage }) => damage[COUNT] === chosen.count + 1);
  if (check !== 'Insufficient' || !isAdditive) return (_task, damage) => damage;
  const largest = Math.max(...options.map(({ task }) => amountOf(task.resources, name)));
  const place = Math.min(...options.map(({ damage }) => damage[ROLES] ?? 0)) - chosen.roles;
  return (task, damage) => {
    const further = Math.ceil((amountOf(lacks, name) - amountOf(task.resources, name)) / largest);
    if (further <= 0) return damage;
    const roles = (damage[ROLES] ?? 0) + further * place;
    return [...damage.slice(0, COUNT), chosen.count + 1 + further, roles, Number.NEGATIVE_INFINITY];
  };
}

/** A task as the next victim. */
export interface Option {
  readonly task: TaskView;
  readonly damage: Damage;
  /** The part of the missing amounts that the task frees, summed over the resources. */
  readonly help: number;
}

export function optionOf(task: TaskView, lacks: Resources, damage: Damage): Option {
  let help = 0;
  for (const name in lacks)
    help += Math.min(1, amountOf(task.resources, name) / amountOf(lacks, name));
  return { task, damage, help };
}

/** Orders by damage, where a task that helps more promises fewer victims. */
export function byPromise(left: Option, right: Option): number {
  for (let at = 0; at < COUNT; at++) {
    const difference = (left.damage[at] ?? 0) - (right.damage[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return (
    right.help - left.help ||
    compareDamage(left.damage, right.damage) ||
    comparePaths(left.task.key, right.task.key)
  );
}

const mostPromisingFirst = (
  tasks: readonly TaskView[],
  lacks: Resources,
  damageOf: (task: TaskView) => Damage,
): readonly Option[] => tasks.map((task) => optionOf(task, lacks, damageOf(task))).sort(byPromise);

const kinds = attached<TaskView, string>();

/** Tasks of one kind differ only in age and name. */
function kindOf(task: TaskView): string {
  const { agent, role, resources, reserved, pod, readySinceMs, templateHash } = task;
  const owner = task.jobUid ?? [task.framework, task.tier, pod.spec.containers[0]?.ports];
  const kind =
    kinds.get(task) ??
    stableJson([
      agent,
      role,
      owner,
      templateHash,
      resources,
      reserved,
      task.state.state,
      readySinceMs === undefined,
    ]);
  kinds.set(task, kind);
  return kind;
}
