import { expect, test } from '@jest/globals';
import { aroundChanges, lineDiff } from './lineDiff.ts';
import { yamlLine } from './yamlLine.ts';

const diff = (before: string, after: string): string =>
  lineDiff(before.split(''), after.split(''))
    .map(({ kind, text }) => `${{ same: ' ', gone: '-', new: '+' }[kind]}${text}`)
    .join('');

test.each([
  ['abc', 'abc', ' a b c'],
  ['abcd', 'abxd', ' a b-c+x d'],
  ['abcd', 'acd', ' a-b c d'],
  ['ad', 'abcd', ' a+b+c d'],
  ['', 'a', '+a'],
  ['axbycz', 'abc', ' a-x b-y c-z'],
])('%s to %s', (before, after, expected) => {
  expect(diff(before, after)).toBe(expected);
});

test('the diff shows only the lines near a change', () => {
  const lines = lineDiff('abcdefghij'.split(''), 'abcdefghXj'.split(''));
  expect(aroundChanges(lines, 1).map((line) => line?.text)).toEqual(['h', 'i', 'X', 'j']);
});

test('YAML keys and comments are highlighted', () => {
  expect(yamlLine('  - name: web:1').map(({ text }) => text)).toEqual(['  - ', 'name:', ' web:1']);
  expect(yamlLine('# why')).toEqual([{ text: '# why', kind: 'comment' }]);
  expect(yamlLine('  http://x')).toEqual([{ text: '  http://x' }]);
});
