import { expect, test } from '@jest/globals';
import { shortList } from '../../../common/explain/phrases.ts';

test.each([
  [8, '0, 1, 2, 3, 4, 5, 6, 7'],
  [10, '0, 1, 2, 3, 4, 5, 6, 7 and 2 more'],
])('a list of %d names says whether it is cut', (length, text) => {
  expect(shortList(Array.from({ length }, (_, at) => String(at)))).toBe(text);
});
