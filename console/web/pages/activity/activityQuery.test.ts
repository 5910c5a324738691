import { expect, test } from '@jest/globals';
import { activityQuery, countOverTime, fixedQuery, nothingText } from './activityQuery.ts';

const query = (about: string): Record<string, string> => {
  const text = activityQuery({ kind: '', about, fromMs: 0, toMs: 3_600_000 }, 500);
  const { since, until, limit, ...others } = Object.fromEntries(new URLSearchParams(text));
  expect([since, until, limit]).toEqual([
    '1970-01-01T00:00:00.000Z',
    '1970-01-01T01:00:00.000Z',
    '500',
  ]);
  return others;
};

test('passes a search on to the server', () => {
  expect([query(''), query('role:eng/web')]).toEqual([{}, { about: 'role:eng/web' }]);
});

test('a time range that moves on has no end, so that new entries are found', () => {
  const view = { kind: '', about: '', fromMs: 0, toMs: 60_000, isLive: true };
  expect(activityQuery(view, 500)).not.toContain('until');
});

test('counts entries per time bucket, and puts an entry at the end time in the last bucket', () => {
  const entries = [0, 5, 99, 100].map((atMs) => ({ atMs, isBad: atMs === 5 }));
  const buckets = countOverTime(entries, { fromMs: 0, toMs: 100 }, false, 2);
  expect(buckets.map(({ count, bad }) => [count, bad])).toEqual([
    [2, 1],
    [2, 0],
  ]);
});

test('reports "no entries" only if the journal was read to its end', () => {
  expect(nothingText(undefined)).toBe('No matching entries in this time range');
  expect(nothingText('1/task')).toMatch(/name a job/);
});

test('marks time buckets as unknown rather than empty if their entries are on other result pages', () => {
  const entries = [70, 60, 45].map((atMs) => ({ atMs, isBad: false }));
  const counts = (after: string, hasNext: boolean) =>
    countOverTime(entries, { fromMs: 0, toMs: 100, after }, hasNext, 5).map(({ count }) => count);
  expect(counts('', false)).toEqual([0, 0, 1, 2, 0]);
  expect(counts('', true)).toEqual([undefined, undefined, 1, 2, 0]);
  expect(counts('95/x', true)).toEqual([undefined, undefined, 1, 2, undefined]);
});

test('a copied link uses absolute times, so it shows the same entries later', () => {
  const view = { kind: 'job', about: 'shop/web', fromMs: 0, toMs: 60_000, after: '5/x' };
  expect(fixedQuery(view)).toEqual({
    kind: 'job',
    only: '',
    about: 'shop/web',
    from: '1970-01-01T00:00:00.000Z',
    to: '1970-01-01T00:01:00.000Z',
    after: '5/x',
  });
  expect(activityQuery(view, 500)).toContain('after=5%2Fx');
});
