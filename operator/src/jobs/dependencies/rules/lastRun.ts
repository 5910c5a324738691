import { type Dependency, isSkipped } from '../../../../../common/model/dependencies/linkedJob.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { isOver } from './attempts.ts';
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
 * if that has failed, else its newest active run, else its newest run.
 */
export function runStandingFor({ job, until }: Dependency, jobs: Neighbours): LastRun | undefined {
  const runs = jobs.runsOf(job);
  const newest = newestRun(runs, jobs.cron(job)?.status?.lastRun);
  const hasFailed = newest?.result === 'Failed' && !isSkipped(jobs.run(newest.name) ?? {});
  if (hasFailed && until !== 'Ended') return newest;
  return newestRun(runs.filter((run) => !isOver(run, jobs))) ?? newest;
}
