import { expect, test } from '@jest/globals';
import { LogLines } from './logLines.ts';

const TEXT = '2026-01-01T00:00:01.123456789Z Grüße\n2026-01-01T00:00:02Z \nno time\nlast';

test.each([1, 3, 7, 1_000])('reassembles lines from chunks of %i bytes', (size) => {
  const lines = new LogLines();
  const bytes = Buffer.from(TEXT);
  const read = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
    lines.push(bytes.subarray(index * size, (index + 1) * size)),
  );
  expect([...read.flat(), ...lines.end()]).toEqual([
    { time: Date.UTC(2026, 0, 1, 0, 0, 1, 123), line: 'Grüße' },
    { time: Date.UTC(2026, 0, 1, 0, 0, 2), line: '' },
    { time: null, line: 'no time' },
    { time: null, line: 'last' },
  ]);
  expect(lines.end()).toEqual([]);
});

test('truncates a long line and reports the number of bytes removed', () => {
  const lines = new LogLines();
  for (let part = 0; part < 10; part += 1) expect(lines.push(Buffer.alloc(4_096, 'x'))).toEqual([]);
  expect(lines.push(Buffer.from('\nnext\n'))).toEqual([
    { time: null, line: 'x'.repeat(16_384), cut: 24_576 },
    { time: null, line: 'next' },
  ]);
});
