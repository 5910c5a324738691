import { describe, expect, test } from '@jest/globals';
import {
  deviationOf,
  type Histogram,
  histogramOf,
  quantileOf,
  textOfHistogram,
  withValue,
} from './histogram.ts';

const EMPTY_HISTOGRAM: Histogram = { weights: [], referenceMs: 0 };
const HOUR = 3_600_000;
const START = Date.UTC(2026, 0, 5);

/** One value a minute, with a half-life of an hour. */
const seen = (values: readonly number[], from: Histogram = EMPTY_HISTOGRAM, startMs = START) =>
  values.reduce(
    (histogram, value, minute) => withValue(histogram, value, startMs + minute * 60_000, HOUR),
    from,
  );

const rounds = (value: number, times: number): readonly number[] =>
  Array.from({ length: times }, () => value);

test('a quantile of a single recorded value is at least that value, and at most 10 percent higher', () => {
  for (const value of [11, 100, 999, 12_345]) {
    const found = quantileOf(seen([value]), 990);
    expect(found).toBeGreaterThanOrEqual(value);
    expect(found).toBeLessThanOrEqual(value * 1.1 + 1);
  }
  expect(quantileOf(EMPTY_HISTOGRAM, 990)).toBe(0);
  expect(quantileOf(seen([0, -500, 9]), 1000)).toBe(0);
});

test('a rare high value affects only the highest quantile', () => {
  const histogram = seen([...rounds(0, 9), 1000]);
  expect(quantileOf(histogram, 500)).toBe(0);
  expect(quantileOf(histogram, 990)).toBeGreaterThanOrEqual(1000);
});

test('old values decay until they no longer count', () => {
  const histogram = seen([...rounds(1000, 60), ...rounds(0, 24 * 60)]);
  expect(quantileOf(histogram, 999)).toBe(0);
  expect(deviationOf(histogram)).toBeLessThan(1);
});

test('if all recorded values are equal, their deviation from zero is approximately that value', () => {
  expect(deviationOf(seen(rounds(500, 9)))).toBeGreaterThanOrEqual(500);
  expect(deviationOf(seen(rounds(500, 9)))).toBeLessThan(551);
  expect(deviationOf(EMPTY_HISTOGRAM)).toBe(0);
});

test.each([
  { clock: 'jumps forward by a year', byMs: 365 * 24 * HOUR },
  { clock: 'is set back by a year', byMs: -365 * 24 * HOUR },
])('when the clock $clock, new values still count', ({ byMs }) => {
  const histogram = seen(rounds(0, 60), seen(rounds(1000, 60)), START + byMs);
  expect(histogram.weights.every(Number.isFinite)).toBe(true);
  expect(quantileOf(histogram, 300)).toBe(0);
});

describe('the text form of a histogram', () => {
  const histogram = seen([...rounds(0, 90), 250, 3000]);

  test('is short, and preserves the quantiles through a round trip', () => {
    const text = textOfHistogram(histogram);
    expect(text.length).toBeLessThan(512);
    const read = histogramOf(text) ?? EMPTY_HISTOGRAM;
    for (const permille of [500, 985, 1000]) {
      expect(quantileOf(read, permille)).toBe(quantileOf(histogram, permille));
    }
  });

  test.each([
    ['cut in half', textOfHistogram(histogram).slice(0, 20)],
    ['of another version', textOfHistogram(histogram).replace('1 ', '2 ')],
    ['with nothing in it', ''],
    ['all zeros', '1 1767571200000 1.00000 0,0,0'],
    ['absent', undefined],
  ])('is rejected when %s', (_, text) => {
    expect(histogramOf(text)).toBeUndefined();
  });
});
