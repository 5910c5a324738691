import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isSameButConfig } from '../../../../common/model/templateHash.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { TASK_CONTAINER } from '../../tasks/containerFacts.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { diedUnhealthy, endedLikeUnhealthy } from '../../tasks/taskHealth.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isReturning, ownUpdate } from './currentUpdate.ts';
import { troubleOf } from './lostImage.ts';
import { type Attempt, decideUpdateVerdict, isOverBudget } from './rules/updateVerdict.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';
import { newestTasks } from './updateInstances.ts';
import { configChange } from './updateMessages.ts';

export interface Judgement {
  /** The new state of an update that has just failed; absent if the update continues. */
  readonly next?: Partial<UpdateStatus>;
  /** Instances that have failed, as ranges. */
  readonly failed: string;
  readonly nextWakeMs?: number;
}

const DEFAULT_DEADLINE_SECONDS = 600;
/**
 * Tolerated clock skew. An update's start time comes from the operator's clock, a Pod's creation
 * time from the API server's. If the operator's clock is ahead, the first new instances would seem
 * older than the update, and their failures would not count.
 */
const CLOCK_SKEW_MS = 60_000;

/**
 * Decides whether the update has had more failures than allowed, and if so, returns its new state.
 */
export function judgeUpdate(facts: ServiceJobFacts, own: UpdateStatus | undefined): Judgement {
  const failedBefore = own?.failed ?? '';
  // A new update has no tasks yet.
  if (own === undefined || own.state === 'FAILED') return { failed: failedBefore };
  const { update = {} } = facts.spec;
  const deadlineMs = (update.progressDeadlineSeconds ?? DEFAULT_DEADLINE_SECONDS) * 1000;
  const isBack = isReturning(facts);
  const sinceMs = isBack
    ? parseTime(own.failedAt ?? own.startedAt)
    : parseTime(own.startedAt) - CLOCK_SKEW_MS;
  const tasks = [...newestTasks(facts.tasks).values()].filter(
    (task) => task.templateHash === facts.templateHash && task.createdAtMs >= sinceMs,
  );
  const verdict = decideUpdateVerdict({
    attempts: tasks.map((task) => attemptOf(facts, task, deadlineMs)),
    failedBefore: isBack ? new Set() : decodeIndexRanges(failedBefore),
    maxPerInstanceFailures: update.maxPerInstanceFailures ?? 0,
    ...failureBudget(facts),
    deadlineMs,
    nowMs: facts.nowMs,
  });
  const failed = isBack ? failedBefore : encodeIndexRanges(verdict.failed);
  const { nextWakeMs } = verdict;
  const goesOn = { failed, ...(nextWakeMs === undefined ? {} : { nextWakeMs }) };
  // During a rollback, failed instances are retried as long as some other instance works.
  if (!verdict.isOverBudget || (isBack && tasks.some(isWorking))) return goesOn;
  const culprit = tasks.findLast(
    (task) =>
      verdict.failed.has(task.instance) &&
      (!isWorking(task) || lastCrashOf(task.pod) !== undefined),
  );
  const cause =
    culprit === undefined ? 'too many instances failed' : causeOf(facts, culprit, deadlineMs);
  return { failed, next: { failed, ...failedUpdate(facts, own, cause) } };
}

const failureBudget = ({ spec: { update, instances = 1 } }: ServiceJobFacts) => ({
  maxFailedInstances: update?.maxFailedInstances ?? 0,
  instances,
});

/**
 * Returns the failed instances that do not stop the update because they are within
 * `spec.update.maxFailedInstances`. Empty during an automatic rollback, which retries them.
 */
export function toleratedFailures(facts: ServiceJobFacts): ReadonlySet<number> {
  const own = ownUpdate(facts);
  const isOver = own === undefined || own.finishedAt !== undefined || own.state === 'FAILED';
  if (isOver || isReturning(facts)) return new Set();
  const failed = decodeIndexRanges(own.failed ?? '');
  return isOverBudget(failed, failureBudget(facts)) ? new Set() : failed;
}

/** The state of a failed update: rolling back if possible and allowed, else FAILED. */
export function failedUpdate(
  facts: ServiceJobFacts,
  own: UpdateStatus | undefined,
  cause: string,
): Partial<UpdateStatus> {
  const isBack = isReturning(facts);
  const failedAt = own?.failedAt ?? isoTime(facts.nowMs);
  const good = facts.templates?.good;
  const change = isSameButConfig(good?.hash, facts.templateHash) ? configChange(facts) : undefined;
  const why =
    change === undefined
      ? cause
      : `${change}; fix the config, because a rollback cannot restore it: ${cause}`;
  const message = (isBack ? `${own?.message}; the rollback failed too: ${cause}` : why).slice(
    0,
    1024,
  );
  // A failed rollback has no further revision to return to, and a config change cannot be rolled
  // back.
  const isOver =
    isBack || good === undefined || good.hash === facts.templateHash || change !== undefined;
  return isOver || facts.spec.update?.rollbackOnFailure === false
    ? { state: 'FAILED', failedAt, message }
    : { state: 'ROLLING_BACK', failedAt, backTo: good.hash, message };
}

const isWorking = (task: TaskView): boolean =>
  task.state.state === 'RUNNING' && task.readySinceMs !== undefined;

function attemptOf(facts: ServiceJobFacts, task: TaskView, deadlineMs: number): Attempt {
  const { instance, flaps, terminal, readySinceMs } = task;
  const isStarting = !terminal && !task.deleting && readySinceMs === undefined;
  const crash = task.deleting ? undefined : lastCrashOf(task.pod);
  return {
    instance,
    failures: flaps + (crash === undefined ? 0 : crash.count - 1),
    failed:
      crash === undefined
        ? hasFailedWatch(facts, task, deadlineMs)
        : crash.ranMs < watchMsOf(facts, crash.isUnhealthy, deadlineMs),
    ...(isStarting ? { unreadySinceMs: facts.readinessChangedAtMs(task) } : {}),
  };
}

/** True if the task exited on its own before it had been ready for long enough. */
function hasFailedWatch(facts: ServiceJobFacts, task: TaskView, deadlineMs: number): boolean {
  const { state } = task.state;
  if (state !== 'FAILED' && state !== 'FINISHED') return false;
  const ranMs = (task.terminalAtMs ?? 0) - (task.startedAtMs ?? task.terminalAtMs ?? 0);
  const isUnhealthy =
    diedUnhealthy(task.pod, TASK_CONTAINER) || endedLikeUnhealthy(task.pod, TASK_CONTAINER);
  return ranMs < watchMsOf(facts, isUnhealthy, deadlineMs);
}

/**
 * How long a task must work before it counts as successful. The time is longer if its health check
 * failed, because such a failure takes time to detect.
 */
function watchMsOf({ spec }: ServiceJobFacts, isUnhealthy: boolean, deadlineMs: number): number {
  const watchMs = (spec.update?.watchSeconds ?? 10) * 1000;
  return isUnhealthy ? Math.max(watchMs, deadlineMs) : watchMs;
}

const causeOf = (facts: ServiceJobFacts, task: TaskView, deadlineMs: number): string =>
  task.terminal || lastCrashOf(task.pod) !== undefined
    ? troubleOf(facts, task)
    : `not ready within ${deadlineMs / 1000} s: ${troubleOf(facts, task)}`;
