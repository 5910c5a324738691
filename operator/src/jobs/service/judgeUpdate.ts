import { explainUpdate } from '../../../../common/explain/updates.ts';
import type { UpdateCause } from '../../../../common/model/causes/updateCause.ts';
import { decodeIndexRanges, encodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isSameButConfig, revisionHashOf } from '../../../../common/model/templateHash.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { decisiveStatusOf, endedWith } from '../../tasks/program.ts';
import { ENDING } from '../../tasks/rules/podState.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { newestTasks } from '../shared/decideSlotPlan.ts';
import { isReturning, ownUpdate, watchMsOf } from './currentUpdate.ts';
import { troubleOf } from './lostImage.ts';
import { decideUpdateVerdict, isOverBudget } from './rules/updateVerdict.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';
import { attemptOf, deadlineMsOf, decideUnproven, isWorking, startedBy } from './updateAttempts.ts';
import { configChange } from './updateMessages.ts';

export interface Judgement {
  /** The new state of an update that has just failed; absent if the update continues. */
  readonly next?: Partial<UpdateStatus>;
  /** Instances that have failed, as ranges. */
  readonly failed: string;
  readonly unproven?: UpdateStatus['unproven'];
  readonly nextWakeMs?: number;
}

/**
 * Decides whether the update has had more failures than allowed, and if so, returns its new state.
 */
export function judgeUpdate(facts: ServiceJobFacts, own: UpdateStatus | undefined): Judgement {
  const failedBefore = own?.failed ?? '';
  // A new update has no tasks yet.
  if (own === undefined || own.state === 'FAILED') return { failed: failedBefore };
  const { update = {} } = facts.spec;
  const deadlineMs = deadlineMsOf(facts);
  const isBack = isReturning(facts);
  const tasks = startedBy(facts, own, newestTasks(facts.tasks).values());
  const unproven = decideUnproven(facts, own, tasks);
  const onProbation = decodeIndexRanges(unproven?.instances ?? '');
  const sinceMs = unproven && parseTime(unproven.since);
  const verdict = decideUpdateVerdict({
    attempts: tasks.map((task) =>
      attemptOf(facts, task, onProbation.has(task.instance) ? sinceMs : undefined),
    ),
    failedBefore: isBack ? new Set() : decodeIndexRanges(failedBefore),
    maxPerInstanceFailures: update.maxPerInstanceFailures ?? 0,
    ...failureBudget(facts),
    deadlineMs,
    nowMs: facts.nowMs,
  });
  const failed = isBack ? failedBefore : encodeIndexRanges(verdict.failed);
  const { nextWakeMs } = verdict;
  const goesOn = { failed, unproven, ...(nextWakeMs === undefined ? {} : { nextWakeMs }) };
  // During a rollback, failed instances are retried as long as some other instance works.
  if (!verdict.isOverBudget || (isBack && tasks.some(isWorking))) return goesOn;
  const culprit = tasks.findLast(
    (task) => verdict.failed.has(task.instance) && (!isWorking(task) || hasLapsed(facts, task)),
  );
  const cause = culprit === undefined ? 'too many instances failed' : causeOf(facts, culprit);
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
  detail: string,
): Partial<UpdateStatus> {
  const failedAt = own?.failedAt ?? isoTime(facts.nowMs);
  const good = facts.templates?.good;
  const isOfConfig =
    isSameButConfig(good?.hash, facts.templateHash) || isRestartForConfig(facts, own);
  const change = isOfConfig ? configChange(facts) : undefined;
  if (isReturning(facts)) {
    // A failed rollback has no further revision to return to.
    const ofUpdate: UpdateCause = { code: 'Failed', detail: own?.message ?? '' };
    const ofRollback: UpdateCause =
      change === undefined
        ? { code: 'RollbackFailed', detail }
        : { code: 'RollbackFailedWithConfig', change, detail };
    return { state: 'FAILED', failedAt, ...explainUpdate(ofUpdate, ofRollback) };
  }
  if (change !== undefined)
    return {
      state: 'FAILED',
      failedAt,
      ...explainUpdate({ code: 'FailedWithConfig', change, detail }),
    };
  const failure = { failedAt, ...explainUpdate({ code: 'Failed', detail }) };
  const canRollBack = good !== undefined && good.hash !== facts.templateHash;
  return canRollBack && facts.spec.update?.rollbackOnFailure !== false
    ? { state: 'ROLLING_BACK', backTo: good.hash, ...failure }
    : { state: 'FAILED', ...failure };
}

/** True if the update restarts the revision that runs because its config has changed. */
const isRestartForConfig = (
  { templateHash, status }: ServiceJobFacts,
  own?: UpdateStatus,
): boolean =>
  own !== undefined &&
  revisionHashOf(templateHash) !== templateHash &&
  status.config?.some(({ changedAt = '' }) => changedAt >= own.startedAt) === true;

const hasLapsed = (facts: ServiceJobFacts, task: TaskView): boolean =>
  facts.readinessOf(task).lapses > 0 || lastCrashOf(task.pod) !== undefined;

/** The cause stays in the status, so it describes a task that is ending as it will have ended. */
function causeOf(facts: ServiceJobFacts, culprit: TaskView): string {
  const exited = culprit.state.reason === ENDING ? decisiveStatusOf(culprit.pod) : undefined;
  const task = exited === undefined ? culprit : taskViewOf(endedWith(culprit.pod, exited));
  const trouble = troubleOf(facts, task);
  if (task.terminal || lastCrashOf(task.pod) !== undefined) return trouble;
  return hasLapsed(facts, task)
    ? `did not stay ready for ${watchMsOf(facts) / 1000} s: ${trouble}`
    : `not ready within ${deadlineMsOf(facts) / 1000} s: ${trouble}`;
}
