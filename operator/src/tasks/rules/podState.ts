import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { Outcome } from '../../../../common/model/processes/runnerLog.ts';
import { type Reason, relayed } from '../../../../common/model/reason.ts';
import type { TaskState } from '../../../../common/model/taskState.ts';
import type { ContainerState, Pod } from '../../../../common/schema/kubeObjects.ts';
import { isUnbound, neverRuns } from '../agentOfPod.ts';
import { type PodReason, podReasonOf } from '../collectedPod.ts';
import { allStatusesOf, hasPodEnded } from '../containerFacts.ts';
import { lastCrashOf } from '../crashes.ts';
import { disruptionOf, type EndCause, endOfPod } from '../endCause.ts';
import { readySince, wasReady } from '../podTimes.ts';
import {
  decisiveStatusOf,
  endedWith,
  exitOf,
  isWindingDown,
  partNameOf,
  programEndOf,
  runnerOutcomeOf,
} from '../program.ts';
import { wasStarved } from '../starved.ts';
import { whyUnbound } from '../whyUnbound.ts';
import { whyUnready } from '../whyUnready.ts';
import { CONTAINER_UNKNOWN } from './podFailure.ts';

/**
 * Maps each value of the intent annotation to a task state. The annotation is written before a Pod
 * is deleted.
 */
export const INTENT_STATES = {
  kill: 'KILLING',
  preempt: 'PREEMPTING',
  restart: 'RESTARTING',
  drain: 'DRAINING',
} as const satisfies Record<string, TaskState>;
export type Intent = keyof typeof INTENT_STATES;

export interface PodTaskState {
  readonly state: TaskState;
  /** CamelCase reason. */
  readonly reason: Reason;
  /** One sentence. */
  readonly message: string;
}

/**
 * Default message for a waiting container. It is needed because a failing image pull has no message
 * for the first minute.
 */
const CREATING_MESSAGE = 'the node is fetching the image and creating the container';
/**
 * Waiting reasons of a Pod that is being prepared. Pods with init containers report
 * `PodInitializing`.
 */
export const CREATING: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** The waiting reason of a container that exited and is waiting to be restarted. */
export const CRASH_LOOP = 'CrashLoopBackOff';

/** Container waiting reasons that do not resolve by themselves. */
export const STUCK_REASONS: ReadonlySet<string> = new Set([
  'ImagePullBackOff',
  'ErrImagePull',
  'ErrImageNeverPull',
  'InvalidImageName',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  CRASH_LOOP,
]);

/** The reason of a task whose containers have ended before its kubelet reports the Pod's end. */
export const ENDING = 'Ending';

/** The state of a Pod's task, with the reason. */
export function taskStateOf(pod: Pod): PodTaskState {
  if (!hasPodEnded(pod) && neverRuns(pod) && isUnbound(pod))
    return { state: 'KILLED', reason: stopReason(pod), message: 'stopped before it had a node' };
  const programEnd = programEndOf(pod);
  const judged = programEnd === undefined ? pod : endedWith(pod, programEnd);
  const cause = endOfPod(judged);
  if (cause !== undefined) return JOB_ENDINGS[cause](judged);
  const { phase, reason, message } = pod.status ?? {};
  if (phase === 'Unknown' || reason === 'NodeLost')
    return {
      state: 'PARTITIONED',
      reason: relayed(reason) ?? 'NodeUnreachable',
      message: message ?? 'its node does not answer',
    };
  const leaving = intendedStateOf(pod);
  if (leaving !== undefined)
    return { state: leaving, reason: stopReason(pod), message: 'being stopped' };
  if (readySince(pod) !== undefined)
    return { state: 'RUNNING', reason: 'Ready', message: 'running' };
  return unreadyStateOf(pod);
}

function unreadyStateOf(pod: Pod): PodTaskState {
  const { reason, message } = waitingOf(pod);
  if (reason === CRASH_LOOP)
    return {
      state: 'STARTING',
      reason: relayed(reason),
      message: message ?? 'it exited and is restarted after a back-off',
    };
  const exit = isWindingDown(pod) ? exitOf(pod) : undefined;
  if (exit !== undefined)
    return {
      state: 'STARTING',
      reason: ENDING,
      message: `it exited with ${exit.exitCode}, and its node is cleaning up`,
    };
  if (wasReady(pod))
    return {
      state: 'STARTING',
      reason: 'NotReady',
      message: `no longer ready: ${whyUnready(pod) ?? 'its Pod shows no cause, so its node may have stopped reporting'}`,
    };
  if (allStatusesOf(pod).some(({ state }) => state?.running || state?.terminated))
    return {
      state: 'STARTING',
      reason: relayed(reason) ?? 'Starting',
      message: message ?? whyUnready(pod) ?? 'started, not ready yet',
    };
  return {
    state: 'ASSIGNED',
    reason: relayed(reason) ?? 'Assigned',
    message:
      message ??
      (CREATING.has(reason ?? '') ? CREATING_MESSAGE : 'placed on the node, not started yet'),
  };
}

/** Why the first waiting container is waiting, with more details than the kubelet gives. */
function waitingOf(pod: Pod): PodReason {
  const waiting = allStatusesOf(pod).find(({ state }) => state?.waiting)?.state?.waiting;
  if (waiting === undefined)
    return isUnbound(pod) ? { reason: 'NotBound' satisfies Reason, message: whyUnbound(pod) } : {};
  const { reason, message } = waiting;
  if (reason === 'PodInitializing') return { reason, message: whyUnready(pod) ?? message };
  if (reason === CRASH_LOOP) return { reason, message: lastCrashOf(pod)?.message ?? message };
  return waiting;
}

