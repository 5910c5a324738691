import { expect, test } from '@jest/globals';
import { Rows } from './rows.ts';

interface Job {
  readonly job: string;
  readonly role: string;
  readonly waitingSince?: number;
}

test('maps values to columns, replaces rows by key, and removes deleted rows', () => {
  const rows = new Rows<Job>({
    columns: ['job', 'role', 'waitingSince'],
    rows: [
      ['a', 'eng', null],
      ['b', 'ml', 5],
    ],
  });
  expect(rows.all.get('a')).toEqual({ job: 'a', role: 'eng' });
  rows.apply({ rows: [['a', 'eng', 7]], gone: ['b', 'never seen'] });
  expect([...rows.all.values()]).toEqual([{ job: 'a', role: 'eng', waitingSince: 7 }]);
});
