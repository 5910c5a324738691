import { expect, test } from '@jest/globals';
import { pendingFor } from '../../../../test/support/waits.ts';
import { type RetryWait, retryWaitCause, showsPassedRoom } from './retryWaits.ts';

const waiting = (pending: object) => ({ object: { status: { pending } } });

test.each<[RetryWait['state'], boolean]>([
  ['backingOff', false],
  ['noRoom', false],
  ['passedRoom', true],
])(
  'a new leader reads from the report of a retry in state %s that it has passed room: %s',
  (state, expected) => {
    const cause = retryWaitCause({ avoided: [], untilMs: 0, state });
    expect(showsPassedRoom(waiting(pendingFor({ code: 'NoNodeFits', count: 2 }, cause)))).toBe(
      expected,
    );
  },
);

test('a new leader finds that state in a status of 0.7.0, which has no causes', () => {
  const stored =
    'the retry waits for a node on which the job has not failed, until 2026-01-01T01:00:00Z at the latest, and evicts nothing meanwhile';
  expect(showsPassedRoom(waiting({ summary: stored }))).toBe(true);
  const without = stored.replace(', and evicts nothing meanwhile', '');
  expect(showsPassedRoom(waiting({ summary: without }))).toBe(false);
});

test('a workload without a report has not passed room', () => {
  expect([undefined, { object: {} }, { object: { status: {} } }].map(showsPassedRoom)).toEqual([
    false,
    false,
    false,
  ]);
});
