import type { IncomingHttpHeaders } from 'node:http';
import { expect, test } from '@jest/globals';
import { whyNoWrite } from './writeGuard.ts';

test.each<[string, IncomingHttpHeaders, RegExp | undefined]>([
  ['its own pages', { 'sec-fetch-site': 'same-origin' }, undefined],
  [
    'another site',
    { 'sec-fetch-site': 'cross-site' },
    /its own pages only.* comes from cross-site/,
  ],
  ['a script', {}, /has no Sec-Fetch-Site header; in scripts use kubectl/],
  ['a page without TLS', { origin: 'http://10.0.0.7:8090' }, /without TLS.* kubectl port-forward/],
  ['an old browser', { origin: 'https://console.example.com' }, /has no Sec-Fetch-Site/],
])('checks the origin of a write from %s', (_, headers, refusal) => {
  const said = whyNoWrite(headers);
  if (refusal === undefined) expect(said).toBeUndefined();
  else expect(said).toMatch(refusal);
});
