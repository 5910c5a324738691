import type { AgentId, FrameworkId, TaskId } from '../../../../../common/model/ids.ts';
import type { CancelTimer } from '../../../../../common/ports/clock.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type {
  MesosReason,
  MesosStatusSource,
  MesosTaskState,
} from '../../../../../common/schema/mesos/event.ts';
import { TERMINAL_STATES } from '../../../../../common/schema/mesos/executorCall.ts';
import { uuidToBase64 } from '../../../../../common/schema/mesos/uuid.ts';
import { hasPodEnded, stateOf, TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import type { EndCause } from '../../../tasks/endCause.ts';
import { endOf } from '../../../tasks/endCause.ts';
import { updateUuid } from '../names.ts';
import type { PendingUpdate } from '../resend.ts';
import { ENDINGS, type EndingRule } from '../status/endings.ts';
import { type ExecutorView, hasTaskEnded, type StoredStatus } from './executorRecord.ts';

export interface PendingStatus extends PendingUpdate {
  readonly status: StoredStatus;
}

/** State of a task in an executor. */
export interface TaskEntry {
  /** Uuids of acknowledged updates that the cached Pod may still contain. */
  readonly acknowledged: Set<string>;
  pending: PendingStatus | undefined;
  /** True once the task's terminal update has been acknowledged. */
  isOver: boolean;
}

/** State of a custom executor. */
export interface ExecutorEntry {
  readonly framework: FrameworkId;
  readonly agent: AgentId;
  readonly executor: string;
  pod: Pod;
  view: ExecutorView;
  /** The Pod has been removed from the cluster and cannot be written any more. */
  gone: boolean;
  readonly tasks: Map<TaskId, TaskEntry>;
  /** Monotonic time at which the executor's end was first observed. */
  endedAtMs: number | undefined;
  cancelLastUpdates: CancelTimer | undefined;
  /** The FAILURE event has been sent to its framework. */
  isFailureSent: boolean;
}

/**
 * Causes of a container's end that are reported as "Executor terminated" for the executor's tasks.
 * Other causes are reported individually.
 */
const TERMINATED: ReadonlySet<EndCause> = new Set([
  'finished',
  'failed',
  'killed',
  'killedDuringLaunch',
  'completionTimeReached',
  'unhealthy',
]);

/** Source: Mesos `src/slave/slave.cpp`, `sendExecutorTerminatedStatusUpdate`. */
const EXECUTOR_TERMINATED = {
  state: 'TASK_FAILED',
  source: 'SOURCE_AGENT',
  reason: 'REASON_EXECUTOR_TERMINATED',
} as const satisfies EndingRule;

/** True when the executor has ended. */
export const hasExecutorEnded = ({ pod, gone }: Pick<ExecutorEntry, 'pod' | 'gone'>): boolean =>
  gone || hasPodEnded(pod) || endOf(pod, TASK_CONTAINER, gone) !== undefined;

/** True while the executor can accept tasks. */
export const isExecutorAlive = (entry: ExecutorEntry): boolean =>
  !hasExecutorEnded(entry) && entry.pod.metadata.deletionTimestamp === undefined;

/**
 * Returns the task's next update that the framework has not acknowledged; undefined if there is
 * none.
 */
export function recordedStatus(entry: ExecutorEntry, task: TaskId): StoredStatus | undefined {
  const stored = entry.view.tasks.get(task);
  const followed = entry.tasks.get(task);
  if (stored === undefined || followed === undefined) return undefined;
  return stored.updates.find((update) => !followed.acknowledged.has(update.uuid));
}

/** The facts about an executor that decide how its tasks ended. */
export type EndedExecutor = Pick<ExecutorEntry, 'agent' | 'executor' | 'gone' | 'pod' | 'view'>;

/**
 * Returns the terminal status for a task whose executor ended without sending a terminal status.
 * Returns undefined while the executor runs.
 */
export function endStatus(entry: EndedExecutor, task: TaskId): StoredStatus | undefined {
  const { pod, gone, view } = entry;
  const stored = view.tasks.get(task);
  if (stored === undefined || hasTaskEnded(stored)) return undefined;
  const { info } = stored;
  const end = endOf(pod, TASK_CONTAINER, gone);
  if (end === undefined) return undefined;
  const isPlain = TERMINATED.has(end.cause);
  const rule: EndingRule = isPlain ? EXECUTOR_TERMINATED : ENDINGS[end.cause];
  const uuid = updateUuid(pod.metadata.uid ?? '', `executor-ended/${info.task_id.value}`);
  const finishedMs = Date.parse(stateOf(pod, TASK_CONTAINER)?.terminated?.finishedAt ?? '');
  return statusFor(entry, info.task_id.value, {
    state: rule.state,
    source: rule.source,
    ...(rule.reason === undefined ? {} : { reason: rule.reason }),
    message: isPlain ? `Executor terminated: ${end.message}` : end.message,
    uuid,
    atMs: Number.isNaN(finishedMs) ? 0 : finishedMs,
  });
}

/** Builds a status that the operator sends in place of the executor. */
export function statusFor(
  entry: Pick<ExecutorEntry, 'agent' | 'executor'>,
  task: string,
  given: {
    readonly state: MesosTaskState;
    readonly source: MesosStatusSource;
    readonly reason?: MesosReason;
    readonly message: string;
    readonly uuid: string;
    readonly atMs: number;
  },
): StoredStatus {
  const { uuid, atMs, source, ...fields } = given;
  return {
    ...fields,
    source,
    task_id: { value: task },
    agent_id: { value: entry.agent },
    executor_id: { value: entry.executor },
    timestamp: atMs / 1000,
    uuid: uuidToBase64(uuid),
  };
}

/**
 * Returns the exit status encoded as by `wait`: the exit code in the second byte, the signal in the
 * first.
 */
export function exitStatusOf(pod: Pod): number | undefined {
  const ended = stateOf(pod, TASK_CONTAINER)?.terminated;
  if (ended === undefined) return undefined;
  return ended.exitCode > 128 && ended.exitCode < 160 ? ended.exitCode - 128 : ended.exitCode * 256;
}

export const isTerminalStatus = ({ state }: StoredStatus): boolean => TERMINAL_STATES.has(state);
