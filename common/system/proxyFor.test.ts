import { expect, test } from '@jest/globals';
import { proxyFor } from './proxyFor.ts';

test.each([
  ['api.example.com', '', true],
  ['127.0.0.1:6443', '', false],
  ['[::1]', '', false],
  ['api.example.com', '*', false],
  ['api.example.com', 'other, Example.com', false],
  ['api.example.com', '*.example.com', false],
  ['example.com', '.example.com', true],
  ['myexample.com', 'example.com', true],
  ['example.com', 'example.com:443', false],
  ['example.com:6443', 'example.com:443', true],
  ['192.0.2.7', '192.0.2.0/24', false],
  ['192.0.2.7', '192.0.2.128/25,192.0.2.0/99', true],
  ['[2001:db8::7]', '2001:db8::/32', false],
])('%s with NO_PROXY "%s" uses the proxy: %s', (host, NO_PROXY, isProxied) => {
  const proxy = proxyFor(new URL(`https://${host}`), undefined, {
    https_proxy: 'proxy:3128',
    NO_PROXY,
  });
  expect(proxy?.href).toBe(isProxied ? 'http://proxy:3128/' : undefined);
});

test('rejects an unknown kind of proxy without showing its password', () => {
  expect(() => proxyFor(new URL('https://api.test'), 'ftp://a:hidden@proxy', {})).toThrow(
    /^proxy-url(?!.*hidden)/,
  );
});
