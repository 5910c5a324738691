import { entryOf } from '../../../../common/model/memo.ts';
import type { MesosTaskState } from '../../../../common/schema/mesos/event.ts';
import { atOnce, forEachInSteps } from '../../runtime/inSlices.ts';
import { BUCKETS, type TaskBucket, type ViewedTask } from './types.ts';

/** Tasks in the order of their view. */
export class TaskSet {
  readonly byBucket: Record<TaskBucket, ViewedTask[]> = {
    live: [],
    unreachable: [],
    completed: [],
  };
  readonly counts: Partial<Record<MesosTaskState, number>> = {};

  add(task: ViewedTask): void {
    this.byBucket[BUCKETS[task.state]].push(task);
    this.counts[task.state] = (this.counts[task.state] ?? 0) + 1;
  }
}

class FrameworkTasks extends TaskSet {
  /** Has an empty list for a role without live tasks. */
  readonly liveByRole = new Map<string, ViewedTask[]>();
  readonly namespaces = new Set<string>();

  override add(task: ViewedTask): void {
    super.add(task);
    const live = entryOf(this.liveByRole, task.role, () => []);
    if (BUCKETS[task.state] === 'live') live.push(task);
    this.namespaces.add(task.namespace);
  }
}

/** The tasks of a view by state, agent and framework. */
export class TaskIndex extends TaskSet {
  readonly byAgent = new Map<string, ViewedTask[]>();
  readonly byFramework = new Map<string, FrameworkTasks>();

  override add(task: ViewedTask): void {
    super.add(task);
    entryOf(this.byAgent, task.agent, () => []).push(task);
    entryOf(this.byFramework, task.framework, () => new FrameworkTasks()).add(task);
  }

  on(agent: string): readonly ViewedTask[] {
    return this.byAgent.get(agent) ?? [];
  }

  liveOn(agent: string): readonly ViewedTask[] {
    return this.on(agent).filter(({ state }) => BUCKETS[state] === 'live');
  }

  of(framework: string): FrameworkTasks {
    return this.byFramework.get(framework) ?? new FrameworkTasks();
  }

  /** The distinct pairs of framework and namespace, which decide who may see a task. */
  scopes(): readonly Pick<ViewedTask, 'framework' | 'namespace'>[] {
    return [...this.byFramework].flatMap(([framework, { namespaces }]) =>
      [...namespaces].map((namespace) => ({ framework, namespace })),
    );
  }

  roles(): ReadonlySet<string> {
    return new Set([...this.byFramework.values()].flatMap((of) => [...of.liveByRole.keys()]));
  }
}

const indexes = new WeakMap<readonly ViewedTask[], TaskIndex>();

/** Each list is indexed once. Whoever makes a list runs these steps, so `taskIndexOf` is cheap. */
export function* taskIndexSteps(tasks: readonly ViewedTask[]): Generator<void, TaskIndex> {
  const known = indexes.get(tasks);
  if (known !== undefined) return known;
  const index = new TaskIndex();
  yield* forEachInSteps(tasks, (task) => index.add(task));
  indexes.set(tasks, index);
  return index;
}

export const taskIndexOf = (tasks: readonly ViewedTask[]): TaskIndex =>
  atOnce(taskIndexSteps(tasks));
