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
  /** All workloads that preempt, including frameworks. */
  readonly takers: Pick<Workloads, 'get'>;
  readonly roles: () => readonly RoleSpec[];
  /** Returns books with the tasks that run or are being launched. The caller may change them. */
  readonly books: () => ShareBooks;
  readonly frameworks: () => readonly Workload[];
  readonly offers: AllocationState['offersAndParts'];
}

/**
 * Whether a borrowed task of the group is likely to be reclaimed. Another one may well end within
 * `minRunSeconds`, and then its role must keep its turns, or it would never get a contested place.
 */
export const isExposed = (
  takers: PrecedenceSources['takers'],
  roles: readonly RoleSpec[],
  group: TaskGroup,
) =>
  group.tier === 'preemptible' &&
  ([...pathAndAncestors(group.role), undefined]
    .map((path) => sharingAt(roles, path))
    .some(({ reclaim, minRunMs }) => reclaim !== 'Never' && minRunMs === 0) ||
    takers.get(group.jobKey)?.records.preempted.some(({ rule }) => rule.startsWith('Reclaim')));

const byGroup = memoize((pending: readonly Demand[]) => [
  ...Map.groupBy(pending, ({ task }) => task.group).values(),
]);

const waitingIn = ({ frameworks }: PrecedenceSources) =>
  frameworks().flatMap(({ pending }) => byGroup(pending));

const groupOf = (demands: readonly Demand[]): TaskGroup => (demands[0] as Demand).task.group;

/** Returns what frameworks wait to start, as far as another framework's task might evict it. */
export function exposedFrameworks(sources: PrecedenceSources): readonly TaskGroup[] {
  const groups = waitingIn(sources).map(groupOf);
  if (groups.every(({ jobKey }) => jobKey === groups[0]?.jobKey)) return [];
  return groups.some(preemptsByTier)
    ? groups.filter(({ tier }) => tier !== 'production')
    : groups.filter((group) => isExposed(sources.takers, sources.roles(), group));
}

/**
 * No task takes room from which a waiting task could evict it at once. The allocator gives turns by
 * weighted shares alone, so this class says for one round which waiting tasks must try first.
 */
export class Precedence {
  readonly #sources: PrecedenceSources;
  readonly #coming: ComingReclaims;
  readonly #rooms: Rooms | undefined;
  /** The tasks that start in this round or in held room, and are not in the books yet. */
  readonly #unbooked: (readonly [TaskGroup, AgentId])[] = [];
  readonly #books = lazy(() => this.#sources.books());
  /** The entitlements may be a few seconds old, and say nothing about a role that did not wait then. */
  readonly #known = lazy(() => new Set(this.#books().waitingRoles));
  readonly #ofFrameworks = lazy(() => waitingIn(this.#sources));
  readonly exposedFrameworks = lazy(() => exposedFrameworks(this.#sources));
  readonly rootOf = (role: string): string => reclaimRootOf(this.#sources.roles(), role);
  readonly #fitting = new Map<TaskGroup, boolean>();

  /** Without `rooms`, no framework has room. */
  constructor(sources: PrecedenceSources, coming: ComingReclaims, rooms?: Rooms) {
    this.#coming = coming;
    this.#sources = sources;
    this.#rooms = rooms;
  }

  noteStart(group: TaskGroup, agent: AgentId): void {
    this.#unbooked.push([group, agent]);
  }

  mayPreempt({ group, sinceMs }: PendingTask): boolean {
    const { world, clock } = this.#sources;
    const role = gatherRoles(world).get(group.role);
    return !group.neverPreempts && (preemptsFromMs(role, sinceMs) ?? Infinity) <= clock.nowMs();
  }

  couldPreempt(waiting: PendingTask, starting: TaskGroup, rank: Rank = waiting.group): boolean {
    return ruleFor(rank, starting) !== undefined && this.mayPreempt(waiting);
  }

  /** False if no waiting task could reclaim the group's next task soon. It reads no books, as a rule. */
  mayBeReclaimed(group: TaskGroup): boolean {
    const { takers, roles } = this.#sources;
    return isExposed(takers, roles(), group) === true && this.#known().has(group.role);
  }

  /** Whether `waiting` could reclaim the next task of `starting`, once `ahead` of its own have started. */
  couldReclaim(waiting: PendingTask, starting: TaskGroup, pool: string, ahead = 0): boolean {
    if (waiting.group.role === starting.role || !this.mayPreempt(waiting)) return false;
    const books = this.#currentBooks();
    const [book, own] = [books.in(pool), books.classOfWaiting(waiting.group)];
    return book.supposing(
      own,
      ahead,
      () => ruleOnceStarted(book, own, books.classOfWaiting(starting)) !== undefined,
    );
  }

  /** Whether the group's next task would take some of an agent's `free` room that a coming reclaim needs. */
  keepsFrom(starting: TaskGroup, agent: AgentId, free: Resources): boolean {
    const reclaims = this.#coming.on(agent);
    if (reclaims.length === 0 || starting.tier !== 'preemptible') return false;
    const books = this.#currentBooks();
    const [book, own] = [books.in(this.#poolOf(agent)), books.classOfWaiting(starting)];
    const takers = reclaims.flatMap(({ taskClass, levels }) =>
      ruleOnceStarted(book, taskClass, own, levels) ? taskClass : [],
    );
    return takers.length > 0 && !fits(starting.resources, subtract(free, resourcesOf(takers)));
  }

  /** Returns what a framework would start in a role. */
  nextOf({ framework, role }: Client): TaskGroup | undefined {
    return this.#ofFrameworks()
      .map(groupOf)
      .find((group) => group.role === role && group.offer?.framework === framework);
  }

  /** Returns the frameworks that need a further offer for a task that could evict `starting`. */
  frameworksBefore(starting: TaskGroup, pool: string): readonly Client[] {
    return this.#ofFrameworks().flatMap((demands) => {
      const { task } = demands[0] as Demand;
      const { group } = task;
      const client = { role: group.role, framework: group.offer?.framework };
      const byRank = this.couldPreempt(task, starting);
      if (!byRank && !this.mayBeReclaimed(starting)) return [];
      const fitting = this.#sources
        .offers()
        .filter(
          ({ role, framework, agent }) =>
            role === group.role && framework === client.framework && this.#poolOf(agent) === pool,
        )
        .reduce((count, { resources }) => count + copiesIn(resources, group.resources), 0);
      const goesFirst =
        fitting < demands.length && (byRank || this.couldReclaim(task, starting, pool, fitting));
      return goesFirst && this.#hasRoom(group) ? client : [];
    });
  }

  #currentBooks(): ShareBooks {
    const books = this.#books();
    for (const [group, agent] of this.#unbooked.splice(0))
      books.in(this.#poolOf(agent)).change(books.classOfWaiting(group), 1);
    return books;
  }

  #hasRoom(group: TaskGroup): boolean {
    const search = () => this.#rooms?.search(needOf(group)).rooms().next().done === false;
    return entryOf(this.#fitting, group, search);
  }

  #poolOf(agent: AgentId): string {
    return poolOfAgentOrDefault(this.#sources.world.nodes, agent);
  }
}
