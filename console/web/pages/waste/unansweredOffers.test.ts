import { expect, test } from '@jest/globals';
import { unansweredOffers } from './unansweredOffers.ts';

const NOW = 1_000_000;
const offer = (framework: string, seconds: number, cpus: number) => ({
  framework,
  resources: cpus === 0 ? {} : { cpus },
  since: NOW - seconds * 1_000,
});

test("sums each framework's offers by age, and lists the framework with the oldest offer first", () => {
  const offers = [
    offer('spark', 2, 4_000),
    offer('flink', 90, 1_000),
    offer('flink', 30, 2_000),
    offer('flink', 9, 3_000),
  ];
  expect(unansweredOffers(offers, 'cpus', NOW)).toEqual([
    {
      framework: 'flink',
      offers: 3,
      amount: 6_000,
      byAge: [3_000, 2_000, 1_000],
      oldestMs: 90_000,
    },
    { framework: 'spark', offers: 1, amount: 4_000, byAge: [4_000, 0, 0], oldestMs: 2_000 },
  ]);
});

test('ignores offers that lack the selected resource, and clamps offer ages to zero when the browser clock is behind', () => {
  expect(unansweredOffers([offer('spark', 2, 0)], 'cpus', NOW)).toEqual([]);
  expect(unansweredOffers([offer('spark', -3, 1)], 'cpus', NOW)).toMatchObject([{ oldestMs: 0 }]);
});
