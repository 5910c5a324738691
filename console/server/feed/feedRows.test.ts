import { beforeEach, expect, test } from '@jest/globals';
import { FEED_COLUMNS, type FeedTable } from '../../../common/schema/http/feed.ts';
import { FeedRows, type RowChanges } from './feedRows.ts';

let feed: FeedRows;
beforeEach(() => {
  feed = new FeedRows();
});

const agent = (name: string, tasks = 0): readonly unknown[] => {
  const row: { readonly [column: string]: unknown } = {
    agent: name,
    capacity: { cpus: 4000 },
    tasks,
  };
  return FEED_COLUMNS.agents.map((column) => row[column] ?? null);
};
const rows = (table: FeedTable, ...all: (readonly unknown[])[]) => ({ table, rows: all, gone: [] });
/** Formats each change as its table, its key and the row's previous task count. */
const shown = (changes: RowChanges | undefined) =>
  [...(changes ?? [])].flatMap(([table, all]) =>
    [...all].map(
      ([key, former]) => `${table} ${key} ${former && 'tasks' in former ? former.tasks : '-'}`,
    ),
  );

const start = (...all: (readonly unknown[])[]) => {
  feed.take({ columns: FEED_COLUMNS });
  feed.take(rows('agents', ...all));
  return feed.take({ position: 'a-1-x' });
};

test('applies received rows only once the next position record arrives', () => {
  feed.take({ columns: FEED_COLUMNS });
  expect(feed.take(rows('agents', agent('node-1')))).toBeUndefined();
  expect([...feed.tables.agents.keys()]).toEqual([]);
  expect(shown(feed.take({ position: 'a-1-x' }))).toEqual(['agents node-1 -']);
  expect(feed.tables.agents.get('node-1')).toMatchObject({ capacity: { cpus: 4000 }, tasks: 0 });
  expect(feed.position).toBe('a-1-x');
});

test('reports the earliest previous value when a row changes several times in one batch', () => {
  start(agent('node-1', 1));
  feed.take(rows('agents', agent('node-1', 2)));
  feed.take(rows('agents', agent('node-1', 3)));
  feed.take({ table: 'agents', rows: [], gone: ['node-1'] });
  expect(shown(feed.take({ position: 'a-2-x' }))).toEqual(['agents node-1 1']);
  expect(feed.tables.agents.size).toBe(0);
});

test('after a new snapshot, reports only the rows that differ', () => {
  start(agent('same', 1), agent('other', 1), agent('gone', 1));
  const changes = start(agent('same', 1), agent('other', 2), agent('new', 1));
  expect(shown(changes).toSorted()).toEqual(['agents gone 1', 'agents new -', 'agents other 1']);
  expect([...feed.tables.agents.keys()]).toEqual(['same', 'other', 'new']);
});

test('discards an interrupted snapshot and keeps the previous rows', () => {
  start(agent('node-1', 1));
  feed.take({ columns: FEED_COLUMNS });
  feed.take(rows('agents', agent('node-2')));
  feed.forgetHalf();
  expect([...feed.tables.agents.keys()]).toEqual(['node-1']);
  expect(shown(feed.take({ position: 'a-1-x' }))).toEqual([]);
});

test('matches columns by name when the operator and the console have different versions', () => {
  const columns = { ...FEED_COLUMNS, agents: ['tasks', 'colour', 'agent'], racks: ['rack'] };
  feed.take({ columns: columns as unknown as typeof FEED_COLUMNS });
  feed.take(rows('agents', [7, 'red', 'node-1']));
  feed.take(rows('racks' as FeedTable, ['r1']));
  feed.take({ position: 'a-1-x' });
  expect(feed.tables.agents.get('node-1')).toEqual({ agent: 'node-1', tasks: 7 });
});

test('never exposes a partly received batch', () => {
  start(agent('node-1', 1));
  feed.take(rows('agents', agent('node-1', 2), agent('node-2')));
  expect(feed.tables.agents.get('node-1')).toMatchObject({ tasks: 1 });
  feed.forgetHalf();
  feed.take(rows('agents', agent('node-1', 3)));
  expect(shown(feed.take({ position: 'a-2-x' }))).toEqual(['agents node-1 1']);
  expect([...feed.tables.agents.keys()]).toEqual(['node-1']);
});

test('equal values are shared between rows', () => {
  start(agent('node-1'), agent('node-2'));
  const [first, second] = feed.tables.agents.values();
  expect(first?.capacity).toEqual({ cpus: 4000 });
  expect(second?.capacity).toBe(first?.capacity);
});
