import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { runsOf } from './runsOf.ts';

test('recognizes scheduled and manual runs by their names', () => {
  const jobs = [
    'AdhocJob/data/nightly-29966610',
    'AdhocJob/data/nightly-1798000000',
    'AdhocJob/data/nightly-again-29966610',
    'ServiceJob/data/nightly-29966610',
  ].map((job) => ({ job }) as FeedRows['jobs']);
  expect(runsOf('CronJob/data/nightly', jobs).map(({ name, dueMs }) => [name, dueMs])).toEqual([
    ['nightly-1798000000', undefined],
    ['nightly-29966610', 29966610 * 60_000],
  ]);
});
