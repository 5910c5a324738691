import { expect, test } from '@jest/globals';
import { quantileBound } from './quantileBound.ts';

const scrape = (counts: readonly number[]): string =>
  ['1', '2', '+Inf']
    .map((bound, index) => `wait_bucket{le="${bound}"} ${counts[index]}`)
    .join('\n');
const p95 = (counts: readonly number[]): string =>
  quantileBound('wait', 0.95, { before: scrape([900, 900, 900]), after: scrape(counts) });

test.each([
  { counts: [995, 995, 1000], bound: '1' },
  { counts: [994, 1000, 1000], bound: '2' },
  { counts: [990, 994, 1000], bound: '+Inf' },
])('the p95 of $counts without the 900 earlier samples is at most $bound', ({ counts, bound }) => {
  expect(p95(counts)).toBe(bound);
});

test('a histogram without new samples is an error', () => {
  expect(() => p95([900, 900, 900])).toThrow('no samples');
});
