import { expect, test } from '@jest/globals';
import { type LiveInput, liveText } from './liveText.ts';

const NOW = new Date(2026, 11, 24, 3, 12, 40).getTime();
const LIVE: LiveInput = {
  nowMs: NOW,
  operator: { operator: 'live', since: NOW - 90_000 },
  lostSince: undefined,
  failure: undefined,
};

test.each([
  ['all is well', {}, 'live'],
  ['a short interruption is not shown', { lostSince: NOW - 2_000 }, 'live'],
  ['a new leader answers at once', { operator: { operator: 'away', since: NOW } }, 'live'],
  ['the console does not answer', { lostSince: NOW - 60_000 }, 'as of 03:11:40'],
  [
    'the operator does not answer',
    { operator: { operator: 'away', since: NOW - 5_000, cause: 'no leader' } },
    'as of 03:12:35',
  ],
  ['rows cannot be loaded', { failure: 'no' }, 'not live'],
] as const)('%s', (_, changes, short) => {
  expect(liveText({ ...LIVE, ...changes }).short).toBe(short);
});

test('includes the reason why the operator is unavailable', () => {
  const operator = { operator: 'away', since: NOW - 5_000, cause: 'no replica leads' } as const;
  expect(liveText({ ...LIVE, operator }).text).toContain('no replica leads');
});
