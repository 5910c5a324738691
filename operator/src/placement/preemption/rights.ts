import type { AgentId } from '../../../../common/model/ids.ts';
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
const KINDS_PER_STEP = 50;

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
  #kindSet: ReadonlySet<TaskKind> | undefined;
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
    if (this.#kinds === undefined) {
      const inReach = this.#kindsInReach();
      if (this.taker !== undefined) this.#state.forecast.visits += TAKER_VISITS + inReach.length;
      this.#kinds = inReach.filter((kind) => this.#mayHaveVictims(kind));
    }
    return within === undefined
      ? this.#kinds
      : this.#kinds.filter(({ rank }) => isWithin(rank.role, within));
  }

  /** Judges the kinds in steps. The book keeps the results, which makes the next search short. */
  static *prepare(state: PreemptionState, group: TaskGroup, terms: Terms): Generator<void, void> {
    if (state.forecast.shares === undefined) return;
    yield;
    const rights = new Rights(state, group, { ...terms, isLastResort: true });
    for (const [at, kind] of rights.#kindsInReach().entries()) {
      if (at % KINDS_PER_STEP === 0) yield;
      rights.#mayHaveVictims(kind);
    }
  }

  /** Returns those of `kinds` that have the group's own tier. */
  kindsInTier(): readonly TaskKind[] {
    const { role, tier } = this.#group;
    return this.kinds(this.taker ? undefined : role).filter(({ rank }) => rank.tier === tier);
  }

  /** False if no task of the kind is a victim. It is cheaper than `ruleFor`, which reads a Pod. */
  covers(kind: TaskKind): boolean {
    if (this.taker === undefined) return this.#mayHaveVictims(kind);
    return (this.#kindSet ??= new Set(this.kinds())).has(kind);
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
    return parent === undefined ? all : (kindsByBranch(all).get(parent) ?? []);
  }

  #mayHaveVictims({ rank, staying, classes }: TaskKind): boolean {
    if (staying === 0 || this.#terms.stopsNothing) return false;
    if (this.taker === undefined) return ruleFor(this.#group, rank) !== undefined;
    if (rank.tier !== 'preemptible' && rank.role !== this.#group.role) return false;
    for (const it of classes.values())
      if (it.staying > 0 && this.#ruleForClass(it) !== undefined) return true;
    return false;
  }

  /** Sets `changesAtMs` if a task on one of the agents is only too young. See `hasLastResort`. */
  noteYoungOn(agents: readonly { readonly id: AgentId }[]): void {
    const { forecast } = this.#state;
    for (const { id } of this.taker && this.#terms.times ? agents : []) {
      if (Number.isFinite(this.changesAtMs)) return;
      const { entries } = forecast.index.stockOn(id);
      forecast.visits += entries.length;
      for (const { kind, task } of entries) if (this.covers(kind)) this.ruleFor(task);
    }
  }

  ruleFor(task: TaskView): PreemptionRule | undefined {
    const { forecast, order } = this.#state;
    const { stopsNothing, times } = this.#terms;
    if (stopsNothing || task.deleting || task.jobKey === this.#group.jobKey) return undefined;
    if (task.pod.guest?.isEvictable === false) return undefined;
    if (!forecast.isGone(task) && forecast.anchors?.has(task, this.#group)) return undefined;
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
    const dueMs = times && times.sinceMs + taker.levelTo(victim.role).sharing.afterMs;
    // The instance has not waited long enough, and one such victim has been noted already.
    if (dueMs !== undefined && dueMs >= this.changesAtMs) return undefined;
    const rule = taker.ruleFor(victim);
    if (rule === undefined || !(isLastResort || taker.isBorrowed(victim))) return undefined;
    if (dueMs !== undefined && !this.#hasCome(dueMs)) return undefined;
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
