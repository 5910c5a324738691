import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../../common/schema/http/feed.ts';
import { graphOfRows } from './graphOfRows.ts';

test('a deleted parent keeps its result, and a job of another namespace is no parent', () => {
  const rows: readonly Partial<FeedRows['jobs']>[] = [
    { job: 'AdhocJob/other/check' },
    {
      job: 'AdhocJob/data/load',
      parents: [{ job: 'fetch' }, { job: 'check' }],
      parentStates: [{ job: 'fetch', state: 'Succeeded' }],
      after: 'Waiting',
      why: 'waits for check',
    },
  ];
  expect(graphOfRows(rows as FeedRows['jobs'][], 'AdhocJob/data/load', '')?.nodes).toMatchObject([
    { name: 'check', state: 'Missing' },
    { name: 'fetch', state: 'Succeeded' },
    { name: 'load', state: 'Waiting', message: 'waits for check' },
  ]);
});
