import { expect, test } from '@jest/globals';
import { withState } from './withState.ts';

test.each([
  ['', 'FAILED', 'state:failed'],
  ['role:eng state:running web', 'FAILED', 'state:failed role:eng web'],
  ['state:failed web', 'FAILED', 'web'],
])('in the filter "%s", toggling the state %s gives "%s"', (filter, state, expected) => {
  expect(withState(filter, state)).toBe(expected);
});
