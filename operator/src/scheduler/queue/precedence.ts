/**
 * Keeps a task from starting in room from which a waiting task would evict it at once. The allocator
 * gives turns by weighted shares alone, so `placeTasks` asks `Precedence` which waiting tasks must
 * try first: those that could evict the *starting* task, by preemption or by reclaim.
 *
 * Example: role `batch` has the turn, and its preemptible task would take the last free GPU. A
 * production task of role `web` waits for a GPU too, and would preempt it. So `web` tries first.
 */

import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, lazy, memoize } from '../../../../common/model/memo.ts';
import { fits, type Resources, resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { Rooms } from '../../allocator/rooms.ts';
import { reclaimRootOf, sharingAt } from '../../allocator/sharingAt.ts';
import type { Client, RoleSpec } from '../../allocator/types.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { copiesIn } from '../../placement/roomWhenEmpty.ts';
import { needOf } from '../../placement/sampleHosts.ts';
import { preemptsByTier, type Rank, ruleFor } from '../../sharing/rank.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { ruleOnceStarted } from '../../sharing/taker.ts';
import { preemptsFromMs } from '../mayPreempt.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Demand, Workload, Workloads } from '../workload.ts';
import type { ComingReclaims } from './comingReclaims.ts';

export interface PrecedenceSources extends Pick<SchedulerTools, 'world' | 'clock'> {
  /** All workloads, including frameworks. */
  readonly workloads: Pick<Workloads, 'get'>;
  readonly roles: () => readonly RoleSpec[];
  /** Returns books that also count the tasks being launched. The caller may change them. */
  readonly books: () => ShareBooks;
  readonly frameworks: () => readonly Workload[];
  readonly offers: AllocationState['offersAndParts'];
}

/** It caches the books and the frameworks' demand, so use an instance for one round of turns. */
export class Precedence {
  readonly #sources: PrecedenceSources;
  readonly #comingReclaims: ComingReclaims;
  readonly #rooms: Rooms | undefined;
  /** The tasks that start in this round or in held room. `#currentBooks` adds them to the books. */
  readonly #uncountedStarts: { readonly group: TaskGroup; readonly agent: AgentId }[] = [];
  readonly #books = lazy(() => this.#sources.books());
  /** The entitlements may be a few seconds old, and say nothing about a role that did not wait then. */
  readonly #rolesWithKnownShare = lazy(() => new Set(this.#books().waitingRoles));
  readonly #frameworkDemands = lazy(() => frameworkDemandsByGroup(this.#sources));
  readonly #hasRoomByGroup = new Map<TaskGroup, boolean>();
  readonly exposedFrameworks = lazy(() => exposedFrameworks(this.#sources));
  /** A role can reclaim only from roles for which this returns the same path. */
  readonly rootOf = (role: string): string => reclaimRootOf(this.#sources.roles(), role);

  /** `rooms` finds free room. Without it, `frameworksBefore` returns no framework. */
  constructor(sources: PrecedenceSources, comingReclaims: ComingReclaims, rooms?: Rooms) {
    this.#comingReclaims = comingReclaims;
    this.#sources = sources;
    this.#rooms = rooms;
  }

  noteStart(group: TaskGroup, agent: AgentId): void {
    this.#uncountedStarts.push({ group, agent });
  }

  /** Whether the settings of the task and of its role let it evict anything yet. */
  isAllowedToEvict({ group, sinceMs }: PendingTask): boolean {
    const { world, clock } = this.#sources;
    const role = gatherRoles(world).get(group.role);
    return !group.neverPreempts && (preemptsFromMs(role, sinceMs) ?? Infinity) <= clock.nowMs();
  }

  /** Whether `waiting` could evict the next task of `starting` because it has a higher rank. */
  couldPreempt(waiting: PendingTask, starting: TaskGroup, rank: Rank = waiting.group): boolean {
    return ruleFor(rank, starting) !== undefined && this.isAllowedToEvict(waiting);
  }

  /** A cheap test to call before `couldReclaim`. If it is false, the task need not let a reclaimer go first. */
  isAtRiskOfReclaim(starting: TaskGroup): boolean {
    const { workloads, roles } = this.#sources;
    if (!isExposed(workloads, roles(), starting)) return false;
    return this.#rolesWithKnownShare().has(starting.role);
  }

  /**
   * Whether `waiting` could reclaim the next task of `starting` in the pool. `startedBefore` tasks
   * like `waiting` count as running already.
   */
  couldReclaim(
    waiting: PendingTask,
    starting: TaskGroup,
    pool: string,
    startedBefore = 0,
  ): boolean {
    if (waiting.group.role === starting.role || !this.isAllowedToEvict(waiting)) return false;
    const books = this.#currentBooks();
    const book = books.in(pool);
    const waitingClass = books.classOfWaiting(waiting.group);
    const mayReclaim = (): boolean =>
      ruleOnceStarted(book, waitingClass, books.classOfWaiting(starting)) !== undefined;
    return book.supposing(waitingClass, startedBefore, mayReclaim);
  }

  /**
   * Whether the next task of `starting` must stay off the agent. It must if it would use a part of the
   * `free` room that is needed by tasks which could reclaim it once reclaim's delay has passed.
   */
  keepsFrom(starting: TaskGroup, agent: AgentId, free: Resources): boolean {
    const reclaims = this.#comingReclaims.on(agent);
    if (reclaims.length === 0 || starting.tier !== 'preemptible') return false;
    const books = this.#currentBooks();
    const book = books.in(this.#poolOf(agent));
    const startingClass = books.classOfWaiting(starting);
    // An evicted task whose replacement is not pending yet brings `levels`: what it will be owed.
    const reclaimers = reclaims.flatMap(({ taskClass, levels }) =>
      ruleOnceStarted(book, taskClass, startingClass, levels) ? taskClass : [],
    );
    if (reclaimers.length === 0) return false;
    return !fits(starting.resources, subtract(free, resourcesOf(reclaimers)));
  }

  /** Returns the group of the task that a framework would start next in a role. */
  nextOf({ framework, role }: Client): TaskGroup | undefined {
    return this.#frameworkDemands()
      .map(groupOf)
      .find((group) => group.role === role && group.offer?.framework === framework);
  }

  /**
   * Returns the frameworks that must get an offer before `starting` may start. Each of them waits with
   * a task that could evict `starting`, that fits in free room, and that has no place in its offers yet.
   */
  frameworksBefore(starting: TaskGroup, pool: string): readonly Client[] {
    return this.#frameworkDemands().flatMap((demands) => {
      const { task } = demands[0] as Demand;
      const { group } = task;
      const client = { role: group.role, framework: group.offer?.framework };
      const outranks = this.couldPreempt(task, starting);
      if (!outranks && !this.isAtRiskOfReclaim(starting)) return [];
      const tasksInOffers = this.#sources
        .offers()
        .filter(
          ({ role, framework, agent }) =>
            role === group.role && framework === client.framework && this.#poolOf(agent) === pool,
        )
        .reduce((count, { resources }) => count + copiesIn(resources, group.resources), 0);
      const needsOffer = tasksInOffers < demands.length;
      const goesFirst =
        needsOffer && (outranks || this.couldReclaim(task, starting, pool, tasksInOffers));
      return goesFirst && this.#hasRoom(group) ? client : [];
    });
  }

  #currentBooks(): ShareBooks {
    const books = this.#books();
    for (const { group, agent } of this.#uncountedStarts.splice(0))
      books.in(this.#poolOf(agent)).change(books.classOfWaiting(group), 1);
    return books;
  }

  #hasRoom(group: TaskGroup): boolean {
    const search = () => this.#rooms?.search(needOf(group)).rooms().next().done === false;
    return entryOf(this.#hasRoomByGroup, group, search);
  }

  #poolOf(agent: AgentId): string {
    return poolOfAgentOrDefault(this.#sources.world.nodes, agent);
  }
}

/**
 * Whether a task of the group is likely to be reclaimed if it runs on borrowed room. That is so if
 * reclaim grants it no `minRunSeconds`, or if its workload has lost a task to reclaim before.
 *
 * Any other task may well finish within `minRunSeconds`, during which it is safe. Its role must keep
 * its turns, or it would never get room that other roles want too.
 */
export function isExposed(
  workloads: PrecedenceSources['workloads'],
  roles: readonly RoleSpec[],
  group: TaskGroup,
): boolean {
  if (group.tier !== 'preemptible') return false;
  // The path `undefined` stands for the top level of the tree of roles.
  const isReclaimedAtOnce = [...pathAndAncestors(group.role), undefined]
    .map((path) => sharingAt(roles, path))
    .some(({ reclaim, minRunMs }) => reclaim !== 'Never' && minRunMs === 0);
  if (isReclaimedAtOnce) return true;
  const lostTasks = workloads.get(group.jobKey)?.records.preempted ?? [];
  return lostTasks.some(({ rule }) => rule.startsWith('Reclaim'));
}

/** Returns the waiting task groups of frameworks whose tasks another framework might evict. */
export function exposedFrameworks(sources: PrecedenceSources): readonly TaskGroup[] {
  const groups = frameworkDemandsByGroup(sources).map(groupOf);
  const hasSeveralFrameworks = groups.some(({ jobKey }) => jobKey !== groups[0]?.jobKey);
  if (!hasSeveralFrameworks) return [];
  // A waiting production task endangers all lower tiers. Otherwise the only danger is reclaim.
  return groups.some(preemptsByTier)
    ? groups.filter(({ tier }) => tier !== 'production')
    : groups.filter((group) => isExposed(sources.workloads, sources.roles(), group));
}

/** Returns the pending tasks of all frameworks, in one list for each task group. */
const frameworkDemandsByGroup = ({ frameworks }: PrecedenceSources) =>
  frameworks().flatMap(({ pending }) => byGroup(pending));

const byGroup = memoize((pending: readonly Demand[]) => [
  ...Map.groupBy(pending, ({ task }) => task.group).values(),
]);

const groupOf = (demands: readonly Demand[]): TaskGroup => (demands[0] as Demand).task.group;
