import { expect, test } from '@jest/globals';
import { watchRows } from './watchRows.ts';

test('sorts watches oldest first and marks them stale after seven minutes', () => {
  const rows = watchRows({ Node: 4, Pod: 421, Role: 150 });
  expect(rows.map(({ kind, ageMs, shown }) => [kind, ageMs, shown.label])).toEqual([
    ['Pod', 421_000, 'stale'],
    ['Role', 150_000, 'up to date'],
    ['Node', 4_000, 'up to date'],
  ]);
});
