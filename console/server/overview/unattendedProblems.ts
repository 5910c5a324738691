import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { Link, Problem } from '../../wire.ts';
import { jobName } from '../../words/jobKey.ts';

// Failures of things that work in the background: runs of CronJobs, and notifications.

type Job = FeedRows['jobs'];

interface Facts {
  readonly jobs: readonly Job[];
  readonly roles: readonly FeedRows['roles'][];
}

/** Reports each CronJob whose last run failed, until a run succeeds or the CronJob is suspended. */
export function failedRuns({ jobs }: Facts): readonly Problem[] {
  const runsOf = Map.groupBy(jobs, ({ run }) => run?.of);
  return jobs.flatMap((cron) => {
    const text = cron.paused ? undefined : lastFailure(cron, runsOf.get(cron.job) ?? []);
    return failure('Run failed', jobName(cron.job), text, linkTo(cron));
  });
}

/** A skipped run has not failed, and neither it nor an active run clears an earlier failure. */
function lastFailure({ lastRun, lastSuccess = 0 }: Job, runs: readonly Job[]): string | undefined {
  if (lastRun === undefined || lastRun.result === 'Succeeded') return undefined;
  const newest = runs.find(({ job }) => job.endsWith(`/${lastRun.name}`));
  if (newest === undefined && lastRun.result === 'Failed')
    return `run ${lastRun.name} did not succeed`;
  const [failed] = runs
    .filter(({ result, after }) => result === 'Failed' && after !== 'Skipped')
    .filter((run) => run === newest || createdOf(run) >= lastSuccess)
    .toSorted((left, right) => createdOf(right) - createdOf(left));
  return failed && `run ${failed.job.split('/').at(-1)}: ${failed.why ?? 'failed'}`;
}

const createdOf = ({ run }: Job): number => run?.created ?? 0;

/** A job that has succeeded has nothing more to report. */
export const failingReceivers = ({ jobs, roles }: Facts): readonly Problem[] => [
  ...roles.flatMap(({ role, receiverFault }) =>
    failure('Receiver failing', role, receiverFault, { text: 'Role', path: `roles/${role}` }),
  ),
  ...jobs
    .filter(({ result }) => result !== 'Succeeded')
    .flatMap((job) =>
      failure('Receiver failing', jobName(job.job), job.receiverFault, linkTo(job)),
    ),
];

export const linkTo = ({ job }: Job): Link => ({ text: 'Job', path: `jobs/${job}` });

const failure = (
  title: string,
  about: string,
  text: string | undefined,
  link: Link,
): readonly Problem[] =>
  text === undefined ? [] : [{ mark: 'failed', title, about, text, since: null, link }];
