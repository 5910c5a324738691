import { expect, test } from '@jest/globals';
import type { FeedRows } from '../common/schema/http/feed.ts';
import { dominantOf, duesOf, waitsByRole } from './roleShares.ts';

const JOBS = [
  { role: 'eng/web', counts: { pending: 14 } },
  { role: 'eng', counts: { pending: 1 } },
  { role: 'ml', counts: { running: 3 } },
];

test('those above a role wait with it', () => {
  expect([...waitsByRole(JOBS)]).toEqual([
    ['eng/web', 14],
    ['eng', 15],
  ]);
});

test('who neither holds nor wants anything takes nothing from its siblings', () => {
  const role = (name: string, weight: number, tasks: number) =>
    ({ role: name, weight, tasks }) as FeedRows['roles'];
  const siblings = [role('eng', 1, 0), role('ml', 3, 9), role('idle', 96, 0)];
  expect([...duesOf(siblings, waitsByRole(JOBS))]).toEqual([
    ['eng', 0.25],
    ['ml', 0.75],
  ]);
});

test('a share is that of the resource of which there is most', () => {
  const total = { cpus: 100, mem: 10 };
  expect(dominantOf({ cpus: 20, mem: 5 }, total)).toEqual({ resource: 'mem', share: 0.5 });
  expect(dominantOf({}, total)).toEqual({ resource: 'cpus', share: 0 });
});
