import { agentId, type FrameworkId, taskId } from '../../../../../common/model/ids.ts';
import type { CallOf } from '../../../../../common/schema/mesos/call.ts';
import { uuidFromBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import type { Executors } from '../executor/executors.ts';
import type { FrameworkHubOptions } from '../types.ts';
import type { MasterUpdates } from './masterUpdates.ts';
import type { StatusUpdates } from './statusUpdates.ts';
import type { TaskStatus } from './taskFollower.ts';
import type { Tasks } from './tasks.ts';

export interface TaskCallsOptions extends Pick<FrameworkHubOptions, 'counts'> {
  readonly tasks: Pick<Tasks, 'statusOf' | 'statusesOf' | 'kill' | 'acknowledge'>;
  readonly executors: Pick<Executors, 'shutdown'>;
  readonly pods: Pick<StatusUpdates, 'shutDown'>;
  readonly masterUpdates: Pick<MasterUpdates, 'send'>;
  readonly isThere: (agent: string) => boolean;
  /**
   * True shortly after a restart, when Pods that the previous master launched may not be in the
   * cache yet.
   */
  readonly isQuiet: () => boolean;
  /** Called when a counter in the framework's status has changed. */
  readonly onCounted: (id: FrameworkId) => void;
}

/** Source: Mesos `src/slave/constants.hpp`, `DEFAULT_EXECUTOR_SHUTDOWN_GRACE_PERIOD`. */
const SHUTDOWN_GRACE_NANOSECONDS = 5e9;

interface TaskQuestion {
  readonly task_id: { readonly value: string };
  readonly agent_id?: { readonly value: string } | undefined;
}

/** Handles task-related calls from subscribed frameworks. */
export class TaskCalls {
  readonly #options: TaskCallsOptions;

  constructor(options: TaskCallsOptions) {
    this.#options = options;
  }

  /**
   * Kills a task. For an unknown task, responds as if it were a reconciliation request.
   * Source: Mesos `Master::kill`.
   */
  kill(id: FrameworkId, body: CallOf<'KILL'>['body']): void {
    const { tasks } = this.#options;
    const task = taskId(body.task_id.value);
    const status = tasks.statusOf(id, task);
    if (status === undefined) this.#answer(id, body);
    else if (body.agent_id === undefined || body.agent_id.value === status.agent)
      tasks.kill(id, task, body.kill_policy?.grace_period?.nanoseconds);
  }

  /**
   * Ends all tasks of an executor. A task launched without an executor has an implicit executor
   * whose id is the task id.
   */
  shutdown(id: FrameworkId, { executor_id, agent_id }: CallOf<'SHUTDOWN'>['body']): void {
    const { executors, pods } = this.#options;
    if (!executors.shutdown(id, executor_id.value, agent_id.value))
      pods.shutDown(id, executor_id.value, agent_id.value, SHUTDOWN_GRACE_NANOSECONDS);
  }

  acknowledge(id: FrameworkId, body: CallOf<'ACKNOWLEDGE'>['body']): void {
    const { counts, onCounted, tasks } = this.#options;
    const uuid = uuidFromBase64(body.uuid);
    const task = taskId(body.task_id.value);
    const agent = agentId(body.agent_id.value);
    const isValid = uuid !== undefined && tasks.acknowledge(id, task, agent, uuid);
    counts?.judged('status_update_acknowledgements', isValid);
    if (isValid) onCounted(id);
  }

  /** Sends the latest state of the listed tasks. An empty list means all tasks. */
  reconcile(id: FrameworkId, questions: readonly TaskQuestion[]): void {
    if (questions.length > 0) for (const question of questions) this.#answer(id, question);
    else for (const status of this.#options.tasks.statusesOf(id)) this.#sendState(id, status);
  }

  #answer(id: FrameworkId, { task_id, agent_id }: TaskQuestion): void {
    const { isQuiet, isThere, tasks, masterUpdates } = this.#options;
    const status = tasks.statusOf(id, taskId(task_id.value));
    if (status !== undefined) {
      this.#sendState(id, status);
      return;
    }
    // The task may still appear, and a wrong answer would be worse than no answer.
    if (isQuiet()) return;
    masterUpdates.send(id, {
      task_id: { value: task_id.value },
      state: agent_id !== undefined && isThere(agent_id.value) ? 'TASK_GONE' : 'TASK_UNKNOWN',
      reason: 'REASON_RECONCILIATION',
      message: 'Reconciliation: Task is unknown',
      ...(agent_id === undefined ? {} : { agent_id: { value: agent_id.value } }),
    });
  }

  #sendState(id: FrameworkId, { task, agent, state }: TaskStatus): void {
    this.#options.masterUpdates.send(id, {
      task_id: { value: task },
      state,
      reason: 'REASON_RECONCILIATION',
      message: 'Reconciliation: Latest task state',
      agent_id: { value: agent },
    });
  }
}
