import { expect, test } from '@jest/globals';
import { decideHealthProblems } from './decideHealthProblems.ts';

const NOW = 10_000_000;
const MINUTE = 60_000;

test('reports no problem when watches are fresh and the ledger has not drifted', () => {
  const watches = { Pod: 70, Node: 3 };
  expect(decideHealthProblems({ watches, drifts: { count: 0 } }, NOW)).toEqual([]);
});

test('lists the kinds whose watches are stale, oldest first', () => {
  const watches = { Pod: 480, Node: 150, Role: 600 };
  expect(decideHealthProblems({ watches, drifts: { count: 0 } }, NOW)).toMatchObject([
    {
      mark: 'lost',
      about: 'Role, Pod',
      text: expect.stringContaining('for 10 min:'),
      since: NOW - 10 * MINUTE,
    },
  ]);
});

test('reports a ledger correction for an hour after it happened', () => {
  const drifted = (lastAtMs: number) =>
    decideHealthProblems({ watches: {}, drifts: { count: 2, lastAtMs } }, NOW);
  expect(drifted(NOW - 59 * MINUTE)).toMatchObject([
    { mark: 'failed', text: expect.stringContaining('in 2 places') },
  ]);
  expect(drifted(NOW - 61 * MINUTE)).toEqual([]);
});

test.each([
  [2, []],
  [40, ['Journal is not written']],
])('a journal that is %d s behind', (journalBehindSeconds, titles) => {
  const health = { watches: {}, drifts: { count: 0 }, journalBehindSeconds };
  expect(decideHealthProblems(health, 0).map(({ title }) => title)).toEqual(titles);
});
