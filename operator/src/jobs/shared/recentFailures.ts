import type { Reason } from '../../../../common/model/reason.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { exitOf, runnerOutcomeOf } from '../../tasks/program.ts';
import { recordedMessage } from '../../tasks/recordedMessage.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { JobFacts } from './types.ts';

type RecentFailures = NonNullable<NonNullable<ServiceJobObject['status']>['recentFailures']>;

const MAX_FAILURES = 5;
const MAX_TEXT_LENGTH = 1024;

/**
 * Computes `status.recentFailures` from the recorded failures and any newer failures. The field
 * must be written before the Pods are deleted.
 */
export function recentFailures({
  status,
  tasks,
}: Pick<
  JobFacts<unknown, { readonly recentFailures?: RecentFailures | undefined }>,
  'status' | 'tasks'
>): RecentFailures | undefined {
  const before = status.recentFailures ?? [];
  const known = new Map(before.map((failure) => [failure.pod, failure]));
  const added = tasks
    .flatMap((task) => failureOf(task))
    .filter(({ pod, at }) => (known.get(pod)?.at ?? '') < at);
  if (added.length === 0) return status.recentFailures;
  const renewed = new Set(added.map((failure) => failure.pod));
  const others = before.filter((failure) => !renewed.has(failure.pod));
  return [...added, ...others].toSorted(lastFirst).slice(0, MAX_FAILURES);
}

/** A total order, so that failures at the same time always give the same list. */
function lastFirst(left: RecentFailures[number], right: RecentFailures[number]): number {
  if (left.at !== right.at) return left.at < right.at ? 1 : -1;
  return left.pod < right.pod ? -1 : 1;
}

/** The failure of a task, or its last crash if its containers are restarted in place. */
function failureOf(task: TaskView): RecentFailures {
  const crash = lastCrashOf(task.pod);
  const failure = crash ?? taskFailureOf(task) ?? processFailureOf(task);
  if (failure === undefined) return [];
  const { reason, message } = failure;
  const lastWords = (crash?.output ?? lastOutputOf(task)).slice(-MAX_TEXT_LENGTH);
  return [
    {
      pod: task.pod.metadata.name,
      agent: task.agent,
      at: isoTime(crash?.atMs ?? task.terminalAtMs ?? task.createdAtMs),
      reason,
      message: message.slice(0, MAX_TEXT_LENGTH),
      ...(lastWords === '' ? {} : { lastWords }),
    },
  ];
}

const taskFailureOf = ({ pod, state }: TaskView) =>
  state.state === 'FAILED' ? { ...state, message: recordedMessage(pod, state) } : undefined;

/** Describes the processes that failed in a task that did not fail itself. */
function processFailureOf({ pod, terminal }: TaskView) {
  const message = terminal ? runnerOutcomeOf(pod)?.problems : undefined;
  return message ? { reason: 'ProcessFailed' satisfies Reason, message } : undefined;
}

/** Returns the last output of the task's program, as stored by the kubelet. */
const lastOutputOf = ({ pod }: TaskView): string => (exitOf(pod)?.message ?? '').trim();
