import { expect, test } from '@jest/globals';
import type { Row, TasksPage } from '../../wire.ts';
import { TaskList } from './taskList.ts';

const page = (rows: readonly Row[], more: Partial<TasksPage> = {}): TasksPage => ({
  position: '1-1',
  total: rows.length,
  byState: {},
  columns: ['task', 'state'],
  rows,
  next: null,
  missing: null,
  ...more,
});

test('a fully loaded list recomputes its totals after each change', () => {
  const list = new TaskList('', page([['a', 'RUNNING']]));
  list.apply({ rows: [['b', 'FAILED']], gone: [] });
  expect([list.total, list.byState]).toEqual([2, { RUNNING: 1, FAILED: 1 }]);
});

test('a partly loaded list keeps the totals that the server reported', () => {
  const first = page([['a', 'RUNNING']], { total: 9, byState: { RUNNING: 9 }, next: 'x' });
  const list = new TaskList('', first);
  list.apply({ rows: [['z', 'RUNNING']], gone: [] });
  expect([list.total, list.byState]).toEqual([9, { RUNNING: 9 }]);
});

test('a page of results that arrives late neither restores a deleted task nor overwrites a newer change', () => {
  const list = new TaskList('', page([['a', 'RUNNING']], { total: 3, next: 'x' }));
  list.apply({ rows: [['b', 'FAILED']], gone: ['c'] });
  list.addPage(
    page(
      [
        ['b', 'RUNNING'],
        ['c', 'RUNNING'],
      ],
      { total: 2 },
    ),
  );
  expect([...list.rows.values()]).toEqual([
    { task: 'a', state: 'RUNNING' },
    { task: 'b', state: 'FAILED' },
  ]);
});
