import { expect, test } from '@jest/globals';
import { written } from './print.ts';

const text = 'a\x1b[2J\x07\rb\x9b\u202e\tü\r\nc';

test('prints control characters visibly, and keeps tabs and line ends', () => {
  expect(written({ text, data: text }, undefined)).toBe('a^[[2J^G\\rb\\u009b\\u202e\tü\r\nc\n');
});

test('JSON has no raw control characters, and keeps its value', () => {
  const json = written({ text, data: text }, 'json').trimEnd();
  expect(json).not.toMatch(/\p{Cc}/u);
  expect(JSON.parse(json)).toBe(text);
});
