import { randomBytes } from 'node:crypto';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isTerminal } from '../tasks.ts';
import type { TaskStatus } from '../wire.ts';
import { shapeOf, type TaskSpec } from './taskSpec.ts';

/** An attempt that the program wants. It lasts until that attempt or a later one ends. */
export interface Want {
  readonly id: string;
  readonly attempt: number;
  readonly spec: TaskSpec;
  readonly shape: string;
  /** Set after an invalid ACCEPT of several tasks, to find the task that caused it. */
  launchesAlone?: boolean;
}

/** A launch that may be running. Its id gets no other launch until it is closed. */
export interface Task {
  readonly taskId: string;
  readonly id: string;
  readonly attempt: number;
  /** Absent for a task that was adopted. */
  readonly shape?: string;
  /** Whether the master has reported that the task exists. */
  isConfirmed?: boolean;
  isCancelled?: boolean;
  /** The task appeared after it was reported as dropped, and is no longer needed. */
  readonly isSurplus?: boolean;
  /** The final status, kept until `onEnd` has accepted it. */
  end?: TaskStatus;
  /** True while `onEnd` runs. */
  isReporting?: boolean;
}

type Outcome =
  | { readonly kind: 'ignored' }
  | {
      readonly kind: 'alive' | 'notStarted' | 'ended';
      readonly task: Task;
      readonly status: TaskStatus;
    };

/** The most entries in each of the runner's maps of past tasks and of agents. */
export const MAX_REMEMBERED = 50_000;

/** `ID.ATTEMPT-RANDOM`. The random part keeps late updates of one launch from ending another. */
const TASK_ID = /^(.+)\.(\d+)(?:-[0-9a-f]{8})?$/su;

const isEndDue = (task: Task): boolean =>
  (task.isCancelled === true || task.end !== undefined) && !task.isSurplus && !task.isReporting;

/** Records which ids are wanted and which tasks exist, and interprets status updates. */
export class TaskBook {
  readonly #wants = new Map<string, Want>();
  /** An id has several tasks only while a master repeats the updates of earlier ones. */
  readonly #tasks = new Map<string, readonly Task[]>();
  readonly #closed = new BoundedMap<string, 'notStarted' | 'ended'>(MAX_REMEMBERED);
  readonly #endedAttempts = new BoundedMap<string, number>(MAX_REMEMBERED);
  /** Ids that were cancelled while a task of theirs may be undiscovered. */
  readonly #cancelled = new BoundedMap<string, true>(MAX_REMEMBERED);

  get size(): number {
    let { size } = this.#wants;
    for (const [id, tasks] of this.#tasks)
      if (tasks.some(isEndDue) && !this.#wants.has(id)) size += 1;
    return size;
  }

  /** The wanted ids that have no task, oldest first. */
  *waiting(): Generator<Want> {
    for (const want of this.#wants.values()) if (!this.#tasks.has(want.id)) yield want;
  }

  tasks(): readonly Task[] {
    return [...this.#tasks.values()].flat();
  }

  want(id: string, spec: TaskSpec): void {
    const ending = this.#of(id).filter((task) => task.isCancelled && !task.isSurplus);
    const last = Math.max(this.#endedAttempts.get(id) ?? 0, ...ending.map((task) => task.attempt));
    const earlier = this.#wants.get(id);
    const attempt = spec.attempt ?? earlier?.attempt ?? last + 1;
    if (attempt <= last) return;
    this.#cancelled.delete(id);
    this.#wants.set(id, Object.assign(earlier ?? {}, { id, attempt, spec, shape: shapeOf(spec) }));
  }

  cancel(id: string): void {
    this.#wants.delete(id);
    this.#cancelled.set(id, true);
    for (const task of this.#of(id)) task.isCancelled = true;
  }

  launch({ id, attempt, shape }: Want): Task {
    return this.#add({
      taskId: `${id}.${attempt}-${randomBytes(4).toString('hex')}`,
      id,
      attempt,
      shape,
    });
  }

  /** Applies an update. The caller closes an ended task, once the program has stored the end. */
  record(status: TaskStatus): Outcome {
    const task = this.#find(status);
    if (task === undefined) return { kind: 'ignored' };
    const kind = kindOf(task, status);
    if (kind === 'alive') task.isConfirmed = true;
    else if (task.isSurplus) this.close(task, 'ended');
    else if (kind === 'notStarted' && !task.isCancelled) this.close(task, kind);
    else return this.#end(task, status);
    return task.isSurplus ? { kind: 'ignored' } : { kind, task, status };
  }

  close(task: Task, how: 'notStarted' | 'ended'): void {
    const others = this.#of(task.id).filter((other) => other !== task);
    if (others.length === 0) this.#tasks.delete(task.id);
    else this.#tasks.set(task.id, others);
    this.#closed.set(task.taskId, how);
  }

  #end(task: Task, status: TaskStatus): Outcome {
    const { id, attempt } = task;
    task.end ??= status;
    this.#endedAttempts.set(id, Math.max(attempt, this.#endedAttempts.get(id) ?? 0));
    if ((this.#wants.get(id)?.attempt ?? 0) <= attempt) this.#wants.delete(id);
    return { kind: 'ended', task, status: task.end };
  }

  /** Returns the task of an update. Adopts one that is new, such as that of an earlier process. */
  #find(status: TaskStatus): Task | undefined {
    const taskId = status.task_id.value;
    const [, id = taskId, attempt = '1'] = TASK_ID.exec(taskId) ?? [];
    const known = this.#of(id).find((task) => task.taskId === taskId);
    if (known !== undefined) return known;
    const closed = this.#closed.get(taskId);
    if (closed === 'ended' || isUnknown(status) || status.state === 'TASK_DROPPED')
      return undefined;
    const isSurplus =
      closed === 'notStarted' &&
      (this.#tasks.has(id) || this.#wants.get(id)?.attempt !== Number(attempt));
    const isCancelled = isSurplus || this.#cancelled.has(id);
    return this.#add({ taskId, id, attempt: Number(attempt), isSurplus, isCancelled });
  }

  #add(task: Task): Task {
    this.#tasks.set(task.id, [...this.#of(task.id), task]);
    return task;
  }

  #of(id: string): readonly Task[] {
    return this.#tasks.get(id) ?? [];
  }
}

/**
 * Whether the master does not know the task. It answers TASK_GONE if it knows the agent, and then
 * only the message differs from that for a preempted task. Source: Mesos `Master::reconcile`.
 */
const isUnknown = ({ state, reason, message = '' }: TaskStatus): boolean =>
  state === 'TASK_UNKNOWN' ||
  (reason === 'REASON_RECONCILIATION' &&
    !message.includes('Latest task state') &&
    isTerminal(state));

function kindOf(task: Task, status: TaskStatus): 'alive' | 'notStarted' | 'ended' {
  if (task.end !== undefined) return 'ended';
  if (isUnknown(status)) return task.isConfirmed ? 'ended' : 'notStarted';
  // Reconciliation omits the reason of an end. The full update follows, as it is unacknowledged.
  if (!isTerminal(status.state) || status.reason === 'REASON_RECONCILIATION') return 'alive';
  return status.state === 'TASK_DROPPED' ? 'notStarted' : 'ended';
}
