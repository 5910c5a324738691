import { expect, test } from '@jest/globals';
import { readSort, SortedRows, writeSort } from './sortRows.ts';

function sortedBy(order: SortedRows, values: object, down = false): string {
  order.sort(new Map<string, number | undefined>(Object.entries(values)), (value) => value, down);
  return order.keys().join('');
}

test('sorts unknown values last in both directions, and breaks ties by key', () => {
  const order = new SortedRows();
  const values = { c: 2, a: undefined, b: 10, d: 2 };
  expect([sortedBy(order, values), sortedBy(order, values, true)]).toEqual(['cdba', 'bcda']);
});

test('handles rows that are added, removed, moved and re-added between sorts', () => {
  const order = new SortedRows();
  expect(sortedBy(order, { a: 1, b: 2, c: 3 })).toBe('abc');
  expect(sortedBy(order, { a: 9, c: 3, d: 0 })).toBe('dca');
  expect([order.placeOf('a'), order.placeOf('b')]).toEqual([2, undefined]);
  expect(sortedBy(order, { a: 9, b: 5 })).toBe('ba');
});

test('readSort and writeSort round-trip', () => {
  for (const text of ['age', '-age']) {
    const sort = readSort(text);
    expect(sort && writeSort(sort)).toBe(text);
  }
  expect(readSort('')).toBeUndefined();
});
