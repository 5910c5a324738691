import type { AgentId, FrameworkId, TaskId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { NO_RESOURCES } from '../../../../../common/model/resources.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type {
  MesosTaskState,
  SchedulerEvent,
  WireTaskStatus,
} from '../../../../../common/schema/mesos/event.ts';
import { uuidFromBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import { TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { recordedRoleOf } from '../../../tasks/taskView.ts';
import { resendUntilAcknowledged, stopResending } from '../resend.ts';
import type { Audience } from '../status/audience.ts';
import { stateFor } from '../status/endings.ts';
import { killIfUnstartable, releasePod } from '../status/podEnds.ts';
import type { PodWriter } from '../status/podWriter.ts';
import type { Reachability } from '../status/reachability.ts';
import type { PodFollower, TaskStatus } from '../status/taskFollower.ts';
import { containerStatus } from '../status/wireStatus.ts';
import {
  type ExecutorEntry,
  endStatus,
  exitStatusOf,
  hasExecutorEnded,
  isExecutorAlive,
  isTerminalStatus,
  type PendingStatus,
  recordedStatus,
  type TaskEntry,
} from './executorEntry.ts';
import { executorViewOf, newestState, type StoredStatus, withoutUpdate } from './executorRecord.ts';
import type { ExecutorWriter } from './executorWriter.ts';

export interface ExecutorUpdatesOptions {
  readonly clock: Clock;
  readonly records: Pick<ExecutorWriter, 'change'>;
  readonly pods: Pick<PodWriter, 'request'>;
  readonly reachability: Reachability;
  readonly audience: (framework: FrameworkId, namespace: string) => Audience;
  /** Sends an event; false when the framework is not connected. */
  readonly send: (framework: FrameworkId, event: SchedulerEvent) => boolean;
  /** Called when a new task has been stored on its executor's Pod. */
  readonly onTaskSeen: (framework: FrameworkId, task: TaskId) => void;
  /** Called when an ended task's record has been removed, so the task id may be reused. */
  readonly onTaskForgotten: (entry: ExecutorEntry, task: TaskId) => void;
  readonly onChanged: (entry: ExecutorEntry) => void;
  /** Called when the framework has killed the task. */
  readonly onKill: (
    entry: ExecutorEntry,
    task: TaskId,
    graceNanoseconds: number | undefined,
  ) => void;
  /** Called when the framework has completed. */
  readonly onAbandoned: (entry: ExecutorEntry) => void;
}

/**
 * Time to wait for an ended executor's last updates. It is longer than a node agent takes to
 * reconnect to a restarted operator.
 */
const LAST_UPDATES_MS = 6_000;

/**
 * Watches the Pods of custom executors and sends task updates to frameworks. Updates are sent in
 * order, and each is resent until it is acknowledged.
 */
export class ExecutorUpdates implements PodFollower {
  readonly #options: ExecutorUpdatesOptions;
  /** Executors by Pod uid. */
  readonly #entries = new Map<string, ExecutorEntry>();
  readonly #byTask = new Map<FrameworkId, Map<TaskId, ExecutorEntry>>();

  constructor(options: ExecutorUpdatesOptions) {
    this.#options = options;
  }

  observe({
    kind,
    object: pod,
  }: Pick<CacheEvent<Pod>, 'kind' | 'object'>): FrameworkId | undefined {
    const view = executorViewOf(pod);
    const uid = pod.metadata.uid ?? '';
    const known = this.#entries.get(uid);
    if (view === undefined) return undefined;
    if (known === undefined && kind === 'deleted') return undefined;
    const entry = known ?? newEntry(pod, view.framework, view.agent, view.info.executor_id.value);
    this.#entries.set(uid, entry);
    entry.pod = pod;
    entry.gone ||= kind === 'deleted';
    // Keeps the last known tasks of a removed Pod, whose annotations may already be gone.
    if (!entry.gone || view.tasks.size > 0) entry.view = view;
    for (const [task, followed] of entry.tasks)
      if (followed.isOver && isForgotten(entry, task, followed)) this.#forgetTask(entry, task);
    for (const task of view.tasks.keys()) if (!entry.tasks.has(task)) this.#addTask(entry, task);
    this.#step(entry);
    this.#options.onChanged(entry);
    return entry.framework;
  }

  onReachability(agent: AgentId): void {
    for (const entry of this.#entries.values()) {
      if (entry.agent !== agent) continue;
      for (const [task, { isOver }] of entry.tasks)
        if (!isOver)
          this.#options.reachability.report({ ...entry, task }, this.#stateOf(entry, task));
    }
  }

  entries(): IterableIterator<ExecutorEntry> {
    return this.#entries.values();
  }

  kill(framework: FrameworkId, task: TaskId, graceNanoseconds: number | undefined): boolean {
    const entry = this.#find(framework, task);
    if (entry !== undefined) this.#options.onKill(entry, task, graceNanoseconds);
    return entry !== undefined;
  }

  /** Ids of a framework's live executors on an agent. */
  executorsOn(framework: FrameworkId, agent: AgentId): readonly string[] {
    const ids: string[] = [];
    for (const entry of this.#entries.values())
      if (entry.framework === framework && entry.agent === agent && isExecutorAlive(entry))
        ids.push(entry.executor);
    return ids;
  }

  byPod(uid: string): ExecutorEntry | undefined {
    return this.#entries.get(uid);
  }

  statusOf(framework: FrameworkId, task: TaskId): TaskStatus | undefined {
    const entry = this.#find(framework, task);
    return (
      entry && {
        task,
        agent: entry.agent,
        role: recordedRoleOf(entry.pod),
        state: this.#stateOf(entry, task),
      }
    );
  }

  statusesOf(framework: FrameworkId): readonly TaskStatus[] {
    return [...(this.#byTask.get(framework)?.keys() ?? [])].flatMap(
      (task) => this.statusOf(framework, task) ?? [],
    );
  }

  acknowledge(framework: FrameworkId, task: TaskId, agent: AgentId, uuid: string): boolean {
    const entry = this.#byTask.get(framework)?.get(task);
    const followed = entry?.tasks.get(task);
    const pending = followed?.pending;
    if (entry === undefined || followed === undefined || pending === undefined) return false;
    if (entry.agent !== agent || uuidFromBase64(pending.status.uuid) !== uuid) return false;
    stopResending(pending);
    followed.pending = undefined;
    followed.acknowledged.add(pending.status.uuid);
    followed.isOver = isTerminalStatus(pending.status);
    this.#writeAcknowledged(entry, task, pending.status);
    this.#step(entry);
    return true;
  }

  resume(framework: FrameworkId): void {
    for (const entry of this.#of(framework))
      for (const followed of entry.tasks.values()) {
        if (followed.pending === undefined) continue;
        followed.pending.attempts = 0;
        this.#send(entry, followed.pending);
      }
    for (const entry of this.#of(framework)) this.#step(entry);
  }

  pause(framework: FrameworkId): void {
    for (const entry of this.#of(framework))
      for (const { pending } of entry.tasks.values()) stopResending(pending);
  }

  abandon(framework: FrameworkId): void {
    const entries = this.#of(framework);
    for (const entry of entries) this.#options.onAbandoned(entry);
    for (const entry of entries) this.#step(entry);
  }

  stop(): void {
    for (const framework of this.#byTask.keys()) this.pause(framework);
    for (const entry of this.#entries.values()) entry.cancelLastUpdates?.();
  }

  #find(framework: FrameworkId, task: TaskId): ExecutorEntry | undefined {
    const entry = this.#byTask.get(framework)?.get(task);
    return entry?.tasks.get(task)?.isOver === false ? entry : undefined;
  }

  #of(framework: FrameworkId): ExecutorEntry[] {
    return [...this.#entries.values()].filter((entry) => entry.framework === framework);
  }

  #addTask(entry: ExecutorEntry, task: TaskId): void {
    entry.tasks.set(task, { acknowledged: new Set(), pending: undefined, isOver: false });
    const tasks = this.#byTask.get(entry.framework) ?? new Map<TaskId, ExecutorEntry>();
    this.#byTask.set(entry.framework, tasks);
    tasks.set(task, entry);
    this.#options.onTaskSeen(entry.framework, task);
  }

  #forgetTask(entry: ExecutorEntry, task: TaskId): void {
    stopResending(entry.tasks.get(task)?.pending);
    entry.tasks.delete(task);
    const tasks = this.#byTask.get(entry.framework);
    if (tasks?.get(task) === entry) tasks.delete(task);
    if (tasks?.size === 0) this.#byTask.delete(entry.framework);
    this.#options.onTaskForgotten(entry, task);
  }

  #forget(entry: ExecutorEntry): void {
    entry.cancelLastUpdates?.();
    for (const task of entry.tasks.keys()) this.#forgetTask(entry, task);
    this.#entries.delete(entry.pod.metadata.uid ?? '');
  }

  #stateOf(entry: ExecutorEntry, task: TaskId): MesosTaskState {
    const stored = entry.view.tasks.get(task);
    const pending = entry.tasks.get(task)?.pending;
    const state =
      pending?.status.state ?? (stored === undefined ? 'TASK_STAGING' : newestState(stored));
    const isOver = pending !== undefined && isTerminalStatus(pending.status);
    return isOver ? state : this.#options.reachability.stateOn(entry.agent, state);
  }

  #audience({ framework, pod }: ExecutorEntry): Audience {
    return this.#options.audience(framework, pod.metadata.namespace ?? '');
  }

  #step(entry: ExecutorEntry): void {
    const audience = this.#audience(entry);
    if (audience.kind !== 'known') {
      if (entry.gone) this.#forget(entry);
      else if (audience.kind === 'completed') releasePod(this.#options.pods, entry.pod);
      else if (entry.pod.metadata.deletionTimestamp !== undefined)
        releasePod(this.#options.pods, entry.pod);
      return;
    }
    if (!entry.gone) killIfUnstartable(this.#options.pods, entry.pod);
    for (const [task, followed] of entry.tasks) this.#offer(entry, task, followed);
    if (!hasExecutorEnded(entry)) return;
    this.#sendFailure(entry);
    if ([...entry.tasks.values()].some((taskEntry) => !taskEntry.isOver)) return;
    if (entry.gone) this.#forget(entry);
    else releasePod(this.#options.pods, entry.pod);
  }

  /** Updates stay in order: an update is sent only after the previous update is acknowledged. */
  #offer(entry: ExecutorEntry, task: TaskId, followed: TaskEntry): void {
    if (followed.pending !== undefined || followed.isOver) return;
    const status =
      recordedStatus(entry, task) ??
      (this.#areUpdatesComplete(entry) ? endStatus(entry, task) : undefined);
    if (status === undefined) return;
    followed.pending = { status, attempts: 0, cancel: undefined };
    this.#send(entry, followed.pending);
  }

  /** The last updates of an executor may arrive after its container has ended. */
  #areUpdatesComplete(entry: ExecutorEntry): boolean {
    if (!hasExecutorEnded(entry)) return false;
    const { clock } = this.#options;
    entry.endedAtMs ??= clock.monotonicMs();
    const leftMs = entry.endedAtMs + LAST_UPDATES_MS - clock.monotonicMs();
    if (leftMs <= 0) return true;
    entry.cancelLastUpdates ??= clock.setTimer(leftMs, () => this.#step(entry));
    return false;
  }

  #send(entry: ExecutorEntry, pending: PendingStatus): void {
    resendUntilAcknowledged(this.#options.clock, pending, () => {
      const audience = this.#audience(entry);
      if (audience.kind !== 'known') return false;
      const partitionAware = audience.capabilities.has('PARTITION_AWARE');
      const status = wireOf(entry, pending.status, partitionAware);
      return this.#options.send(entry.framework, { type: 'UPDATE', update: { status } });
    });
  }

  #writeAcknowledged(entry: ExecutorEntry, task: TaskId, status: StoredStatus): void {
    if (entry.gone) return;
    const isOver = isTerminalStatus(status);
    void this.#options.records.change(entry.pod, (tasks) => {
      const stored = tasks.get(task);
      if (stored === undefined) return true;
      const left = isOver ? undefined : withoutUpdate(stored, status.uuid);
      if (left === undefined) tasks.delete(task);
      else tasks.set(task, left);
      return true;
    });
  }

  #sendFailure(entry: ExecutorEntry): void {
    if (entry.isFailureSent) return;
    const status = exitStatusOf(entry.pod);
    entry.isFailureSent = this.#options.send(entry.framework, {
      type: 'FAILURE',
      failure: {
        agent_id: { value: entry.agent },
        executor_id: { value: entry.executor },
        ...(status === undefined ? {} : { status }),
      },
    });
  }
}

