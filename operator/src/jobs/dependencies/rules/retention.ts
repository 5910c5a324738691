import {
  isPassedOver,
  isSkipped,
  isStoppingTasks,
} from '../../../../../common/model/dependencies/linkedJob.ts';
import { requestedRepair } from '../../../../../common/model/dependencies/repair.ts';
import { cronOfRun, roundOf, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { equalJson } from '../../../../../common/model/hash.ts';
import { MAX_FOLLOWERS } from '../../../../../common/schema/crd/dependencies.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { isInEndedCycle, isParentRun, OPEN, recordOf } from './attempts.ts';
import { cleanUpsOf, hasNewAttempt, isOutdated, stepsOf } from './cleanUp.ts';
import { describeCycle, recordsParents } from './cycle.ts';
import { recordedSteps } from './earlierSteps.ts';
import { MAX_WAITING_ROUNDS } from './follower.ts';
import { newestRun } from './lastRun.ts';
import type { Neighbours } from './neighbours.ts';
import { owedRun } from './owedRuns.ts';
import { recordedState, viewParent } from './parentView.ts';
import { isFollowedBy, isOpenRound } from './rounds.ts';

/** The reasons to keep an ended job beyond its history limit or time to live. */
const KEEPS: readonly ((job: AdhocJobObject, jobs: Neighbours) => boolean)[] = [
  isBeingRepaired,
  isUnreadByChild,
  awaitsFollower,
  isUnknownToParent,
  mayFollowRepair,
  mayCleanUpAgain,
  isUnreadByCleanUp,
  isUnknownToCron,
];

/** True if deleting this ended job now would lose a run, or cause a second one. */
export const isStillNeeded = (job: AdhocJobObject, jobs: Neighbours): boolean =>
  KEEPS.some((keeps) => keeps(job, jobs));

/** Returns the next `status.followedBy` of a run. */
export function followedBy(run: AdhocJobObject, jobs: Neighbours): string[] {
  const created = jobs
    .followersOf(cronOfRun(run) ?? '')
    .map(({ metadata }) => metadata.name)
    .filter((name) => jobs.run(runNameIn(roundOf(run), name)) !== undefined);
  return [...new Set([...(run.status?.followedBy ?? []), ...created])].slice(0, MAX_FOLLOWERS);
}

/** Returns the existing runs that the parents of a run's CronJob have in the same round. */
export const parentRuns = (
  run: AdhocJobObject,
  jobs: Pick<Neighbours, 'cron' | 'run'>,
): readonly AdhocJobObject[] =>
  (jobs.cron(cronOfRun(run) ?? '')?.spec.after ?? []).flatMap(
    ({ job }) => jobs.run(runNameIn(roundOf(run), job)) ?? [],
  );

/** Reads the job again, because a request may have arrived since the reconcile began. */
function isBeingRepaired(job: AdhocJobObject, jobs: Neighbours): boolean {
  const current = jobs.run(job.metadata.name) ?? job;
  return requestedRepair(current) !== undefined || current.status?.result !== job.status?.result;
}

function isUnreadByChild(job: AdhocJobObject, jobs: Neighbours): boolean {
  return [job.metadata.name, cronOfRun(job) ?? ''].some((name) =>
    jobs
      .childrenOf(name)
      .filter(recordsParents)
      .some((child) => {
        const entry = child.spec.after?.find((candidate) => candidate.job === name);
        const recorded = recordedState(child, name);
        if (entry === undefined || (recorded === 'TimedOut' && isPassedOver(child))) return false;
        const { state, attempt } = viewParent(child, entry, jobs);
        if (state === 'Waiting') return isStoppingTasks(job) || attempt === OPEN;
        return state !== recorded || attempt !== recordOf(child, name)?.attempt;
      }),
  );
}

function awaitsFollower(run: AdhocJobObject, jobs: Neighbours): boolean {
  return jobs
    .followersOf(cronOfRun(run) ?? '')
    .some(
      (follower) =>
        isOpenRound(follower, roundOf(run), jobs) &&
        describeCycle(follower, jobs.find) === undefined,
    );
}

function isUnknownToParent(run: AdhocJobObject, jobs: Neighbours): boolean {
  return parentRuns(run, jobs).some((parent) => !isFollowedBy(parent, cronOfRun(run) ?? ''));
}

/** Keeps a skipped job while a failed parent exists, because it follows the repair of that parent. */
function mayFollowRepair(job: AdhocJobObject, jobs: Neighbours): boolean {
  if (!isSkipped(job)) return false;
  const failed = (job.spec.after ?? []).filter(
    ({ job: name }) => recordedState(job, name) === 'Failed' && jobs.run(name) !== undefined,
  );
  if (cronOfRun(job) === undefined)
    return (
      failed.some(({ until }) => until !== 'Ended') && describeCycle(job, jobs.find) === undefined
    );
  // A failed job outside the round may have skipped any number of runs.
  return failed.some(
    ({ job: name }) =>
      parentRuns(job, jobs).some(({ metadata }) => metadata.name === name) ||
      (isParentRun(job, name, jobs) && countNewerRuns(job, jobs) < MAX_WAITING_ROUNDS.manual),
  );
}

function countNewerRuns(run: AdhocJobObject, jobs: Neighbours): number {
  const { creationTimestamp: createdAt = '' } = run.metadata;
  return jobs
    .runsOf(cronOfRun(run) ?? '')
    .filter(({ metadata }) => (metadata.creationTimestamp ?? '') > createdAt).length;
}

/** Keeps a clean-up, and the jobs that connect it with a step that may run again. */
function mayCleanUpAgain(job: AdhocJobObject, jobs: Neighbours): boolean {
  if (
    isPassedOver(job) &&
    (jobs.childrenOf(job.metadata.name).length === 0 || isInEndedCycle(job, jobs))
  )
    return false;
  const earlier = recordedSteps(job, jobs).flatMap((name) => jobs.run(name) ?? []);
  return (
    isOutdated(job, jobs) ||
    [...stepsOf(job, jobs), ...earlier].some((step) => mayRunAgain(step, jobs))
  );
}

/** A step that has succeeded runs again only as the clean-up of another step. */
function mayRunAgain(first: AdhocJobObject, jobs: Neighbours): boolean {
  const steps = new Set([first]);
  for (const step of steps) {
    if (step.status?.result !== 'Succeeded' || isOutdated(step, jobs)) return true;
    for (const earlier of stepsOf(step, jobs)) steps.add(earlier);
  }
  return false;
}

function isUnreadByCleanUp(job: AdhocJobObject, jobs: Neighbours): boolean {
  return cleanUpsOf(job, jobs).some((cleanUp) => hasNewAttempt(cleanUp, job, jobs));
}

/** True until the status of the run's CronJob no longer owes it, and has its result for followers. */
function isUnknownToCron(run: AdhocJobObject, jobs: Neighbours): boolean {
  const cron = jobs.cron(cronOfRun(run) ?? '');
  if (
    cron === undefined ||
    !run.metadata.ownerReferences?.some(({ uid }) => uid === cron.metadata.uid)
  )
    return false;
  if (owedRun(cron, run.metadata.name) !== undefined) return true;
  const recorded = cron.status?.lastRun;
  return (
    jobs.followersOf(cron.metadata.name).length > 0 &&
    !equalJson(newestRun([run], recorded), recorded)
  );
}
