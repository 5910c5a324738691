import type { TaskState } from '../../../../common/model/taskState.ts';
import type { MesosTaskState } from '../../../../common/schema/mesos/event.ts';

/**
 * Maps Mezzo's task states to Mesos's task states. Mesos has only one state for a task that has not
 * started, and only one for a task that is being killed.
 */
export const MESOS_STATES = {
  INIT: 'TASK_STAGING',
  THROTTLED: 'TASK_STAGING',
  PENDING: 'TASK_STAGING',
  ASSIGNED: 'TASK_STAGING',
  STARTING: 'TASK_STARTING',
  RUNNING: 'TASK_RUNNING',
  FINISHED: 'TASK_FINISHED',
  FAILED: 'TASK_FAILED',
  KILLED: 'TASK_KILLED',
  LOST: 'TASK_LOST',
  PREEMPTING: 'TASK_KILLING',
  RESTARTING: 'TASK_KILLING',
  DRAINING: 'TASK_KILLING',
  KILLING: 'TASK_KILLING',
  PARTITIONED: 'TASK_UNREACHABLE',
} as const satisfies Record<TaskState, MesosTaskState>;
