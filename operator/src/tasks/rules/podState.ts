import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { TaskState } from '../../../../common/model/taskState.ts';
import { CONTAINER_UNKNOWN, type PodFailure, podFailureOf } from './podFailure.ts';

/**
 * Maps each value of the intent annotation, which is written before a Pod is deleted, to a task
 * state.
 */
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
  /** True if the Pod was ready earlier and no longer is. */
  readonly wasReady?: boolean;
  /**
   * True if the Pod was killed for a failed health check while its CPU was throttled in favour of
   * other Pods.
   */
  readonly starved?: boolean;
  /** True if the Pod was deleted before it was assigned to a node. */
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

/**
 * Default message for a waiting container. A failing image pull reports no message for a minute.
 */
const CREATING_MESSAGE = 'the node is fetching the image and creating the container';
/**
 * Waiting reasons of a Pod that is being prepared. Pods with init containers report
 * `PodInitializing`.
 */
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
      (CREATING.has(pod.waitingReason ?? '')
        ? CREATING_MESSAGE
        : 'placed on the node, not started yet'),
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
  // This is not counted as a failure: the program may be fine, and another agent may have enough
  // CPU for it.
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

/**
 * True if the task was stopped. The intent annotation alone is not proof, because the task may have
 * ended before the Pod was deleted.
 */
function wasStopped(pod: PodView, failure: PodFailure | undefined): boolean {
  if (pod.deletionTimestampMs === undefined)
    return (
      pod.podReason === 'DeadlineExceeded' && pod.annotations[ANNOTATION.killedAt] !== undefined
    );
  // A Pod that its node refused or evicted has no containers with an end time.
  if (pod.finishedAtMs === undefined) return failure === undefined;
  // The deletion timestamp is one grace period after the deletion request.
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

/** Default reason for a stopped task whose Pod records no reason. */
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

/**
 * Maximum length of a program's last output line in a message. `status.recentFailures` contains
 * more output.
 */
const MAX_LINE = 200;
