import { expect, test } from '@jest/globals';
import { waitsByRole } from './roleShares.ts';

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

test('the gated Pods of an owner wait in their own roles', () => {
  const roles = [
    { role: 'a', allocated: {}, counts: { pending: 1 } },
    { role: 'b', allocated: {}, counts: { pending: 2 } },
  ];
  const row = { role: 'a', counts: { pending: 3 }, guests: { isAdmitted: true, sets: [], roles } };
  expect(Object.fromEntries(waitsByRole([row]))).toEqual({ a: 1, b: 2 });
});
