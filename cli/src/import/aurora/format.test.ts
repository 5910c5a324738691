import { expect, test } from '@jest/globals';
import { bracesFilled, percentFilled } from './format.ts';
import type { Value } from './values.ts';

const dictionary = (entries: { readonly [key: string]: Value }): Value => ({
  kind: 'dictionary',
  entries,
});

test.each<[string, Value, string]>([
  ['%s is %d', ['a', 3], 'a is 3'],
  ['%(env)s-%(env)s', dictionary({ env: 'x' }), 'x-x'],
  ['%02d|%-3s|%3s|%03d', [3, 'a', 'b', -1], '03|a  |  b|-01'],
  ['%.1f%%', 0.26, '0.3%'],
  ['%s %s', [true, null], 'True None'],
])('formats %j with %j', (text, value, filled) => {
  expect(percentFilled(text, value)).toBe(filled);
});

test.each<[string, Value]>([
  ['%x', 255],
  ['%d', 'a'],
  ['%s', undefined],
  ['%s %s', 'a'],
  ['%s', ['a', 'b']],
  ['%(b)s', dictionary({ a: 1 })],
  ['100%', 'a'],
])('refuses to format %j with %j', (text, value) => {
  expect(percentFilled(text, value)).toBeUndefined();
});

test.each<[string, string | undefined]>([
  ['{}-{}', 'a-2'],
  ['{1}-{name}', '2-n'],
  ['{:>3}|{:03d}|{name:3}|', '  a|002|n  |'],
  ['{{{{mesos.instance}}}}', '{{mesos.instance}}'],
  ['{name.first}', undefined],
  ['{name!r}', undefined],
  ['{2}', undefined],
])('%j', (text, filled) => {
  expect(bracesFilled(text, { 0: 'a', 1: 2, name: 'n' })).toBe(filled);
});
