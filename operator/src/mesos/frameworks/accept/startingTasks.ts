import type { AgentId, FrameworkId, RolePath, TaskId } from '../../../../../common/model/ids.ts';
import type { TaskFollower, TaskStatus } from '../status/taskFollower.ts';

interface StartingTask {
  readonly agent: AgentId;
  readonly role: RolePath;
  /** All tasks of the Pod, this one included. */
  readonly together: readonly TaskId[];
  readonly isGroup: boolean;
}

/** A kill that was requested before the Pod of its task was seen. */
interface EarlyKill {
  readonly graceNanoseconds: number | undefined;
}

interface TrackedTask extends StartingTask {
  kill?: EarlyKill;
}

/** Tracks tasks from their launch until their Pod is in the cache. */
export class StartingTasks implements TaskFollower {
  readonly #tasks = new Map<FrameworkId, Map<TaskId, TrackedTask>>();

  /** Adds all tasks of one Pod. */
  add(framework: FrameworkId, launch: StartingTask): void {
    const tasks = this.#tasks.get(framework) ?? new Map<TaskId, TrackedTask>();
    this.#tasks.set(framework, tasks);
    for (const task of launch.together) tasks.set(task, { ...launch });
  }

  get(framework: FrameworkId, task: TaskId): StartingTask | undefined {
    return this.#tasks.get(framework)?.get(task);
  }

  /**
   * Stops tracking a task whose Pod is in the cache or was rejected. Returns any kill that was
   * requested earlier.
   */
  end(framework: FrameworkId, task: TaskId): EarlyKill | undefined {
    const tasks = this.#tasks.get(framework);
    const kill = tasks?.get(task)?.kill;
    tasks?.delete(task);
    if (tasks?.size === 0) this.#tasks.delete(framework);
    return kill;
  }

  /** Remembers the kill until the task's Pod is in the cache. */
  kill(framework: FrameworkId, task: TaskId, graceNanoseconds: number | undefined): boolean {
    const launch = this.#tasks.get(framework)?.get(task);
    if (launch !== undefined) launch.kill = { graceNanoseconds };
    return launch !== undefined;
  }

  statusOf(framework: FrameworkId, task: TaskId): TaskStatus | undefined {
    const launch = this.get(framework, task);
    return launch && { task, agent: launch.agent, role: launch.role, state: 'TASK_STAGING' };
  }

  statusesOf(framework: FrameworkId): readonly TaskStatus[] {
    return [...(this.#tasks.get(framework)?.keys() ?? [])].flatMap(
      (task) => this.statusOf(framework, task) ?? [],
    );
  }
}
