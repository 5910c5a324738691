import { expect, test } from '@jest/globals';
import { gapsIn, intersect, unreachedIn } from './gaps.ts';

test('the innermost range decides whether code ran', () => {
  const ranges = [
    { startOffset: 40, endOffset: 50, count: 2 },
    { startOffset: 0, endOffset: 100, count: 1 },
    { startOffset: 20, endOffset: 60, count: 0 },
  ];
  expect(unreachedIn(ranges)).toEqual([
    [20, 40],
    [50, 60],
  ]);
});

test('a gap remains only where no run has been', () => {
  expect(
    intersect(
      [
        [0, 30],
        [50, 60],
      ],
      [
        [10, 20],
        [30, 50],
      ],
    ),
  ).toEqual([[10, 20]]);
});

test('comments and brackets are no gap', () => {
  const source = 'if (rare) {\n  // Why.\n  act();\n}\n';
  expect(gapsIn(source, [[source.indexOf('{'), source.length]])).toEqual([
    { line: 3, code: ['act();'] },
  ]);
  expect(gapsIn(source, [[source.indexOf('}'), source.length]])).toEqual([]);
});
