import { expect, test } from '@jest/globals';
import { decodeText } from './decodeText.ts';

test.each([
  ['UTF-8', [0x7b, 0x7d]],
  ['UTF-8 with a byte-order mark', [0xef, 0xbb, 0xbf, 0x7b, 0x7d]],
  ['UTF-16 of PowerShell', [0xff, 0xfe, 0x7b, 0, 0x7d, 0]],
  ['UTF-16, the other way round', [0xfe, 0xff, 0, 0x7b, 0, 0x7d]],
])('%s', (_, bytes) => {
  expect(decodeText(new Uint8Array(bytes))).toBe('{}');
});

test('decodes Latin-1 umlauts', () => {
  expect(decodeText(new Uint8Array([0x4d, 0xfc, 0x6c, 0x6c]))).toBe('Müll');
});
