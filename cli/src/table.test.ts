import { expect, test } from '@jest/globals';
import { type Column, formatTable, type TableStyle } from './table.ts';

const COLUMNS: readonly Column<string>[] = [
  ['NAME', (name) => name],
  ['KIND', () => 'job'],
  ['TIER', () => 'low', 'minor'],
  ['GPU', () => undefined],
  ['REASON', () => 'InstancesPending'],
  ['IP', () => '::1', 'wide'],
];

test.each<[TableStyle, string]>([
  [{}, 'NAME  KIND  TIER  GPU  REASON\nweb   job   low   -    InstancesPending'],
  [{ isWide: true, hasHeaders: false }, 'web   job   low   -    InstancesPending  ::1'],
  [{ width: 34 }, 'NAME  KIND  TIER  REASON\nweb   job   low   InstancesPending'],
  [{ width: 33 }, 'NAME  KIND  REASON\nweb   job   InstancesPending\n\n-o wide also shows TIER'],
])('chooses the columns for %j', (style, expected) => {
  expect(formatTable(COLUMNS, ['web'], style)).toBe(expected);
});

test.each([40, 60, 80, 120])('wraps a message to %i columns, and loses no word', (width) => {
  const message: Column<string> = ['MESSAGE', () => 'word '.repeat(40), 'text'];
  const text = formatTable([...COLUMNS, message], ['web'], { width });
  expect(text.split('\n').filter(({ length }) => length > width)).toEqual([]);
  expect(text.match(/word/g)).toHaveLength(40);
});
