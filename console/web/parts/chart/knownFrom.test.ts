import { expect, test } from '@jest/globals';
import { knownFrom } from './knownFrom.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const NOW = 1_000 * HOUR;

test('returns no start time when the data cover the whole range', () => {
  const history = { from: NOW - 59 * MINUTE, stepMs: MINUTE, knownSince: 0 };
  expect(knownFrom(history, '1h', NOW)).toBeUndefined();
});

test('returns the start time when measurements began late or retention is shorter than the range', () => {
  const young = { from: NOW - 59 * MINUTE, stepMs: MINUTE, knownSince: NOW - 20 * MINUTE };
  expect(knownFrom(young, '1h', NOW)).toBe(NOW - 20 * MINUTE);
  const ofAgent = { from: NOW - HOUR, stepMs: MINUTE, knownSince: 0 };
  expect(knownFrom(ofAgent, '24h', NOW)).toBe(NOW - HOUR);
});
