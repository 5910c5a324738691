import { isSkipped, isStoppingTasks } from '../../../../../common/model/dependencies/linkedJob.ts';
import { requestedRepair } from '../../../../../common/model/dependencies/repair.ts';
import { cronOfRun, roundOf, runNameIn } from '../../../../../common/model/dependencies/round.ts';
import { MAX_FOLLOWERS } from '../../../../../common/schema/crd/dependencies.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { describeCycle, isGated } from './cycle.ts';
import type { Neighbours } from './neighbours.ts';
import { recordedState, viewParent } from './parentView.ts';
import { isFollowedBy, openRound } from './rounds.ts';

/** The reasons to keep an ended job beyond its history limit or time to live. */
const KEEPS: readonly ((job: AdhocJobObject, jobs: Neighbours) => boolean)[] = [
  isBeingRepaired,
  isUnreadByChild,
  awaitsFollower,
  isUnknownToParent,
  mayFollowRepair,
  hasRepairableParent,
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
      .filter(isGated)
      .some((child) => {
        const entry = child.spec.after?.find((candidate) => candidate.job === name);
        const recorded = recordedState(child, name);
        if (entry === undefined || (recorded === 'TimedOut' && isSkipped(child))) return false;
        const { state } = viewParent(child, entry, jobs);
        return state === 'Waiting' ? isStoppingTasks(job) : state !== recorded;
      }),
  );
}

function awaitsFollower(run: AdhocJobObject, jobs: Neighbours): boolean {
  return jobs
    .followersOf(cronOfRun(run) ?? '')
    .some(
      (follower) =>
        openRound(follower, roundOf(run), jobs) !== undefined &&
        describeCycle(follower, jobs.find) === undefined,
    );
}

function isUnknownToParent(run: AdhocJobObject, jobs: Neighbours): boolean {
  return parentRuns(run, jobs).some((parent) => !isFollowedBy(parent, cronOfRun(run) ?? ''));
}

function mayFollowRepair(run: AdhocJobObject, jobs: Neighbours): boolean {
  return (
    isSkipped(run) &&
    parentRuns(run, jobs).some(({ metadata }) => recordedState(run, metadata.name) === 'Failed')
  );
}

/** Excludes runs: one failed AdhocJob would keep every run of a CronJob that waits for it. */
function hasRepairableParent(job: AdhocJobObject, jobs: Neighbours): boolean {
  if (!isSkipped(job) || cronOfRun(job) !== undefined) return false;
  const hasFailedParent = (job.spec.after ?? []).some(
    ({ job: name, until }) =>
      until !== 'Ended' && recordedState(job, name) === 'Failed' && jobs.run(name) !== undefined,
  );
  return hasFailedParent && describeCycle(job, jobs.find) === undefined;
}
