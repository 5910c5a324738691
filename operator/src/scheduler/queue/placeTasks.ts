/**
 * Chooses which pending tasks start on which agents, in one *round*: a part of an allocation cycle
 * that runs without a pause. `WorkloadScheduler` calls it, and launches the placed tasks.
 *
 * 1. Tasks whose held room is ready start first. They need no turn, because their role already pays
 *    for it.
 * 2. The allocator then gives turns in each pool of nodes to *clients*: to a role of this scheduler,
 *    or to a framework in a role. In a role's turn, its first task that finds a place gets it.
 * 3. Two kinds of task go before the order of shares (`#defers`, `#clientsBefore`): a task that could
 *    evict the task whose turn it is, and a service's task that is *served first* (`ServedFirst`).
 *
 * A *cursor* points at a line's next task. A role's queue in a pool has its next cursor last. A
 * line whose best place is in another pool moves there. After a *miss*, in which its task found no
 * place, a line tries only the agents that have changed (`agentsToTry`), or all if that is unset.
 */

import { isEssential } from '../../../../common/model/grade.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { fits, isEmpty, min, type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { Client, Stage, TurnOptions } from '../../allocator/types.ts';
import { type Hold, isWhole } from '../../capacity/hold.ts';
import type { Round } from '../../offers/ownScheduler.ts';
import { type GangInput, withoutWaitingGangs } from '../../placement/gangStarts.ts';
import { type JobShares, nextTurnOf, type Turn } from '../../placement/jobOrder.ts';
import { Matcher, type MatchInput, type Miss, type Placement } from '../../placement/matcher.ts';
import { byTierAndPriority, preemptsByTier } from '../../sharing/rank.ts';
import { serviceOf } from '../../tasks/essential.ts';
import type { Demand } from '../workload.ts';
import type { Backlogs } from './backlogs.ts';
import type { BlockedWorkloads } from './blockedWorkloads.ts';
import type { Line, Lines } from './lines.ts';
import type { NextInLine } from './nextInLine.ts';
import { type Cursor, PoolQueues } from './poolQueues.ts';
import type { Precedence } from './precedence.ts';
import type { ServedFirst } from './servedFirst.ts';

/** A round cannot pause, so it ends after placing this many tasks, or reading this many agents. */
const MAX_PER_ROUND = { tasks: 64, agents: 8_000 } as const;

export interface PlaceInput
  extends Omit<MatchInput, 'holders'>,
    Pick<Round, 'cycle' | 'takeTurns'>,
    Pick<GangInput, 'hasStayingTask'> {
  readonly lines: Lines;
  readonly backlogs?: Backlogs;
  readonly toTry: readonly Line[];
  readonly isReady: (demand: Demand) => boolean;
  /** The number of launches that may begin. */
  readonly capacity: number;
  readonly jobShares: JobShares;
  readonly nextInLine?: NextInLine;
  readonly blocked?: BlockedWorkloads;
  readonly precedence?: Precedence | undefined;
  readonly servedFirst?: () => ServedFirst;
}

interface Placed {
  readonly placed: ReadonlyMap<Demand, Placement>;
  /** The holds that have all their room, although their task cannot run on that agent. */
  readonly unusable: readonly Hold[];
  /** False if tasks are left to try. */
  readonly isComplete: boolean;
}

export const placeTasks = (input: PlaceInput): Placed => new Placing(input).run();

class Placing {
  readonly #input: PlaceInput;
  readonly #holdByTask = new Map<PendingTask, Hold>();
  /** The members of the gangs that may start. */
  readonly #startableMembers: ReadonlySet<PendingTask>;
  readonly #matcher: Matcher;
  readonly #placed = new Map<Demand, Placement>();
  readonly #unusable: Hold[] = [];
  readonly #misses = new Map<Line, Miss[]>();
  /** The last task of each line that has no hold and found no place. Its equals need not be tried. */
  readonly #lastMissed = new Map<Line, PendingTask>();
  readonly #placedByJob = new Map<string, Resources>();
  readonly #placedByService = new Map<string | undefined, number>();
  /** The queued lines whose next task could preempt the lower tiers. */
  readonly #preemptingLines = new Set<Line>();
  /** The queued lines that had the right to be served first when they were queued. */
  readonly #servedFirstLines = new Set<Line>();
  readonly #queues: PoolQueues;
  /** True once the round has done something that the next round need not repeat. */
  #hasProgress = false;
  /** Counts the agents that repeated searches read in vain. Its own limit protects other lines. */
  #rescanned = 0;
  /** The last result of `#reclaimerOf`, which tries this role first the next time. */
  #lastReclaimer: RolePath | undefined;

