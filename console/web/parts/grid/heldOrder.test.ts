import { expect, test } from '@jest/globals';
import { HeldOrder, type OrderInput } from './heldOrder.ts';

const input = (rows: { readonly [key: string]: number }, more = {}): OrderInput<number> => ({
  rows: new Map(Object.entries(rows)),
  revision: JSON.stringify(rows),
  by: '',
  value: (row) => row,
  down: false,
  isReading: false,
  isFlying: false,
  nowMs: 0,
  ...more,
});

test('re-sorts changed rows while the list is scrolled to the top', () => {
  const order = new HeldOrder<number>();
  order.update(input({ a: 3, b: 1 }));
  expect(order.keys).toEqual(['b', 'a']);
  order.update(input({ a: 0, b: 1, c: 0.5 }));
  expect(order.keys).toEqual(['a', 'c', 'b']);
});

test('keeps rows in place while the user is scrolled down, and counts the changes', () => {
  const order = new HeldOrder<number>();
  order.update(input({ a: 1, b: 2, c: 3 }));
  const changed = { a: 9, c: 3, d: 4 };
  order.update(input(changed, { isReading: true, nowMs: 1_000 }));
  expect([order.keys.length, order.changed]).toEqual([3, 0]);
  order.update(input(changed, { isReading: true, isFlying: true, nowMs: 6_000 }));
  expect(order.changed).toBe(0);
  order.update(input(changed, { isReading: true, nowMs: 6_000 }));
  expect(order.keys).toEqual(['a', 'c']);
  // d is added, b is removed and a moves.
  expect(order.changed).toBe(3);
  order.update(input(changed, { nowMs: 6_100 }));
  expect([order.keys, order.changed]).toEqual([['c', 'd', 'a'], 0]);
});

test('a new sort order applies immediately, even while the user is scrolled down', () => {
  const order = new HeldOrder<number>();
  order.update(input({ a: 1, b: 2 }));
  order.update(input({ a: 1, b: 2 }, { isReading: true, by: '-v', down: true }));
  expect(order.keys).toEqual(['b', 'a']);
});
