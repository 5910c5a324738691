import { expect, test } from '@jest/globals';
import { splitAllocation } from './splitAllocation.ts';

test('a use of 0 is measured, and a gap is not', () => {
  expect(splitAllocation([4, 5, 6], [0, 0, null])).toEqual({
    measured: [4, 5, null],
    unmeasured: [null, 5, 6],
  });
});
