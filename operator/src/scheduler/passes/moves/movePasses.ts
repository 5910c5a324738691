import type { WaitCause } from '../../../../../common/model/causes/waitCause.ts';
import { equalJson } from '../../../../../common/model/hash.ts';
import type { AgentId } from '../../../../../common/model/ids.ts';
import type { TaskGroup, Tier } from '../../../../../common/model/job.ts';
import { lazy } from '../../../../../common/model/memo.ts';
import { isWithin } from '../../../../../common/model/rolePaths.ts';
import { byUrgency } from '../../../placement/jobOrder.ts';
import { hasVictims } from '../../../placement/preemption/hasVictims.ts';
import { quotaVeto } from '../../../placement/quotaChecks.ts';
import { tryEach } from '../../../runtime/tryEach.ts';
import { isLeaving } from '../../../tasks/taskView.ts';
import type { Backlog } from '../../queue/backlogs.ts';
import { oldTaskOf, openMoves } from '../../records/moveRecords.ts';
import type { TaskMove } from '../../workload.ts';
import { splitAccumulations } from '../accumulation/splitAccumulations.ts';
import { type Contender, headsFirst } from '../decideSearchOrder.ts';
import { type GatheredState, gatherPreemption } from '../gatherPreemption.ts';
import type { Pass } from '../pass.ts';
import { wantedOf, withoutPlace } from '../planRoom.ts';
import type { PlanTools } from '../planTools.ts';
import { applyMoves } from './applyMoves.ts';
import { decideMovePause } from './decideMovePause.ts';
import {
  decideMoves,
  MAX_MOVE_VISITS,
  type MoveDecision,
  type MoveQuestion,
} from './decideMoves.ts';
import {
  type ClaimReader,
  type ClaimsByTask,
  gatherMovedClaims,
  gatherMovers,
} from './gatherMovers.ts';
import { reviewMoves } from './reviewMoves.ts';

export interface MoveOptions {
  /** How long an instance waits before tasks move for it, unless it may preempt earlier. */
  readonly afterMs: number;
  readonly readClaims: ClaimReader;
}

/** The time in which a move must be ready to stop its tasks. Short if a preemption may follow. */
export const PATIENCE_MS = { usual: 600_000, beforePreemption: 120_000 };
/** The time between searches. In an unchanged cluster, only time can make a task movable. */
const RETRY_MS = { changed: 5_000, unchanged: 60_000 };

interface Search {
  /** The version of the cluster, which increases with each relevant change. */
  readonly version: number;
  readonly atMs: number;
  readonly mayPreempt: boolean;
  why?: WaitCause | undefined;
}

/**
 * Moves running tasks to make room for a waiting workload, the *waiter*.
 *
 * 1. `begin` chooses the tasks and their new agents (`decideMoves`), and stores a record in the phase
 *    Intended. The record holds the room of the waiting instance, and each new place.
 * 2. A service starts an extra instance in the new place.
 * 3. `review` advances the record to Evicting once these are ready, or abandons it.
 * 4. The preemption controller stops the old tasks (`stepMove`), and the waiting instance starts.
 *
 * Holds and extra instances follow from the record alone, so they end with it or with its workload.
 */
export class MovePasses {
  readonly #tools: PlanTools;
  readonly #options: MoveOptions;
  /** The last search of each waiting workload. */
  readonly #searches = new Map<string, Search>();
  /** The unfinished moves that the moved workloads may know of, by the uid of the Pod. */
  #moving = new Map<string, TaskMove>();

  constructor(tools: PlanTools, options: MoveOptions) {
    this.#tools = tools;
    this.#options = options;
  }

  /** Returns why no task moves for a waiting workload. */
  whyNot(key: string): WaitCause | undefined {
    return this.#searches.get(key)?.why;
  }

  /** Returns the unfinished moves of a workload's own tasks. */
  of(key: string): readonly TaskMove[] {
    const moves = openMoves(this.#tools.workloads).flatMap(({ move }) =>
      move.job === key ? move : [],
    );
    // `finish` must notice the end even of a former leader's move that no pass has seen yet.
    for (const move of moves) this.#moving.set(move.uid, move);
    return moves;
  }

