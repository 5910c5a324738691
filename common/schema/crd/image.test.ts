import { expect, test } from '@jest/globals';
import { PULLABLE } from './image.ts';

const SHA256 = `sha256:${'0a'.repeat(32)}`;

test.each([
  'busybox',
  'busybox:1',
  'team/app:V1.0_rc-1',
  'mezzo.local/busybox:1',
  'Registry.Example:5000/team/my__app--x.y:1',
  'localhost:5000/a/b/c',
  '10.0.0.1:5000/app',
  `app@${SHA256}`,
  `registry.example/app:1@${SHA256}`,
  `app@sha512:${'0a'.repeat(64)}`,
])('accepts %s as a pullable image reference', (image) => {
  expect(PULLABLE.test(image)).toBe(true);
});

test.each([
  'Busybox:1',
  'registry.example/Team/app',
  'registry.example/team/App:1',
  'registry.example:port/app',
  'busybox:',
  'busybox:1:2',
  `busybox:${'1'.repeat(129)}`,
  'team//app',
  'team/app/',
  'app-',
  'a___b',
  'busybox@sha256:12',
  `app@${SHA256.toUpperCase()}`,
])('rejects %s as an image reference', (image) => {
  expect(PULLABLE.test(image)).toBe(false);
});
