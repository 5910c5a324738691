import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { TASK_CONTAINER } from '../../tasks/containerFacts.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { wasReady } from '../../tasks/podTimes.ts';
import { isOfTemplate } from '../../tasks/rules/podFailure.ts';
import { diedUnhealthy, endedLikeUnhealthy } from '../../tasks/taskHealth.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { DEFAULT_BACKOFF } from '../shared/rules/flapping.ts';
import { isReturning, watchMsOf } from './currentUpdate.ts';
import { awaitsKubelet, hasExited } from './rules/readiness.ts';
import type { Attempt } from './rules/updateVerdict.ts';
import type { ServiceJobFacts, UpdateFacts, UpdateStatus } from './types.ts';

/**
 * Tolerated clock skew. An update's start time comes from the operator's clock, a Pod's creation
 * time from the API server's. If the operator's clock is ahead, the first new instances would seem
 * older than the update, and their failures would not count.
 */
const CLOCK_SKEW_MS = 60_000;

export const deadlineMsOf = ({ spec }: UpdateFacts): number =>
  (spec.update?.progressDeadlineSeconds ?? 600) * 1000;

export const isWorking = (task: TaskView): boolean =>
  task.state.state === 'RUNNING' && task.readySinceMs !== undefined;

/** Selects the tasks by which an update is judged: those that it started. */
export function startedBy(
  facts: ServiceJobFacts,
  { startedAt, failedAt = startedAt, earlierTasksUntil }: UpdateStatus,
  tasks: Iterable<TaskView>,
): readonly TaskView[] {
  const afterMs = earlierTasksUntil === undefined ? 0 : parseTime(earlierTasksUntil) + 1;
  const sinceMs = isReturning(facts)
    ? parseTime(failedAt)
    : Math.max(parseTime(startedAt) - CLOCK_SKEW_MS, afterMs);
  return [...tasks].filter(
    (task) => task.templateHash === facts.templateHash && task.createdAtMs >= sinceMs,
  );
}

/**
 * Returns the instances that have been on probation the longest. Their deadline is stored, so that
 * neither a new Pod nor a new leader renews it. Instances that started later follow once these are
 * done, which keeps the status small.
 */
export function decideUnproven(
  facts: ServiceJobFacts,
  { unproven, startedAt, failed = '' }: UpdateStatus,
  tasks: readonly TaskView[],
): UpdateStatus['unproven'] {
  const judged = decodeIndexRanges(isReturning(facts) ? '' : failed);
  const watched = tasks.filter((task) => isOnProbation(facts, task) && !judged.has(task.instance));
  const onProbation = watched.map(({ instance }) => instance);
  const before = decodeIndexRanges(unproven?.instances ?? '');
  const left = onProbation.filter((instance) => before.has(instance));
  if (unproven !== undefined && left.length > 0)
    return { instances: encodeIndexRanges(left), since: unproven.since };
  if (onProbation.length === 0) return undefined;
  // The status may be written much later than the tasks were seen.
  const seenMs = watched.reduce((ms, task) => Math.max(ms, facts.readinessOf(task).sinceMs), 0);
  const sinceMs = Math.max(inheritedStartMs(facts, tasks) ?? seenMs, parseTime(startedAt));
  return {
    instances: encodeIndexRanges(onProbation),
    since: isoTime(Math.min(sinceMs, facts.nowMs)),
  };
}

/**
 * Returns when the newest task was created, if it is not ready and the leader has just changed. The
 * former leader may have ended before it stored that task's deadline.
 */
function inheritedStartMs(facts: ServiceJobFacts, tasks: readonly TaskView[]): number | undefined {
  if (facts.nowMs > (facts.previousLeaderWritesUntilMs ?? 0)) return undefined;
  const [newest] = tasks.toSorted((left, right) => right.createdAtMs - left.createdAtMs);
  const isStarting = newest && newest.readySinceMs === undefined && !wasReady(newest.pod);
  return isStarting ? newest.createdAtMs : undefined;
}

/** A task that was stopped or lost is off probation, because its successor may wait long for room. */
const isOnProbation = (facts: ServiceJobFacts, task: TaskView): boolean =>
  !task.deleting &&
  (task.terminal
    ? hasExited(task) || isOfTemplate(task.pod.status?.reason)
    : !awaitsKubelet(task) && !facts.readinessOf(task).hasPassed);

/**
 * Describes a task for `decideUpdateVerdict`. `onProbationSinceMs` is set if its instance is among the
 * unproven ones.
 */
export function attemptOf(
  facts: ServiceJobFacts,
  task: TaskView,
  onProbationSinceMs: number | undefined,
): Attempt {
  const { sinceMs, lapses } = facts.readinessOf(task);
  const exit = lastExitOf(task);
  const failures = task.flaps + Math.max(exit?.count ?? 0, lapses, 1) - 1;
  const hasExitedEarly = exit !== undefined && exit.ranMs < shortestRunMs(facts, exit, failures);
  const isStarting = !task.terminal && !task.deleting && !awaitsKubelet(task);
  const unreadySinceMs = isStarting
    ? Math.min(onProbationSinceMs ?? sinceMs, sinceMs)
    : onProbationSinceMs;
  return {
    instance: task.instance,
    failures,
    failed: lapses > 0 || hasExitedEarly || isOfTemplate(task.pod.status?.reason),
    ...(unreadySinceMs === undefined || task.readySinceMs !== undefined ? {} : { unreadySinceMs }),
  };
}

interface Exit {
  readonly count: number;
  readonly ranMs: number;
  readonly isUnhealthy: boolean;
}

/** The last time that a task's program ended on its own, whether or not its Pod ended too. */
function lastExitOf(task: TaskView): Exit | undefined {
  const { pod, startedAtMs, terminalAtMs = 0 } = task;
  if (!hasExited(task)) return task.deleting ? undefined : lastCrashOf(pod);
  return {
    count: 1,
    ranMs: terminalAtMs - (startedAtMs ?? terminalAtMs),
    isUnhealthy: diedUnhealthy(pod, TASK_CONTAINER) || endedLikeUnhealthy(pod, TASK_CONTAINER),
  };
}

/**
 * How long a run must last for its end not to count as a failure. The time is longer if a health
 * check ended it, because that takes time to detect, and if the instance has failed before.
 */
const shortestRunMs = (facts: ServiceJobFacts, { isUnhealthy }: Exit, failures: number): number =>
  Math.max(
    watchMsOf(facts),
    isUnhealthy ? deadlineMsOf(facts) : 0,
    failures > 0 ? DEFAULT_BACKOFF.shortRunMs : 0,
  );
