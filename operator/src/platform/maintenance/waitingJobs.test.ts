import { expect, test } from '@jest/globals';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { describeWaiting, type WaitingJob, waitingJobOf } from './waitingJobs.ts';

type Status = ServiceJobObject['status'];

const KEY = 'ServiceJob/apps/shop';
const SPEC = { role: 'web', instances: 2, sla: { minAvailable: 2 } };
const PENDING = { instances: 1, summary: 'all nodes are full' };
const UPDATE = { targetHash: 'hash-2', startedAt: '2026-01-01T00:00:00Z', updatedInstances: 0 };

test.each<[string, NonNullable<Status>, Omit<WaitingJob, 'key'>]>([
  ['has no extra instance', { numbers: '0-1' }, { remedy: 'None' }],
  ['is starting an extra instance', { numbers: '0-2' }, { remedy: 'Extra' }],
  [
    'has no capacity for an extra instance',
    { numbers: '0-2', pending: PENDING },
    { remedy: 'Room', why: PENDING.summary },
  ],
  ['waits for one of its own instances', { numbers: '0-1', pending: PENDING }, { remedy: 'None' }],
  ['is updated', { update: { ...UPDATE, state: 'ROLLING_BACK' } }, { remedy: 'Update' }],
  [
    'is updated, and finds no capacity for the extra instance',
    { numbers: '0-2', pending: PENDING, update: { ...UPDATE, state: 'ROLLING_FORWARD' } },
    { remedy: 'Room', why: PENDING.summary },
  ],
  [
    'has a paused update',
    { update: { ...UPDATE, state: 'ROLL_FORWARD_PAUSED' } },
    { remedy: 'None' },
  ],
])('chooses the remedy for a job that is at minAvailable and %s', (_what, status, remedy) => {
  expect(waitingJobOf(KEY, { spec: SPEC, status }, false)).toEqual({ key: KEY, ...remedy });
});

test.each<[string, Partial<ServiceJobObject['spec']>, WaitingJob['remedy']]>([
  ['is about to start an extra instance', {}, 'Extra'],
  ['allows no extra instance', { update: { maxSurge: 0 } }, 'None'],
  ['needs strict instance numbers', { strictNumbers: true }, 'None'],
  ['has one instance per node', { perAgent: true }, 'Agents'],
  ['can lose an instance once all are ready', { sla: { minAvailable: 1 } }, 'Others'],
])(
  'chooses the remedy for a job that has not reacted to the drain yet and %s',
  (_what, more, remedy) => {
    const spec = { ...SPEC, ...more };
    expect(waitingJobOf(KEY, { spec, status: {} }, true).remedy).toBe(remedy);
  },
);

test('jobs that need user action are listed before other jobs', () => {
  const text = describeWaiting([
    { key: 'a', remedy: 'Extra' },
    { key: 'b', remedy: 'Room', why: PENDING.summary },
    { key: 'c', remedy: 'None' },
    { key: 'd', remedy: 'Extra' },
    { key: 'e', remedy: 'Others' },
  ]);
  expect(text).toMatch(
    /^c cannot lose an instance .*; an extra instance of b must start first and is pending: all nodes are full; e can lose an instance only when .*; an extra instance of a, d must start first$/,
  );
});
