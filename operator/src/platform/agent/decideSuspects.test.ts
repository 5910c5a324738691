import { expect, test } from '@jest/globals';
import { decideSuspects, type HeardAgent } from './decideSuspects.ts';

/**
 * Builds agents (`node-1`, `node-2`, …) that report every five seconds and have been silent for the
 * given numbers of seconds.
 */
const every5s = (...silentSeconds: readonly number[]): readonly HeardAgent[] =>
  silentSeconds.map((seconds, index) => {
    return { agent: `node-${index + 1}`, silentMs: seconds * 1_000, intervalMs: 5_000 };
  });

test.each<[string, readonly HeardAgent[], readonly string[]]>([
  ['no agent that reports on time', every5s(4, 1, 3), []],
  ['no agent that has missed only a few reports', every5s(19, 1, 3), []],
  ['an agent that has been silent for 20 s', every5s(20, 1, 3), ['node-1']],
  ['several silent agents while the rest report', every5s(30, 1, 25, 3), ['node-1', 'node-3']],
  ['one silent agent out of two', every5s(30, 1), ['node-1']],
  [
    'an agent for at most 2 minutes, by when Kubernetes has detected a dead node',
    every5s(119, 120, 1, 1),
    ['node-1'],
  ],
  [
    'an agent with a long report interval only after four intervals',
    [
      { agent: 'slow', silentMs: 39_000, intervalMs: 10_000 },
      { agent: 'dead', silentMs: 40_000, intervalMs: 10_000 },
      ...every5s(1, 1),
    ],
    ['dead'],
  ],
  [
    'no agent that has reported only once',
    [{ agent: 'new', silentMs: 50_000, intervalMs: undefined }, ...every5s(1, 1)],
    [],
  ],
])('suspects %s', (_whom, heard, suspects) => {
  const sinceOutageMs = Number.POSITIVE_INFINITY;
  expect(decideSuspects({ heard, sinceOutageMs })).toEqual({ suspects, isOutage: false });
});

test.each<[string, readonly HeardAgent[]]>([
  ['all', every5s(20, 25, 30)],
  ['more than half', every5s(20, 25, 1)],
  ['all agents of a one-node cluster', every5s(20)],
])(
  'if %s stop reporting together, this counts as an operator outage and no agent is suspected',
  (_who, heard) => {
    const sinceOutageMs = Number.POSITIVE_INFINITY;
    expect(decideSuspects({ heard, sinceOutageMs })).toEqual({ suspects: [], isOutage: true });
  },
);

test.each([
  [69_000, []],
  [70_000, ['node-1']],
])(
  '%i ms after an outage, the silent agents that are suspected are %j',
  (sinceOutageMs, suspects) => {
    const heard = every5s(60, 1, 1);
    expect(decideSuspects({ heard, sinceOutageMs })).toEqual({ suspects, isOutage: false });
  },
);
