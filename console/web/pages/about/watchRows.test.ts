import { expect, test } from '@jest/globals';
import { watchRows } from './watchRows.ts';

test('sorts watches oldest first and marks them stale after 120 seconds', () => {
  const rows = watchRows({ Node: 4, Pod: 121, Role: 59 });
  expect(rows.map(({ kind, ageMs, shown }) => [kind, ageMs, shown.label])).toEqual([
    ['Pod', 121_000, 'stale'],
    ['Role', 59_000, 'up to date'],
    ['Node', 4_000, 'up to date'],
  ]);
});