  constructor(input: PlaceInput) {
    const { lines, toTry, holds, isReady } = input;
    const demandsOf = (key: string) => lines.of(key).flatMap(({ demands }) => demands);
    this.#input = input;
    this.#queues = new PoolQueues(input.rooms.pools, input.precedence?.rootOf);
    for (const [key, own] of Map.groupBy(holds, ({ jobKey }) => jobKey)) {
      const byInstance = new Map(own.map((hold) => [hold.instance, hold]));
      for (const demand of demandsOf(key)) {
        const hold = byInstance.get(demand.task.instance);
        if (hold === undefined || !isReady(demand)) continue;
        this.#holdByTask.set(demand.task, hold);
        if (isWhole(hold)) input.precedence?.noteStart(demand.task.group, hold.agent);
      }
    }
    const gangs = new Set(toTry.flatMap(({ group }) => (group.gang ? group.jobKey : [])));
    const pending = [...gangs]
      .flatMap(demandsOf)
      .filter(isReady)
      .map(({ task }) => task);
    this.#startableMembers = new Set(withoutWaitingGangs({ ...input, pending }));
    const groups = new Set(toTry.map(({ group }) => group));
    this.#matcher = new Matcher(
      { ...input, holders: this.#holdByTask },
      (task) => groups.has(task.group) && this.#mayStart(task),
    );
  }

