import { createHash } from 'node:crypto';
import { SANDBOX } from '../../../../../common/model/fetchItem.ts';
import { type TaskId, taskId } from '../../../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../../../common/model/labels.ts';
import { isEmpty } from '../../../../../common/model/resources.ts';
import { ok } from '../../../../../common/model/result.ts';
import type { Container, EnvVar, Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { formatResources } from '../../../../../common/schema/quantity.ts';
import { TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { FETCHER_MEMORY } from '../../../tasks/fetcherContainer.ts';
import { literal } from '../../../tasks/literal.ts';
import { taskPodName } from '../names.ts';
import { type PodContext, type Translated } from '../pod/podContext.ts';
import { metadataOf } from '../pod/podMetadata.ts';
import { partsOf, type TaskParts } from '../pod/taskParts.ts';
import { podBase, type TranslatedTask } from '../pod/taskToPod.ts';
import { portsIn } from './executorPorts.ts';
import { newTask, taskKey } from './executorRecord.ts';

/**
 * Source: Mesos `src/slave/constants.hpp`, `DEFAULT_EXECUTOR_SHUTDOWN_GRACE_PERIOD` and the
 * constants next to it.
 */
export const SHUTDOWN_GRACE_SECONDS = 5;
const RECOVERY_TIMEOUT = '15mins';
const SUBSCRIPTION_BACKOFF_MAX = '2secs';
const TOKEN_VARIABLE = 'MESOS_EXECUTOR_AUTHENTICATION_TOKEN';

/** Inputs that only an executor's Pod needs. */
export interface ExecutorFacts {
  /** `host:port` of the node agent on the executor's node. */
  readonly endpoint: string;
  /** Authenticates the calls of this executor. */
  readonly token: string;
  /** Names of existing Pods that belonged to this executor on this node. */
  readonly taken: ReadonlySet<string>;
}

/**
 * Builds the Pod for a custom executor and its first task. Everything is set except the node. The
 * executor's command and container are translated and checked in the same way as a task's.
 * Errors: a message that names the field, for TASK_ERROR with REASON_TASK_INVALID.
 */
export function executorToPod(
  info: TaskInfo,
  executor: ExecutorInfo,
  facts: ExecutorFacts,
  context: PodContext,
): Translated<TranslatedTask> {
  const parts = partsOf(executorAsTask(info, executor), context, NAMES);
  if (!parts.ok) return { ok: false, refusal: `executor: ${parts.refusal}` };
  const { amounts, container, fetcher, persistent, volumes, pod: wished } = parts.value;
  const task = taskId(info.task_id.value);
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: executorMetadata(info, executor, facts, { context, amounts, persistent }),
    spec: {
      ...podBase(context, wished),
      terminationGracePeriodSeconds: shutdownGraceSeconds(executor),
      ...(fetcher === undefined
        ? {}
        : { initContainers: [isEmpty(amounts.revocable) ? withoutRequests(fetcher) : fetcher] }),
      volumes,
      containers: [
        {
          ...withOwnPorts(container, executor, wished),
          env: environment(container.env ?? [], info, executor, facts),
        },
      ],
    },
  };
  return ok({ task, pod, ...amounts, ...(persistent.length === 0 ? {} : { volumes: persistent }) });
}

/** An executor's Pod shrinks when a task ends, but never below the requests of an init container. */
const withoutRequests = (fetcher: Container): Container => ({
  ...fetcher,
  resources: { limits: { memory: FETCHER_MEMORY }, requests: { cpu: '0', memory: '0' } },
});

/**
 * On the host network, the container lists only the executor's own ports. Other ports belong to a
 * task instead of the Pod, and are freed when that task ends.
 */
function withOwnPorts(
  container: Container,
  executor: ExecutorInfo,
  { hostNetwork }: Pick<Pod['spec'], 'hostNetwork'>,
): Container {
  const { ports, ...rest } = container;
  if (hostNetwork !== true || ports === undefined) return container;
  const held = portsIn(executor);
  const own = ports.filter((port) => held.includes(port.containerPort));
  return own.length === 0 ? rest : { ...rest, ports: own };
}

const NAMES = {
  container: TASK_CONTAINER,
  fetcher: 'fetch',
  sandbox: 'sandbox',
  shared: undefined,
};

/** Combines the executor and its first task's resources into one TaskInfo. */
export function executorAsTask(info: TaskInfo, executor: ExecutorInfo): TaskInfo {
  const { command, container, labels } = executor;
  return {
    name: executor.name ?? executor.executor_id.value,
    task_id: executor.executor_id,
    agent_id: info.agent_id,
    resources: [...executor.resources, ...info.resources],
    ...(command === undefined ? {} : { command }),
    ...(container === undefined ? {} : { container }),
    ...(labels === undefined ? {} : { labels }),
  };
}

function executorMetadata(
  info: TaskInfo,
  executor: ExecutorInfo,
  { taken }: ExecutorFacts,
  {
    context,
    amounts,
    persistent,
  }: Pick<TaskParts, 'amounts' | 'persistent'> & { readonly context: PodContext },
): Pod['metadata'] {
  const { place } = context;
  const task = taskId(info.task_id.value);
  const name = executorPodName(context, executor, info.agent_id.value, taken);
  const { annotations, labels, ...metadata } = metadataOf(
    name,
    [executorAsTask(info, executor)],
    context,
    amounts,
  );
  const {
    [ANNOTATION.taskId]: _id,
    [ANNOTATION.taskName]: _name,
    [ANNOTATION.taskInfo]: _info,
    ...kept
  } = annotations ?? {};
  return {
    ...metadata,
    // The label differs for every first task, so that another launch's Pod is not mistaken for this
    // Pod.
    labels: { ...labels, [LABEL.generation]: taskPodName(place.id, task) },
    annotations: {
      ...kept,
      [ANNOTATION.executorId]: executor.executor_id.value,
      [ANNOTATION.executorInfo]: JSON.stringify(executor),
      [taskKey(place.id, task)]: JSON.stringify(newTask(info)),
      ...volumesAnnotation(persistent, context),
    },
  };
}

function volumesAnnotation(
  persistent: readonly string[],
  { volumes = [] }: PodContext,
): { readonly [key: string]: string } {
  const disk = volumes
    .filter((volume) => !volume.shared && persistent.includes(volume.name))
    .reduce((sum, volume) => sum + volume.sizeBytes, 0);
  return disk === 0
    ? {}
    : { [ANNOTATION.executorVolumes]: JSON.stringify(formatResources({ disk })) };
}

/** Returns the first unused Pod name derived from the framework, executor and node. */
function executorPodName(
  { place }: PodContext,
  { executor_id: id }: ExecutorInfo,
  agent: string,
  taken: ReadonlySet<string>,
): string {
  for (let generation = 0; ; generation += 1) {
    const text = ['executor', id.value, agent, String(generation)].join('\u0000');
    const hashed = taskPodName(place.id, text as TaskId);
    const name = `${slug(id.value)}-${hashed.slice(hashed.lastIndexOf('-') + 1)}`;
    if (!taken.has(name)) return name;
  }
}

const slug = (id: string): string => {
  const name = taskPodName('' as PodContext['place']['id'], id as TaskId);
  return name.slice(0, name.lastIndexOf('-'));
};

/** Source: Mesos `src/slave/slave.cpp`, `executorEnvironment`. */
function environment(
  own: readonly EnvVar[],
  info: TaskInfo,
  executor: ExecutorInfo,
  { endpoint, token }: ExecutorFacts,
): readonly EnvVar[] {
  const ownValues = {
    MESOS_EXECUTOR_ID: executor.executor_id.value,
    MESOS_SANDBOX: SANDBOX,
    MESOS_DIRECTORY: SANDBOX,
    MESOS_SLAVE_ID: info.agent_id.value,
    MESOS_SLAVE_PID: `slave(1)@${endpoint}`,
    MESOS_AGENT_ENDPOINT: endpoint,
    MESOS_HTTP_COMMAND_EXECUTOR: '0',
    // Always set: the operator's records outlive the agent even if the framework does not enable
    // checkpoints.
    MESOS_CHECKPOINT: '1',
    MESOS_RECOVERY_TIMEOUT: RECOVERY_TIMEOUT,
    MESOS_SUBSCRIPTION_BACKOFF_MAX: SUBSCRIPTION_BACKOFF_MAX,
    MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: `${shutdownGraceSeconds(executor)}secs`,
    [TOKEN_VARIABLE]: token,
  };
  const kept = own.filter(
    ({ name }) => name !== 'MESOS_TASK_ID' && !Object.hasOwn(ownValues, name),
  );
  return [
    ...kept,
    ...Object.entries(ownValues).map(([name, value]) => ({ name, value: literal(value) })),
  ];
}

/** Returns the shutdown grace period in whole seconds, at least 1. */
export function shutdownGraceSeconds({ shutdown_grace_period: grace }: ExecutorInfo): number {
  return grace === undefined
    ? SHUTDOWN_GRACE_SECONDS
    : Math.max(1, Math.ceil(grace.nanoseconds / 1e9));
}

/**
 * Returns true if the token belongs to this Pod. Compares digests, so that timing reveals nothing.
 */
export function isTokenOf(pod: Pod, token: string): boolean {
  const own = pod.spec.containers
    .find((container) => container.name === TASK_CONTAINER)
    ?.env?.find((variable) => variable.name === TOKEN_VARIABLE)?.value;
  if (own === undefined || own === '') return false;
  const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
  return digest(own) === digest(token);
}
