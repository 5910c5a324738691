import { expect, test } from '@jest/globals';
import { outlookOf } from './progressReasons.ts';
import { JOB_REASONS } from './reasons/jobs.ts';

test('a job that cannot start tasks stalls, unless Mezzo ends the cause itself', () => {
  const faults = JOB_REASONS.find(({ title }) => title === 'Jobs that cannot start tasks');
  const continuing = Object.keys(faults?.reasons ?? {}).filter(
    (reason) => outlookOf('ServiceJob', reason) === 'continues',
  );
  expect(continuing).toEqual(['GangStopping', 'GangBackOff']);
});
