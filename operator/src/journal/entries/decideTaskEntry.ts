import { KILL_WORDS } from '../../../../common/explain/stops.ts';
import type { TaskState } from '../../../../common/model/taskState.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { isUnexplainedDeletion } from '../../tasks/endCause.ts';
import { exitOf, isWindingDown } from '../../tasks/program.ts';
import { recordedMessage } from '../../tasks/recordedMessage.ts';
import { INTENT_STATES, type PodTaskState, UNEXPLAINED } from '../../tasks/rules/podState.ts';
import { isReachable } from '../../tasks/rules/taskLifecycle.ts';
import { shownJobOf } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';

export interface TaskChange {
  /** Absent when the task is seen for the first time. */
  readonly previous?: TaskView;
  readonly task: TaskView;
  /**
   * True if the task's job was deleted. Unset if the job still exists, or if the task has no job.
   */
  readonly isJobGone?: boolean;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** Maximum length of a task's last output, in characters. */
export const MAX_OUTPUT_LENGTH = 4_096;

/**
 * Returns the journal entry for a task whose state changed; undefined if the state is the same.
 * Guarantees: the entry has the same id in every process that sees the same state.
 */
export function decideTaskEntry(change: TaskChange): JournalEntry | undefined {
  const { previous, task } = change;
  const from = previous?.state.state;
  const to = task.state.state;
  // The kubelet reports the end of the container a moment before the end of the Pod.
  if (to === 'STARTING' && isWindingDown(task.pod)) return undefined;
  // When an ended task's Pod is deleted, the timestamps may wrongly suggest that the task was
  // killed.
  const hasChanged = from === undefined || (from !== to && isReachable(from, to));
  return hasChanged ? entryOf(change, task.state) : undefined;
}

/** States in which a task is being stopped. */
const STOPPING_STATES: ReadonlySet<TaskState> = new Set(Object.values(INTENT_STATES));

/**
 * Returns the entry for a task whose Pod was removed; undefined if the task was already seen to
 * end.
 */
export function decideRemovalEntry(change: TaskChange): JournalEntry | undefined {
  const { terminal, state } = change.task;
  if (terminal) return undefined;
  const wasStopped = STOPPING_STATES.has(state.state);
  return entryOf(change, {
    state: wasStopped ? 'KILLED' : 'LOST',
    reason: wasStopped ? state.reason : 'PodRemoved',
    message: 'its Pod was removed before the operator saw how the task ended',
  });
}

function entryOf(change: TaskChange, { state, reason, message }: PodTaskState): JournalEntry {
  const { task, nowMs, scheduler } = change;
  const { uid = task.key, namespace = '', name } = task.pod.metadata;
  const { exitCode, message: output } = exitOf(task.pod) ?? {};
  const isGuest = task.pod.guest !== undefined;
  const startedAtMs = state === 'RUNNING' ? task.startedAtMs : undefined;
  return {
    id: ['task', uid, state, ...(startedAtMs === undefined ? [] : [startedAtMs])].join('/'),
    timestampMs: task.terminalAtMs ?? startedAtMs ?? nowMs,
    kind: 'task',
    namespace,
    subject: isGuest ? name : task.task,
    job: shownJobOf(task) ?? '',
    role: task.role,
    status: state,
    message: recordedMessage(task.pod, { state, reason, message }),
    scheduler,
    details: {
      pod: name,
      framework: task.framework,
      agent: task.agent,
      reason: reason === UNEXPLAINED ? whyDeleted(change) : reason,
      ...(task.jobKey === undefined || isGuest ? {} : { instance: task.instance }),
      ...(task.terminal && exitCode !== undefined ? { exitCode } : {}),
      ...(task.terminal && output !== undefined
        ? { lastLines: output.slice(-MAX_OUTPUT_LENGTH) }
        : {}),
    },
  };
}

/**
 * Returns why a task was stopped, for a Pod that has no recorded reason. Mezzo records its own
 * reason on a Pod before deleting the Pod. If another client deletes the Pod, the reason is
 * recorded afterwards, possibly after this entry is made.
 */
function whyDeleted({ task, isJobGone = false }: TaskChange): string {
  if (task.pod.guest !== undefined) return 'its Pod was deleted';
  if (task.jobKey === undefined || !isUnexplainedDeletion(task.pod)) return UNEXPLAINED;
  return isJobGone ? 'its job was deleted' : KILL_WORDS.DeletedByOthers();
}
