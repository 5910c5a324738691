import { expect, test } from '@jest/globals';
import { withDefaultPort } from './addresses.ts';

test.each([
  ['10.0.0.5', '10.0.0.5:80'],
  ['node-1:81', 'node-1:81'],
  ['fd00::5', '[fd00::5]:80'],
  ['[fd00::5]', '[fd00::5]:80'],
  ['[fd00::5]:81', '[fd00::5]:81'],
])('%s with the default port 80 is %s', (address, expected) => {
  expect(withDefaultPort(address, 80)).toBe(expected);
});
