import type {
  MesosReason,
  MesosStatusSource,
  MesosTaskState,
} from '../../../../../common/schema/mesos/event.ts';
import type { EndCause } from '../../../tasks/endCause.ts';

export interface EndingRule {
  /** The state as it is sent to partition-aware frameworks. */
  readonly state: MesosTaskState;
  readonly source: MesosStatusSource;
  readonly reason?: MesosReason;
  /** The resource whose limit was exceeded. */
  readonly limitation?: 'mem' | 'disk';
  readonly healthy?: false;
}

const LAUNCH_FAILED = {
  state: 'TASK_FAILED',
  source: 'SOURCE_AGENT',
  reason: 'REASON_CONTAINER_LAUNCH_FAILED',
} as const;
const PREEMPTED = {
  state: 'TASK_GONE',
  source: 'SOURCE_MASTER',
  reason: 'REASON_CONTAINER_PREEMPTED',
} as const;

/**
 * The status sent for each cause. Frameworks that are not partition-aware get TASK_LOST in place of
 * the more specific states.
 * Source: Mesos `docs/task-state-reasons.md`; `src/launcher/executor.cpp` for statuses from the
 * executor.
 */
export const ENDINGS = {
  finished: { state: 'TASK_FINISHED', source: 'SOURCE_EXECUTOR' },
  failed: { state: 'TASK_FAILED', source: 'SOURCE_EXECUTOR' },
  outOfMemory: {
    state: 'TASK_FAILED',
    source: 'SOURCE_AGENT',
    reason: 'REASON_CONTAINER_LIMITATION_MEMORY',
    limitation: 'mem',
  },
  outOfDisk: {
    state: 'TASK_FAILED',
    source: 'SOURCE_AGENT',
    reason: 'REASON_CONTAINER_LIMITATION_DISK',
    limitation: 'disk',
  },
  launchFailed: LAUNCH_FAILED,
  unstartable: LAUNCH_FAILED,
  vanishedDuringLaunch: LAUNCH_FAILED,
  vanished: {
    state: 'TASK_FAILED',
    source: 'SOURCE_AGENT',
    reason: 'REASON_EXECUTOR_TERMINATED',
  },
  completionTimeReached: {
    state: 'TASK_FAILED',
    source: 'SOURCE_EXECUTOR',
    reason: 'REASON_MAX_COMPLETION_TIME_REACHED',
  },
  killed: { state: 'TASK_KILLED', source: 'SOURCE_EXECUTOR' },
  killedDuringLaunch: {
    state: 'TASK_KILLED',
    source: 'SOURCE_AGENT',
    reason: 'REASON_TASK_KILLED_DURING_LAUNCH',
  },
  unhealthy: { state: 'TASK_KILLED', source: 'SOURCE_EXECUTOR', healthy: false },
  preempted: PREEMPTED,
  preemptedByAgent: PREEMPTED,
  evicted: { state: 'TASK_GONE', source: 'SOURCE_AGENT', reason: 'REASON_CONTAINER_PREEMPTED' },
  drained: { state: 'TASK_KILLED', source: 'SOURCE_MASTER', reason: 'REASON_AGENT_DRAINING' },
  refused: {
    state: 'TASK_DROPPED',
    source: 'SOURCE_AGENT',
    reason: 'REASON_RESOURCES_UNKNOWN',
  },
  agentShutDown: { state: 'TASK_GONE', source: 'SOURCE_AGENT', reason: 'REASON_AGENT_REMOVED' },
  agentRemoved: { state: 'TASK_GONE', source: 'SOURCE_MASTER', reason: 'REASON_AGENT_REMOVED' },
  evictedByTaint: { state: 'TASK_GONE', source: 'SOURCE_MASTER', reason: 'REASON_AGENT_REMOVED' },
  removed: { state: 'TASK_GONE', source: 'SOURCE_AGENT', reason: 'REASON_AGENT_REMOVED' },
  unreachable: {
    state: 'TASK_UNREACHABLE',
    source: 'SOURCE_AGENT',
    reason: 'REASON_AGENT_REMOVED',
  },
} as const satisfies Record<EndCause, EndingRule>;

/**
 * Returns the state to send to a framework. Without PARTITION_AWARE, all specific states of a lost
 * task become TASK_LOST.
 */
export function stateFor(state: MesosTaskState, partitionAware: boolean): MesosTaskState {
  return partitionAware || !SPECIFIC_LOST_STATES.has(state) ? state : 'TASK_LOST';
}

const SPECIFIC_LOST_STATES: ReadonlySet<MesosTaskState> = new Set([
  'TASK_DROPPED',
  'TASK_UNREACHABLE',
  'TASK_GONE',
  'TASK_GONE_BY_OPERATOR',
  'TASK_UNKNOWN',
]);
