import { expect, test } from '@jest/globals';
import { areasOf, cellAt, layoutMap } from './layoutMap.ts';

const agents = (count: number, perRack = 40) =>
  Array.from({ length: count }, (_, index) => ({
    agent: `node-${index}`,
    zone: `eu1-${index % 3}`,
    rack: `r${Math.floor(index / 3 / perRack)}`,
  }));

test('groups agents by zone and rack in natural numeric order', () => {
  const [first] = areasOf(agents(1_320));
  expect(first?.name).toBe('eu1-0');
  expect(first?.racks.map(({ name }) => name).slice(0, 3)).toEqual(['r0', 'r1', 'r2']);
  expect(first?.racks.at(-1)?.name).toBe('r10');
});

test.each([
  [5_000, 1_220, 690],
  [5_000, 376, 600],
  [400, 1_220, 690],
  [3, 376, 600],
])('%i agents do not overlap and stay within %i px', (count, width, height) => {
  const layout = layoutMap(areasOf(agents(count)), width, height);
  const places = new Set(layout.cells.map(({ x, y }) => `${x} ${y}`));
  expect(places.size).toBe(count);
  expect(Math.max(...layout.cells.map(({ x }) => x + layout.size))).toBeLessThanOrEqual(width);
  expect(layout.size).toBeGreaterThanOrEqual(5);
});

test('lays out agents without a zone or rack in plain rows', () => {
  const layout = layoutMap(areasOf([{ agent: 'b' }, { agent: 'a' }]), 400, 400);
  expect(layout.cells.map(({ agent, y }) => [agent, y])).toEqual([
    ['a', 0],
    ['b', 0],
  ]);
  expect(layout.labels).toEqual([]);
  expect(cellAt(layout, 2, 2)?.agent).toBe('a');
  expect(cellAt(layout, 390, 2)).toBeUndefined();
});
