import { type Dependency, isSkipped } from '../../../../../common/model/dependencies/linkedJob.ts';
import { cronInRunName, roundOf } from '../../../../../common/model/dependencies/round.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { isOver, isParentRun } from './attempts.ts';
import { isGated } from './cycle.ts';
import type { Neighbours } from './neighbours.ts';

type LastRun = NonNullable<NonNullable<CronJobObject['status']>['lastRun']>;

const summarize = ({ metadata, status }: AdhocJobObject): LastRun => ({
  name: metadata.name,
  createdAt: metadata.creationTimestamp ?? '',
  ...(status?.result && { result: status.result }),
});

const rank = ({ createdAt, name }: LastRun): string => `${createdAt} ${name}`;

/** Returns the newest of the runs, or `recorded` if that run was newer and has been deleted. */
export const newestRun = (
  runs: readonly AdhocJobObject[],
  recorded?: LastRun,
): LastRun | undefined =>
  runs
    .map(summarize)
    .reduce<LastRun | undefined>(
      (newest, run) => (newest === undefined || rank(run) >= rank(newest) ? run : newest),
      recorded,
    );

/**
 * Returns the run that stands for a parent in a manual round that does not reach it: its newest run
 * if that has failed, else its newest active run, else its newest run. A run that still waits for
 * its own parents may never start, so it does not count against a newer success.
 */
export function runStandingFor({ job, until }: Dependency, jobs: Neighbours): LastRun | undefined {
  const runs = jobs.runsOf(job);
  const newest = newestRun(runs, jobs.cron(job)?.status?.lastRun);
  const hasFailed = newest?.result === 'Failed' && !isSkipped(jobs.run(newest.name) ?? {});
  if (hasFailed && until !== 'Ended') return newest;
  const isOvertaken = (run: AdhocJobObject): boolean =>
    newest?.result === 'Succeeded' && (run.spec.after ?? []).length > 0 && isGated(run);
  return newestRun(runs.filter((run) => !isOver(run, jobs) && !isOvertaken(run))) ?? newest;
}

/**
 * Returns a parent's newest run for a time, scheduled or manual. A deleted run counts as long as a
 * run of a follower has its result.
 */
export function newestRunFor(parent: string, atMs: number, jobs: Neighbours): LastRun | undefined {
  const runsFor = (cron: string): readonly AdhocJobObject[] =>
    jobs.runsOf(cron).filter((run) => roundOf(run).atMs === atMs);
  const deleted = jobs
    .followersOf(parent)
    .flatMap(({ metadata }) => runsFor(metadata.name))
    .flatMap((child) => deletedParents(child, jobs))
    .filter(({ name }) => cronInRunName(name) === parent)
    .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1));
  return newestRun(runsFor(parent), deleted.at(-1));
}

/** The creation times are lost: a scheduled run counts as the oldest, a manual one as old as the child. */
const deletedParents = (child: AdhocJobObject, jobs: Neighbours): readonly LastRun[] =>
  (child.status?.after?.parents ?? [])
    .filter(({ job }) => jobs.run(job) === undefined && isParentRun(child, job, jobs))
    .map(({ job, state }) => ({
      name: job,
      createdAt: /-\d{8}$/.test(job) ? '' : (child.metadata.creationTimestamp ?? ''),
      result: state === 'Succeeded' ? state : 'Failed',
    }));
