import { expect, test } from '@jest/globals';
import { isAllowedAddress } from './isAllowedAddress.ts';

const ALLOWED = ['https://gate.example.com/web', 'http://checks.ops:8080'];

test.each([
  ['https://gate.example.com/web', true],
  ['https://gate.example.com/web/a?b=c', true],
  ['https://gate.example.com:443/web/', true],
  ['http://checks.ops:8080', true],
  ['http://checks.ops:8080/any/path', true],
  ['https://gate.example.com/website', false],
  ['https://gate.example.com/web/../admin', false],
  ['https://gate.example.com/web/%2e%2e/admin', false],
  ['http://gate.example.com/web', false],
  ['https://gate.example.com:8443/web', false],
  ['https://gate.example.com.evil.example/web', false],
  ['https://gate.example.com@other.example/web', false],
  ['https://user:word@gate.example.com/web', false],
  ['http://checks.ops', false],
  ['not an address', false],
])('%s: %s', (address, isAllowed) => {
  expect(isAllowedAddress(ALLOWED, address)).toBe(isAllowed);
});

test('an empty list or an entry that is not a URL allows no address', () => {
  expect(isAllowedAddress([], 'https://gate.example.com/web')).toBe(false);
  expect(isAllowedAddress(['*', ''], 'https://gate.example.com/web')).toBe(false);
});
