import { stableJson } from '../../../../common/model/hash.ts';
import { entryOf, memoizeInKey } from '../../../../common/model/memo.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { stakeOf } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AgentObstacle, mayBeCausedByVictims } from './agentObstacle.ts';
import type { EvictionLimit } from './budgets.ts';
import { compareDamage, type Damage } from './damage.ts';
import type { Forecast } from './forecast.ts';

/** Maximum number of victims for one instance. It exceeds a kubelet's default limit of 110 Pods. */
export const MAX_VICTIMS = 128;
/** The most search steps on one agent: for `finding` a set of victims, and for `improving` on it. */
const MAX_STEPS = { finding: 1_000, improving: 100 } as const;

/** The cost of one step, in `visits` and in `Effort`. Examining one task is about one visit. */
const STEP_VISITS = 50;
/**
 * A `Damage` is a list of criteria, the most important first. This is the index of the number of
 * victims. The criteria before it count what is worse to lose, such as production or essential tasks.
 */
export const COUNT = 9;
/** The index of the criterion that is lower for victims from roles with a higher share. */
const ROLE_COST = 10;

export interface VictimSearch {
  readonly forecast: Forecast;
  /** Returns the first obstacle on the agent, given the tasks that are removed so far. */
  readonly obstacle: () => AgentObstacle | undefined;
  /** Returns the possible victims that would help to remove the obstacle. */
  readonly candidates: (obstacle: AgentObstacle) => readonly TaskView[];
  /** Whether a candidate remains one after other victims are removed. Default: true. */
  readonly stillEases?: (obstacle: AgentObstacle, task: TaskView) => boolean;
  readonly limitOf: (task: TaskView) => EvictionLimit | undefined;
  readonly damageOf: (victims: readonly TaskView[]) => Damage;
  /** The lowest damage found on other agents. The search returns victims only if they do less. */
  readonly bound: Damage | undefined;
}

export interface SearchResult {
  readonly best: { readonly victims: readonly TaskView[]; readonly damage: Damage } | undefined;
  /** The first obstacle that the search could not remove with any allowed victim. */
  readonly deadEnd: AgentObstacle | undefined;
}

/**
 * Searches for the least damaging set of victims that lets one task run on one agent. It is a
 * branch-and-bound search:
 *
 * 1. Ask the fit and quota checks for the first obstacle.
 * 2. If there is an obstacle, list the possible victims that help to remove it, the best first.
 * 3. Remove each of these from the forecast in turn, and continue at step 1. Skip a victim if no
 *    set that contains it can beat the best set so far.
 * 4. If there is no obstacle, the removed tasks suffice. Put back those that are not needed, and
 *    keep the set if it is the best so far.
 *
 * Two limits end the search early. `MAX_STEPS` counts the rounds of step 1 on this agent. `Effort`
 * is shared by all agents of one decision, and each may use half of what is left. If that runs out
 * before any set is found, `chooseGreedily` builds one. `forecast.visits` only reports the work.
 *
 * Example: a task needs 2 CPUs and port 80 on a full agent. X has 2 CPUs, and Y has 2 CPUs and the
 * port. The first obstacle is the CPUs, so the search may remove X. The next obstacle is the port,
 * so it removes Y. Step 4 finds that Y alone suffices, and puts X back.
 *
 * Guarantees: the victims suffice, none of them can be left out, and their budgets allow all of
 * them to be evicted together. The damage is the least possible unless `MAX_STEPS` or the `Effort`
 * ended the search. The forecast ends up unchanged.
 */
