import { expect, test } from '@jest/globals';
import { decodeText } from './decodeText.ts';

test.each([
  ['UTF-8', [0x7b, 0x7d]],
  ['UTF-8 with a byte-order mark', [0xef, 0xbb, 0xbf, 0x7b, 0x7d]],
  ['UTF-16 of PowerShell', [0xff, 0xfe, 0x7b, 0, 0x7d, 0]],
  ['UTF-16, the other way round', [0xfe, 0xff, 0, 0x7b, 0, 0x7d]],
])('%s', (_, bytes) => {
  expect(decodeText(new Uint8Array(bytes), 'a.json')).toBe('{}');
});

test.each([
  ['Latin-1', Buffer.from('a: 1\r\nb: Müll\r\nc: ä', 'latin1'), 'UTF-8'],
  ['UTF-8 that is cut off', Buffer.from('a: ä\nb: €').subarray(0, -1), 'UTF-8'],
  [
    'UTF-16 that is cut off',
    Buffer.from('\uFEFFa: 1\nb: 2', 'utf16le').subarray(0, -1),
    'UTF-16LE',
  ],
])('refuses %s, and names the line', (_, bytes, encoding) => {
  expect(() => decodeText(bytes, 'a.yaml')).toThrow(
    `a.yaml:2: this line is not valid ${encoding}; save the file as UTF-8`,
  );
});