function intendedStateOf({ metadata }: Pod): TaskState | undefined {
  const annotations = metadata.annotations ?? {};
  const intent = annotations[ANNOTATION.intent];
  if (intent !== undefined && Object.hasOwn(INTENT_STATES, intent))
    return INTENT_STATES[intent as Intent];
  if (annotations[ANNOTATION.preemptedBy] !== undefined) return 'PREEMPTING';
  if (annotations[ANNOTATION.killReason] !== undefined) return 'KILLING';
  return metadata.deletionTimestamp === undefined ? undefined : 'KILLING';
}

/** Default reason for a stopped task whose Pod records no reason. */
export const UNEXPLAINED = 'Killed';

/** The reason code for a deletion, from the intent annotation. */
const LEAVING_REASONS: Readonly<Partial<Record<TaskState, Reason>>> = {
  PREEMPTING: 'Preempted',
  RESTARTING: 'Restarted',
  DRAINING: 'Drained',
};

/**
 * Returns why a task is being stopped. A reason that Mezzo recorded takes precedence over a
 * disruption that Kubernetes recorded.
 */
const stopReason = (pod: Pod): Reason =>
  relayed(pod.metadata.annotations?.[ANNOTATION.killReason] ?? pod.guest?.evictedFor) ??
  LEAVING_REASONS[intendedStateOf(pod) ?? 'KILLING'] ??
  relayed(disruptionOf(pod)?.killReason) ??
  UNEXPLAINED;

type Ending = (pod: Pod) => PodTaskState;

const ending = (state: TaskState, reason: Reason, pod: Pod): PodTaskState => ({
  state,
  reason,
  message: podReasonOf(pod).message?.replace(/[.\s]+$/, '') ?? exitMessage(pod),
});

const killed: Ending = (pod) => ending('KILLED', stopReason(pod), pod);
const lost: Ending = (pod) => ending('LOST', relayed(podReasonOf(pod).reason) ?? 'NodeLost', pod);

/** A lost container is a failure only if the Pod also reports a reason of its own. */
const vanished: Ending = (pod) =>
  pod.status?.reason === undefined
    ? { state: 'LOST', reason: CONTAINER_UNKNOWN, message: 'its node lost track of it' }
    : failed(pod);

/**
 * A task that was starved of CPU does not count as failed. The program may be fine, and another
 * agent may have enough CPU.
 */
const failed: Ending = (pod) =>
  wasStarved(pod)
    ? {
        state: 'KILLED',
        reason: 'CpuLimited',
        message:
          'its health check failed while its CPU was throttled in favour of the Pods that own that CPU',
      }
    : ending('FAILED', relayed(pod.status?.reason ?? exitOf(pod)?.reason) ?? 'Error', pod);

/** containerd reports this if its caller, the kubelet, ends while a container is being started. */
const INTERRUPTED_START = /: context canceled(: unknown)?$/;

const launchFailed: Ending = (pod) => {
  const { reason = '', message = '' } = exitOf(pod) ?? {};
  const isInterrupted = START_ERRORS.has(reason) && INTERRUPTED_START.test(message);
  return isInterrupted ? ending('LOST', 'StartInterrupted', pod) : failed(pod);
};

/** The state that a job reports for each cause. Only FAILED counts as a failure of the job. */
const JOB_ENDINGS = {
  finished: (pod) => ending('FINISHED', 'Completed', pod),
  failed,
  outOfMemory: failed,
  outOfDisk: (pod) => ending('FAILED', 'DiskLimitExceeded', pod),
  launchFailed,
  completionTimeReached: failed,
  unhealthy: failed,
  killed,
  killedDuringLaunch: killed,
  unstartable: killed,
  preempted: killed,
  drained: killed,
  evictedByTaint: killed,
  vanished,
  vanishedDuringLaunch: vanished,
  refused: lost,
  evicted: lost,
  preemptedByAgent: lost,
  agentShutDown: lost,
  agentRemoved: lost,
  removed: lost,
  unreachable: () => ({
    state: 'LOST',
    reason: 'NodeUnreachable',
    message: 'declared lost: its node did not come back in time',
  }),
} as const satisfies Record<EndCause, Ending>;

/**
 * Termination reasons of a container whose program could not be started. The message comes from the
 * container runtime.
 * Source: containerd, CRI-O.
 */
const START_ERRORS: ReadonlySet<string> = new Set(['StartError', 'ContainerCannotRun']);

function exitMessage(pod: Pod): string {
  const { name = '', state } = decisiveStatusOf(pod) ?? {};
  if (state?.terminated === undefined) return 'ended without an exit code';
  const outcome = runnerOutcomeOf(pod);
  if (outcome !== undefined) return describeOutcome(outcome, state.terminated.exitCode);
  const part = partNameOf(pod, name);
  return `${part === undefined ? '' : `${part} `}${describeExit(state.terminated)}`;
}

function describeOutcome({ result, problems }: Outcome, exitCode: number): string {
  if (result === 'Failed') return problems;
  return `exited with ${exitCode}${problems && `; ${problems}`}`;
}

function describeExit(exit: NonNullable<ContainerState['terminated']>): string {
  const { exitCode, reason = '', message } = exit;
  if (START_ERRORS.has(reason) && message !== undefined) return `could not be started: ${message}`;
  if (exitCode === 0) return 'exited with 0';
  const lastLine = message?.trim().split('\n').at(-1)?.trim().slice(0, MAX_LINE);
  return `exited with ${exitCode}${lastLine ? `, last output: \`${lastLine}\`` : ''}`;
}

/**
 * Maximum length of a program's last output line in a message. `status.recentFailures` contains
 * more output.
 */
const MAX_LINE = 200;
