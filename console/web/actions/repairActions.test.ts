import { expect, test } from '@jest/globals';
import type { AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { repairActions } from './repairActions.ts';

test.each([
  [
    { 'mezzo.dev/cron-job': 'nightly' },
    /created with \(load:1\);.* edit nightly and use “Run now”/,
  ],
  [{}, /created with \(load:1\);.* start a copy/],
])('Run again says which template runs, for a job with the labels %j', (labels, text) => {
  const job = {
    metadata: { name: 'nightly-1', namespace: 'data', labels },
    spec: { template: { image: 'load:1' } },
    status: { result: 'Failed', finishedAt: '2027-01-01T00:00:00Z' },
  } as unknown as AdhocJobObject;
  const [retry, succeed] = repairActions(job).map(({ decide }) => decide({}));
  expect(retry).toMatchObject({
    warnings: [expect.stringMatching(text), expect.stringContaining('logs are deleted')],
  });
  expect(succeed).toMatchObject({ warnings: [] });
});
