import type { AgentId, FrameworkId, TaskId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { MesosTaskState, WireTaskStatus } from '../../../../../common/schema/mesos/event.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import { hasEnded, isSingle } from '../../../tasks/containerFacts.ts';
import { recordedRoleOf } from '../../../tasks/taskView.ts';
import { updateUuid } from '../names.ts';
import { graceSecondsOf } from '../pod/killPolicy.ts';
import { podTasks } from '../pod/podMetadata.ts';
import { resendUntilAcknowledged, stopResending } from '../resend.ts';
import type { Audience } from './audience.ts';
import { killIfUnstartable, releasePod } from './podEnds.ts';
import { stepRank, type TaskUpdate } from './podUpdates.ts';
import type { PodWriter } from './podWriter.ts';
import type { Reachability } from './reachability.ts';
import type { PodFollower, TaskStatus } from './taskFollower.ts';
import {
  ENDED_RANK,
  frameworkOf,
  isFormerOf,
  latestSent,
  needsSending,
  newRecord,
  type PendingTaskUpdate,
  refresh,
  type TaskRecord,
  updatesFor,
} from './taskRecord.ts';
import { wireStatus } from './wireStatus.ts';

export interface StatusUpdatesOptions {
  readonly clock: Clock;
  readonly writer: Pick<PodWriter, 'request'>;
  readonly reachability: Reachability;
  readonly audience: (framework: FrameworkId, namespace: string) => Audience;
  /** Sends one update; false when the framework is not connected. */
  readonly deliver: (framework: FrameworkId, status: WireTaskStatus) => boolean;
  /** Called when the Pod of a task first appears in the cache. */
  readonly onTaskSeen: (framework: FrameworkId, task: TaskId) => void;
}

/**
 * Sends task status updates, which are derived from Pods. A task's updates are sent in order and at
 * least once. Each update is sent only after the previous update is acknowledged. Acknowledgements
 * are stored on the Pod, so after a restart only unacknowledged updates are resent.
 */
export class StatusUpdates implements PodFollower {
  readonly #options: StatusUpdatesOptions;
  readonly #frameworks = new Map<FrameworkId, Map<TaskId, TaskRecord>>();

  constructor(options: StatusUpdatesOptions) {
    this.#options = options;
  }

  observe(change: Pick<CacheEvent<Pod>, 'kind' | 'object'>): FrameworkId | undefined {
    const pod = change.object;
    const framework = frameworkOf(pod);
    const all = framework === undefined ? [] : podTasks(pod);
    if (framework === undefined || all.length === 0) return undefined;
    const isGone = change.kind === 'deleted';
    const tasks = this.#frameworks.get(framework) ?? new Map<TaskId, TaskRecord>();
    this.#frameworks.set(framework, tasks);
    const records: TaskRecord[] = [];
    for (const podTask of all) {
      let record = tasks.get(podTask.task);
      if (record === undefined || record.pod.metadata.uid !== pod.metadata.uid) {
        if (isGone || (record !== undefined && isFormerOf(pod, record))) continue;
        stopResending(record?.pending);
        record = newRecord(framework, podTask, pod, record);
        tasks.set(podTask.task, record);
        this.#options.onTaskSeen(framework, podTask.task);
      }
      refresh(record, pod, isGone);
      records.push(record);
    }
    if (tasks.size === 0) this.#frameworks.delete(framework);
    // Register all tasks of a group before processing any of them.
    for (const record of records) this.#step(record);
    return records.length === 0 ? undefined : framework;
  }

  onReachability(agent: AgentId): void {
    for (const framework of this.#frameworks.keys())
      for (const record of this.#recordsOf(framework))
        if (record.agent === agent && latestSent(record)?.step !== 'ended')
          this.#options.reachability.report(record, this.#stateOf(record));
  }

  acknowledge(framework: FrameworkId, task: TaskId, agent: AgentId, uuid: string): boolean {
    const record = this.#frameworks.get(framework)?.get(task);
    const pending = record?.pending;
    if (record === undefined || pending?.uuid !== uuid || record.agent !== agent) return false;
    stopResending(pending);
    record.pending = undefined;
    const { step, key } = pending.update;
    if (step === 'health') record.ackedHealth = key;
    else record.ackedRank = stepRank(step);
    this.#options.writer.request(
      record.pod,
      step === 'health'
        ? { acknowledgedHealth: { [record.container]: key } }
        : { acknowledged: { [record.container]: step } },
    );
    this.#step(record);
    return true;
  }

  resume(framework: FrameworkId): void {
    for (const record of this.#recordsOf(framework)) {
      if (record.pending === undefined) this.#step(record);
      else {
        record.pending.attempts = 0;
        this.#send(record, record.pending);
      }
    }
  }

  pause(framework: FrameworkId): void {
    for (const record of this.#recordsOf(framework)) stopResending(record.pending);
  }

  abandon(framework: FrameworkId): void {
    for (const record of this.#recordsOf(framework)) this.#step(record);
  }

  kill(framework: FrameworkId, task: TaskId, graceNanoseconds: number | undefined): boolean {
    const record = this.#find(framework, task);
    if (record !== undefined) this.#kill(record, graceNanoseconds);
    return record !== undefined;
  }

  /**
   * Ends the tasks of one executor. A task without a group has its own executor, whose id is the
   * task id.
   */
  shutDown(
    framework: FrameworkId,
    executor: string,
    agent: string,
    graceNanoseconds: number,
  ): void {
    for (const record of this.#recordsOf(framework)) {
      if (record.agent !== agent || record.ackedRank >= ENDED_RANK) continue;
      const { annotations } = record.pod.metadata;
      if (record.task === executor || annotations?.[ANNOTATION.executorId] === executor)
        this.#kill(record, graceNanoseconds);
    }
  }

  statusOf(framework: FrameworkId, task: TaskId): TaskStatus | undefined {
    const record = this.#find(framework, task);
    return record && this.#statusOf(record);
  }

  statusesOf(framework: FrameworkId): readonly TaskStatus[] {
    return this.#recordsOf(framework)
      .filter((record) => record.ackedRank < ENDED_RANK)
      .map((record) => this.#statusOf(record));
  }

  stop(): void {
    for (const framework of this.#frameworks.keys()) this.pause(framework);
  }

  #find(framework: FrameworkId, task: TaskId): TaskRecord | undefined {
    const record = this.#frameworks.get(framework)?.get(task);
    return record === undefined || record.ackedRank >= ENDED_RANK ? undefined : record;
  }

  #recordsOf(framework: FrameworkId): TaskRecord[] {
    return [...(this.#frameworks.get(framework)?.values() ?? [])];
  }

  #kill({ pod }: TaskRecord, nanoseconds: number | undefined): void {
    const graceSeconds =
      nanoseconds === undefined ? undefined : graceSecondsOf({ grace_period: { nanoseconds } });
    this.#options.writer.request(pod, { kill: { graceSeconds } });
  }

  #statusOf(record: TaskRecord): TaskStatus {
    const { task, agent, pod } = record;
    return { task, agent, role: recordedRoleOf(pod), state: this.#stateOf(record) };
  }

  #stateOf(record: TaskRecord): MesosTaskState {
    const latest = latestSent(record);
    return latest?.step === 'ended'
      ? latest.state
      : this.#options.reachability.stateOn(record.agent, latest?.state ?? 'TASK_STAGING');
  }

  #step(record: TaskRecord): void {
    const audience = this.#options.audience(record.framework, record.pod.metadata.namespace ?? '');
    const finished = record.ackedRank >= ENDED_RANK;
    if (record.gone && (finished || audience.kind !== 'known')) {
      this.#drop(record);
      return;
    }
    if (audience.kind === 'completed' || finished) {
      stopResending(record.pending);
      record.pending = undefined;
      if (audience.kind === 'completed' || this.#areAllFinished(record))
        releasePod(this.#options.writer, record.pod);
      return;
    }
    const updates = updatesFor(record);
    if (!record.gone) killIfUnstartable(this.#options.writer, record.pod);
    this.#endGroup(record);
    if (audience.kind === 'unknown') {
      // The Pod's owner, the Framework object, has been deleted, so only our finalizer blocks the
      // Pod's deletion.
      if (record.pod.metadata.deletionTimestamp !== undefined)
        releasePod(this.#options.writer, record.pod);
      return;
    }
    // Updates stay in order: an update is sent only after the previous update is acknowledged.
    if (record.pending !== undefined) return;
    const next = updates.find(
      (update) =>
        needsSending(update, record) &&
        (update.step !== 'killing' || audience.capabilities.has('TASK_KILLING_STATE')),
    );
    if (next === undefined) return;
    record.pending = {
      update: next,
      uuid: uuidOf(record, next),
      attempts: 0,
      cancel: undefined,
    };
    this.#send(record, record.pending);
  }

  /**
   * True when all other tasks in the Pod have ended and their terminal updates are acknowledged.
   */
  #areAllFinished({ framework, pod }: TaskRecord): boolean {
    const tasks = this.#frameworks.get(framework);
    return podTasks(pod).every(({ task }) => {
      const sibling = tasks?.get(task);
      // If a newer Pod uses the task id, the task in this Pod has ended.
      const isOther = sibling?.pod.metadata.uid !== pod.metadata.uid;
      return sibling === undefined || isOther || sibling.ackedRank >= ENDED_RANK;
    });
  }

  /**
   * Kills the rest of a group when one of its tasks fails or is killed.
   * Source: Mesos `src/launcher/default_executor.cpp`, `waited`.
   */
  #endGroup({ pod, gone, container, task, ended }: TaskRecord): void {
    if (isSingle(container) || ended === undefined || ended.state === 'TASK_FINISHED') return;
    if (gone || pod.metadata.deletionTimestamp !== undefined) return;
    if (podTasks(pod).every((podTask) => hasEnded(pod, podTask.container))) return;
    const reason = `task '${task}' of its group ended: ${ended.message}`.slice(0, 1024);
    this.#options.writer.request(pod, { kill: { graceSeconds: undefined, reason } });
  }

  #send(record: TaskRecord, pending: PendingTaskUpdate): void {
    const { audience, clock, deliver } = this.#options;
    resendUntilAcknowledged(clock, pending, () => {
      const who = audience(record.framework, record.pod.metadata.namespace ?? '');
      if (who.kind !== 'known') return false;
      const partitionAware = who.capabilities.has('PARTITION_AWARE');
      const status = wireStatus(record, pending, partitionAware, clock.nowMs());
      return deliver(record.framework, status);
    });
  }

  #drop(record: TaskRecord): void {
    stopResending(record.pending);
    const tasks = this.#frameworks.get(record.framework);
    if (tasks?.get(record.task) === record) tasks.delete(record.task);
    if (tasks?.size === 0) this.#frameworks.delete(record.framework);
  }
}

/**
 * Derives the uuid from the Pod and the update only, so that an acknowledgement is still valid
 * after a restart.
 */
function uuidOf({ pod, container }: TaskRecord, { key }: TaskUpdate): string {
  const name = isSingle(container) ? key : `${container}/${key}`;
  return updateUuid(pod.metadata.uid ?? '', name);
}
