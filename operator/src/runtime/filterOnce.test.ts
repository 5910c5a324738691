import { expect, test } from '@jest/globals';
import { filterOnce } from './filterOnce.ts';

test('tests only the objects that differ from the last list', () => {
  const tested: number[] = [];
  const evenAmong = filterOnce((value: number) => tested.push(value) > 0 && value % 2 === 0);
  const lists = [
    [1, 2, 3],
    [1, 2, 4],
    [1, 4],
  ];
  expect(lists.map(evenAmong)).toEqual([[2], [2, 4], [4]]);
  expect(tested).toEqual([1, 2, 3, 4, 4]);
});
