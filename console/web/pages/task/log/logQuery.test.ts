import { expect, test } from '@jest/globals';
import { beginningFor, logQuery } from './logQuery.ts';

test.each([
  ['', 'pod=shop%2Fa&pod=shop%2Fb&tail=1000'],
  ['10m', 'pod=shop%2Fa&pod=shop%2Fb&since=400000&tail=50000'],
  ['1970-01-01T00:05:00Z', 'pod=shop%2Fa&pod=shop%2Fb&since=300000&tail=50000'],
  ['all', 'pod=shop%2Fa&pod=shop%2Fb&tail=50000'],
  ['constructor', 'pod=shop%2Fa&pod=shop%2Fb&tail=1000'],
])('the start option "%s" produces the query %s', (beginning, query) => {
  expect(logQuery(['shop/a', 'shop/b'], beginning, 1_000_000)).toBe(query);
});

test('converts a relative start to an absolute time, so that a link shows the same lines later', () => {
  expect(beginningFor('10m', 1_000_000)).toBe('1970-01-01T00:06:40.000Z');
  expect(['', 'all'].map((chosen) => beginningFor(chosen, 1_000_000))).toEqual(['', 'all']);
});
