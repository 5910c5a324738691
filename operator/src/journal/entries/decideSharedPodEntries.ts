import type { TaskId } from '../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { MesosTaskState } from '../../../../common/schema/mesos/event.ts';
import { endStatus } from '../../mesos/frameworks/executor/executorEntry.ts';
import {
  type ExecutorView,
  executorViewOf,
  type StoredStatus,
} from '../../mesos/frameworks/executor/executorRecord.ts';
import { podTasks } from '../../mesos/frameworks/pod/podMetadata.ts';
import { updatesOf } from '../../mesos/frameworks/status/podUpdates.ts';
import { stateOf } from '../../tasks/containerFacts.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { MAX_OUTPUT_LENGTH } from './decideTaskEntry.ts';

/** A version of a Pod and its previous version. */
export interface PodChange {
  /** Absent if the Pod is seen for the first time or was removed. */
  readonly previous?: Pod;
  readonly pod: Pod;
  readonly isGone: boolean;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** A state that one task of a Pod has reached. */
interface Step {
  readonly task: TaskId;
  readonly state: MesosTaskState;
  readonly message: string;
  /** Time of the step, according to the clock of the node or the executor. */
  readonly atMs: number | undefined;
  readonly details: JournalEntry['details'];
}

/** True for the Pod of a task group, which is not itself a task. */
export const isGroupPod = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.taskGroup] !== undefined;

const isExecutorPod = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.executorInfo] !== undefined;

/**
 * Returns the journal entries for tasks that share a Pod, either in a custom executor or in a task
 * group. Returns no entries for other Pods.
 * Guarantees: an entry has the same id in every process that sees the same state.
 */
export function decideSharedPodEntries(change: PodChange): readonly JournalEntry[] {
  const { pod, isGone, nowMs, scheduler, previous = isGone ? pod : undefined } = change;
  if (!isGroupPod(pod) && !isExecutorPod(pod)) return [];
  const steps = stepsOf(change);
  const former = previous === undefined ? [] : stepsOf({ pod: previous, isGone: false });
  const known = new Set(former.map(keyOf));
  const { role, framework, agent, createdAtMs } = taskViewOf(pod);
  const { uid = '', namespace = '', name } = pod.metadata;
  return steps
    .filter((step) => !known.has(keyOf(step)))
    .map((step) => {
      const { task, state, message, atMs = nowMs, details } = step;
      return {
        id: `task/${uid}/${keyOf(step)}`,
        // Executors may send arbitrary timestamps, so implausible values are replaced.
        timestampMs: atMs >= createdAtMs && atMs <= nowMs ? Math.round(atMs) : nowMs,
        kind: 'task',
        namespace,
        subject: task,
        job: '',
        role,
        status: state === 'TASK_STAGING' ? 'ASSIGNED' : state.replace(/^TASK_/, ''),
        message: message.slice(0, MAX_OUTPUT_LENGTH),
        scheduler,
        details: { pod: name, framework, agent, ...details },
      };
    });
}

const keyOf = ({ task, state }: Step): string => `${task}/${state}`;

type PodVersion = Pick<PodChange, 'pod' | 'previous' | 'isGone'>;

/** All steps that this version of the Pod shows. */
function stepsOf(version: PodVersion): readonly Step[] {
  const { pod, isGone } = version;
  const executor = executorViewOf(pod);
  if (executor !== undefined) return executorSteps(executor, version);
  if (!isGroupPod(pod)) return [];
  return podTasks(pod).flatMap(({ task, container }) =>
    updatesOf(pod, isGone, container)
      .filter(({ step }) => step !== 'health')
      .map(({ step, state, message, reason, atMs }) => ({
        task,
        state,
        message,
        atMs,
        details: {
          ...(reason === undefined ? {} : { reason }),
          ...(step === 'ended' ? lastOutput(pod, container) : {}),
        },
      })),
  );
}

function lastOutput(pod: Pod, container: string): JournalEntry['details'] {
  const ended = stateOf(pod, container)?.terminated;
  if (ended === undefined) return {};
  const { exitCode, message } = ended;
  const lastLines = message?.slice(-MAX_OUTPUT_LENGTH);
  return { exitCode, ...(lastLines === undefined ? {} : { lastLines }) };
}

function executorSteps(view: ExecutorView, { pod, previous, isGone }: PodVersion): readonly Step[] {
  const executor = view.info.executor_id.value;
  const stepOf = (task: TaskId, status: StoredStatus): Step => ({
    task,
    state: status.state,
    message: textOf(status['message']),
    atMs: status.timestamp * 1000,
    details: { executor, reason: textOf(status['reason']) },
  });
  const steps = [...view.tasks].flatMap(([task, { state, updates }]): readonly Step[] => [
    { task, state, message: '', atMs: undefined, details: { executor } },
    ...updates.map((status) => stepOf(task, status)),
  ]);
  // A task without a final update leaves the record when its framework has been informed, or when
  // the Pod is removed.
  const before = isGone ? view : previous && executorViewOf(previous);
  if (before === undefined) return steps;
  const ended = { agent: view.agent, executor, gone: isGone, pod, view: before };
  const silent = [...before.tasks.keys()].filter((task) => isGone || !view.tasks.has(task));
  return [
    ...steps,
    ...silent.flatMap((task) => {
      const status = endStatus(ended, task);
      return status === undefined ? [] : [stepOf(task, status)];
    }),
  ];
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
