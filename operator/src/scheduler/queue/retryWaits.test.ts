import { expect, test } from '@jest/globals';
import { describeRetryWait, type RetryWait, showsPassedRoom } from './retryWaits.ts';

const withSummary = (summary: string) => ({ object: { status: { pending: { summary } } } });

test.each<[RetryWait['state'], boolean]>([
  ['backingOff', false],
  ['noRoom', false],
  ['passedRoom', true],
])(
  'a new leader reads from the report of a retry in state %s that it has passed room: %s',
  (state, expected) => {
    const note = describeRetryWait({ avoided: [], untilMs: 0, state });
    expect(showsPassedRoom(withSummary(`none of 2 nodes fits; ${note}`))).toBe(expected);
  },
);

test('the words stay the same, because an operator of another release may have stored them', () => {
  const stored =
    'the retry waits for a node on which the job has not failed, until 2026-01-01T01:00:00Z at the latest, and evicts nothing meanwhile';
  expect(showsPassedRoom(withSummary(stored))).toBe(true);
});

test('a workload without a report has not passed room', () => {
  expect([undefined, { object: {} }, { object: { status: {} } }].map(showsPassedRoom)).toEqual([
    false,
    false,
    false,
  ]);
});
