import { expect, test } from '@jest/globals';
import { type AmountKind, amountOf } from './amounts.ts';

test.each<[AmountKind, unknown, number]>([
  ['mebibytes', 512, 512],
  ['mebibytes', '512', 512],
  ['mebibytes', '512MB', 512],
  ['mebibytes', ' 512 Mi ', 512],
  ['mebibytes', '0.5g', 512],
  ['mebibytes', '0,5 GiB', 512],
  ['mebibytes', '1 024', 1024],
  ['mebibytes', '2048k', 2],
  ['bytes', 64 * 2 ** 20, 64],
  ['bytes', '1048576', 1],
  ['bytes', '4GB', 4096],
  ['cpus', '0,5', 0.5],
  ['cpus', '0,125', 0.125],
  ['cpus', '500m', 0.5],
  ['number', '3', 3],
  ['number', -1, -1],
])('%s %j', (kind, value, amount) => {
  expect(amountOf(value, kind)).toBe(amount);
});

test.each<[AmountKind, unknown]>([
  ['mebibytes', '1,024'],
  ['mebibytes', '1,024MB'],
  ['mebibytes', '512 apples'],
  ['mebibytes', 'MB'],
  ['mebibytes', -1],
  ['mebibytes', {}],
  ['cpus', '2GB'],
  ['number', '30s'],
  ['number', true],
  ['number', ''],
])('rejects the %s amount %j', (kind, value) => {
  expect(amountOf(value, kind)).toBeUndefined();
});
