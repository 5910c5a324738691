import { equalJson, stableJson } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import {
  add,
  equal,
  min,
  type Resources,
  sumOf,
  times,
} from '../../../../common/model/resources.ts';
import { type Toleration, tolerates } from '../../../../common/model/taints.ts';
import { RoleSums } from '../../allocator/roleSums.ts';
import type { AllocatorAgent, AllocatorSnapshot } from '../../allocator/types.ts';
import { idleReservations } from '../../capacity/idleReservations.ts';
import { POD_LIMIT } from '../../placement/fitChecks.ts';
import type { RunningClass, TaskIndex } from '../../placement/preemption/taskIndex.ts';
import {
  decideEntitlements,
  type EntitlementInput,
  type Entitlements,
} from '../../sharing/decideEntitlements.ts';
import { ShareBook } from '../../sharing/shareBook.ts';
import {
  areSameClasses,
  type CountedClass,
  classOf,
  counted,
  mergeClasses,
} from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { RunnableCounts } from './runnableCounts.ts';
import { type IndexSources, standingsIn } from './standings.ts';

/** Hypothetical tasks for a what-if question. They count as if they were waiting. */
interface Imagined {
  readonly group: TaskGroup;
  readonly tasks: number;
  /**
   * The running tasks that an update would replace. They are left out of the role's demand, because
   * the hypothetical tasks take their place.
   */
  readonly replaces?: readonly TaskView[];
}

interface Options extends IndexSources {
  readonly waiting: () => readonly PendingTask[];
  /** Returns an estimate of the further tasks that external frameworks want to start. */
  readonly ofFrameworks?: () => readonly ClassDemand[];
  readonly fairnessExclude: readonly string[];
}

export interface ClassDemand extends CountedClass {
  readonly tolerations: readonly Toleration[];
}

/**
 * How long `Shares.now` caches its result. The time grows with the number of task classes (sets of
 * interchangeable tasks), because each class makes the result more expensive to compute.
 */
const MAX_AGE = { shortestMs: 1_000, perClassMs: 2, longestMs: 10_000 } as const;
const AGENTS_PER_STEP = 25;

/**
 * Computes the entitlement of each role from the running and the waiting tasks. The result is a
 * `ShareBook`, which also tells what each role holds and which tasks are borrowed.
 */
export class Shares {
  readonly #options: Options;
  readonly #counts: RunnableCounts;
  /** The agents that have changed since their tasks were last copied into the task index. */
  readonly #outdated = new Set<AgentId>();
  #decided: { readonly input: EntitlementInput; readonly result: Entitlements } | undefined;
  #recent: { readonly book: ShareBook; readonly atMs: number } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#counts = new RunnableCounts(options.clock, options.allocation);
    options.allocation.followAgents((agent) => this.#outdated.add(agent));
  }

