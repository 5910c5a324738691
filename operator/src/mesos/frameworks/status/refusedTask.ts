import type { TaskId } from '../../../../../common/model/ids.ts';
import type { MesosReason, MesosTaskState } from '../../../../../common/schema/mesos/event.ts';
import type { RefusedLaunch } from '../../../offers/types.ts';
import type { LaunchFailure } from '../../../tasks/launchFailure.ts';
import { limitRangeFault } from '../../../tasks/podRefusal.ts';

/** A task that will not run, with the status to send to its framework. */
export interface RefusedTask {
  readonly task: string;
  /** The state as it is sent to partition-aware frameworks. */
  readonly state: MesosTaskState;
  readonly reason: MesosReason;
  readonly message: string;
}

/** A task whose description is invalid. */
export const invalidTask = (task: string, message: string): RefusedTask => ({
  task,
  state: 'TASK_ERROR',
  reason: 'REASON_TASK_INVALID',
  message,
});

/** A task that was launched with invalid offers. Source: Mesos `Master::accept`. */
export const droppedForOffers = (task: string, message: string): RefusedTask => ({
  task,
  state: 'TASK_DROPPED',
  reason: 'REASON_INVALID_OFFERS',
  message: `Task launched with invalid offers: ${message}`,
});

export function refusedByCycle(verdict: RefusedLaunch, isGroup: boolean): RefusedTask {
  const { task, message, reason } = verdict;
  switch (reason) {
    case 'NotEnoughOffered':
      return withGroupReason(invalidTask(task, message), isGroup);
    case 'QuotaExceeded':
      return { task, state: 'TASK_DROPPED', reason: 'REASON_INVALID_OFFERS', message };
    // The same status as for a refusal by the kubelet.
    case 'AgentFull':
      return { task, state: 'TASK_DROPPED', reason: 'REASON_RESOURCES_UNKNOWN', message };
  }
}

/** Maps each reason for which the API server refuses a Pod to a task status. */
const FAILURES = {
  Forbidden: { state: 'TASK_ERROR', reason: 'REASON_TASK_UNAUTHORIZED' },
  Invalid: { state: 'TASK_ERROR', reason: 'REASON_TASK_INVALID' },
  AlreadyExists: { state: 'TASK_ERROR', reason: 'REASON_TASK_INVALID' },
  QuotaExceeded: { state: 'TASK_DROPPED', reason: 'REASON_RESOURCES_UNKNOWN' },
  AgentUnfit: { state: 'TASK_DROPPED', reason: 'REASON_RESOURCES_UNKNOWN' },
  AgentLost: { state: 'TASK_DROPPED', reason: 'REASON_AGENT_REMOVED' },
  Unavailable: { state: 'TASK_DROPPED', reason: 'REASON_MASTER_DISCONNECTED' },
} as const satisfies Record<
  LaunchFailure['reason'],
  { readonly state: MesosTaskState; readonly reason: MesosReason }
>;

/** Replacement Mesos reasons for tasks that belong to a group. */
const GROUP_REASONS: { readonly [reason: string]: MesosReason } = {
  REASON_TASK_UNAUTHORIZED: 'REASON_TASK_GROUP_UNAUTHORIZED',
  REASON_TASK_INVALID: 'REASON_TASK_GROUP_INVALID',
};

export function failedLaunch(task: TaskId, failure: LaunchFailure, isGroup: boolean): RefusedTask {
  const { reason, message } = failure;
  // The API server also reports a LimitRange violation as Forbidden, although no permission is
  // missing.
  const fault = limitRangeFault(message);
  const refused =
    fault === undefined ? { task, ...FAILURES[reason], message } : invalidTask(task, fault);
  return withGroupReason(refused, isGroup);
}

const withGroupReason = (refused: RefusedTask, isGroup: boolean): RefusedTask =>
  isGroup ? { ...refused, reason: GROUP_REASONS[refused.reason] ?? refused.reason } : refused;