  /** Returns the keys of the workloads for which tasks move. */
  waiters(): Iterable<string> {
    return new Set(openMoves(this.#tools.workloads).map(({ waiter }) => waiter.key));
  }

  /**
   * Advances or abandons the moves of these waiters. Call it after the preemption searches of a
   * pass, with the `waiters` from before them. If a waiting task may take the room that is held for
   * a moved task, it has then done so, and the move is abandoned before its task is stopped.
   */
  async review(pass: Pass, waiters: Iterable<string>): Promise<void> {
    await tryEach(waiters, async (key) => {
      const waiter = this.#tools.workloads.get(key);
      if (waiter) await reviewMoves(this.#tools, pass, waiter);
    });
  }

  /**
   * Searches for moves for a tier's workloads, before they may preempt. It does not await the
   * writes of the moves, but passes each to `follow`.
   */
  async begin(pass: Pass, tier: Tier, version: number, follow: (write: Promise<void>) => void) {
    const { backlogs } = this.#tools.scheduler;
    const due = headsFirst(this.#due(pass, tier, version), (key) => backlogs.of(key));
    // The workloads of a backlog are equal, so only its most urgent one searches. If that finds
    // moves, it leaves the backlog, and the next one searches. If not, the others copy its reason.
    const lastOfBacklog = new Map<Backlog | undefined, Search>();
    const claims = lazy(() => pass.call(gatherMovedClaims(this.#tools, this.#options.readClaims)));
    const maxVisits = pass.visits + MAX_MOVE_VISITS;
    await tryEach(due, async (contender) => {
      if (pass.visits >= maxVisits) return;
      // False if, for example, an earlier plan of the workload is still being stored.
      const maySearch = this.#tools.openPlans.requestSearch(contender.tasks);
      if (!maySearch) return;
      if (pass.isSliceOver) await pass.yield();
      const { group, sinceMs } = contender.tasks[0];
      const nowMs = this.#tools.clock.nowMs();
      const mayPreempt = hasVictims(pass.state(), group, { times: { sinceMs, nowMs } }).now;
      const search: Search = { version, atMs: nowMs, mayPreempt, why: this.whyNot(group.jobKey) };
      this.#searches.set(group.jobKey, search);
      const mayMove = mayPreempt || nowMs >= sinceMs + this.#options.afterMs;
      if (!mayMove) return;
      const ofEqual = lastOfBacklog.get(backlogs.of(group.jobKey));
      if (ofEqual) this.#noteWhyNot(group, search, ofEqual.why);
      else follow(this.#tryToMove(pass, contender, search, await claims()));
      if (backlogs.of(group.jobKey)) lastOfBacklog.set(backlogs.of(group.jobKey), search);
    });
  }

  #noteWhyNot({ jobKey }: TaskGroup, search: Search, why: WaitCause | undefined): void {
    if (!equalJson(why, search.why)) this.#tools.workloads.get(jobKey)?.requestReport();
    search.why = why;
  }

  /** Ends a pass: wakes the workloads whose tasks have begun or ceased to move. */
  finish(pass: Pass): void {
    const { world, workloads, recorder } = this.#tools;
    const moving = new Map(openMoves(workloads).map(({ move }) => [move.uid, move]));
    for (const [uid, move] of [...this.#moving, ...moving]) {
      if (moving.has(uid) === this.#moving.has(uid)) continue;
      const workload = workloads.get(move.job);
      const old = oldTaskOf(world, move);
      workload?.requestReport();
      const isGivenUp = !moving.has(uid) && old !== undefined && !isLeaving(old);
      if (!isGivenUp || !workload) continue;
      const note = `${move.pod} stays on ${move.from}, because its move was given up`;
      recorder.event(workload.object, 'Normal', 'MoveAbandoned', note);
    }
    this.#moving = moving;
    const waiting = new Set(pass.contenders().map(({ tasks }) => tasks[0].group.jobKey));
    for (const key of this.#searches.keys()) if (!waiting.has(key)) this.#searches.delete(key);
  }

  /**
   * For `mezzo what-if`: returns a function that predicts the moves for `tasks` instances, if one
   * more instance starts on each agent in `besides`. It changes nothing.
   */
  async proposer() {
    const tools = this.#tools;
    const claims = await gatherMovedClaims(tools, this.#options.readClaims);
    return (group: TaskGroup, besides: readonly AgentId[], tasks: number) => {
      const imagined = { group, tasks: besides.length + tasks };
      const state = gatherPreemption(tools, imagined);
      const { forecast } = state;
      for (const agent of besides.flatMap((id) => forecast.agents.get(id) ?? []))
        forecast.place(group, agent);
      const { plans, why } = this.#decide(state, group, {
        groups: Array.from({ length: tasks }, () => group),
        whole: group.gang && { ...group.gang, members: besides },
        ...gatherMovers(tools, group, { claims }),
      });
      const times = { sinceMs: tools.clock.nowMs(), nowMs: tools.clock.nowMs() };
      const afterMs = hasVictims(state, group, { times }).now ? 0 : this.#options.afterMs;
      return { plans, afterMs, why };
    };
  }

  /** Returns the waiting groups that should search now, the one with the oldest search first. */
  #due(pass: Pass, tier: Tier, version: number): readonly Contender[] {
    const { clock, holds, scheduler } = this.#tools;
    const nowMs = clock.nowMs();
    const withHolds = new Set(holds.requests().map(({ jobKey }) => jobKey));
    const lastOf = ({ tasks }: Contender) => this.#searches.get(tasks[0].group.jobKey);
    const isDue = (contender: Contender): boolean => {
      const { group, sinceMs } = contender.tasks[0];
      if (group.tier !== tier || contender.stopsNothing || withHolds.has(group.jobKey))
        return false;
      if (group.offer?.isGuess) return false; // No task moves for a framework's guessed size.
      if ((scheduler.rejectionOf(group.jobKey)?.retryAtMs ?? 0) > nowMs) return false;
      const last = lastOf(contender);
      const mayMoveFromMs = sinceMs + this.#options.afterMs;
      if (last === undefined) return true;
      const hasJustWaitedEnough = last.atMs < mayMoveFromMs && mayMoveFromMs <= nowMs;
      // Before `mayMoveFromMs`, only the right to preempt allows moves. Each pass checks for it.
      const awaitsRightToPreempt = nowMs < mayMoveFromMs && !last.mayPreempt;
      if (hasJustWaitedEnough || awaitsRightToPreempt) return true;
      const retryMs = last.version === version ? RETRY_MS.unchanged : RETRY_MS.changed;
      return Math.abs(nowMs - last.atMs) >= retryMs;
    };
    return pass
      .contenders()
      .filter(isDue)
      .sort(
        (a, b) =>
          (lastOf(a)?.atMs ?? 0) - (lastOf(b)?.atMs ?? 0) || byUrgency(a.tasks[0], b.tasks[0]),
      );
  }

  /** Searches for moves before its first `await`, and stores them or notes why there are none. */
  async #tryToMove(
    pass: Pass,
    contender: Contender,
    search: Search,
    claims: ClaimsByTask,
  ): Promise<void> {
    const tools = this.#tools;
    const { group } = contender.tasks[0];
    const records = tools.workloads.get(group.jobKey)?.records.preemptions ?? [];
    const { why, ...ofAbandonedMoves } = decideMovePause(records, search.atMs);
    if (why !== undefined) return this.#noteWhyNot(group, search, why);
    const findMoves = () => {
      const state = pass.state();
      // Instances that have accumulated enough room need no move.
      const waiting = withoutPlace(
        pass.latest(contender)?.tasks ?? [],
        state.accumulated.of(group.jobKey),
      );
      const { tasks: count, whole } = wantedOf(tools, state, group, waiting);
      const tasks = waiting.slice(0, Math.max(0, count));
      const movers = gatherMovers(tools, group, { claims, ...ofAbandonedMoves });
      const groups = tasks.map((task) => task.group);
      const decision = this.#decide(state, group, { groups, whole, ...movers });
      return { ...decision, state, tasks, isWhole: whole !== undefined };
    };
    const first = findMoves();
    if (first.plans.length === 0) return this.#noteWhyNot(group, search, first.why);
    // The cluster may have changed since the pass read it, so confirm the result in a fresh state.
    pass.refresh();
    const found = findMoves();
    if (found.plans.length === 0) return this.#noteWhyNot(group, search, undefined);
    const readyByMs = search.atMs + PATIENCE_MS[search.mayPreempt ? 'beforePreemption' : 'usual'];
    const { refusal, isOutdated } = await applyMoves(tools, pass, { ...found, readyByMs });
    // An outdated plan must be searched anew at once, or the workload would preempt needlessly.
    if (isOutdated) this.#searches.delete(group.jobKey);
    const hindrance = { kind: 'budget', detail: refusal } as const;
    this.#noteWhyNot(group, search, refusal ? { code: 'NoMoveHelps', hindrance } : undefined);
  }

  /**
   * Calls `decideMoves`, unless the waiter is revocable or its role is at a limit. No task moves to
   * an agent on which another workload still accumulates room (`closed`). The accumulated room that
   * the waiter may not take (`kept`) counts as occupied during the search.
   */
  #decide(
    state: GatheredState,
    group: TaskGroup,
    question: Omit<MoveQuestion, 'closed'>,
  ): MoveDecision {
    const { accumulated, forecast } = state;
    // Reserved room needs no further quota. The search checks how much of it each agent has.
    const hasReservation = forecast
      .agentsFor(group)
      .some(({ reservations }) => reservations.some(({ role }) => isWithin(group.role, role)));
    const reserved = hasReservation ? group.resources : {};
    const isAtLimit = quotaVeto(forecast.quota, { ...group, reserved })?.limitOf !== undefined;
    if (isAtLimit || group.tier === 'revocable') return { plans: [] };
    const others = accumulated.accumulations.filter(
      ({ workload }) => workload.key !== group.jobKey,
    );
    const closed = new Set(others.flatMap(({ lacking }) => lacking.map(({ hold }) => hold.agent)));
    const { kept } = splitAccumulations(this.#tools, state, group);
    return accumulated.beside(kept, () => decideMoves(state, { ...question, closed }));
  }
}