  run(): Placed {
    const isComplete = this.#startInHolds() && this.#takeTurns();
    return { placed: this.#placed, unusable: this.#unusable, isComplete };
  }

  /** Step 1. Returns false if the round is full. */
  #startInHolds(): boolean {
    const holding = new Set(Array.from(this.#holdByTask.keys(), ({ group }) => group));
    for (const line of this.#input.toTry.filter(({ group }) => holding.has(group)))
      for (const demand of line.demands) {
        const hold = this.#readyHoldOf(demand.task);
        if (hold === undefined) continue;
        if (this.#isFull()) return false;
        if (this.#try(line, demand) === 'placed') continue;
        const waitsForQuotaOrOtherHolds = this.#matcher.early.has(hold);
        if (waitsForQuotaOrOtherHolds) continue;
        // The task of a partial hold also needs other room, which may be held for another task.
        if (fits(line.group.resources, hold.resources)) this.#unusable.push(hold);
      }
    return true;
  }

  /** Steps 2 and 3. Returns false if the round is full. */
  #takeTurns(): boolean {
    const { toTry, rooms } = this.#input;
    this.#queues.skipUnchanged(toTry, rooms);
    for (const cursor of toTry.flatMap((line) => this.#cursorOf(line, 0))) this.#enqueue(cursor);
    if (!this.#visitPools()) return false;
    // One framework may evict another's tasks, so their offers need an order in every pool.
    if (this.#input.precedence?.exposedFrameworks().length)
      for (const { name } of rooms.pools) this.#visit(name);
    return true;
  }

  #enqueue(cursor: Cursor): void {
    const { line, task } = cursor;
    this.#queues.add(cursor);
    if (preemptsByTier(line.group) && this.#input.precedence?.isAllowedToEvict(task))
      this.#preemptingLines.add(line);
    const servedFirst =
      serviceOf(line.group) === undefined ? undefined : this.#input.servedFirst?.();
    const mayBeFirst =
      cursor.isDrained || isEssential(cursor.rank.grade) || servedFirst?.isPreempted(line.group);
    if (mayBeFirst && servedFirst?.has(line.group)) this.#servedFirstLines.add(line);
  }

  /** A line is not served first behind a higher priority of its role, which could evict its task. */
  #isServedFirst(line: Line): boolean {
    const head = this.#servedFirstLines.has(line) ? this.#queues.headBeside(line) : undefined;
    if (head === undefined || byTierAndPriority(head.line.group, line.group) < 0) return false;
    return this.#input.servedFirst?.().has(line.group) === true;
  }

  #servedFirstOf({ role, framework }: Client, pool: string): Cursor | undefined {
    if (framework || this.#servedFirstLines.size === 0) return undefined;
    return this.#queues.of(pool, role).findLast(({ line }) => this.#isServedFirst(line));
  }

  /**
   * Goes through all pools again and again, until one whole sweep has taken no turn. Returns false if
   * the round is full. The next round then continues the sweep.
   */
  #visitPools(): boolean {
    const { visitedPools } = this.#input.lines;
    let isWholeSweep = visitedPools.size === 0;
    for (;;) {
      const turnsBefore = this.#queues.turns;
      let pool = this.#queues.nextPool(visitedPools);
      for (; pool !== undefined; pool = this.#queues.nextPool(visitedPools)) {
        if (this.#isFull()) return false;
        visitedPools.add(pool);
        this.#visit(pool);
      }
      visitedPools.clear();
      if (isWholeSweep && this.#queues.turns === turnsBefore) return true;
      isWholeSweep = true;
    }
  }

  #visit(pool: string): void {
    const before = this.#placed.size;
    const isOver = (): boolean =>
      this.#isFull() || this.#placed.size - before >= this.#queues.tasksPerVisit(pool);
    this.#input.takeTurns({
      pool,
      roles: this.#queues.rolesIn(pool),
      ask: (role, guaranteeRoom) => this.#answerTurn(role, guaranteeRoom, { pool, isOver }),
      defers: (client) => this.#defers(client, pool),
      yieldsTo: (client, stage) => this.#clientsBefore(client, pool, stage),
    });
  }

  /**
   * Returns the clients that go before `client` even within its guarantee, because their next task
   * could evict its next task. Without a client, returns the frameworks that go before other frameworks.
   */
  #clientsBefore(client: Client | undefined, pool: string, stage?: Stage): readonly Client[] {
    const { precedence } = this.#input;
    const frameworksBefore = (group: TaskGroup) => precedence?.frameworksBefore(group, pool) ?? [];
    if (client === undefined)
      return precedence?.exposedFrameworks().flatMap(frameworksBefore) ?? [];
    const own = this.#nextGroupOf(client, pool);
    const isServedFirst = this.#servedFirstOf(client, pool) !== undefined;
    if (own === undefined) return [];
    const frameworks = isServedFirst ? [] : frameworksBefore(own);
    if (own.tier === 'production') return frameworks;
    const evictors = Array.from(this.#preemptingLines, ({ group: { role } }): Client => ({ role }))
      .filter(({ role }) => this.#nextTaskIn(pool, role)?.group.tier === 'production')
      .concat(frameworks);
    // In the stage `rest`, which follows the guarantees, `#defers` has just looked for a reclaimer.
    if (evictors.length > 0 || isServedFirst || stage === 'rest') return evictors;
    // A role that uses 6 CPUs of its guarantee of 7 has the first turn. But a task of 3 CPUs would
    // exceed the guarantee, so another role might reclaim it.
    const role = this.#reclaimerOf(own, pool);
    return role === undefined ? [] : [{ role }];
  }

  #nextTaskIn(pool: string, role: RolePath): PendingTask | undefined {
    return this.#queues.of(pool, role).at(-1)?.task;
  }

  #nextGroupOf(client: Client, pool: string): TaskGroup | undefined {
    const { precedence } = this.#input;
    return client.framework
      ? precedence?.nextOf(client)
      : this.#nextTaskIn(pool, client.role)?.group;
  }

  /**
   * Whether the client gets no turn beyond its guarantee yet, because a queued task must try first:
   * one that is served first, or one that could preempt or reclaim the client's next task.
   */
  #defers(client: Client, pool: string): boolean {
    const { precedence } = this.#input;
    const { role, framework } = client;
    const own = this.#nextGroupOf(client, pool);
    const isServedFirst = this.#servedFirstOf(client, pool) !== undefined;
    if (!isServedFirst && own?.tier !== 'production')
      for (const line of this.#servedFirstLines)
        if (this.#isServedFirst(line) && this.#queues.mayReach(line, pool)) return true;
    if (own === undefined) return false;
    // A framework also waits for a task of its own role that could preempt it.
    const sameRole = framework && this.#queues.of(pool, role).at(-1);
    if (sameRole && precedence?.couldPreempt(sameRole.task, own, sameRole.rank)) return true;
    if (own.tier === 'production') return false;
    for (const line of this.#preemptingLines) if (this.#queues.mayReach(line, pool)) return true;
    return !isServedFirst && this.#reclaimerOf(own, pool) !== undefined;
  }

  /** Returns a role whose next queued task could reclaim the next task of `own`. */
  #reclaimerOf(own: TaskGroup, pool: string): RolePath | undefined {
    const { precedence } = this.#input;
    const rivals = this.#queues.rivalsOf(own.role, pool);
    const otherRivals = rivals.has(own.role) ? rivals.size - 1 : rivals.size;
    if (otherRivals === 0 || !precedence?.isAtRiskOfReclaim(own)) return undefined;
    const couldReclaim = (path: RolePath | undefined): boolean => {
      const next = path && this.#nextTaskIn(pool, path);
      return next ? precedence.couldReclaim(next, own, pool) : false;
    };
    if (!couldReclaim(this.#lastReclaimer))
      this.#lastReclaimer = rivals.values().find(couldReclaim);
    return this.#lastReclaimer;
  }

  /**
   * Uses one turn of a role. `guaranteeRoom` is set if the role has the turn for an unmet guarantee,
   * and says what is unmet. After `missed`, the allocator decides again whose turn it is.
   */
  #answerTurn(
    role: RolePath,
    guaranteeRoom: Resources | undefined,
    { pool, isOver }: { readonly pool: string; readonly isOver: () => boolean },
  ): ReturnType<TurnOptions['ask']> {
    const { precedence } = this.#input;
    const mayUseTurn = ({ line }: Cursor): boolean =>
      !guaranteeRoom || !isEmpty(min(guaranteeRoom, line.group.resources));
    while (this.#queues.of(pool, role).some(mayUseTurn)) {
      if (isOver() || this.#queues.postpones(pool, role)) return 'stop';
      const servedFirst = guaranteeRoom ? undefined : this.#servedFirstOf({ role }, pool);
      const cursor = this.#queues.take(pool, role, servedFirst);
      if (this.#useTurn(cursor, pool)) return 'placed';
      if (servedFirst) return 'missed';
      // The role may have had this turn only by the rank of the task that found no place.
      const next = guaranteeRoom ? undefined : this.#nextTaskIn(pool, role)?.group;
      if (next && (next.tier !== cursor.line.group.tier || precedence?.isAtRiskOfReclaim(next)))
        return 'missed';
    }
    return 'none';
  }

  /** Tries the line's next task, and queues the line again. Returns true if the task was placed. */
  #useTurn(cursor: Cursor, pool: string): boolean {
    const { line, at, hadTurnIn = [] } = cursor;
    this.#preemptingLines.delete(line);
    this.#servedFirstLines.delete(line);
    // In these three cases the line is not queued again. It stays awake for a later round.
    if (this.#repeatsFullSearch(line) && this.#rescanned >= MAX_PER_ROUND.agents) return false;
    if (this.#input.nextInLine?.delays(line.group)) return false;
    if (this.#input.blocked?.delays(cursor, (task) => this.#turnOf(task))) return false;
    const turnIn = [...hadTurnIn, pool];
    const result = this.#try(line, line.demands[at] as Demand, turnIn);
    const isPlaced = result === 'placed';
    const hasMoved = result === 'elsewhere';
    const changesRanks =
      isPlaced && (isEssential(cursor.rank.grade) || this.#input.jobShares.isFair(line.group.role));
    if (changesRanks) this.#queues.rerank(line.group, ({ task }) => this.#turnOf(task));
    // A miss by a rule about other Pods may be due to the task's labels. Then it says nothing about
    // the other workloads of its backlog, which have other labels.
    if (isPlaced || this.#misses.get(line)?.at(-1)?.isRuled) this.#leaveBacklog(line);
    const [next] = hasMoved ? [{ ...cursor, hadTurnIn: turnIn }] : this.#cursorOf(line, at + 1);
    if (next !== undefined) this.#enqueue(next);
    return isPlaced;
  }

  /** Takes a workload out of its backlog. The one that moves up gets a turn in this round. */
  #leaveBacklog({ group }: Line): void {
    const { backlogs, lines } = this.#input;
    const next = backlogs?.leave(group.jobKey);
    for (const line of next ? lines.of(next.key) : [])
      for (const cursor of this.#cursorOf(line, 0)) this.#enqueue(cursor);
  }

  #try(line: Line, demand: Demand, turnIn?: readonly string[]): 'placed' | 'missed' | 'elsewhere' {
    const { task } = demand;
    const count = Math.min(line.demands.length, MAX_PER_ROUND.tasks);
    // If an equal task has found no room, this one can start only in its own hold. That is not so
    // if a rule about other Pods was in the way (`isRuled`), or an obstacle that may pass unseen.
    const lastMiss = line.group.gang ? undefined : this.#misses.get(line)?.at(-1);
    const needsOwnHold = lastMiss && !lastMiss.isRuled && !lastMiss.recheck?.length;
    const agentsToTry = needsOwnHold ? [] : line.agentsToTry;
    const { scanned } = this.#matcher;
    const found = this.#matcher.place(task, { count, among: agentsToTry, turnIn });
    if (found.kind === 'missed') {
      if (this.#repeatsFullSearch(line)) this.#rescanned += this.#matcher.scanned - scanned;
      this.#noteMiss(line, found);
      if (!this.#holdByTask.has(task)) this.#lastMissed.set(line, task);
      return found.kind;
    }
    this.#hasProgress = true;
    if (found.kind === 'elsewhere') line.pool = found.pool;
    else this.#notePlaced(demand, found);
    return found.kind;
  }

  #notePlaced(demand: Demand, placement: Placement): void {
    const { precedence, nextInLine, servedFirst, jobShares } = this.#input;
    const { group } = demand.task;
    const { jobUid, resources, revocable } = group;
    this.#placed.set(demand, placement);
    const hold = this.#holdByTask.get(demand.task);
    // The constructor has already noted the starts in whole holds.
    if (!hold || !isWhole(hold)) precedence?.noteStart(group, placement.agent);
    nextInLine?.notePlaced(group);
    if (serviceOf(group)) servedFirst?.().notePlaced(group);
    jobShares.users?.charge(group);
    this.#placedByService.set(serviceOf(group), this.#countPlacedOf(group) + 1);
    this.#placedByJob.set(
      jobUid,
      sumOf([this.#placedByJob.get(jobUid) ?? {}, resources, revocable]),
    );
  }

  /** Finds the line's next task to try, starting at `from`. Without one, the line goes to sleep. */
  #cursorOf(line: Line, from: number): readonly Cursor[] {
    const { lines, isReady, cycle } = this.#input;
    for (let at = from; at < line.demands.length; at++) {
      const demand = line.demands[at] as Demand;
      const { task } = demand;
      if (this.#isBlocked(line, task) || this.#readyHoldOf(task) || !isReady(demand)) continue;
      if (this.#mayStart(task)) return [{ ...this.#turnOf(task), line, at }];
      // A member waits for the holds of its gang, or for the Pods of the other members.
      this.#noteMiss(line, { kind: 'missed', isRuled: true });
    }
    // A line's first search of all agents in a cycle is progress, even if it has found nothing.
    this.#hasProgress ||= line.agentsToTry === undefined && !this.#repeatsFullSearch(line);
    lines.sleep(line, this.#misses.get(line) ?? [], cycle);
    return [];
  }

  /**
   * Whether the task need not be tried, because an equal one has found no place. It is tried if it
   * has an advantage over that one: a hold or a promise.
   */
  #isBlocked(line: Line, task: PendingTask): boolean {
    const missed = this.#lastMissed.get(line);
    const { limits } = this.#matcher;
    if (missed === undefined || this.#holdByTask.has(task)) return false;
    return limits.hasPromise(missed) || !limits.hasPromise(task);
  }

  #repeatsFullSearch({ agentsToTry, searchedInCycle }: Line): boolean {
    return agentsToTry === undefined && searchedInCycle === this.#input.cycle;
  }

  #noteMiss(line: Line, miss: Miss): void {
    const misses = this.#misses.get(line);
    if (misses) misses.push(miss);
    else this.#misses.set(line, [miss]);
  }

  /** Returns the keys that sort the task in its role's queue. They count the tasks placed in this round. */
  #turnOf(task: PendingTask): Turn {
    const { jobShares } = this.#input;
    const heldBy = (uid: string) =>
      sumOf([jobShares.heldBy(uid), this.#placedByJob.get(uid) ?? {}]);
    const lackedBy = (group: TaskGroup) =>
      (jobShares.lackedBy?.(group) ?? 0) - this.#countPlacedOf(group);
    return nextTurnOf(task, { ...jobShares, heldBy, lackedBy });
  }

  #countPlacedOf(group: TaskGroup): number {
    return this.#placedByService.get(serviceOf(group)) ?? 0;
  }

  /** A gang's member starts only with its gang. An expected task has no Pod yet, and is never placed. */
  #mayStart(task: PendingTask): boolean {
    return task.group.gang === undefined
      ? task.isExpected !== true
      : this.#startableMembers.has(task);
  }

  #readyHoldOf(task: PendingTask): Hold | undefined {
    const hold = this.#holdByTask.get(task);
    return hold && this.#matcher.served.has(hold) ? hold : undefined;
  }

  #isFull(): boolean {
    const maxTasks = Math.min(MAX_PER_ROUND.tasks, this.#input.capacity);
    return (
      this.#placed.size >= maxTasks ||
      (this.#hasProgress && this.#matcher.scanned - this.#rescanned >= MAX_PER_ROUND.agents)
    );
  }
}
