import type { AgentId, FrameworkId, RolePath, TaskId } from '../../../../../common/model/ids.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { MesosTaskState } from '../../../../../common/schema/mesos/event.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';

export interface TaskStatus {
  readonly task: TaskId;
  readonly agent: AgentId;
  /** The role in which the task was launched. */
  readonly role: RolePath;
  /**
   * The state last sent (or about to be sent) to the framework, in the form for partition-aware
   * frameworks.
   */
  readonly state: MesosTaskState;
}

/**
 * Tracks a subset of all framework tasks. A task is tracked until its terminal update is
 * acknowledged.
 */
export interface TaskFollower {
  statusOf(framework: FrameworkId, task: TaskId): TaskStatus | undefined;
  statusesOf(framework: FrameworkId): readonly TaskStatus[];
  /** Kills a task; false when the task is not tracked here. */
  kill(framework: FrameworkId, task: TaskId, graceNanoseconds: number | undefined): boolean;
}

/** Tracks tasks that have a Pod, and sends their updates. */
export interface PodFollower extends TaskFollower {
  /** Processes a Pod change. If the Pod's tasks are tracked here, returns their framework. */
  observe(change: Pick<CacheEvent<Pod>, 'kind' | 'object'>): FrameworkId | undefined;
  /** Called when the agent has become unreachable, or reachable again. */
  onReachability(agent: AgentId): void;
  /**
   * Returns true if the acknowledgement matches the pending update. Other acknowledgements are
   * ignored, as in Mesos.
   */
  acknowledge(framework: FrameworkId, task: TaskId, agent: AgentId, uuid: string): boolean;
  /** Sends all unacknowledged updates. Called when the framework has connected. */
  resume(framework: FrameworkId): void;
  /** Stops sending updates until `resume`. Called when the framework has disconnected. */
  pause(framework: FrameworkId): void;
  /** Deletes all Pods of the framework. Called when the framework has completed. */
  abandon(framework: FrameworkId): void;
}
