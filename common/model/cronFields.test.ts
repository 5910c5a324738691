import { expect, test } from '@jest/globals';
import { readCronFields } from './cronFields.ts';

test.each([
  ['sat-sun', [6, 0]],
  ['MON-SUN', [1, 2, 3, 4, 5, 6, 0]],
  ['FRI-SUN/2', [5, 0]],
  ['SUN-SUN', [0]],
  ['0-SUN', [0]],
  ['SUN-TUE', [0, 1, 2]],
  ['MON/2', [1, 3, 5]],
  ['5/1', [5, 6]],
])('parses the days of the week %s as %j', (range, weekdays) => {
  const fields = readCronFields(`0 9 * * ${range}`);
  expect(fields.ok && fields.value.weekdays).toEqual(new Set(weekdays));
});

test.each([
  ['*/1', false],
  ['5,*', false],
  ['*/2', true],
  ['1-7', true],
  ['1/1', true],
])('a day field %s restricts the days as in Kubernetes: %s', (text, restricts) => {
  const days = readCronFields(`0 0 ${text} * 2`);
  const weekdays = readCronFields(`0 0 13 * ${text}`);
  expect(days.ok ? days.value.days !== undefined : days).toBe(restricts);
  expect(weekdays.ok ? weekdays.value.weekdays !== undefined : weekdays).toBe(restricts);
});
