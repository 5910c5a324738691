import { expect, test } from '@jest/globals';
import { ScrollPace } from './scrollPace.ts';

test.each([
  ['a wheel is read', [0.1, 0.2, 0.3], 16, [false, false, false]],
  ['a dragged bar flies from its second move', [5, 10, 4], 16, [false, true, true]],
  ['what slows down is read again', [5, 10, 10.1], 16, [false, true, false]],
  ['page by page is read', [1, 2, 3], 500, [false, false, false]],
])('%s', (_what, positions, apartMs, flying) => {
  const pace = new ScrollPace();
  expect(positions.map((screens, move) => pace.isFlying(screens, move * apartMs))).toEqual(flying);
});
