import type { TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { isWithin, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { type Level, Taker } from '../../sharing/taker.ts';
import { classOf, type TaskClass } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type PreemptionRule, ruleFor } from './rules.ts';
import type { PreemptionState } from './state.ts';
import type { TaskKind } from './taskIndex.ts';

/** The circumstances of a waiting instance that limit which tasks it may stop. */
export interface Terms {
  /** True if its role may not preempt now. */
  readonly stopsNothing?: boolean;
  /** If unset, neither the wait before reclaim nor the minimum run time applies. */
  readonly times?: { readonly sinceMs: number; readonly nowMs: number };
  /** The number of tasks that may still be reclaimed for fair shares. Default: any. */
  readonly fairShareVictims?: number;
  /**
   * True to let a guarantee or a base share take entitled tasks. If it is unset, `draftRoom` sets it
   * when the borrowed tasks do not suffice.
   */
  readonly isLastResort?: boolean;
}

/** While the pace of reclaim holds an instance back, it asks again at this interval. */
const PACE_CHECK_MS = 2_000;
/** The cost of reading an instance's standing, in visits of a task. */
const TAKER_VISITS = 20;

/** Returns whether any task may be a victim of the group `now`, without examining single tasks. */
export function hasVictims(state: PreemptionState, group: TaskGroup, terms: Terms = {}) {
  const rights = new Rights(state, group, { ...terms, isLastResort: true });
  const now = rights.hasKinds();
  return { now, changesAtMs: rights.changesAtMs, isPaced: rights.isPaced };
}

/** Which running tasks the next instance of a group may stop, by tier, priority or reclaim. */
export class Rights {
  /** The earliest time at which a task that was examined and refused becomes a possible victim. */
  changesAtMs = Number.POSITIVE_INFINITY;
  /** True once a task was refused only because of `Terms.fairShareVictims`. */
  isPaced = false;
  readonly taker: Taker | undefined;
  readonly #state: PreemptionState;
  readonly #group: TaskGroup;
  readonly #terms: Terms;
  #kinds: readonly TaskKind[] | undefined;

  constructor(state: PreemptionState, group: TaskGroup, terms: Terms = {}) {
    const shares =
      group.tier === 'preemptible' || group.onlyReclaims ? state.forecast.shares : undefined;
    this.#state = state;
    this.#group = group;
    this.#terms = terms;
    this.taker = shares && new Taker(shares, classOf(group, group));
  }

  /** Whether the instance may reclaim for a guarantee at some level. */
  get isGuaranteed(): boolean {
    return (
      this.taker?.levels.some((it) => it.isGuaranteed && it.sharing.reclaim !== 'Never') === true
    );
  }

  /** Whether the instance may reclaim for a guarantee or a fair share at some level. */
  get isOwed(): boolean {
    return this.taker?.levels.some(isOwedAt) === true;
  }

  /** A fair share waits for borrowed tasks that are only too young. A guarantee does not. */
  hasLastResort(changesAtMs: number): boolean {
    return this.isGuaranteed || (this.isOwed && !Number.isFinite(changesAtMs));
  }

  /**
   * Returns the kinds among whose staying tasks there may be victims, in all roles or `within` one.
   * For a taker, the first call fixes the answer.
   */
  kinds(within?: string): readonly TaskKind[] {
    if (this.taker === undefined && within !== undefined) {
      const inBranch = kindsByBranch(this.#state.forecast.index.kinds()).get(within) ?? [];
      return inBranch.filter((kind) => this.#mayHaveVictims(kind));
    }
    this.#kinds ??= this.#kindsInReach().filter((kind) => this.#mayHaveVictims(kind));
    return within === undefined
      ? this.#kinds
      : this.#kinds.filter(({ rank }) => isWithin(rank.role, within));
  }

  /** Returns those of `kinds` that have the group's own tier. */
  kindsInTier(): readonly TaskKind[] {
    const { role, tier } = this.#group;
    return this.kinds(this.taker ? undefined : role).filter(({ rank }) => rank.tier === tier);
  }

  /** A taker examines all kinds, because each may lower `changesAtMs`. */
  hasKinds(): boolean {
    if (this.taker !== undefined) return this.kinds().length > 0;
    return this.#kindsInReach().some((kind) => this.#mayHaveVictims(kind));
  }

  /** Below production, victims are in the own role, or under the highest role that owes something. */
  #kindsInReach(): readonly TaskKind[] {
    const { forecast } = this.#state;
    const all = forecast.index.kinds();
    if (this.#terms.stopsNothing) return [];
    if (this.taker === undefined && this.#group.tier === 'production') return all;
    const { parent } = this.taker?.levels.findLast(isOwedAt) ?? { parent: this.#group.role };
    const kinds = parent === undefined ? all : (kindsByBranch(all).get(parent) ?? []);
    if (this.taker !== undefined) forecast.visits += TAKER_VISITS + kinds.length;
    return kinds;
  }

  #mayHaveVictims({ rank, staying, classes }: TaskKind): boolean {
    if (staying === 0 || this.#terms.stopsNothing) return false;
    if (this.taker === undefined) return ruleFor(this.#group, rank) !== undefined;
    return [...classes.values()].some(
      (it) => it.staying > 0 && this.#ruleForClass(it) !== undefined,
    );
  }

  ruleFor(task: TaskView): PreemptionRule | undefined {
    const { forecast, order } = this.#state;
    const { stopsNothing, times } = this.#terms;
    if (stopsNothing || task.deleting || task.jobKey === this.#group.jobKey) return undefined;
    if (task.pod.guest?.isEvictable === false) return undefined;
    if (forecast.isAnchor(task, this.#group)) return undefined;
    if (this.taker === undefined) return ruleFor(this.#group, order.standingOf(task));
    const rule = this.#ruleForClass(forecast.index.classOf(task));
    if (rule === undefined || rule === 'PriorityWithinRole' || times === undefined) return rule;
    const { minRunMs } = this.taker.levelTo(task.role).sharing;
    // A Pod that is still being created has no times.
    const sinceMs = order.runsSinceMs(task) || times.nowMs;
    return minRunMs === 0 || this.#hasCome(sinceMs + minRunMs) ? rule : undefined;
  }

  #ruleForClass(victim: TaskClass): PreemptionRule | undefined {
    const taker = this.taker as Taker;
    const { times, fairShareVictims = 1, isLastResort = false } = this.#terms;
    if (victim.role === this.#group.role) {
      const rule = ruleFor(this.#group, victim);
      return rule !== undefined && taker.outranks(victim) ? rule : undefined;
    }
    const rule = taker.ruleFor(victim);
    if (rule === undefined || !(isLastResort || taker.isBorrowed(victim))) return undefined;
    const { afterMs } = taker.levelTo(victim.role).sharing;
    if (times !== undefined && !this.#hasCome(times.sinceMs + afterMs)) return undefined;
    if (rule === 'ReclaimGuarantee' || fairShareVictims > 0) return rule;
    this.isPaced = true;
    this.#hasCome((times?.nowMs ?? 0) + PACE_CHECK_MS);
    return undefined;
  }

  #hasCome(atMs: number): boolean {
    if (atMs <= (this.#terms.times?.nowMs ?? atMs)) return true;
    this.changesAtMs = Math.min(this.changesAtMs, atMs);
    return false;
  }
}

const isOwedAt = ({ isGuaranteed, isEntitled, sharing: { reclaim } }: Level): boolean =>
  (isGuaranteed && reclaim !== 'Never') || (isEntitled && reclaim === 'FairShare');

/** Lists the kinds of each role with those of its sub-roles. */
const kindsByBranch = memoize((kinds: readonly TaskKind[]) => {
  const byPath = new Map<string, TaskKind[]>();
  for (const kind of kinds)
    for (const path of pathAndAncestors(kind.rank.role))
      if (byPath.get(path)?.push(kind) === undefined) byPath.set(path, [kind]);
  return byPath;
});
