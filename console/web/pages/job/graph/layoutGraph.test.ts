import { expect, test } from '@jest/globals';
import { BOX, layoutGraph } from './layoutGraph.ts';

const node = (id: string, layer: number, ...parents: readonly string[]) => ({
  id,
  layer,
  parents: parents.map((parent) => ({ id: parent, until: 'Succeeded' as const })),
});
/** Returns the end point of each segment of a path. */
const points = (path = '') =>
  path
    .split(/[MC]/)
    .slice(1)
    .map((part) => part.split(' ').slice(-2).map(Number));

test('children are ordered as their parents are, so that edges do not cross', () => {
  const { boxes } = layoutGraph([node('a', 0), node('b', 0), node('x', 1, 'b'), node('y', 1, 'a')]);
  expect(boxes.map(({ id }) => id)).toEqual(['a', 'b', 'y', 'x']);
});

test('among 50 jobs no boxes overlap, and long edges pass between the boxes', () => {
  const nodes = Array.from({ length: 50 }, (_, index) =>
    node(`${index}`, Math.floor(index / 5), `${index - 5}`, `${index - 6 - ((index * 7) % 20)}`),
  );
  const { boxes, edges, height } = layoutGraph(nodes);
  const boxesAt = ([x = 0, y = 0]: readonly number[]) =>
    boxes.filter((box) => box.x === x && y >= box.y && y <= box.y + BOX.height);
  const lanes = edges.flatMap(({ path }) => points(path).slice(1, -1));
  expect(lanes.length).toBeGreaterThan(50);
  expect(lanes.flatMap(boxesAt)).toEqual([]);
  expect(boxes.flatMap(({ x, y }) => boxesAt([x, y]))).toEqual(boxes);
  expect(height).toBeLessThan(700);
});

test('the edge that closes a cycle points back, beside the other edge', () => {
  const { edges } = layoutGraph([node('a', 0, 'b'), node('b', 1, 'a')]);
  expect(edges.map(({ path }) => points(path).join(' to '))).toEqual([
    '240,43 to 192,43',
    '192,31 to 240,31',
  ]);
});
