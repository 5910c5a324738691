/**
 * Orders the pending tasks of one *round*, a run of `placeTasks`, which *visits* the pools one
 * by one. Each pool has its own turns, and so one queue of lines for each role.
 *
 * A line waits in one pool at a time, and moves on if its best place is in another. The pools to
 * which it may still move *expect* it. Example: a task tries `reserved` before `spot`. While its line
 * waits in `reserved`, `spot` expects it, and places other tasks only one by one, so that the line
 * still finds its share there.
 */

import type { RolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { addCount, entryOf, memoizePair, removeFrom } from '../../../../common/model/memo.ts';
import { DEFAULT_POOL, type Pool } from '../../../../common/model/pools.ts';
import type { Rooms } from '../../allocator/rooms.ts';
import { byTurn, type Turn } from '../../placement/jobOrder.ts';
import { maySelect, poolSteps } from '../../placement/poolSteps.ts';
import { compareRanks } from '../../sharing/rank.ts';
import type { Line } from './lines.ts';

/** How many tasks a pool places in one visit. Without a limit, the next pool could starve. */
const TASKS_PER_VISIT = { usual: 16, expecting: 1 } as const;
/** A round postpones at most this many turns, so that no role holds a pool up for long. */
const MAX_POSTPONED = 16;

/** A line's progress in a round. `task` is its next task, which is `line.demands[at]`. */
export interface Cursor extends Turn {
  readonly line: Line;
  readonly at: number;
  /** The pools in which this task has had a turn. It waits for no second one there. */
  readonly hadTurnIn?: readonly string[];
}

/** Returns the pools that a task may use, as *steps* of equally good pools. The best step is first. */
const likelySteps = memoizePair((pools: readonly Pool[], group: TaskGroup) =>
  poolSteps(pools, group)
    .map((step) => step.filter((pool) => maySelect(group, pool)).map(({ name }) => name))
    .filter((step) => step.length > 0),
);

export class PoolQueues {
  /** The number of turns that were taken or postponed. */
  turns = 0;
  #postponed = 0;
  readonly #pools: readonly Pool[];
  /** The lines of each pool and role. The next one comes last. No entry is empty. */
  readonly #queues = new Map<string, Map<RolePath, Cursor[]>>();
  /** The roles with lines, by `#rivalsKeyOf`. *Rivals* wait in one pool, and may reclaim from each other. */
  readonly #rivals = new Map<string, Set<RolePath>>();
  readonly #rivalsKeyOf: (role: RolePath, pool: string) => string;
  readonly #unsorted = new Set<Cursor[]>();
  /** The number of lines that each pool expects. */
  readonly #expected = new Map<string, number>();

  /** `rootOf` is equal for two roles if one of them may reclaim from the other. */
  constructor(pools: readonly Pool[], rootOf = (role: string) => role) {
    this.#pools = pools;
    this.#rivalsKeyOf = (role, pool) => `${pool} ${rootOf(role)}`;
  }

  /**
   * A line that has found no room tries only the agents that have changed since (`agentsToTry`). If
   * all lines are in that state, each starts in its first pool that has any changed agent. All lines
   * skip the same pools, or one could overtake a more urgent line in the next pool.
   */
  skipUnchanged(lines: readonly Line[], rooms: Pick<Rooms, 'poolsOf'>): void {
    if (this.#pools.length === 1) return;
    if (lines.some(({ agentsToTry }) => agentsToTry === undefined)) return;
    const changedAgents = new Set(lines.flatMap(({ agentsToTry = [] }) => [...agentsToTry]));
    const changedPools = rooms.poolsOf(changedAgents);
    for (const line of lines)
      for (const step of likelySteps(this.#pools, line.group))
        line.pool ??= step.find((name) => changedPools.has(name));
  }

  /** Queues a line where it last found room, or else in its first pool. */
  add(cursor: Cursor): void {
    const { line } = cursor;
    const pool = this.#poolOf(line);
    const { role } = line.group;
    const roles = entryOf(this.#queues, pool, () => new Map());
    const queue = entryOf(roles, role, () => []);
    queue.push(cursor);
    if (queue.length === 1)
      entryOf(this.#rivals, this.#rivalsKeyOf(role, pool), () => new Set()).add(role);
    this.#unsorted.add(queue);
    this.#countAsExpected(line, 1);
  }

  /** Returns the role's lines in the pool. The next one comes last. */
  of(pool: string, role: RolePath): readonly Cursor[] {
    const queue = this.#queues.get(pool)?.get(role) ?? [];
    const wasUnsorted = this.#unsorted.delete(queue);
    if (wasUnsorted) queue.sort((left, right) => byTurn(right, left));
    return queue;
  }

  /** Returns the next line of this line's role, in the pool where this line waits. */
  headBeside(line: Line): Cursor | undefined {
    return this.of(this.#poolOf(line), line.group.role).at(-1);
  }

  /** Removes one of the role's lines in the pool, by default the next. Assumes: there is one. */
  take(pool: string, role: RolePath, chosen?: Cursor): Cursor {
    const roles = this.#queues.get(pool);
    const queue = this.of(pool, role) as Cursor[];
    const at = chosen ? queue.indexOf(chosen) : queue.length - 1;
    const [cursor] = queue.splice(at, 1) as [Cursor];
    this.turns += 1;
    if (queue.length === 0 && roles?.delete(role))
      removeFrom(this.#rivals, this.#rivalsKeyOf(role, pool), role);
    if (roles?.size === 0) this.#queues.delete(pool);
    this.#countAsExpected(cursor.line, -1);
    return cursor;
  }

  /** Ranks a job's lines again. A role with `jobOrder: fair` sorts by user, so all may move. */
  rerank({ role, jobUid }: TaskGroup, turnOf: (cursor: Cursor) => Turn): void {
    for (const roles of this.#queues.values()) {
      const queue = roles.get(role) ?? [];
      for (const cursor of queue.filter(({ task }) => task.group.jobUid === jobUid)) {
        Object.assign(cursor, turnOf(cursor));
        this.#unsorted.add(queue);
      }
      const isFairRole = Boolean(queue[0]?.user);
      if (isFairRole) this.#unsorted.add(queue);
    }
  }

  /** Returns the role's rivals in the pool. The role itself is among them if it has a line there. */
  rivalsOf(role: RolePath, pool: string): ReadonlySet<RolePath> {
    return this.#rivals.get(this.#rivalsKeyOf(role, pool)) ?? new Set();
  }

  rolesIn(pool: string): readonly RolePath[] {
    return [...(this.#queues.get(pool)?.keys() ?? [])];
  }

  /** Returns a pool with lines that is not `visited` yet. A pool that expects no line comes first. */
  nextPool(visited: ReadonlySet<string>): string | undefined {
    const due = this.#pools.filter(({ name }) => this.#queues.has(name) && !visited.has(name));
    return (due.find(({ name }) => !this.#expected.get(name)) ?? due[0])?.name;
  }

  /** Returns how many tasks the pool may place before the other pools are visited. */
  tasksPerVisit(pool: string): number {
    if (this.#queues.size === 1) return Number.POSITIVE_INFINITY;
    return TASKS_PER_VISIT[this.#expected.get(pool) ? 'expecting' : 'usual'];
  }

  /** True if the line waits in the pool, or the pool expects it. */
  mayReach(line: Line, pool: string): boolean {
    return this.#poolOf(line) === pool || this.#laterPoolsOf(line).includes(pool);
  }

  /**
   * Postpones the role's turn in the pool, and returns true, if the pool expects a line of that role
   * with a higher rank than the next one.
   */
  postpones(pool: string, role: RolePath): boolean {
    if (!this.#expected.get(pool) || this.#postponed >= MAX_POSTPONED) return false;
    const own = this.of(pool, role).at(-1) as Cursor;
    const mayCome = ({ rank, line }: Cursor): boolean =>
      compareRanks(rank, own.rank) > 0 && this.#laterPoolsOf(line).includes(pool);
    if (![...this.#queues.values()].some((roles) => roles.get(role)?.some(mayCome))) return false;
    this.#postponed += 1;
    this.turns += 1;
    return true;
  }

  #poolOf({ pool, group }: Line): string {
    const [first = DEFAULT_POOL] = this.#pools;
    if (this.#pools.length <= 1) return first.name;
    const known = this.#pools.find(({ name }) => name === pool);
    return known?.name ?? likelySteps(this.#pools, group)[0]?.[0] ?? first.name;
  }

  /** Returns the other pools of the line's present step, and the pools of its later steps. */
  #laterPoolsOf(line: Line): readonly string[] {
    if (this.#pools.length === 1) return [];
    const own = this.#poolOf(line);
    const steps = likelySteps(this.#pools, line.group);
    const at = steps.findIndex((step) => step.includes(own));
    return steps.slice(Math.max(0, at)).flatMap((step) => step.filter((name) => name !== own));
  }

  #countAsExpected(line: Line, by: 1 | -1): void {
    for (const name of this.#laterPoolsOf(line)) addCount(this.#expected, name, by);
  }
}
