import { expect, test } from '@jest/globals';
import type { FeedRows } from '../common/schema/http/feed.ts';
import { fairSharesOf, waitsByRole } from './roleShares.ts';

const JOBS = [
  { role: 'eng/web', counts: { pending: 14 } },
  { role: 'eng', counts: { pending: 1 } },
  { role: 'ml', counts: { running: 3 } },
];

test('pending instances of a role also count for its ancestors', () => {
  expect([...waitsByRole(JOBS)]).toEqual([
    ['eng/web', 14],
    ['eng', 15],
  ]);
});

test("a role with no tasks and no pending instances does not reduce its siblings' fair shares", () => {
  const role = (name: string, weight: number, tasks: number) =>
    ({ role: name, weight, tasks }) as FeedRows['roles'];
  const siblings = [role('eng', 1, 0), role('ml', 3, 9), role('idle', 96, 0)];
  expect([...fairSharesOf(siblings, waitsByRole(JOBS))]).toEqual([
    ['eng', 0.25],
    ['ml', 0.75],
  ]);
});

test('the gated Pods of an owner wait in their own roles', () => {
  const roles = [
    { role: 'a', allocated: {}, counts: { pending: 1 } },
    { role: 'b', allocated: {}, counts: { pending: 2 } },
  ];
  const row = { role: 'a', counts: { pending: 3 }, guests: { isAdmitted: true, sets: [], roles } };
  expect(Object.fromEntries(waitsByRole([row]))).toEqual({ a: 1, b: 2 });
});
