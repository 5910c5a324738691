import { z } from 'zod';
import {
  type AgentId,
  agentId,
  type FrameworkId,
  type TaskId,
  taskId,
} from '../../../../../common/model/ids.ts';
import { ANNOTATION, EXECUTOR_TASK_PREFIX } from '../../../../../common/model/labels.ts';
import type { Resources } from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import {
  MESOS_TASK_STATES,
  type MesosTaskState,
} from '../../../../../common/schema/mesos/event.ts';
import { TERMINAL_STATES } from '../../../../../common/schema/mesos/executorCall.ts';
import { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { parseJson } from '../../../../../common/schema/parseJson.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { taskPodName } from '../names.ts';
import { frameworkOf } from '../status/taskRecord.ts';

/**
 * The record of a custom executor and its tasks. It is stored on the executor's Pod, one annotation
 * per task, so that it survives restarts of the operator and the agent.
 */

/**
 * A status that the framework has not acknowledged yet. Any other fields that the executor sent are
 * stored unchanged.
 */
const StoredStatus = z.looseObject({
  task_id: z.object({ value: z.string() }),
  state: z.enum(MESOS_TASK_STATES),
  /** Base64 of 16 bytes. */
  uuid: z.string(),
  source: z.enum(['SOURCE_EXECUTOR', 'SOURCE_AGENT', 'SOURCE_MASTER']),
  timestamp: z.number(),
});
export type StoredStatus = z.infer<typeof StoredStatus>;

const StoredTask = z.object({
  /** The TaskInfo without its executor, which is stored once per Pod. */
  info: TaskInfo,
  /** The newest state that the framework has acknowledged. */
  state: z.enum(MESOS_TASK_STATES),
  updates: z.array(StoredStatus),
  /** Uuids of the last updates, to recognize duplicates. */
  known: z.array(z.string()),
  /**
   * The part of the task's resources that is charged to reservations, as quantities. The first
   * task's part is stored on the Pod itself instead.
   */
  reserved: z.record(z.string(), z.string()).optional(),
  /** Set when the framework has killed the task. */
  kill: z.object({ graceNanoseconds: z.number().optional() }).optional(),
});
export type StoredTask = Readonly<z.infer<typeof StoredTask>>;

/** A custom executor, as stored on its Pod. */
export interface ExecutorView {
  readonly framework: FrameworkId;
  readonly agent: AgentId;
  readonly info: ExecutorInfo;
  readonly tasks: ReadonlyMap<TaskId, StoredTask>;
  /** Disk used by the persistent volumes in the Pod, excluding shared volumes. */
  readonly volumes: Resources;
}

/**
 * Maximum number of unacknowledged updates per task. An executor that sends more must retry later.
 */
export const MAX_WAITING_UPDATES = 16;
/** Maximum total size of the record annotations on one Pod. The API server accepts 256 KiB. */
export const MAX_RECORD_BYTES = 200_000;
const MAX_KNOWN = 16;

const views = new WeakMap<Pod, { readonly view: ExecutorView | undefined }>();

/**
 * Returns the executor stored on the Pod, or undefined if the Pod is not a custom executor. Objects
 * are immutable, so each is parsed once.
 */
export function executorViewOf(pod: Pod): ExecutorView | undefined {
  if (pod.metadata.annotations?.[ANNOTATION.executorInfo] === undefined) return undefined;
  const known = views.get(pod);
  if (known !== undefined) return known.view;
  const view = readView(pod);
  views.set(pod, { view });
  return view;
}

function readView(pod: Pod): ExecutorView | undefined {
  const annotations = pod.metadata.annotations ?? {};
  const text = annotations[ANNOTATION.executorInfo];
  const framework = text === undefined ? undefined : frameworkOf(pod);
  const info = parseJson(ExecutorInfo, text);
  if (framework === undefined || info === undefined) return undefined;
  const tasks = new Map<TaskId, StoredTask>();
  for (const [key, value] of Object.entries(annotations)) {
    if (!key.startsWith(EXECUTOR_TASK_PREFIX)) continue;
    // A task whose annotation cannot be parsed is ignored.
    const task = parseJson(StoredTask, value);
    if (task !== undefined) tasks.set(taskId(task.info.task_id.value), task);
  }
  const agent = agentId(pod.spec.nodeName ?? '');
  const volumes = parsedAmounts(annotations[ANNOTATION.executorVolumes]);
  return { framework, agent, info, tasks, volumes };
}

/** Parses the quantities in an annotation. An annotation that cannot be parsed counts as empty. */
export function parsedAmounts(text: string | undefined): Resources {
  return parseResources(parseJson(Quantities, text));
}

const Quantities = z.record(z.string(), z.union([z.string(), z.number()]));

/** Returns the annotation key of a task. */
export const taskKey = (framework: FrameworkId, task: TaskId): string =>
  `${EXECUTOR_TASK_PREFIX}${taskPodName(framework, task)}`;

/** The record of a task before it is sent to its executor. */
export function newTask(
  { executor: _executor, ...info }: TaskInfo,
  reserved?: { readonly [name: string]: string },
): StoredTask {
  const charged = reserved === undefined ? {} : { reserved: { ...reserved } };
  return { info, state: 'TASK_STAGING', updates: [], known: [], ...charged };
}

/** The newest state, acknowledged or not. */
export const newestState = (task: StoredTask): MesosTaskState =>
  task.updates.at(-1)?.state ?? task.state;

export const hasTaskEnded = (task: StoredTask): boolean => TERMINAL_STATES.has(newestState(task));

/** True if the executor has sent no update for the task. */
export const hasNoUpdate = (task: StoredTask): boolean =>
  task.updates.length === 0 && task.state === 'TASK_STAGING';

/**
 * Returns the task with the update appended. Returns the task unchanged if the update is a
 * duplicate or the task has ended. Returns undefined if too many updates are waiting.
 */
export function withUpdate(task: StoredTask, status: StoredStatus): StoredTask | undefined {
  if (task.known.includes(status.uuid) || hasTaskEnded(task)) return task;
  if (task.updates.length >= MAX_WAITING_UPDATES) return undefined;
  return {
    ...task,
    updates: [...task.updates, status],
    known: [...task.known, status.uuid].slice(-MAX_KNOWN),
  };
}

/**
 * Returns the task with an acknowledged update removed. Returns undefined if the acknowledged
 * update was the task's terminal update.
 */
export function withoutUpdate(task: StoredTask, uuid: string): StoredTask | undefined {
  const acknowledged = task.updates.find((update) => update.uuid === uuid);
  if (acknowledged === undefined) return task;
  if (TERMINAL_STATES.has(acknowledged.state)) return undefined;
  return {
    ...task,
    state: acknowledged.state,
    updates: task.updates.filter((update) => update !== acknowledged),
  };
}

/** Returns the annotations that differ between two records. A null value removes the annotation. */
export function annotationsFor(
  framework: FrameworkId,
  before: ReadonlyMap<TaskId, StoredTask>,
  after: ReadonlyMap<TaskId, StoredTask>,
): { readonly [key: string]: string | null } {
  const annotations: { [key: string]: string | null } = {};
  for (const task of before.keys())
    if (!after.has(task)) annotations[taskKey(framework, task)] = null;
  for (const [task, stored] of after)
    if (before.get(task) !== stored) annotations[taskKey(framework, task)] = JSON.stringify(stored);
  return annotations;
}

/** Size of a value as JSON in UTF-8, which is how the API server measures annotations. */
export const jsonBytes = (value: object): number => Buffer.byteLength(JSON.stringify(value));

/** Size of the record on its Pod. */
export function recordBytes(info: ExecutorInfo, tasks: Iterable<StoredTask>): number {
  let bytes = jsonBytes(info);
  for (const task of tasks) bytes += jsonBytes(task) + 160;
  return bytes;
}
