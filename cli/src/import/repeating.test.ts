import { expect, test } from '@jest/globals';
import { cronLines, inUtc, parseRepeating } from './repeating.ts';

test.each([
  ['R/2014-09-25T05:52:00Z/PT15M', ['7-59/15 * * * *']],
  ['R/2014-09-25T05:52:00Z/PT1M', ['* * * * *']],
  ['R/2014-09-25T05:52:00Z/PT1H', ['52 * * * *']],
  ['R/2014-09-25T02:30:00Z/PT6H', ['30 2-23/6 * * *']],
  ['R/2014-09-25T02:30:00Z/PT24H', ['30 2 * * *']],
  ['R/2014-09-25T02:30:00Z/P7D', ['30 2 * * 4']],
  ['R/2014-09-25T02:30:00Z/P1M', ['30 2 25 * *']],
  ['R/2014-01-31T02:30:00Z/P1M', ['30 2 L * *']],
  ['R/2014-09-25T02:30:00Z/P1Y', ['30 2 25 9 *']],
  ['R/2014-09-25T00:00:00Z/PT90M', ['0 */3 * * *', '30 1-23/3 * * *']],
  ['R/2014-09-25T00:00:00Z/PT7H', undefined],
  ['R/2014-09-25T00:00:00Z/PT36H', undefined],
  ['R/2014-09-25T00:00:00Z/PT2S', undefined],
])('%s', (text, lines) => {
  const repeating = parseRepeating(text);
  expect(repeating?.start && cronLines(repeating, repeating.start)).toEqual(lines);
});

test.each([
  ['2026-01-01T00:00:00+02:00', ['0 22 L * *']],
  ['2026-01-01T00:00:00Z', ['0 0 1 * *']],
  ['2026-01-01', ['0 0 1 * *']],
])('converts a monthly schedule that starts at %s to UTC', (text, lines) => {
  const repeating = parseRepeating(`R/${text}/P1M`);
  expect(repeating?.start && cronLines(repeating, inUtc(repeating.start))).toEqual(lines);
});

test('rejects a start date that does not exist', () => {
  expect(parseRepeating('R/2026-13-01T00:00:00+02:00/P1D')).toBeUndefined();
});

test('rejects a cron expression as a repeating interval', () => {
  expect(parseRepeating('0 * * * *')).toBeUndefined();
});
