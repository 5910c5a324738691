import type { AgentId, FrameworkId, TaskId } from '../../../../../common/model/ids.ts';
import type { Node, Pod } from '../../../../../common/schema/kubeObjects.ts';
import { TERMINAL_STATES } from '../../../../../common/schema/mesos/executorCall.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import type { Reachability } from './reachability.ts';
import type { PodFollower, TaskFollower, TaskStatus } from './taskFollower.ts';

export interface TasksOptions {
  /** Tasks whose Pod is not in the cache yet. */
  readonly launching: TaskFollower;
  /** Trackers for tasks that run in their own Pods, and for tasks that run in executors. */
  readonly inPods: readonly PodFollower[];
  readonly reachability: Reachability;
}

/**
 * The single entry point for task status and task-related calls, regardless of where a framework's
 * task runs.
 */
export class Tasks {
  readonly #options: TasksOptions;
  readonly #all: readonly TaskFollower[];

  constructor(options: TasksOptions) {
    this.#options = options;
    this.#all = [options.launching, ...options.inPods];
  }

  statusOf(framework: FrameworkId, task: TaskId): TaskStatus | undefined {
    for (const follower of this.#all) {
      const status = follower.statusOf(framework, task);
      if (status !== undefined) return status;
    }
    return undefined;
  }

  statusesOf(framework: FrameworkId): readonly TaskStatus[] {
    return this.#all.flatMap((follower) => follower.statusesOf(framework));
  }

  /** Counts the tasks in a role that have not ended, including those that are being launched. */
  countIn(framework: FrameworkId, path: string): number {
    return this.statusesOf(framework).filter(
      ({ role, state }) => role === path && !TERMINAL_STATES.has(state),
    ).length;
  }

  kill(framework: FrameworkId, task: TaskId, graceNanoseconds: number | undefined): void {
    this.#all.some((follower) => follower.kill(framework, task, graceNanoseconds));
  }

  acknowledge(framework: FrameworkId, task: TaskId, agent: AgentId, uuid: string): boolean {
    return this.#options.inPods.some((follower) =>
      follower.acknowledge(framework, task, agent, uuid),
    );
  }

  /** Returns the framework whose tasks are in the Pod, if any. */
  observe(change: Pick<CacheEvent<Pod>, 'kind' | 'object'>): FrameworkId | undefined {
    for (const follower of this.#options.inPods) {
      const framework = follower.observe(change);
      if (framework !== undefined) return framework;
    }
    return undefined;
  }

  /**
   * Reports a node's tasks when the node becomes unreachable and when it becomes reachable again.
   */
  observeNode(change: Pick<CacheEvent<Node>, 'kind' | 'object'>): void {
    const agent = this.#options.reachability.observe(change);
    if (agent !== undefined)
      for (const follower of this.#options.inPods) follower.onReachability(agent);
  }

  resume(framework: FrameworkId): void {
    for (const follower of this.#options.inPods) follower.resume(framework);
  }

  pause(framework: FrameworkId): void {
    for (const follower of this.#options.inPods) follower.pause(framework);
  }

  abandon(framework: FrameworkId): void {
    for (const follower of this.#options.inPods) follower.abandon(framework);
  }
}
