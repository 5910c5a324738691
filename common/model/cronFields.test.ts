import { expect, test } from '@jest/globals';
import { readCronFields } from './cronFields.ts';

test.each([
  ['sat-sun', [6, 0]],
  ['MON-SUN', [1, 2, 3, 4, 5, 6, 0]],
  ['FRI-SUN/2', [5, 0]],
  ['SUN-SUN', [0]],
  ['0-SUN', [0]],
  ['SUN-TUE', [0, 1, 2]],
])('parses the days of the week %s as %j', (range, weekdays) => {
  const fields = readCronFields(`0 9 * * ${range}`);
  expect(fields.ok && fields.value.weekdays).toEqual(new Set(weekdays));
});
