import { type PendingTask, type TaskGroup, TIER_RANK } from '../../../../../common/model/job.ts';
import { memoize } from '../../../../../common/model/memo.ts';
import { byUrgency } from '../../../placement/jobOrder.ts';
import { poolSteps } from '../../../placement/poolSteps.ts';
import type { UserShares } from '../../../placement/userShares.ts';
import { compareRanks } from '../../../sharing/rank.ts';
import type { Lineup } from '../../queue/nextInLine.ts';
import type { Contender } from '../decideSearchOrder.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { Pass } from '../pass.ts';
import type { PlanTools } from '../planTools.ts';
import { isForming } from './choosePlaces.ts';

/** A pool. Undefined stands for all agents: in a cluster of one pool, or for a gang that spans pools. */
export type Scope = string | undefined;

const MAX_IN_LINEUP = 64;

/** Gives the order in which the waiting groups of one pass may accumulate room. Each pool has its own queue. */
export class AccumulationQueues {
  /** The first task of each waiting group. */
  readonly heads: readonly PendingTask[];
  readonly #pass: Pass;
  readonly #shares: PlanTools['shares'];
  readonly #users: UserShares;
  readonly #contenders: readonly Contender[];
  readonly #firsts = new Map<Scope, TaskGroup | undefined>();

  constructor(pass: Pass, { shares, scheduler }: Pick<PlanTools, 'shares' | 'scheduler'>) {
    this.#users = scheduler.userShares();
    this.#pass = pass;
    this.#shares = shares;
    this.#contenders = pass.contenders();
    this.heads = this.#contenders.map(({ tasks }) => tasks[0]);
  }

  /** Returns the pools in which a group may accumulate, in the order in which it tries them. */
  readonly scopesOf = memoize((group: TaskGroup): readonly Scope[] => {
    const state = this.#pass.state();
    const { pools } = state.forecast;
    if (pools.length < 2) return [undefined];
    const isGangAcrossPools = isForming(state, group) && !group.gang?.choosesPool;
    if (isGangAcrossPools) return [undefined];
    const possible = this.#shares.now().poolsOf(group);
    return poolSteps(pools, group)
      .flat()
      .map(({ name }) => name)
      .filter((name) => possible.includes(name));
  });

  /** Sorts the groups that have the same first pool by their order in that pool. */
  inOrder(contenders: readonly Contender[]): readonly Contender[] {
    const state = this.#pass.state();
    const sorted = contenders.toSorted(byAccumulationOrder(state, undefined, this.#users));
    const queues = Map.groupBy(sorted, ({ tasks }) => this.scopesOf(tasks[0].group)[0]);
    return [...queues].flatMap(([pool, queue]) =>
      pool === undefined ? queue : queue.sort(byAccumulationOrder(state, pool, this.#users)),
    );
  }

  /** True if the group is first in the pool's queue, and its workload runs no tasks. */
  isFirst(group: TaskGroup, pool: Scope): boolean {
    if (!this.#firsts.has(pool)) this.#firsts.set(pool, this.#queueIn(pool).next().value?.group);
    return this.#firsts.get(pool) === group;
  }

  /**
   * Returns one `Lineup` for each pool: the workload that accumulates there, and those that wait
   * behind it. `NextInLine` uses it to keep younger jobs from overtaking them. The accumulating
   * workload is the pool's oldest that has an expected start time and runs no task.
   */
  lineups(): readonly Lineup[] {
    const { accumulated, forecast, order } = this.#pass.state();
    const shares = this.#shares;
    const users = this.#users;
    const candidates = accumulated.accumulations.filter(
      ({ record, workload }) =>
        record.startsBy && !workload.framework && forecast.stayingOf(workload.uid).length === 0,
    );
    // The accumulations are sorted oldest first, and in a Map the last entry of a key wins.
    const oldestByPool = new Map(candidates.toReversed().map((each) => [each.pool, each]));
    return Array.from(oldestByPool, ([pool, { workload, places }]) => {
      const gangTasksInPlaces = places
        .flatMap(({ hold }) => forecast.tasksOn(hold.agent))
        .filter((task) => order.standingOf(task).gang);
      const scope = forecast.pools.length < 2 ? undefined : pool;
      return {
        accumulating: workload.key,
        gangs: new Set(gangTasksInPlaces.map(({ jobUid }) => jobUid)),
        waiting: [...this.#queueIn(scope)].filter(({ group }) => group.jobKey !== workload.key),
        byUser: (left, right) => users.compare(left, right),
        mayUsePool: (group) => scope === undefined || shares.now().poolsOf(group).includes(scope),
      };
    });
  }

  /** Yields the first task of each group in order, and stops at a workload that runs tasks. */
  *#queueIn(pool: Scope): Generator<PendingTask, undefined> {
    const state = this.#pass.state();
    const includesPool = (scope: Scope): boolean => scope === undefined || scope === pool;
    const sorted = this.#contenders.toSorted(byAccumulationOrder(state, pool, this.#users));
    let count = 0;
    for (const { tasks } of sorted) {
      const [task] = tasks;
      // A framework's task is not queued. It accumulates only if smaller tasks overtake it.
      const isOfFramework = task.group.offer !== undefined;
      if (isOfFramework) continue;
      if (pool !== undefined && !this.scopesOf(task.group).some(includesPool)) continue;
      const mayRunAny = this.#shares.runnable(task.group, tasks.length) > 0;
      if (!mayRunAny) continue;
      count += 1;
      if (count > MAX_IN_LINEUP || state.forecast.stayingOf(task.group.jobUid).length > 0) return;
      yield task;
    }
  }
}

/**
 * Orders by tier, then puts first a group that is due the next free room, as after an eviction.
 * Roles then go by share and by waiting time, and the groups of a role by rank, user and urgency.
 */
function byAccumulationOrder({ order, forecast }: GatheredState, pool: Scope, users: UserShares) {
  const rankOf = memoize((group: TaskGroup) => forecast.rankOf(group));
  return ({ tasks: [left] }: Contender, { tasks: [right] }: Contender): number =>
    TIER_RANK[right.group.tier] - TIER_RANK[left.group.tier] ||
    Number(forecast.isServedFirst(right.group)) - Number(forecast.isServedFirst(left.group)) ||
    order.compareShares(left.group.role, right.group.role, pool) ||
    (left.group.role === right.group.role ? 0 : left.sinceMs - right.sinceMs) ||
    compareRanks(rankOf(right.group), rankOf(left.group)) ||
    users.compare(left.group, right.group) ||
    byUrgency(left, right);
}
