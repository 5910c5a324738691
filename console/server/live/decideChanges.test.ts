import { expect, test } from '@jest/globals';
import type { AnyRow, RowChanges, TableMaps } from '../feed/feedRows.ts';
import { decideChanges } from './decideChanges.ts';

const task = (name: string, state: string): AnyRow =>
  ({ task: `shop/${name}`, state }) as unknown as AnyRow;
const NOW = {
  tasks: new Map([
    ['shop/a', task('a', 'RUNNING')],
    ['shop/b', task('b', 'FAILED')],
  ]),
};

const decide = (
  changes: readonly (readonly [string, AnyRow | undefined])[],
  { sees = true, shows = 'RUNNING' }: { sees?: boolean; shows?: string } = {},
) =>
  decideChanges(
    NOW as unknown as TableMaps,
    new Map([['tasks', new Map(changes)]]) as unknown as RowChanges,
    {
      tables: ['tasks', 'jobs'],
      sees: () => sees,
      shows: (_table, row) => 'state' in row && row.state === shows,
    },
  ).map(({ rows, gone }) => [rows.map(([key]) => key), gone]);

test("sends the rows that match the page's filter, and reports other changed rows as gone", () => {
  const changes = [
    ['shop/a', undefined],
    ['shop/b', task('b', 'RUNNING')],
    ['shop/c', task('c', 'FAILED')],
    ['shop/new-and-gone', undefined],
  ] as const;
  expect(decide(changes)).toEqual([[['shop/a'], ['shop/b', 'shop/c']]]);
});

test('a page gets no rows that its user may not read', () => {
  expect(decide([['shop/b', task('b', 'RUNNING')]], { sees: false })).toEqual([]);
});

test('sends nothing when no change affects the page', () => {
  expect(decide([])).toEqual([]);
  expect(decide([['shop/b', undefined]])).toEqual([]);
});
