import { expect, test } from '@jest/globals';
import { LogBuffer, linesWith } from './logBuffer.ts';

const line = (text: string) => ({ pod: 'shop/a', time: null, line: text });

test('keeps the newest lines and counts the dropped ones', () => {
  const buffer = new LogBuffer(10);
  buffer.add(Array.from({ length: 11 }, (_, index) => line(`${index}`)));
  expect([buffer.lines.length, buffer.dropped]).toEqual([11, 0]);
  buffer.add([line('last')]);
  expect([buffer.lines.length, buffer.dropped, buffer.lines.at(-1)?.line]).toEqual([10, 2, 'last']);
});

test('searches lines case-insensitively', () => {
  expect(linesWith([line('ERROR: no'), line('fine')], ' error')).toHaveLength(1);
  expect(linesWith([line('fine')], ' ')).toHaveLength(1);
});
