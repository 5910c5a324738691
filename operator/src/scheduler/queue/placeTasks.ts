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

/**
 * Answers the turns of one round. Tasks whose held room is ready need no turn, because their role
 * already pays for it. In each turn, the role's first task that finds a place gets it. Each pool has
 * its own turns, and a line whose best place is in another pool moves there. A line goes to sleep
 * when all its tasks were tried.
 */
export const placeTasks = (input: PlaceInput): Placed => new Placing(input).run();

class Placing {
  readonly #input: PlaceInput;
  readonly #holders = new Map<PendingTask, Hold>();
  /** The gang members that may start. */
  readonly #members: ReadonlySet<PendingTask>;
  readonly #matcher: Matcher;
  readonly #placed = new Map<Demand, Placement>();
  readonly #misses = new Map<Line, Miss[]>();
  /** The last task of each line that has no hold and found no place. Its equals need not be tried. */
  readonly #blocked = new Map<Line, PendingTask>();
  /** The resources of the placed tasks, by the uid of their job. */
  readonly #added = new Map<string, Resources>();
  /** The number of placed tasks, by their service. */
  readonly #replicas = new Map<string | undefined, number>();
  /** The queued lines whose next task could preempt the lower tiers. */
  readonly #preempting = new Set<Line>();
  /** The queued lines that were served first when they were queued. */
  readonly #first = new Set<Line>();
  readonly #queues: PoolQueues;
  /** True once the round has done something that the next round need not repeat. */
  #hasProgress = false;
  /** The agents that repeated searches read in vain. They count apart, so that they starve no line. */
  #rescanned = 0;
  /** The role whose next task could last reclaim that of another. It is asked first. */
  #reclaiming: RolePath | undefined;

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
        this.#holders.set(demand.task, hold);
        if (isWhole(hold)) input.precedence?.noteStart(demand.task.group, hold.agent);
      }
    }
    const gangs = new Set(toTry.flatMap(({ group }) => (group.gang ? group.jobKey : [])));
    const pending = [...gangs]
      .flatMap(demandsOf)
      .filter(isReady)
      .map(({ task }) => task);
    this.#members = new Set(withoutWaitingGangs({ ...input, pending }));
    const groups = new Set(toTry.map(({ group }) => group));
    this.#matcher = new Matcher(
      { ...input, holders: this.#holders },
      (task) => groups.has(task.group) && this.#mayStart(task),
    );
  }

  run(): Placed {
    const { toTry } = this.#input;
    const [placed, unusable] = [this.#placed, [] as Hold[]];
    const holding = new Set(Array.from(this.#holders.keys(), ({ group }) => group));
    for (const line of toTry.filter(({ group }) => holding.has(group)))
      for (const demand of line.demands) {
        const hold = this.#servedHoldOf(demand.task);
        if (hold === undefined) continue;
        if (this.#isFull()) return { placed, unusable, isComplete: false };
        if (this.#try(line, demand) === 'placed' || this.#matcher.early.has(hold)) continue;
        // The task of a partial hold also needs other room, which may be held for another task.
        if (fits(line.group.resources, hold.resources)) unusable.push(hold);
      }
    return { placed, unusable, isComplete: this.#takeTurns() };
  }

  #takeTurns(): boolean {
    const { toTry, rooms } = this.#input;
    this.#queues.skipUnchanged(toTry, rooms);
    for (const cursor of toTry.flatMap((line) => this.#cursorOf(line, 0))) this.#enqueue(cursor);
    if (!this.#sweep()) return false;
    if (this.#input.precedence?.exposedFrameworks().length)
      for (const { name } of rooms.pools) this.#visit(name);
    return true;
  }

  #enqueue(cursor: Cursor): void {
    const { line, task } = cursor;
    this.#queues.add(cursor);
    if (preemptsByTier(line.group) && this.#input.precedence?.mayPreempt(task))
      this.#preempting.add(line);
    const served = serviceOf(line.group) === undefined ? undefined : this.#input.servedFirst?.();
    const mayBeFirst =
      cursor.isDrained || isEssential(cursor.rank.grade) || served?.isPreempted(line.group);
    if (mayBeFirst && served?.has(line.group)) this.#first.add(line);
  }

  /** A line is not served first behind a higher priority of its role, which could evict its task. */
  #isFirst(line: Line): boolean {
    const head = this.#first.has(line) ? this.#queues.headBeside(line) : undefined;
    if (head === undefined || byTierAndPriority(head.line.group, line.group) < 0) return false;
    return this.#input.servedFirst?.().has(line.group) === true;
  }

  #firstOf({ role, framework }: Client, pool: string): Cursor | undefined {
    if (framework || this.#first.size === 0) return undefined;
    return this.#queues.of(pool, role).findLast(({ line }) => this.#isFirst(line));
  }

  /** Visits the pools until a whole sweep has tried no line. Returns false if the round is full. */
  #sweep(): boolean {
    const { visited } = this.#input.lines;
    let triesBefore = visited.size === 0 ? 0 : undefined;
    for (;;) {
      const pool = this.#queues.nextPool(visited);
      if (pool === undefined) {
        visited.clear();
        if (triesBefore === this.#queues.turns) return true;
        triesBefore = this.#queues.turns;
      } else if (this.#isFull()) return false;
      else {
        visited.add(pool);
        this.#visit(pool);
      }
    }
  }

  #visit(pool: string): void {
    const before = this.#placed.size;
    const isOver = (): boolean =>
      this.#isFull() || this.#placed.size - before >= this.#queues.tasksPerVisit(pool);
    this.#input.takeTurns({
      pool,
      roles: this.#queues.rolesIn(pool),
      ask: (role, guaranteeRoom) => this.#answer(role, guaranteeRoom, { pool, isOver }),
      defers: (client) => this.#defers(client, pool),
      yieldsTo: (client, stage) => this.#before(client, pool, stage),
    });
  }

  /** Returns the clients whose next task could evict that of `client`, even within its guarantee. */
  #before(client: Client | undefined, pool: string, stage?: Stage): readonly Client[] {
    const { precedence } = this.#input;
    const own = client && this.#nextOf(client, pool);
    const isFirst = client !== undefined && this.#firstOf(client, pool) !== undefined;
    const starting = client ? [own ?? []].flat() : (precedence?.exposedFrameworks() ?? []);
    const frameworks = (isFirst ? [] : starting).flatMap(
      (group) => precedence?.frameworksBefore(group, pool) ?? [],
    );
    if (own === undefined || own.tier === 'production') return frameworks;
    const ahead = Array.from(this.#preempting, ({ group: { role } }): Client => ({ role }))
      .filter(({ role }) => this.#nextIn(pool, role)?.group.tier === 'production')
      .concat(frameworks);
    // Beyond its guarantee, a client has the turn only if `#defers` has just found no such role.
    if (ahead.length > 0 || isFirst || stage === 'rest') return ahead;
    // A role that uses 6 CPUs of a guarantee of 7 has the first turn, but would borrow a task of 3.
    const role = this.#reclaimerOf(own, pool);
    return role === undefined ? [] : [{ role }];
  }

  #nextIn(pool: string, role: RolePath): PendingTask | undefined {
    return this.#queues.of(pool, role).at(-1)?.task;
  }

  #nextOf(client: Client, pool: string): TaskGroup | undefined {
    const { precedence } = this.#input;
    return client.framework ? precedence?.nextOf(client) : this.#nextIn(pool, client.role)?.group;
  }

  /** Whether a queued task is served first, or could evict the client's next task, and so tries first. */
  #defers(client: Client, pool: string): boolean {
    const [{ precedence }, { role, framework }] = [this.#input, client];
    const own = this.#nextOf(client, pool);
    const isFirst = this.#firstOf(client, pool) !== undefined;
    for (const line of isFirst || own?.tier === 'production' ? [] : this.#first)
      if (this.#isFirst(line) && this.#queues.mayReach(line, pool)) return true;
    if (own === undefined) return false;
    const colleague = framework && this.#queues.of(pool, role).at(-1);
    if (colleague && precedence?.couldPreempt(colleague.task, own, colleague.rank)) return true;
    if (own.tier === 'production') return false;
    for (const line of this.#preempting) if (this.#queues.mayReach(line, pool)) return true;
    return !isFirst && this.#reclaimerOf(own, pool) !== undefined;
  }

  /** Returns a role whose next queued task could reclaim the next task of `own`. */
  #reclaimerOf(own: TaskGroup, pool: string): RolePath | undefined {
    const [{ precedence }, rivals] = [this.#input, this.#queues.rivalsOf(own.role, pool)];
    const hasRivals = rivals.size > Number(rivals.has(own.role));
    if (!hasRivals || !precedence?.mayBeReclaimed(own)) return undefined;
    const couldReclaim = (path: RolePath | undefined): boolean => {
      const next = path && this.#nextIn(pool, path);
      return next ? precedence.couldReclaim(next, own, pool) : false;
    };
    if (!couldReclaim(this.#reclaiming)) this.#reclaiming = rivals.values().find(couldReclaim);
    return this.#reclaiming;
  }

  #answer(
    role: RolePath,
    guaranteeRoom: Resources | undefined,
    { pool, isOver }: { readonly pool: string; readonly isOver: () => boolean },
  ): ReturnType<TurnOptions['ask']> {
    const { precedence } = this.#input;
    const isOwed = ({ line }: Cursor): boolean =>
      !guaranteeRoom || !isEmpty(min(guaranteeRoom, line.group.resources));
    while (this.#queues.of(pool, role).some(isOwed)) {
      if (isOver() || this.#queues.postpones(pool, role)) return 'stop';
      const first = guaranteeRoom ? undefined : this.#firstOf({ role }, pool);
      const cursor = this.#queues.take(pool, role, first);
      if (this.#useTurn(cursor, pool)) return 'placed';
      if (first) return 'missed';
      // The role may have had this turn only by the rank of the task that found no place.
      const next = guaranteeRoom ? undefined : this.#nextIn(pool, role)?.group;
      if (next && (next.tier !== cursor.line.group.tier || precedence?.mayBeReclaimed(next)))
        return 'missed';
    }
    return 'none';
  }

  /** Tries the line's next task, and queues the line again. Returns true if the task was placed. */
  #useTurn(cursor: Cursor, pool: string): boolean {
    const { line, at, hadTurnIn = [] } = cursor;
    this.#preempting.delete(line);
    this.#first.delete(line);
    if (this.#isRepeat(line) && this.#rescanned >= MAX_PER_ROUND.agents) return false;
    if (this.#input.nextInLine?.delays(line.group)) return false;
    if (this.#input.blocked?.delays(cursor, (task) => this.#turnOf(task))) return false;
    const turnIn = [...hadTurnIn, pool];
    const result = this.#try(line, line.demands[at] as Demand, turnIn);
    const [isPlaced, hasMoved] = [result === 'placed', result === 'elsewhere'];
    if (
      isPlaced &&
      (isEssential(cursor.rank.grade) || this.#input.jobShares.isFair(line.group.role))
    )
      this.#queues.rerank(line.group, ({ task }) => this.#turnOf(task));
    // A rule may have read the labels of the task, in which the members of a backlog differ.
    if (isPlaced || this.#misses.get(line)?.at(-1)?.isRuled) this.#leaveBacklog(line);
    const [next] = hasMoved ? [{ ...cursor, hadTurnIn: turnIn }] : this.#cursorOf(line, at + 1);
    if (next !== undefined) this.#enqueue(next);
    return isPlaced;
  }

  /** Queues the line that moves up, so that it has its turn in this round. */
  #leaveBacklog({ group }: Line): void {
    const { backlogs, lines } = this.#input;
    const next = backlogs?.leave(group.jobKey);
    for (const line of next ? lines.of(next.key) : [])
      for (const cursor of this.#cursorOf(line, 0)) this.#enqueue(cursor);
  }

  #try(line: Line, demand: Demand, turnIn?: readonly string[]): 'placed' | 'missed' | 'elsewhere' {
    const { task } = demand;
    const { jobUid, resources, revocable } = task.group;
    const count = Math.min(line.demands.length, MAX_PER_ROUND.tasks);
    // If an equal task has found no room, this one can start only in its own hold.
    const last = line.group.gang ? undefined : this.#misses.get(line)?.at(-1);
    const among = last && !last.isRuled && !last.recheck?.length ? [] : line.among;
    const { scanned } = this.#matcher;
    const found = this.#matcher.place(task, { count, among, turnIn });
    if (found.kind === 'missed') {
      if (this.#isRepeat(line)) this.#rescanned += this.#matcher.scanned - scanned;
      this.#noteMiss(line, found);
      if (!this.#holders.has(task)) this.#blocked.set(line, task);
      return found.kind;
    }
    this.#hasProgress = true;
    if (found.kind === 'elsewhere') line.pool = found.pool;
    else {
      this.#placed.set(demand, found);
      const hold = this.#holders.get(task);
      if (!hold || !isWhole(hold)) this.#input.precedence?.noteStart(task.group, found.agent);
      this.#input.nextInLine?.notePlaced(task.group);
      if (serviceOf(task.group)) this.#input.servedFirst?.().notePlaced(task.group);
      this.#input.jobShares.users?.charge(task.group);
      this.#replicas.set(serviceOf(task.group), this.#replicasOf(task.group) + 1);
      this.#added.set(jobUid, sumOf([this.#added.get(jobUid) ?? {}, resources, revocable]));
    }
    return found.kind;
  }

  /** Finds the line's next task to try, starting at `from`. Without one, the line goes to sleep. */
  #cursorOf(line: Line, from: number): readonly Cursor[] {
    const { lines, isReady, cycle } = this.#input;
    for (let at = from; at < line.demands.length; at++) {
      const demand = line.demands[at] as Demand;
      const { task } = demand;
      if (this.#isBlocked(line, task) || this.#servedHoldOf(task) || !isReady(demand)) continue;
      if (this.#mayStart(task)) return [{ ...this.#turnOf(task), line, at }];
      // A member waits for the holds of its gang, or for the Pods of the other members.
      this.#noteMiss(line, { kind: 'missed', isRuled: true });
    }
    this.#hasProgress ||= line.among === undefined && !this.#isRepeat(line);
    lines.sleep(line, this.#misses.get(line) ?? [], cycle);
    return [];
  }

  /** A task with a hold or with promised quota may start where one without it could not. */
  #isBlocked(line: Line, task: PendingTask): boolean {
    const [missed, { limits }] = [this.#blocked.get(line), this.#matcher];
    if (missed === undefined || this.#holders.has(task)) return false;
    return limits.hasPromise(missed) || !limits.hasPromise(task);
  }

  #isRepeat({ among, searchedIn }: Line): boolean {
    return among === undefined && searchedIn === this.#input.cycle;
  }

  #noteMiss(line: Line, miss: Miss): void {
    if (!this.#misses.get(line)?.push(miss)) this.#misses.set(line, [miss]);
  }

  #turnOf(task: PendingTask): Turn {
    const { jobShares } = this.#input;
    const heldBy = (uid: string) => sumOf([jobShares.heldBy(uid), this.#added.get(uid) ?? {}]);
    const lackedBy = (group: TaskGroup) =>
      (jobShares.lackedBy?.(group) ?? 0) - this.#replicasOf(group);
    return nextTurnOf(task, { ...jobShares, heldBy, lackedBy });
  }

  #replicasOf(group: TaskGroup): number {
    return this.#replicas.get(serviceOf(group)) ?? 0;
  }

  #mayStart(task: PendingTask): boolean {
    return task.group.gang === undefined ? task.isExpected !== true : this.#members.has(task);
  }

  #servedHoldOf(task: PendingTask): Hold | undefined {
    const hold = this.#holders.get(task);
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
