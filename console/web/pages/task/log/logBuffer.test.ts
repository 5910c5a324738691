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

const at = (pod: string, time: number | null) => ({ pod, time, line: `${pod}${time ?? '-'}` });
const textOf = ({ lines }: LogBuffer) => lines.map((each) => each.line).join(' ');

test('merges the logs of several Pods by time, in whatever order they arrive', () => {
  const buffer = new LogBuffer();
  buffer.add([at('a', 1), at('a', 4), at('a', 7), at('b', 2)]);
  buffer.add([at('b', 5), at('c', 3), at('c', 8)]);
  buffer.add([at('b', 6)]);
  expect(textOf(buffer)).toBe('a1 b2 c3 a4 b5 b6 a7 c8');
});

test('keeps the order within a log whose clock steps back, or whose line has no time', () => {
  const buffer = new LogBuffer();
  buffer.add([at('a', 5), at('a', null), at('a', 2), at('a', 9)]);
  buffer.add([at('b', 3), at('b', 6)]);
  expect(textOf(buffer)).toBe('b3 a5 a- a2 b6 a9');
});

test('drops the oldest lines, not those that arrived first', () => {
  const buffer = new LogBuffer(2);
  buffer.add([at('a', 3), at('a', 4)]);
  buffer.add([at('b', 1), at('b', 2)]);
  expect(textOf(buffer)).toBe('a3 a4');
});

test('gives the view a new array whenever lines arrive', () => {
  const buffer = new LogBuffer();
  buffer.add([at('a', 1)]);
  const drawn = buffer.lines;
  buffer.add([at('b', 2)]);
  expect([drawn.length, buffer.lines.length]).toEqual([1, 2]);
});
