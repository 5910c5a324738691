import type { FeedRows } from '../../../../common/schema/http/feed.ts';

type JobRow = FeedRows['jobs'];

const startMs = ({ run }: JobRow): number =>
  run?.round.kind === 'scheduled' ? run.round.atMs : (run?.created ?? 0);

/** Returns the runs of the CronJob with this key, newest first. */
export const runsOf = (cronJob: string, jobs: Iterable<JobRow>): readonly JobRow[] =>
  [...jobs]
    .filter(({ run }) => run?.of === cronJob)
    .toSorted((left, right) => startMs(right) - startMs(left) || (left.job < right.job ? -1 : 1));
