import { attached } from '../../../../common/model/attached.ts';
import { type Guest, UNOWNED } from '../../../../common/model/guest.ts';
import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isEmpty, NO_RESOURCES } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { MesosTaskState } from '../../../../common/schema/mesos/event.ts';
import { resourcesFromKube } from '../../../../common/schema/quantity.ts';
import { portsIn } from '../../mesos/frameworks/executor/executorPorts.ts';
import {
  type ExecutorView,
  executorViewOf,
  newestState,
} from '../../mesos/frameworks/executor/executorRecord.ts';
import { type PodTask, podTasks } from '../../mesos/frameworks/pod/podMetadata.ts';
import { hostPortsOf, rangesOf } from '../../mesos/frameworks/pod/portRanges.ts';
import { amountsOf } from '../../mesos/frameworks/pod/taskResources.ts';
import { containerIdOf } from '../../mesos/frameworks/status/wireStatus.ts';
import { TASK_CONTAINER } from '../../tasks/containerFacts.ts';
import { verdictOf } from '../../tasks/taskHealth.ts';
import { chargedTaskOf, splitRevocable, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { MESOS_STATES } from './mesosTaskState.ts';
import type { ViewedStatus, ViewedTask } from './types.ts';

/** Returns the state last sent to a framework for one of its tasks. */
export type SentStates = (framework: string, task: string) => MesosTaskState | undefined;

export const NOTHING_SENT: SentStates = () => undefined;

interface KnownTasks {
  readonly tasks: readonly ViewedTask[];
  /** The sent state of each task when it was read. */
  readonly sent: readonly (MesosTaskState | undefined)[];
}

const knownTasks = attached<Pod, KnownTasks>();

/**
 * The tasks of a Pod that a role pays for; ended tasks are listed until their Pod is removed.
 * Guarantees: they stay the same objects until the Pod or a sent state changes.
 */
export function viewedTasks(pod: Pod, sent: SentStates): readonly ViewedTask[] {
  const sentFor = ({ framework, id }: ViewedTask) => sent(framework, id);
  const known = knownTasks.get(pod);
  if (known?.tasks.every((task, at) => sentFor(task) === known.sent[at])) return known.tasks;
  const tasks = readTasks(pod, sent).map((task) =>
    task.state === MESOS_STATES[taskViewOf(pod).state.state] ? task : { ...task, message: '' },
  );
  knownTasks.set(pod, { tasks, sent: tasks.map(sentFor) });
  return tasks;
}

function readTasks(pod: Pod, sent: SentStates): readonly ViewedTask[] {
  if (chargedTaskOf(pod) === undefined) return [];
  if (pod.guest !== undefined) return [guestTask(pod, pod.guest)];
  const executor = executorViewOf(pod);
  if (executor !== undefined) return executorTasks(pod, executor, sent);
  const members = podTasks(pod);
  if (members.length < 2) return [singleTask(pod, sent)];
  return members.map((member, index) => groupTask(pod, member, { index, sent }));
}

/** A guest is named after its owner. Its first container provides its logs. */
const guestTask = (pod: Pod, { owner }: Guest): ViewedTask => ({
  ...singleTask(pod, NOTHING_SENT),
  ...sharedOf(pod, taskViewOf(pod), pod.spec.containers[0]?.name ?? ''),
  name: owner.kind === UNOWNED.kind ? pod.metadata.name : owner.name,
  isGuest: true,
});

function singleTask(pod: Pod, sent: SentStates): ViewedTask {
  const task = taskViewOf(pod);
  // Show the state last sent to the framework, because the Pod's state may be newer.
  const state =
    (task.terminal ? undefined : sent(task.framework, task.task)) ?? MESOS_STATES[task.state.state];
  return {
    ...sharedOf(pod, task, TASK_CONTAINER),
    id: task.task,
    name: nameOf(pod, task),
    resources: task.resources,
    revocable: task.revocable,
    ...portsOf(hostPortsOf(pod)),
    reserved: task.reserved,
    volumes: task.volumes,
    state,
    statuses: statusesOf(task, state, TASK_CONTAINER),
    image: pod.spec.containers[0]?.image,
    ...readTaskInfo(pod.metadata.annotations?.[ANNOTATION.taskInfo]),
  };
}

/**
 * Builds the view of a task that shares its Pod with other tasks. Its resources and final state
 * come from its container.
 */
function groupTask(
  pod: Pod,
  member: PodTask,
  context: {
    readonly index: number;
    readonly sent: SentStates;
  },
): ViewedTask {
  const task = taskViewOf(pod);
  const container = pod.spec.containers.find((candidate) => candidate.name === member.container);
  const state = memberState(pod, task, member, context.sent);
  const requests = resourcesFromKube(container?.resources?.requests);
  const isFirst = context.index === 0;
  return {
    ...sharedOf(pod, task, member.container),
    id: member.task,
    name: member.name,
    ...portsOf(container === undefined ? [] : hostPortsOf(pod, [container])),
    // Revocable containers have no requests, so the first task shows the resources of the whole
    // Pod.
    ...splitRevocable(requests),
    ...(isFirst && isEmpty(requests)
      ? { resources: task.resources, revocable: task.revocable }
      : {}),
    reserved: isFirst ? task.reserved : NO_RESOURCES,
    volumes: isFirst ? task.volumes : [],
    state,
    statuses: statusesOf(task, state, member.container),
    image: container?.image,
    ...readTaskInfo(pod.metadata.annotations?.[ANNOTATION.taskGroup], context.index),
  };
}

/**
 * The tasks of a custom executor share its container, so each task's resources are taken from its
 * launch request.
 */
function executorTasks(pod: Pod, { tasks }: ExecutorView, sent: SentStates): readonly ViewedTask[] {
  const view = taskViewOf(pod);
  return [...tasks].map(([id, stored]) => {
    const state = sent(view.framework, id) ?? newestState(stored);
    const amounts = amountsOf(stored.info);
    return {
      ...sharedOf(pod, view, TASK_CONTAINER),
      id,
      name: stored.info.name,
      ...portsOf(portsIn(stored.info)),
      ...(amounts.ok ? amounts.value : { resources: NO_RESOURCES, revocable: NO_RESOURCES }),
      reserved: NO_RESOURCES,
      volumes: [],
      state,
      statuses: statusesOf(view, state),
      image: pod.spec.containers[0]?.image,
      labels: stored.info.labels?.labels,
      discovery: stored.info.discovery,
    };
  });
}

function memberState(pod: Pod, task: TaskView, member: PodTask, sent: SentStates): MesosTaskState {
  const known = sent(task.framework, member.task);
  if (known !== undefined && !task.terminal) return known;
  const status = pod.status?.containerStatuses?.find(
    (candidate) => candidate.name === member.container,
  );
  const ended = status?.state?.terminated;
  if (ended === undefined) return MESOS_STATES[task.state.state];
  if (ended.exitCode === 0) return 'TASK_FINISHED';
  return task.terminal && task.state.state !== 'FINISHED'
    ? MESOS_STATES[task.state.state]
    : 'TASK_FAILED';
}

const portsOf = (ports: readonly number[]): Pick<ViewedTask, 'ports'> =>
  ports.length === 0 ? {} : { ports: rangesOf(ports) };

function sharedOf(pod: Pod, task: TaskView, container: string) {
  return {
    container,
    containerId: containerIdOf(pod, container),
    podUid: pod.metadata.uid ?? '',
    podName: pod.metadata.name,
    namespace: pod.metadata.namespace ?? '',
    framework: task.framework,
    executor: pod.metadata.annotations?.[ANNOTATION.executorId],
    agent: task.agent,
    role: task.role,
    message: task.state.message,
    podIp: pod.status?.podIP,
  };
}

/**
 * Labels and discovery information as sent by the framework; omitted if the annotation cannot be
 * parsed.
 */
function readTaskInfo(
  text: string | undefined,
  index?: number,
): Pick<ViewedTask, 'labels' | 'discovery'> {
  const none = { labels: undefined, discovery: undefined };
  if (text === undefined) return none;
  try {
    const value: unknown = JSON.parse(text);
    const sent: unknown = index === undefined ? value : (value as readonly unknown[])[index];
    if (typeof sent !== 'object' || sent === null) return none;
    const { labels, discovery } = sent as {
      readonly labels?: unknown;
      readonly discovery?: unknown;
    };
    return {
      labels: Array.isArray(labels) ? (labels as readonly object[]) : undefined,
      discovery: typeof discovery === 'object' && discovery !== null ? discovery : undefined,
    };
  } catch {
    return none;
  }
}

function nameOf(pod: Pod, task: TaskView): string {
  const named = pod.metadata.annotations?.[ANNOTATION.taskName];
  if (named !== undefined) return named;
  return task.framework === JOBS_FRAMEWORK ? (task.jobKey?.split('/')[2] ?? task.task) : task.task;
}

/**
 * Returns only the statuses whose time is known from the Pod. `container` is the container that
 * determines the task's health.
 */
function statusesOf(
  task: TaskView,
  state: MesosTaskState,
  container?: string,
): readonly ViewedStatus[] {
  const { startedAtMs, terminalAtMs, pod } = task;
  const verdict = container === undefined ? undefined : verdictOf(pod, container);
  const health = verdict?.kind === 'healthCheck' ? { healthy: verdict.passing } : {};
  return [
    ...(startedAtMs === undefined
      ? []
      : [{ state: 'TASK_RUNNING' as const, atMs: startedAtMs, ...health }]),
    ...(terminalAtMs === undefined ? [] : [{ state, atMs: terminalAtMs }]),
  ];
}
