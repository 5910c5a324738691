import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { largestJobs } from './largestJobs.ts';

const job = (name: string, role: string, cpus: number): FeedRows['jobs'] =>
  ({ job: name, role, allocated: { cpus } }) as unknown as FeedRows['jobs'];

test('includes jobs of the role and its sub-roles, but not of a role with a similar name', () => {
  const jobs = [
    job('a', 'eng', 1),
    job('b', 'eng/web', 5),
    job('c', 'engine', 9),
    job('d', 'eng', 0),
  ];
  const { shown, others } = largestJobs(jobs, 'eng', 'cpus', 1);
  expect(shown.map((row) => row.job)).toEqual(['b']);
  expect(others).toEqual({ jobs: 1, amount: 1 });
});