export function searchVictims(search: VictimSearch): SearchResult {
  const { forecast } = search;
  const { effort } = forecast;
  const maxEffort = Math.floor(effort.left / 2);
  let spentEffort = 0;
  let isOutOfEffort = false;
  // The tasks whose sets have all been tried, given the victims that are chosen now.
  const excluded = new Set<TaskView>();
  let best: SearchResult['best'];
  let deadEnd: AgentObstacle | undefined;
  let stepsLeft: number = search.bound ? MAX_STEPS.improving : MAX_STEPS.finding;
  const isBetter = (damage: Damage): boolean => {
    const bound = best?.damage ?? search.bound;
    return bound === undefined || compareDamage(damage, bound) < 0;
  };

  /** Step 4. */
  function accept(chosen: readonly TaskView[]): void {
    spentEffort += STEP_VISITS * chosen.length;
    const victims = withoutNeedless(search, chosen);
    const damage = search.damageOf(victims);
    if (isBetter(damage)) best = { victims, damage };
    stepsLeft = Math.min(stepsLeft, MAX_STEPS.improving);
  }

  /** Steps 1 to 3. The `chosen` victims are out of the forecast, and `roleCost` is theirs. */
  function descend(chosen: readonly TaskView[], roleCost = 0): void {
    stepsLeft -= 1;
    const obstacle = search.obstacle();
    if (obstacle === undefined) return accept(chosen);
    const easing = search.candidates(obstacle).filter((task) => !excluded.has(task));
    const allowed = easing.filter((task) => isAllowed(search, chosen, task));
    forecast.visits += STEP_VISITS + easing.length;
    spentEffort += STEP_VISITS + excluded.size + easing.length * (chosen.length + 1);
    const isDeadEnd = !maySuffice(allowed, obstacle);
    if (isDeadEnd || chosen.length === MAX_VICTIMS) {
      deadEnd ??= isDeadEnd ? obstacle : { ...obstacle, maxVictims: MAX_VICTIMS };
      // If no task at all helps, other sets fail too, unless a chosen victim has caused the obstacle.
      const nothingHelps = easing.length === 0 && excluded.size === 0;
      if (nothingHelps)
        stepsLeft = Math.min(stepsLeft, mayBeCausedByVictims(obstacle) ? MAX_STEPS.improving : 0);
      return;
    }
    isOutOfEffort ||= spentEffort > maxEffort;
    if (isOutOfEffort) return;
    const ordered = mostPromisingFirst(allowed, obstacle.lacks, (task) =>
      search.damageOf([...chosen, task]),
    );
    const lowerBoundOf = lowerBounds(obstacle, ordered, { count: chosen.length, roleCost });
    for (const { task, damage } of ordered) {
      if (stepsLeft <= 0) break;
      if (excluded.has(task) || !isBetter(damage) || !isBetter(lowerBoundOf(task, damage)))
        continue;
      isOutOfEffort ||= spentEffort > maxEffort;
      if (isOutOfEffort) break;
      forecast.toggle(task);
      descend([...chosen, task], damage[ROLE_COST]);
      forecast.undo();
      // All sets that contain `task` have been tried. Exclude it and the tasks that are
      // interchangeable with it, because they would give no better result.
      for (const other of allowed)
        if (interchangeKeyOf(other) === interchangeKeyOf(task)) excluded.add(other);
    }
    for (const task of allowed) excluded.delete(task);
  }

  descend([]);
  effort.left = Math.max(0, effort.left - spentEffort);
  if (isOutOfEffort) forecast.visits += spentEffort;
  if (isOutOfEffort && best === undefined) {
    const { chosen, obstacle } = chooseGreedily(search);
    if (obstacle === undefined) accept(chosen);
    deadEnd ??= obstacle;
    for (const _task of chosen) forecast.undo();
  }
  return { best, deadEnd };
}

/**
 * Removes the most promising victim from the forecast, again and again, and puts none back.
 * Returns the victims, and the obstacle that remains.
 */
function chooseGreedily(search: VictimSearch) {
  const chosen: TaskView[] = [];
  const byObstacle = new Map<string, Map<TaskView, Damage>>();
  for (;;) {
    const obstacle = search.obstacle();
    if (obstacle === undefined) return { chosen, obstacle };
    if (chosen.length === MAX_VICTIMS)
      return { chosen, obstacle: { ...obstacle, maxVictims: MAX_VICTIMS } };
    const damages = entryOf(byObstacle, obstacle.id, () => {
      const options = mostPromisingFirst(search.candidates(obstacle), obstacle.lacks, (task) =>
        search.damageOf([task]),
      );
      return new Map(options.map(({ task, damage }) => [task, damage]));
    });
    search.forecast.visits += STEP_VISITS + damages.size;
    const next = nextVictim(search, chosen, obstacle, damages);
    if (next === undefined) return { chosen, obstacle };
    search.forecast.toggle(next);
    chosen.push(next);
  }
}

/**
 * Returns the most promising further victim. `damages` begins with the damage of each task alone.
 * A task can do more damage after the chosen ones, for example as the last of its service. So its
 * entry is raised to what it adds to their damage, but only for the tasks that could be next.
 */