const newEntry = (
  pod: Pod,
  framework: FrameworkId,
  agent: AgentId,
  executor: string,
): ExecutorEntry => ({
  framework,
  agent,
  executor: pod.metadata.annotations?.[ANNOTATION.executorId] ?? executor,
  pod,
  view: {
    framework,
    agent,
    info: { executor_id: { value: executor }, resources: [] },
    tasks: new Map(),
    volumes: NO_RESOURCES,
  },
  gone: false,
  tasks: new Map(),
  endedAtMs: undefined,
  cancelLastUpdates: undefined,
  isFailureSent: false,
});

/** True when the record of an ended task is removed, or replaced by a new task with the same id. */
function isForgotten(entry: ExecutorEntry, task: TaskId, { acknowledged }: TaskEntry): boolean {
  const stored = entry.view.tasks.get(task);
  if (stored === undefined) return true;
  return !hasExecutorEnded(entry) && !stored.known.some((uuid) => acknowledged.has(uuid));
}

/** The status from the executor, with the fields that a Mesos agent adds. */
function wireOf(
  { agent, executor, pod }: ExecutorEntry,
  stored: StoredStatus,
  partitionAware: boolean,
): WireTaskStatus {
  const container = containerStatus(pod, TASK_CONTAINER);
  return {
    ...(container === undefined ? {} : { container_status: container }),
    ...stored,
    state: stateFor(stored.state, partitionAware),
    agent_id: { value: agent },
    executor_id: { value: executor },
  };
}