  /** Returns new shares with the same settings, for the cluster of a what-if question. */
  over(cluster: Pick<Options, 'allocation' | 'index' | 'waiting'>): Shares {
    return new Shares({ ...this.#options, ...cluster });
  }

  /**
   * Returns a `ShareBook` that may be a few seconds old. All callers share the same object, so they
   * must not change it.
   */
  now(): ShareBook {
    const atMs = this.#options.clock.monotonicMs();
    const costMs = MAX_AGE.perClassMs * (this.#decided?.input.demand.length ?? 0);
    const maxAgeMs = Math.min(Math.max(costMs, MAX_AGE.shortestMs), MAX_AGE.longestMs);
    if (this.#recent === undefined || atMs - this.#recent.atMs >= maxAgeMs)
      this.#recent = { book: this.read(this.refresh()), atMs };
    return this.#recent.book;
  }

  /**
   * Builds a new `ShareBook` from the running tasks that the last `refresh` has indexed.
   * Input: the argument `imagined` adds hypothetical waiting tasks. The argument `roles` overrides
   * `snapshot.roles`, but may change only the reclaim policies.
   * Guarantees: consecutive results share one `entitlements` object for as long as the input of
   * `decideEntitlements` stays the same.
   */
  read(
    snapshot: AllocatorSnapshot,
    imagined?: Imagined,
    roles?: AllocatorSnapshot['roles'],
  ): ShareBook {
    const { index, waiting } = this.#options;
    const running: RunningClass[] = [];
    for (const { classes } of index.kinds())
      for (const taskClass of classes.values()) running.push(taskClass);
    const groups = Map.groupBy(waiting(), ({ group }) => group);
    const wanted = Array.from(groups, ([group, { length }]) => ({ group, tasks: length }));
    const isWaiting = wanted.some(({ group }) => group.jobKey === imagined?.group.jobKey);
    if (imagined && (imagined.replaces !== undefined || !isWaiting)) wanted.push(imagined);
    const demand = wanted.map(({ group, tasks }) => ({
      ...classOf(group, group),
      count: group === imagined?.group ? tasks : this.runnable(group, tasks),
      tolerations: group.placement?.tolerations ?? [],
    }));
    const staying = running.map((taskClass) => counted(taskClass, taskClass.staying));
    // The unused part of a reservation cannot be reclaimed. So count it as a production task of the
    // reservation's role.
    const idle = idleReservations(
      splitAgents(snapshot.agents).reserving,
      (id) => index.stockOn(id).tasks,
    ).map(({ role, resources }) => ({
      ...classOf({ role, tier: 'production', priority: 0 }, { resources, jobUid: undefined }),
      count: 1,
      tolerations: [],
    }));
    const input = this.#inputOf(
      snapshot,
      [
        ...without(imagined?.replaces, running, index),
        ...idle,
        ...demand,
        ...(this.#options.ofFrameworks?.() ?? []),
      ],
      staying,
    );
    if (this.#decided === undefined || !isSameInput(this.#decided.input, input))
      this.#decided = { input, result: decideEntitlements(input, this.#decided?.result) };
    return new ShareBook(roles ?? snapshot.roles, this.#decided.result, [...staying, ...idle]);
  }

  /**
   * Updates the index of running tasks, and gives the current agents to `RunnableCounts`. Returns
   * the allocator's current snapshot.
   */
  refresh(): AllocatorSnapshot {
    const { snapshot } = this.#options.allocation.snapshot();
    this.#index([...this.#outdated]);
    this.#counts.setAgents(snapshot.agents);
    return snapshot;
  }

  /**
   * Updates the task index a few agents at a time, so that the next `refresh` has little left to
   * do.
   */
  *catchUp(): Generator<void, void> {
    const agents = [...this.#outdated];
    for (let at = 0; at < agents.length; at += AGENTS_PER_STEP) {
      this.#index(agents.slice(at, at + AGENTS_PER_STEP));
      yield;
    }
  }

  #index(agents: readonly AgentId[]): void {
    const { allocation, index, workloads } = this.#options;
    const tasks = agents.map((agent) => [agent, allocation.tasksOn(agent)] as const);
    index.update(tasks, standingsIn(this.#options), workloads.version);
    for (const agent of agents) this.#outdated.delete(agent);
  }

  /**
   * Returns how many waiting tasks of the group could run if their workload were alone in the
   * cluster. Only these tasks count as demand: a task that can never run must not increase its
   * role's entitlement.
   */
  runnable(group: TaskGroup, waiting: number): number {
    const live = this.#options.index
      .tasksOfJob(group.jobUid)
      .filter(({ resources }) => group.gang || equal(resources, group.resources)).length;
    const all = group.tier === 'revocable' ? 0 : this.#counts.of(group, live + waiting);
    return all < (group.gang?.minCount ?? 1) ? 0 : Math.max(0, all - live);
  }

  #inputOf(
    { agents, roles }: AllocatorSnapshot,
    demand: readonly ClassDemand[],
    staying: readonly CountedClass[],
  ): EntitlementInput {
    const production = new Map<string, Resources>();
    for (const taskClass of staying.filter(({ tier }) => tier === 'production'))
      production.set(
        taskClass.role,
        add(production.get(taskClass.role) ?? {}, amountsOf(taskClass)),
      );
    const reserved = new RoleSums();
    for (const { reservations } of splitAgents(agents).reserving)
      for (const { role, resources } of reservations) reserved.add(role, resources);
    return {
      roles,
      capacity: this.#capacity(agents, demand),
      demand: mergeClasses(demand).filter(({ count }) => count > 0),
      production,
      reserved: reserved.withSubRoles(),
      fairnessExclude: this.#options.fairnessExclude,
    };
  }

  /**
   * Returns the capacity that is divided among the roles:
   * - A schedulable agent contributes all its resources.
   * - An unschedulable agent contributes only what its running tasks use.
   * - A tainted agent contributes what its running tasks use, plus the demand of other tasks that
   *   tolerate its taints. It never contributes more than its size.
   */
  #capacity(agents: readonly AllocatorAgent[], demand: readonly ClassDemand[]): Resources {
    const { index } = this.#options;
    const { closed, openTotal } = splitAgents(agents);
    const parts = Array.from(closed.values(), (sameTaints) => {
      const taints = sameTaints[0]?.taints;
      const tolerant = demand.filter(({ tolerations }) => taints && tolerates(tolerations, taints));
      const stranded = sameTaints
        .flatMap(({ id }) => index.stockOn(id).tasks)
        .filter(({ pod }) => !taints || !tolerates(pod.spec.tolerations ?? [], taints));
      const wanted = [...tolerant.map(amountsOf), ...stranded.map(({ resources }) => resources)];
      return min(totalOf(sameTaints), sumOf(wanted));
    });
    return sumOf([openTotal, ...parts]);
  }
}

/** Returns a copy of the task classes in `running`, with `tasks` subtracted from their counts. */
function without(
  tasks: readonly TaskView[] | undefined,
  running: readonly RunningClass[],
  index: TaskIndex,
): readonly RunningClass[] {
  if (tasks === undefined) return running;
  // Compare keys instead of objects: the index may have read another version of a task's Pod.
  const keys = new Set(tasks.map(({ key }) => key));
  const indexed = index.tasksOfJob(tasks[0]?.jobUid).filter(({ key }) => keys.has(key));
  const byClass = Map.groupBy(indexed, (task) => index.classOf(task));
  return running.map((taskClass) => {
    const gone = byClass.get(taskClass)?.length ?? 0;
    return gone === 0 ? taskClass : { ...taskClass, count: taskClass.count - gone };
  });
}

const amountsOf = ({ resources, count }: CountedClass): Resources => times(resources, count);

const isOpen = ({ schedulable, unschedulableReason }: AllocatorAgent): boolean =>
  schedulable || unschedulableReason === POD_LIMIT;

const totalOf = (agents: readonly AllocatorAgent[]) => sumOf(agents.map(({ total }) => total));

const splitAgents = memoize((agents: readonly AllocatorAgent[]) => ({
  openTotal: totalOf(agents.filter(isOpen)),
  reserving: agents.filter((agent) => isOpen(agent) && agent.reservations.length > 0),
  closed: Map.groupBy(
    agents.filter((agent) => !isOpen(agent)),
    ({ taints }) => stableJson(taints ?? null),
  ),
}));

function isSameInput(left: EntitlementInput, right: EntitlementInput): boolean {
  const plain = ({ capacity, production, reserved }: EntitlementInput) => [
    capacity,
    [...production],
    [...reserved],
  ];
  return (
    left.roles === right.roles &&
    areSameClasses(left.demand, right.demand) &&
    equalJson(plain(left), plain(right))
  );
}
