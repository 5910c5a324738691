import { expect, test } from '@jest/globals';
import { amountText, orderedResources, partText, resourcesText } from './amounts.ts';
import { countText, numberText, percentText } from './numbers.ts';
import { ageText, clockText, durationText, timeOf } from './times.ts';

const GIB = 2 ** 30;

test.each([
  [5000, '5,000'],
  [148.35, '148'],
  [14.53, '14.5'],
  [0.414, '0.41'],
  [2, '2'],
  [0, '0'],
])('formats %d as %s', (value, text) => {
  expect(numberText(value)).toBe(text);
});

test.each([
  [0.314, '31 %'],
  [0.004, '0.4 %'],
  [0.0001, '< 0.1 %'],
  [0, '0 %'],
])('formats the fraction %d as %s', (part, text) => {
  expect(percentText(part)).toBe(text);
});

test.each([
  ['cpus', 500, '0.5'],
  ['cpus', 1_200_000, '1,200'],
  ['mem', 610 * GIB, '610 GiB'],
  ['mem', 0.6 * GIB, '614 MiB'],
  ['disk', 9.2 * 2 ** 50, '9.2 PiB'],
  ['mem', 0, '0'],
  ['gpus', 2_000, '2'],
])('%s %d is %s', (resource, amount, text) => {
  expect(amountText(resource, amount)).toBe(text);
});

test('an amount and its total use the same unit, and an unmeasured amount is not shown as 0', () => {
  expect(partText('mem', 0.6 * GIB, 4 * GIB)).toBe('0.6 of 4 GiB');
  expect(partText('cpus', undefined, 2_000)).toBe('not measured, of 2');
});

test('resources are listed in a fixed order', () => {
  const amounts = { 'example.com/fpga': 1_000, mem: GIB, cpus: 2_000 };
  expect(orderedResources(amounts)).toEqual(['cpus', 'mem', 'example.com/fpga']);
  expect(resourcesText({ mem: GIB, cpus: 2_000 })).toBe('2 CPU, 1 GiB memory');
  expect(resourcesText({})).toBe('nothing');
});

test.each([
  [372_000, '6 min 12 s', '6 min'],
  [360_000, '6 min', '6 min'],
  [41_900, '41 s', '41 s'],
  [273_600_000, '3 d 4 h', '3 d'],
  [86_460_000, '1 d', '1 d'],
  [-5, '0 s', '0 s'],
])('formats %d ms as %s, or %s in short form', (ms, duration, age) => {
  expect([durationText(ms), ageText(ms)]).toEqual([duration, age]);
});

test('a formatted time includes the date unless it is today', () => {
  const at = new Date(2026, 11, 24, 3, 11, 2).getTime();
  const later = (days: number): number => at + days * 86_400_000;
  expect(clockText(at, at)).toBe('03:11:02');
  expect(clockText(at, at, false)).toBe('03:11');
  expect(clockText(at, later(1))).toBe('24 Dec 03:11:02');
  expect(clockText(at, later(30))).toBe('24 Dec 2026 03:11:02');
});

test('counts use singular or plural nouns, and an invalid timestamp parses as undefined', () => {
  expect(countText(1, 'task')).toBe('1 task');
  expect(countText(2_000, 'entry', 'entries')).toBe('2,000 entries');
  expect(timeOf('soon')).toBeUndefined();
});
