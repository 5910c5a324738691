import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { VectorSpace } from './columns.ts';
import { OrderedGroup } from './orderedGroup.ts';
import { ClusterTotals, ShareTable } from './shareTable.ts';

class CountingTable extends ShareTable {
  comparisons = 0;

  override compare(left: number, right: number): number {
    this.comparisons += 1;
    return super.compare(left, right);
  }
}

function groupOf(size: number) {
  const table = new CountingTable(new ClusterTotals(new VectorSpace(), []));
  const group = new OrderedGroup(table);
  for (let row = 0; row < size; row++) {
    table.open(row, `member-${row}`, 1000);
    group.add(row);
  }
  const setCount = (row: number, count: number): void => {
    table.count[row] = count;
    group.touch(row);
  };
  return { table, group, setCount };
}

test.each([1, 4, 40])('a group of %i stays sorted while members leave, join and move', (size) => {
  const { table, group, setCount } = groupOf(size);
  const present = new Set(group.members());
  const rng = createSeededRng('order');
  for (let step = 0; step < 600; step++) {
    const row = rng.int(size);
    if (!present.has(row)) {
      present.add(row);
      group.add(row);
    } else if (rng.int(4) === 0) {
      present.delete(row);
      group.remove(row);
    } else setCount(row, rng.int(20));
    if (rng.int(3) > 0) continue;
    group.reorder();
    expect([...group.members()]).toEqual([...present].sort((a, b) => table.compare(a, b)));
  }
});

test('the first member moves to the end with two comparisons', () => {
  const { table, group, setCount } = groupOf(100);
  const first = group.at(0);
  table.comparisons = 0;
  setCount(first, 1);
  group.reorder();
  expect([group.at(99), table.comparisons]).toEqual([first, 2]);
});
