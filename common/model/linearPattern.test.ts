import { expect, test } from '@jest/globals';
import { linearPattern } from './linearPattern.ts';

function matches(pattern: string, text: string): boolean {
  const read = linearPattern(pattern);
  if (!read.ok) throw new Error(read.refusal);
  return read.value.matches(text);
}

test.each([
  ['rack-[0-9]{1,2}', 'rack-7', true],
  ['rack-[0-9]{1,2}', 'rack-777', false],
  ['rack', 'a rack', false],
  ['.*rack', 'a rack', true],
  ['a|bc|', '', true],
  ['.', '\n', false],
  ['.', '😀', true],
  ['\\bword', 'word', true],
  ['\\x{10000}', '𐀀', true],
  ['a{99}', 'a'.repeat(99), true],
  ['(\\d{1,3}\\.){3}\\d{1,3}', '10.0.0.1', true],
])('matching %s against %j gives %s', (pattern, text, expected) => {
  expect(matches(pattern, text)).toBe(expected);
});

test.each([
  ['(a', 'missing closing )'],
  ['(?=a)', '`(?=`'],
  ['(?<=a)b', '`(?<=a)b`'],
  ['(a)\\1', '`\\1`'],
  ['a{100}', 'more than 100 instructions'],
  ['a{99}b{9}', 'more than 100 instructions'],
  ['('.repeat(60) + ')'.repeat(60), 'more than 100 instructions'],
  ['a'.repeat(5_000), 'longer than 4096'],
  // Each of the following would be slow to compile in a larger size.
  ['(((a{9}){9}){9}){9}', 'repeats too much'],
  ['((((){100}){100}){100}){100}', 'repeats too much'],
  ['a{1000}'.repeat(10), 'repeats too much'],
  ['\\\\x{1000}'.repeat(10), 'repeats too much'],
  ['(a{30})\\Q\\E{30}'.repeat(3), 'repeats too much'],
  ['(?si:[B-\\x{1E942}])', 'the flag i'],
  ['[\\pL\\PL]', '`\\p`'],
])('rejects the pattern %s', (pattern, why) => {
  const read = linearPattern(pattern);
  expect(read.ok ? '' : read.refusal).toContain(why);
});

test('quickly matches a pattern that causes catastrophic backtracking in other regex engines', () => {
  const startMs = performance.now();
  expect(matches('(?:(?:a|a)*)*b', 'a'.repeat(5_000))).toBe(false);
  expect(performance.now() - startMs).toBeLessThan(1_000);
});
