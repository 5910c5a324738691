import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { runsOf } from './runsOf.ts';

test('lists the runs of a CronJob by their scheduled time, or else by their creation', () => {
  const of = 'CronJob/data/nightly';
  const jobs = [
    { job: 'late', run: { of, round: { kind: 'scheduled', atMs: 1 }, created: 9 } },
    { job: 'manual', run: { of, round: { kind: 'manual' }, created: 5 } },
    { job: 'other', run: { of: `${of}-again`, created: 5 } },
    { job: 'AdhocJob/data/nightly-29966610' },
  ] as FeedRows['jobs'][];
  expect(runsOf(of, jobs).map(({ job }) => job)).toEqual(['manual', 'late']);
});
