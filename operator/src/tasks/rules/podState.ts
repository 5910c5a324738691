import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { TaskState } from '../../../../common/model/taskState.ts';
import { CONTAINER_UNKNOWN, type PodFailure, podFailureOf } from './podFailure.ts';

/** Values of the intent annotation, written before the deletion, and the task state each one means. */
export const INTENT_STATES = {
  kill: 'KILLING',
  preempt: 'PREEMPTING',
  restart: 'RESTARTING',
  drain: 'DRAINING',
} as const satisfies Record<string, TaskState>;
export type Intent = keyof typeof INTENT_STATES;

/** The fields of a Pod that decide the state of its task. Absent fields are absent in the Pod. */
export interface PodView {
  readonly phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';
  readonly deletionTimestampMs?: number;
  readonly deletionGracePeriodMs?: number;
  /** The Pod's Ready condition. */
  readonly ready: boolean;
  /** True when it was ready before and is not any more. */
  readonly wasReady?: boolean;
  /** Killed for its health check while its CPU was limited for others. */
  readonly starved?: boolean;
  /** It was deleted before it had a node. */
  readonly neverRuns?: boolean;
  /** True once any container, init containers included, has been started. */
  readonly containersStarted: boolean;
  /** Reason of the first waiting container: `ImagePullBackOff`, `CrashLoopBackOff` … */
  readonly waitingReason?: string;
  readonly waitingMessage?: string;
  /** Exit code of the container that ended last. */
  readonly exitCode?: number;
  readonly terminatedReason?: string;
  readonly terminatedMessage?: string;
  readonly finishedAtMs?: number;
  /** `status.reason` of the Pod: `Evicted`, `NodeLost`, `OutOfcpu` … */
  readonly podReason?: string;
  readonly podMessage?: string;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface PodTaskState {
  readonly state: TaskState;
  /** CamelCase reason. */
  readonly reason: string;
  /** One sentence. */
  readonly message: string;
}

/** For waiting reasons without a message: a failing pull reports nothing for a minute. */
const IS_CREATED = 'the node is fetching the image and creating the container';
/** Waiting reasons of a Pod that is being prepared; Pods with init containers have the second one. */
export const CREATING: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** A container exited, and waits for its restart. */
export const CRASH_LOOP = 'CrashLoopBackOff';

/** The state of a Pod's task, with the reason. */
export function taskStateOf(pod: PodView): PodTaskState {
  if (pod.phase === 'Succeeded' || pod.phase === 'Failed') return endedStateOf(pod);
  if (pod.neverRuns === true)
    return { state: 'KILLED', reason: leavingReason(pod), message: 'stopped before it had a node' };
  if (pod.annotations[ANNOTATION.lost] !== undefined)
    return {
      state: 'LOST',
      reason: 'NodeUnreachable',
      message: 'declared lost: its node did not come back in time',
    };
  if (pod.phase === 'Unknown' || pod.podReason === 'NodeLost')
    return {
      state: 'PARTITIONED',
      reason: pod.podReason ?? 'NodeUnreachable',
      message: pod.podMessage ?? 'its node does not answer',
    };
  const leaving = intendedStateOf(pod);
  if (leaving !== undefined)
    return { state: leaving, reason: leavingReason(pod), message: 'being stopped' };
  if (pod.ready) return { state: 'RUNNING', reason: 'Ready', message: 'running' };
  if (pod.waitingReason === CRASH_LOOP)
    return {
      state: 'STARTING',
      reason: CRASH_LOOP,
      message: pod.waitingMessage ?? 'it exited and is restarted after a back-off',
    };
  if (pod.wasReady === true)
    return {
      state: 'STARTING',
      reason: 'NotReady',
      message: 'no longer ready: its health check fails, or its node does not report',
    };
  if (pod.containersStarted)
    return {
      state: 'STARTING',
      reason: pod.waitingReason ?? 'Starting',
      message: pod.waitingMessage ?? 'started, not ready yet',
    };
  return {
    state: 'ASSIGNED',
    reason: pod.waitingReason ?? 'Assigned',
    message:
      pod.waitingMessage ??
      (CREATING.has(pod.waitingReason ?? '') ? IS_CREATED : 'placed on the node, not started yet'),
  };
}

/**
 * A deleted Pod counts as KILLED unless it had ended before the deletion: a program that exits 0 on SIGTERM has not
 * finished its work.
 */
function endedStateOf(pod: PodView): PodTaskState {
  const message = pod.podMessage?.replace(/[.\s]+$/, '') ?? exitMessage(pod);
  const failure = podFailureOf(pod.podReason, pod.podMessage);
  if (wasStopped(pod, failure)) return { state: 'KILLED', reason: leavingReason(pod), message };
  if (pod.phase === 'Succeeded') return { state: 'FINISHED', reason: 'Completed', message };
  if (failure === 'outgrewDisk') return { state: 'FAILED', reason: 'DiskLimitExceeded', message };
  if (failure !== undefined) return { state: 'LOST', reason: pod.podReason ?? 'NodeLost', message };
  if (pod.podReason === undefined && pod.terminatedReason === CONTAINER_UNKNOWN)
    return { state: 'LOST', reason: CONTAINER_UNKNOWN, message: 'its agent lost track of it' };
  // The program may be in order, and another agent may have the CPU for it.
  if (pod.starved === true)
    return {
      state: 'KILLED',
      reason: 'CpuLimited',
      message: 'its health check failed while its CPU was limited for those who own it',
    };
  return {
    state: 'FAILED',
    reason: pod.podReason ?? pod.terminatedReason ?? 'Error',
    message,
  };
}

/** The intent annotation alone does not prove it: the task may have ended before the deletion that follows. */
function wasStopped(pod: PodView, failure: PodFailure | undefined): boolean {
  if (pod.deletionTimestampMs === undefined)
    return (
      pod.podReason === 'DeadlineExceeded' && pod.annotations[ANNOTATION.killedAt] !== undefined
    );
  // A Pod that its node refused or evicted has no containers with an end time.
  if (pod.finishedAtMs === undefined) return failure === undefined;
  // The deletion timestamp lies one grace period after the request.
  return pod.finishedAtMs >= pod.deletionTimestampMs - (pod.deletionGracePeriodMs ?? 0);
}

function intendedStateOf(pod: PodView): TaskState | undefined {
  const intent = pod.annotations[ANNOTATION.intent];
  if (intent !== undefined && Object.hasOwn(INTENT_STATES, intent))
    return INTENT_STATES[intent as Intent];
  if (pod.annotations[ANNOTATION.preemptedBy] !== undefined) return 'PREEMPTING';
  if (pod.annotations[ANNOTATION.killReason] !== undefined) return 'KILLING';
  return pod.deletionTimestampMs === undefined ? undefined : 'KILLING';
}

/** The reason of a stopped task whose Pod does not say why. */
export const UNEXPLAINED = 'Killed';

/** The reason code for a deletion, from the intent annotation. */
const LEAVING_REASONS: Readonly<Partial<Record<TaskState, string>>> = {
  PREEMPTING: 'Preempted',
  RESTARTING: 'Restarted',
  DRAINING: 'Drained',
  KILLING: UNEXPLAINED,
};

function leavingReason(pod: PodView): string {
  const intended = intendedStateOf(pod) ?? 'KILLING';
  return pod.annotations[ANNOTATION.killReason] ?? LEAVING_REASONS[intended] ?? UNEXPLAINED;
}

/** Reasons of a container whose program could not be started; the message is the runtime's. Source: containerd, CRI-O. */
const START_ERRORS: ReadonlySet<string> = new Set(['StartError', 'ContainerCannotRun']);

function exitMessage(pod: PodView): string {
  const { terminatedReason = '', terminatedMessage } = pod;
  if (START_ERRORS.has(terminatedReason) && terminatedMessage !== undefined)
    return `could not be started: ${terminatedMessage}`;
  if (pod.exitCode === undefined) return 'ended without an exit code';
  if (pod.exitCode === 0) return 'exited with 0';
  const lastLine = terminatedMessage?.trim().split('\n').at(-1)?.trim().slice(0, MAX_LINE);
  return `exited with ${pod.exitCode}${lastLine ? `, last output: \`${lastLine}\`` : ''}`;
}

/** The longest part of a program's last line in a message; `status.recentFailures` has more. */
const MAX_LINE = 200;
