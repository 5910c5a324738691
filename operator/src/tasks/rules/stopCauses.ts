import type { StopCause } from '../../../../common/model/causes/stopCause.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import type { Intent } from './podState.ts';

/** What can keep a guest from being evicted: its tier, harm to its Job, or a PodDisruptionBudget. */
type Safeguard = 'tier' | 'job' | 'budget';

export interface StopRule {
  /** Says whether one of Mezzo's own Pods is evicted or deleted, and in which state it then is. */
  readonly intent: Intent;
  /** Default: all. */
  readonly heeds?: readonly Safeguard[];
  readonly event: Reason;
  readonly type: 'Normal' | 'Warning';
  /**
   * `before` records the event as soon as a dry run has passed, because the reply to the eviction
   * may be lost. `after` waits for the reply.
   */
  readonly timing: 'before' | 'after';
  /** With `job`, the event goes to the task's ServiceJob or AdhocJob, if it has one. */
  readonly regarding: 'job' | 'pod';
}

const BY_JOB = { event: 'TaskKilled', type: 'Normal', timing: 'after', regarding: 'job' } as const;
const FOR_OTHERS = { intent: 'preempt', type: 'Warning', timing: 'before' } as const;
const PASSED_LIMIT = {
  intent: 'restart',
  event: 'OverLimit',
  type: 'Warning',
  timing: 'after',
  regarding: 'pod',
} as const;

/** How Mezzo stops a running Pod for each cause, and which event it records. */
export const STOP_CAUSES: Readonly<Record<StopCause, StopRule>> = {
  kill: { ...BY_JOB, intent: 'kill' },
  restart: { ...BY_JOB, intent: 'restart' },
  /** The rest of a job's gang follows a preempted member. */
  gangStop: { ...BY_JOB, intent: 'preempt' },
  drain: { ...BY_JOB, intent: 'drain' },
  /** If the event is lost with the leader, the next one records it. */
  preemption: { ...FOR_OTHERS, event: 'TaskPreempted', timing: 'after', regarding: 'job' },
  revocation: { ...FOR_OTHERS, event: 'TaskRevoked', regarding: 'job' },
  move: { intent: 'drain', event: 'TaskMoved', type: 'Normal', timing: 'before', regarding: 'job' },
  rollout: { ...FOR_OTHERS, event: 'Replaced', type: 'Normal', regarding: 'pod' },
  /** The Pod has never run, so its tier does not protect it. */
  pinned: {
    ...FOR_OTHERS,
    event: 'Replaced',
    type: 'Normal',
    regarding: 'pod',
    heeds: ['job', 'budget'],
  },
  incompleteGang: { ...FOR_OTHERS, event: 'GangIncomplete', regarding: 'pod' },
  /** A protected Pod or a DaemonSet of the same role needs the quota. */
  quotaNeeded: { ...FOR_OTHERS, event: 'OverLimit', regarding: 'pod' },
  taskOverLimit: PASSED_LIMIT,
  /** A team's own budget must not keep it above a limit. */
  guestOverLimit: { ...PASSED_LIMIT, heeds: [] },
  /** The Pod passed a limit only because Mezzo was down. */
  outageExcess: { ...PASSED_LIMIT, heeds: ['job', 'budget'] },
  /** The Pod's author asked for this, so its tier does not protect it. */
  runLimit: { ...PASSED_LIMIT, event: 'RanTooLong', heeds: ['budget'] },
};

export const heeds = (cause: StopCause, safeguard: Safeguard): boolean =>
  STOP_CAUSES[cause].heeds?.includes(safeguard) ?? true;
