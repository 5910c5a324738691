import { type AgentId, agentId, JOBS_FRAMEWORK, rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup, Tier } from '../../../../common/model/job.ts';
import {
  add,
  max,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import type { Toleration } from '../../../../common/model/taints.ts';
import { backingOf } from '../../allocator/backing.ts';
import type { Allocation, AllocatorAgent } from '../../allocator/types.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import { type CountedClass, classOf, sizeKey } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Rank } from './rules.ts';

/** What a task's job says about it now. The task's Pod has only the values of its creation. */
export interface Standing extends Rank, Pick<TaskGroup, 'gang'> {
  /** How many ready tasks the job can lose before it falls below `sla.minAvailable`. */
  readonly spare: number;
}

/** The running tasks of one class that tolerate the same taints. */
export interface RunningClass extends CountedClass {
  /** The key in `TaskKind.classes`. */
  readonly id: string;
  readonly tolerations: readonly Toleration[];
  count: number;
  /** The number of tasks that are not being deleted. */
  staying: number;
  /** When the latest task of the class was created, even if that task has ended. */
  newestMs: number;
}

/** The tasks of one rank whose Pods are charged to the same tier. */
export interface TaskKind {
  readonly rank: Rank;
  readonly chargedTier: Tier;
  readonly tasks: Set<TaskView>;
  readonly classes: Map<string, RunningClass>;
  resources: Resources;
  revocable: Resources;
  /** The number of tasks that are not being deleted. */
  staying: number;
}

/** The tasks of one agent, and what production work could take from them. */
export interface Stock {
  readonly tasks: readonly TaskView[];
  readonly used: Resources;
  /** The sum and the maximum of the resources of the staying tasks below production. */
  readonly lower: Resources;
  readonly largest: Resources;
  /** The roles of those of them whose job has no `sla.minAvailable`. */
  readonly roles: readonly string[];
  readonly kinds: readonly TaskKind[];
}

const NO_STOCK: Stock = { tasks: [], used: {}, lower: {}, largest: {}, roles: [], kinds: [] };

/**
 * The running tasks by agent, rank and job. It is kept from one pass to the next and reads only the
 * agents that changed, so that no decision has to visit every task.
 */
export class TaskIndex {
  readonly #stocks = new Map<AgentId, Stock>();
  readonly #kinds = new Map<string, TaskKind>();
  readonly #byJob = new Map<string | undefined, Set<TaskView>>();
  #classes = new WeakMap<TaskView, RunningClass>();
  #standingsVersion: number | undefined;
  /** The number of tasks. */
  size = 0;
  /** Increases whenever an update changes the index. */
  changes = 0;

  /** An unchanged agent must have the same array. `version` changes with any standing's rank. */
  update(
    tasksByAgent: ReadonlyMap<AgentId, readonly TaskView[]>,
    standingOf: (task: TaskView) => Standing,
    version: number,
  ): void {
    const isReranked = version !== this.#standingsVersion;
    this.#standingsVersion = version;
    for (const [agent, stock] of this.#stocks) {
      if (!isReranked && tasksByAgent.get(agent) === stock.tasks) continue;
      this.#count(stock, -1);
      this.#stocks.delete(agent);
    }
    if (isReranked) this.#classes = new WeakMap();
    for (const [agent, tasks] of this.#stocks.size < tasksByAgent.size ? tasksByAgent : []) {
      if (this.#stocks.has(agent)) continue;
      const stock = this.#read(tasks, standingOf);
      this.#count(stock, 1);
      this.#stocks.set(agent, stock);
    }
    for (const [key, { tasks, classes }] of this.#kinds) {
      if (tasks.size === 0) this.#kinds.delete(key);
      for (const [id, { count }] of classes) if (count === 0) classes.delete(id);
    }
  }

  stockOn(agent: AgentId): Stock {
    return this.#stocks.get(agent) ?? NO_STOCK;
  }

  kinds(): readonly TaskKind[] {
    return [...this.#kinds.values()];
  }

  /** Assumes: the task is in the index. */
  classOf(task: TaskView): RunningClass {
    return this.#classes.get(task) as RunningClass;
  }

  tasksOfJob(jobUid: string | undefined): readonly TaskView[] {
    return [...(this.#byJob.get(jobUid) ?? [])];
  }

  agentsOfJob(jobUid: string): readonly AgentId[] {
    return Array.from(this.#byJob.get(jobUid) ?? [], ({ agent }) => agent);
  }

  /**
   * Returns few allocations from which the same consumption and free resources follow as from all
   * tasks: one per agent without a role, and one per kind without an agent. Only agents with
   * reservations or taints, and closed agents, keep their tasks.
   */
  condensed(agents: readonly AllocatorAgent[]): readonly Allocation[] {
    const base = { framework: JOBS_FRAMEWORK, revocable: NO_RESOURCES, kind: 'task' } as const;
    const rest = new Map(this.kinds().map((kind) => [kind, { ...kind }]));
    const allocations: Allocation[] = [];
    for (const agent of agents) {
      const { id, reservations } = agent;
      const { tasks, kinds, used } = this.stockOn(id);
      if (reservations.length === 0 && backingOf(agent) === 'untainted')
        allocations.push({ ...base, agent: id, role: NOBODY, resources: used });
      else
        for (const [at, task] of tasks.entries()) {
          allocations.push(taskAllocation(task));
          charge(rest.get(kinds[at] as TaskKind) as TaskKind, task, -1);
        }
    }
    for (const { rank, chargedTier: tier, resources, revocable } of rest.values())
      allocations.push({ ...base, agent: NOWHERE, role: rank.role, tier, resources, revocable });
    return allocations;
  }

  #read(tasks: readonly TaskView[], standingOf: (task: TaskView) => Standing): Stock {
    const lower = tasks.filter((task) => !task.deleting && standingOf(task).tier !== 'production');
    const amounts = lower.map(({ resources }) => resources);
    const unbound = lower.filter((task) => standingOf(task).spare === Number.POSITIVE_INFINITY);
    return {
      tasks,
      used: sumOf(tasks.map(({ resources }) => resources)),
      lower: sumOf(amounts),
      largest: amounts.reduce(max, NO_RESOURCES),
      roles: [...new Set(unbound.map(({ role }) => role))],
      kinds: tasks.map((task) => this.#classify(task, standingOf(task))),
    };
  }

  #classify(task: TaskView, standing: Standing): TaskKind {
    const kind = this.#kindOf(standing, task.tier);
    const known = this.#classes.get(task);
    if (known !== undefined && kind.classes.get(known.id) === known) return kind;
    const taskClass = classOf(standing, task);
    const { tolerations = [] } = task.pod.spec;
    const id = `${taskClass.key} ${taskClass.minCount} ${standing.gang && sizeKey(task.resources)} ${tolerations.map(({ key }) => key).join()}`;
    const running = kind.classes.get(id) ?? {
      ...taskClass,
      id,
      tolerations,
      count: 0,
      staying: 0,
      newestMs: 0,
    };
    running.newestMs = Math.max(running.newestMs, task.createdAtMs);
    kind.classes.set(id, running);
    this.#classes.set(task, running);
    return kind;
  }

  #kindOf({ role, tier, priority }: Rank, chargedTier: Tier): TaskKind {
    const key = `${role} ${tier} ${priority} ${chargedTier}`;
    const rank = { role, tier, priority };
    const kind = this.#kinds.get(key) ?? {
      rank,
      chargedTier,
      tasks: new Set(),
      classes: new Map(),
      resources: {},
      revocable: {},
      staying: 0,
    };
    this.#kinds.set(key, kind);
    return kind;
  }

  #count({ tasks, kinds }: Stock, by: 1 | -1): void {
    this.changes += 1;
    for (const [at, task] of tasks.entries()) {
      const kind = kinds[at] as TaskKind;
      charge(kind, task, by);
      this.size += by;
      this.classOf(task).count += by;
      if (!task.deleting) this.classOf(task).staying += by;
      const ofJob = this.#byJob.get(task.jobUid) ?? new Set();
      for (const members of [kind.tasks, ofJob]) members[by === 1 ? 'add' : 'delete'](task);
      if (ofJob.size > 0) this.#byJob.set(task.jobUid, ofJob);
      else this.#byJob.delete(task.jobUid);
    }
  }
}

const NOBODY = rolePath('');
const NOWHERE = agentId('');

function charge(kind: TaskKind, task: TaskView, by: 1 | -1): void {
  const adjust = by === 1 ? add : subtract;
  kind.resources = adjust(kind.resources, task.resources);
  kind.revocable = adjust(kind.revocable, task.revocable);
  if (!task.deleting) kind.staying += by;
}
