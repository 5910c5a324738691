import {
  type AgentId,
  agentId,
  type FrameworkId,
  frameworkId,
  type TaskId,
} from '../../../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../../../common/model/labels.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { annotationOf, stateOf } from '../../../tasks/containerFacts.ts';
import { isOfFramework } from '../../../tasks/jobOfPod.ts';
import { CONTAINER_UNKNOWN } from '../../../tasks/rules/podFailure.ts';
import { frameworkObjectName } from '../names.ts';
import { type PodTask, podTasks } from '../pod/podMetadata.ts';
import type { PendingUpdate } from '../resend.ts';
import { stepRank, type TaskUpdate, updatesOf } from './podUpdates.ts';
import { stepIn } from './podWriter.ts';

export interface PendingTaskUpdate extends PendingUpdate {
  readonly update: TaskUpdate;
  readonly uuid: string;
}

/** State of a tracked task. */
export interface TaskRecord {
  readonly framework: FrameworkId;
  readonly task: TaskId;
  /** Name of the task's container in the Pod. */
  readonly container: string;
  readonly agent: AgentId;
  /** Uids of earlier Pods that had a task with this id. */
  readonly formerPods: ReadonlySet<string>;
  pod: Pod;
  gone: boolean;
  /** The terminal update as first seen; later changes of the Pod do not alter it. */
  ended: TaskUpdate | undefined;
  ackedRank: number;
  /** Key of the last acknowledged health result. */
  ackedHealth: string | undefined;
  pending: PendingTaskUpdate | undefined;
  /** The updates of the current Pod version, computed once. */
  read: { readonly pod: Pod; readonly gone: boolean; readonly updates: TaskUpdate[] } | undefined;
}

export const ENDED_RANK = stepRank('ended');

export function newRecord(
  framework: FrameworkId,
  { task, container }: PodTask,
  pod: Pod,
  former?: TaskRecord,
): TaskRecord {
  const before = former && [...former.formerPods, former.pod.metadata.uid ?? ''];
  return {
    formerPods: new Set(before),
    framework,
    task,
    container,
    agent: agentId(pod.spec.nodeName ?? ''),
    pod,
    gone: false,
    ended: undefined,
    ackedRank: -1,
    ackedHealth: undefined,
    pending: undefined,
    read: undefined,
  };
}

/**
 * Returns true if the task in this Pod has ended, so the task id may belong to a newer Pod. Other
 * tasks in the same group may still be running.
 */
export function isFormerOf(pod: Pod, { task, formerPods }: TaskRecord): boolean {
  const { uid = '', annotations = {} } = pod.metadata;
  if (formerPods.has(uid)) return true;
  const own = podTasks(pod).find((podTask) => podTask.task === task);
  return own !== undefined && stepIn(annotations, own.container) === 'ended';
}

/** Updates the record from a newer Pod; acknowledgements are never lost. */
export function refresh(record: TaskRecord, pod: Pod, gone: boolean): void {
  record.pod = pod;
  record.gone ||= gone;
  const annotations = pod.metadata.annotations ?? {};
  record.ackedRank = Math.max(record.ackedRank, stepRank(stepIn(annotations, record.container)));
  record.ackedHealth ??= annotations[annotationOf(ANNOTATION.acknowledgedHealth, record.container)];
}

/** All updates of the task up to now, in order. */
export function updatesFor(record: TaskRecord): readonly TaskUpdate[] {
  const { read, pod, gone } = record;
  if (read !== undefined && read.pod === pod && read.gone === gone) return read.updates;
  const updates = readUpdates(record);
  record.read = { pod, gone, updates };
  return updates;
}

/**
 * Returns the Pod as if the acknowledgement of TASK_RUNNING were stored already. If the node has
 * lost the container, nothing else shows that the task has run.
 */
function podAsAcknowledged({ pod, container, ackedRank }: TaskRecord): Pod {
  const isLost = stateOf(pod, container)?.terminated?.reason === CONTAINER_UNKNOWN;
  if (!isLost || ackedRank < stepRank('running')) return pod;
  const key = annotationOf(ANNOTATION.acknowledged, container);
  const annotations = { ...pod.metadata.annotations, [key]: 'running' };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

function readUpdates(record: TaskRecord): TaskUpdate[] {
  const updates = updatesOf(podAsAcknowledged(record), record.gone, record.container);
  record.ended ??= updates.find((update) => update.step === 'ended');
  const { ended } = record;
  if (ended === undefined) return updates;
  return [...updates.filter((update) => update.step !== 'ended'), ended];
}

/** True when the update is not acknowledged and not outdated. */
export function needsSending(update: TaskUpdate, record: TaskRecord): boolean {
  if (update.step !== 'health') return stepRank(update.step) > record.ackedRank;
  return record.ackedRank < stepRank('killing') && update.key !== record.ackedHealth;
}

/** The update that was last sent to the task's framework, or that is about to be sent. */
export function latestSent(record: TaskRecord): TaskUpdate | undefined {
  if (record.pending !== undefined) return record.pending.update;
  return updatesFor(record).findLast((update) => stepRank(update.step) <= record.ackedRank);
}

/** Returns the framework of a Pod that was created for an external framework. */
export function frameworkOf(pod: Pod): FrameworkId | undefined {
  const framework = pod.metadata.annotations?.[ANNOTATION.frameworkId];
  if (framework === undefined) return undefined;
  const label = pod.metadata.labels?.[LABEL.framework];
  const isOwn = isOfFramework(pod) || label === frameworkObjectName(frameworkId(framework));
  return isOwn ? frameworkId(framework) : undefined;
}