function nextVictim(
  search: VictimSearch,
  chosen: readonly TaskView[],
  obstacle: AgentObstacle,
  damages: Map<TaskView, Damage>,
): TaskView | undefined {
  const ofChosen = chosen.length === 0 ? [] : search.damageOf(chosen);
  const options = Array.from(damages, ([task, damage]) => optionOf(task, obstacle.lacks, damage));
  let best: Option | undefined;
  for (const option of options.sort(byPromise)) {
    if (best !== undefined && byPromise(best, option) <= 0) break;
    const { task } = option;
    const isAvailable = !search.forecast.isGone(task) && isAllowed(search, chosen, task);
    if (!isAvailable || search.stillEases?.(obstacle, task) === false) {
      damages.delete(task);
      continue;
    }
    const ofChosenAndTask = search.damageOf([...chosen, task]);
    const damage = option.damage.map((known, at) =>
      at < COUNT ? Math.max(known, (ofChosenAndTask[at] ?? 0) - (ofChosen[at] ?? 0)) : known,
    );
    damages.set(task, damage);
    const judged = { ...option, damage };
    if (best === undefined || byPromise(judged, best) < 0) best = judged;
  }
  return best?.task;
}

/** Whether these tasks together may free enough to remove the obstacle. */
function maySuffice(tasks: readonly TaskView[], { shortage }: AgentObstacle): boolean {
  // `Candidates` may shorten a list of more than `MAX_VICTIMS` tasks, so its sum proves nothing.
  if (shortage === undefined || tasks.length > MAX_VICTIMS) return tasks.length > 0;
  const freed = tasks.reduce((sum, task) => sum + amountOf(task.resources, shortage.name), 0);
  return freed >= shortage.amount;
}

/** Whether the task's disruption budget allows evicting it in addition to the `chosen` victims. */
export function isAllowed(
  { limitOf }: Pick<VictimSearch, 'limitOf'>,
  chosen: readonly TaskView[],
  task: TaskView,
): boolean {
  const limit = limitOf(task);
  return (
    limit === undefined || chosen.filter((victim) => limitOf(victim) === limit).length < limit.left
  );
}

/**
 * Returns `chosen` without the needless victims. `toggle` puts each back in the forecast,
 * the most damaging first, to see if an obstacle returns. In the end all are removed again.
 */
function withoutNeedless(search: VictimSearch, chosen: readonly TaskView[]): readonly TaskView[] {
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

/**
 * Returns a function that gives the least possible damage if a given task is the next victim. If 5
 * CPUs are missing, the task has 1 and the largest option has 2, the bound adds 2 further victims.
 * This lets step 3 skip most sets of victims.
 */
function lowerBounds(
  { shortage }: AgentObstacle,
  options: readonly Option[],
  chosen: { readonly count: number; readonly roleCost: number },
): (task: TaskView, damage: Damage) => Damage {
  // The estimate below assumes that each victim adds 1 to `damage[COUNT]`. That is false if a
  // victim takes its gang below the minimum size, because all members then count as victims.
  const isAdditive = options.every(({ damage }) => damage[COUNT] === chosen.count + 1);
  if (shortage === undefined || !isAdditive) return (_task, damage) => damage;
  const { name, amount } = shortage;
  const largest = Math.max(...options.map(({ task }) => amountOf(task.resources, name)));
  const leastCostPerVictim =
    Math.min(...options.map(({ damage }) => damage[ROLE_COST] ?? 0)) - chosen.roleCost;
  return (task, damage) => {
    const further = Math.ceil((amount - amountOf(task.resources, name)) / largest);
    if (further <= 0) return damage;
    const roleCost = (damage[ROLE_COST] ?? 0) + further * leastCostPerVictim;
    // The remaining criteria are unknown, so the bound assumes the best.
    const count = chosen.count + 1 + further;
    return [...damage.slice(0, COUNT), count, roleCost, Number.NEGATIVE_INFINITY];
  };
}

/** A possible next victim. `damage` covers this task and the victims that are already chosen. */
export interface Option {
  readonly task: TaskView;
  readonly damage: Damage;
  /** The fraction of each missing resource that the task frees, summed over the resources. */
  readonly help: number;
}

export function optionOf(task: TaskView, lacks: Resources, damage: Damage): Option {
  let help = 0;
  for (const name in lacks)
    help += Math.min(1, amountOf(task.resources, name) / amountOf(lacks, name));
  return { task, damage, help };
}

/**
 * Sorts possible victims, the best first. It first compares the criteria of `Damage` that matter
 * more than the number of victims, such as the tier. On a tie, the task that frees more of the
 * missing resources wins, because fewer further victims will be needed.
 */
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

/** Returns a key that interchangeable tasks share. Such tasks differ only in age and name. */
const interchangeKeyOf = memoizeInKey((task: TaskView): string => {
  const { agent, role, resources, reserved, pod, readySinceMs, templateHash } = task;
  const owner = task.jobUid ?? [task.framework, task.tier, pod.spec.containers[0]?.ports];
  return stableJson([
    agent,
    role,
    owner,
    templateHash,
    resources,
    reserved,
    task.state.state,
    readySinceMs === undefined,
    stakeOf(task),
  ]);
});
