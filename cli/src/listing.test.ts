import { expect, test } from '@jest/globals';
import { jobColumns } from './job/show.ts';
import { changeTracker } from './listing.ts';
import type { JobObject } from './objects.ts';

const job = (name: string, running: number): JobObject => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name, namespace: 'shop', creationTimestamp: new Date(0).toISOString() },
  spec: { role: 'shop' },
  status: { counts: { running } },
});

test('--watch reports changed and deleted rows, but not a growing age', () => {
  const changesIn = changeTracker<JobObject>({ options: {}, now: new Date(0) });
  const at = (seconds: number, ...objects: JobObject[]) =>
    changesIn({ objects, columns: jobColumns, none: '' }, new Date(seconds * 1_000));
  expect(at(0, job('a', 0), job('b', 0)).lines).toHaveLength(3);
  expect(at(2, job('a', 0), job('b', 0))).toEqual({ lines: [], gone: [] });
  expect(at(4, job('a', 1))).toEqual({
    lines: [expect.stringMatching(/^a .* 1\/1 .* 4s$/)],
    gone: ['servicejob.mezzo.dev/b in shop'],
  });
});
