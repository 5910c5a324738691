import {
  type Dependency,
  isCleanUp,
  isPassedOver,
  mainCondition,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import { requestedRepair } from '../../../../../common/model/dependencies/repair.ts';
import {
  cronInRunName,
  cronOfRun,
  roundOf,
  runNameIn,
} from '../../../../../common/model/dependencies/round.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { adhocParent, attemptOf, hasWaitedTooLong, isOver, OPEN, recordOf } from './attempts.ts';
import { recordedSteps } from './earlierSteps.ts';
import type { Neighbours } from './neighbours.ts';

/**
 * A clean-up is a job with `until: Ended`. Its steps are the parents of these entries, and the jobs
 * before them. A clean-up follows each attempt of a step, and never runs beside one.
 */

/**
 * Returns the parents whose retries the job follows, or passes on because it has not run. For a run
 * these are only the parents of its own round.
 */
export const stepsOf = (job: AdhocJobObject, jobs: Neighbours): readonly AdhocJobObject[] =>
  (job.spec.after ?? [])
    .filter(({ until }) => until === 'Ended' || isPassedOver(job))
    .filter(
      ({ job: name }) =>
        cronOfRun(job) === undefined || name === runNameIn(roundOf(job), cronInRunName(name)),
    )
    .flatMap((entry) => adhocParent(entry, jobs) ?? []);

/** Returns the clean-ups that have been unblocked after this step. */
export const cleanUpsOf = (step: AdhocJobObject, jobs: Neighbours): readonly AdhocJobObject[] =>
  adhocChildren(step, jobs).filter(
    (child) =>
      isUnblocked(child) &&
      stepsOf(child, jobs).some(({ metadata }) => metadata.name === step.metadata.name),
  );

const isUnblocked = (job: AdhocJobObject): boolean =>
  job.status?.after?.state === 'Met' && !isPassedOver(job);

/** Returns the unblocked clean-ups that have recorded this step, however far they are from it. */
export const laterCleanUps = (step: AdhocJobObject, jobs: Neighbours): readonly AdhocJobObject[] =>
  [...adhocChildren(step, jobs), ...jobs.laterSteps(step.metadata.name)].filter(
    (job) => isUnblocked(job) && recordedSteps(job, jobs).includes(step.metadata.name),
  );

/** Returns the AdhocJobs that name this job in `spec.after`. */
export const adhocChildren = (job: AdhocJobObject, jobs: Neighbours): readonly AdhocJobObject[] =>
  jobs
    .childrenOf(job.metadata.name)
    .flatMap(({ kind, metadata }) => (kind === 'AdhocJob' ? (jobs.run(metadata.name) ?? []) : []));

/** True if the step has begun another attempt since the clean-up was unblocked. */
export function hasNewAttempt(
  cleanUp: AdhocJobObject,
  step: AdhocJobObject,
  jobs: Neighbours,
): boolean {
  const { state, attempt } = recordOf(cleanUp, step.metadata.name) ?? {};
  if (state !== 'Succeeded' && state !== 'Failed') return false;
  const { result, placedAt, retry } = step.status ?? {};
  if (result === undefined) return placedAt !== undefined || retry !== undefined;
  // An earlier release recorded no attempt.
  return attempt !== undefined && attempt !== attemptOf(step, jobs);
}

/** True for a clean-up that has been unblocked, and has to follow another attempt. */
export function isOutdated(job: AdhocJobObject, jobs: Neighbours): boolean {
  const { state, runsAgain } = job.status?.after ?? {};
  if (state !== 'Met' || !isCleanUp(job)) return false;
  if (isPassedOver(job)) return false;
  return (
    runsAgain === true ||
    stepsOf(job, jobs).some((step) => hasNewAttempt(job, step, jobs)) ||
    recordedSteps(job, jobs).some((name) => isInAttempt(jobs.run(name) ?? {}))
  );
}

/** A missing result is not enough: a job from a backup has none until its status is restored. */
const isInAttempt = (step: Pick<AdhocJobObject, 'status'>): boolean =>
  step.status?.result === undefined &&
  ((step.status?.placedAt ?? step.status?.retry) !== undefined ||
    mainCondition(step)?.reason === 'InstancesPending');

/** Returns the name of a clean-up that has to end before the job may be repaired. */
export function runningCleanUp(job: AdhocJobObject, jobs: Neighbours): string | undefined {
  const steps = new Set([job]);
  for (const step of steps) {
    const running = [...cleanUpsOf(step, jobs), ...laterCleanUps(step, jobs)].find(
      (cleanUp) => !isOver(cleanUp, jobs),
    );
    if (running !== undefined) return running.metadata.name;
    for (const child of adhocChildren(step, jobs).filter(isPassedOver)) steps.add(child);
  }
  return undefined;
}

/** True until this step, which may have been deleted, has ended. */
export function isUnderWay(name: string, jobs: Neighbours): boolean {
  const step = jobs.run(name);
  if (step === undefined) return jobs.hasLiveTasks(name);
  return !isOver(step, jobs) || unfinishedWork(step, jobs) !== undefined;
}

/** Returns the name of a job for which a child has to wait although this step is over. */
export function unfinishedWork(ended: AdhocJobObject, jobs: Neighbours): string | undefined {
  const steps = new Set([ended]);
  for (const step of steps) {
    if (requestedRepair(step) !== undefined || isOutdated(step, jobs)) return step.metadata.name;
    for (const entry of isPassedOver(step) ? (step.spec.after ?? []) : []) {
      if (isUnfinished(step, entry, jobs)) return entry.job;
      const parent = adhocParent(entry, jobs);
      if (parent !== undefined) steps.add(parent);
    }
  }
  return undefined;
}

/** True until the skipped job has recorded the end of this parent, or has given up on it. */
function isUnfinished(skipped: AdhocJobObject, entry: Dependency, jobs: Neighbours): boolean {
  const { state, attempt, before } = recordOf(skipped, entry.job) ?? {};
  if (entry.until === 'Ready' || state === 'TimedOut') return false;
  const parent = adhocParent(entry, jobs);
  if (parent === undefined)
    return attempt === OPEN || (state === 'Waiting' && before !== undefined);
  if (isOver(parent, jobs))
    return state !== parent.status?.result || attempt !== attemptOf(parent, jobs);
  const { result, retry } = parent.status ?? {};
  return !hasWaitedTooLong(skipped) || (result ?? retry) !== undefined;
}
