import { expect, test } from '@jest/globals';
import { refusesBorrowers } from './limitRangeAdvice.ts';

test.each([
  ['minimum cpu usage per Container is 10m, but request is 0', true],
  [
    'cpu max limit to request ratio per Container is 2, but no request is specified or request is 0',
    true,
  ],
  ['minimum cpu usage per Container is 10m, but request is 5m', false],
  ['minimum memory usage per Container is 8Mi, but request is 0', false],
])('the refusal "%s" concerns borrowers: %s', (why, expected) => {
  expect(refusesBorrowers(`Error creating: pods "a" is forbidden: ${why}`)).toBe(expected);
});
