import { amountOf, equal, type Resources, sumOf } from '../../../../common/model/resources.ts';
import { compareVictims, type Damage } from './damage.ts';
import type { RunningTask } from './types.ts';

/** Maximum number of victims for one instance. */
export const MAX_VICTIMS = 8;

/** Maximum number of partial sets to try per agent before falling back to a greedy choice. */
const MAX_STEPS = 20_000;

export interface VictimSearch {
  readonly eligible: readonly RunningTask[];
  /** The resources that one victim frees for the candidate. */
  readonly reclaimed: (task: RunningTask) => Resources;
  /** Lower bound on the amounts that must be freed. `suffices` makes the final decision. */
  readonly deficit: Resources;
  readonly suffices: (victims: readonly RunningTask[]) => boolean;
  readonly damageOf: (victims: readonly RunningTask[]) => Damage;
  readonly compare: (left: Damage, right: Damage) => number;
  /** Maximum size of a victim set. */
  readonly maxVictims: number;
}

interface SearchState {
  readonly search: VictimSearch;
  readonly ordered: readonly RunningTask[];
  /**
   * Bounds for pruning the search, indexed by missing resource and then by start position. Each
   * entry holds prefix sums of the amounts that the remaining tasks free, sorted largest first.
   */
  readonly bounds: ReadonlyMap<string, readonly (readonly number[])[]>;
  best: Damage | undefined;
  steps: number;
}

/**
 * Returns the least damaging set of victims on an agent. Returns undefined if `maxVictims` victims
 * cannot free enough.
 *
 * Tries set sizes in increasing order. Among tasks that differ only in age and name, it tries the
 * preferred victims first. A branch is pruned if even the largest remaining tasks would not
 * suffice.
 * Guarantees: the least damage according to `compare`. If the search reaches `MAX_STEPS`, it
 * returns any sufficient set that a greedy choice finds.
 */
export function searchVictims(search: VictimSearch): Damage | undefined {
  const ordered = groupAlike(search.eligible.toSorted(compareVictims), search);
  const state: SearchState = {
    search,
    ordered,
    bounds: boundsOf(ordered, search),
    best: undefined,
    steps: 0,
  };
  const max = Math.min(search.maxVictims, ordered.length);
  for (let size = 1; size <= max; size++) {
    choose(state, 0, size, []);
    if (state.best !== undefined) return state.best;
    if (state.steps >= MAX_STEPS) return greedy(state, max);
  }
  return undefined;
}

/** Groups tasks that differ only in age and name. Preferred victims come first. */
function groupAlike(sorted: readonly RunningTask[], search: VictimSearch): readonly RunningTask[] {
  const groups: RunningTask[][] = [];
  for (const task of sorted) {
    const group = groups.find((candidates) => isAlike(candidates[0], task, search));
    if (group === undefined) groups.push([task]);
    else group.push(task);
  }
  return groups.flat();
}

function isAlike(left: RunningTask | undefined, right: RunningTask, search: VictimSearch): boolean {
  return (
    left !== undefined &&
    left.tier === right.tier &&
    left.priority === right.priority &&
    left.role === right.role &&
    equal(left.resources, right.resources) &&
    equal(left.reserved ?? {}, right.reserved ?? {}) &&
    equal(search.reclaimed(left), search.reclaimed(right))
  );
}

function choose(
  state: SearchState,
  from: number,
  left: number,
  chosen: readonly RunningTask[],
): void {
  if (state.steps >= MAX_STEPS) return;
  state.steps++;
  if (left === 0) {
    if (!state.search.suffices(chosen)) return;
    const damage = state.search.damageOf(chosen);
    if (state.best === undefined || state.search.compare(damage, state.best) < 0)
      state.best = damage;
    return;
  }
  if (!isReachable(state, from, left, chosen)) return;
  for (let at = from; at + left <= state.ordered.length; at++) {
    const task = state.ordered[at];
    if (task === undefined) return;
    // The previous task is equivalent but a preferred victim, and was already tried at this
    // position. This task cannot improve the result.
    if (at > from && isAlike(state.ordered[at - 1], task, state.search)) continue;
    choose(state, at + 1, left - 1, [...chosen, task]);
  }
}

/**
 * Whether the deficit can still be covered by adding `left` more tasks, chosen from position `from`
 * onwards. Assumes the largest tasks are chosen.
 */
function isReachable(
  state: SearchState,
  from: number,
  left: number,
  chosen: readonly RunningTask[],
): boolean {
  const have = sumOf(chosen.map(state.search.reclaimed));
  for (const name in state.search.deficit) {
    const max = state.bounds.get(name)?.[from]?.[left - 1] ?? 0;
    if (amountOf(have, name) + max < amountOf(state.search.deficit, name)) return false;
  }
  return true;
}

function boundsOf(ordered: readonly RunningTask[], search: VictimSearch): SearchState['bounds'] {
  const bounds = new Map<string, readonly (readonly number[])[]>();
  for (const name in search.deficit) {
    const rows = ordered.map((_task, from) => {
      let sum = 0;
      return ordered
        .slice(from)
        .map((task) => amountOf(search.reclaimed(task), name))
        .toSorted((left, right) => right - left)
        .slice(0, search.maxVictims)
        .map((amount) => (sum += amount));
    });
    bounds.set(name, rows);
  }
  return bounds;
}

/** Adds the largest victims until they suffice, then removes those that are not needed. */
function greedy(state: SearchState, max: number): Damage | undefined {
  const { search, ordered } = state;
  const helpOf = (task: RunningTask): number => {
    const reclaimed = search.reclaimed(task);
    let help = 0;
    for (const name in search.deficit)
      help += Math.min(1, amountOf(reclaimed, name) / amountOf(search.deficit, name));
    return help;
  };
  let chosen: readonly RunningTask[] = [];
  for (const task of ordered.toSorted((left, right) => helpOf(right) - helpOf(left))) {
    if (search.suffices(chosen)) break;
    chosen = [...chosen, task];
  }
  for (const task of chosen.toSorted((left, right) => compareVictims(right, left))) {
    const without = chosen.filter((other) => other !== task);
    if (search.suffices(without)) chosen = without;
  }
  return search.suffices(chosen) && chosen.length <= max ? search.damageOf(chosen) : undefined;
}
