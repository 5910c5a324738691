import { expect, test } from '@jest/globals';
import { parseJson, parseYaml, readText } from './readFile.ts';

test.each([
  ['missing.json', 'missing.json: there is no such file'],
  [import.meta.dirname, 'it is a folder; name the files in it'],
])('the error for an unreadable file includes the file name: %s', (file, said) => {
  expect(() => readText(file)).toThrow(said);
});

test("reports a trailing comma at the comma's own position", () => {
  expect(() => parseJson('{\n  "a": "x,}",\n  "b": [1,\n  ]\n}', 'app.json')).toThrow(
    'app.json:3:10: a comma before a closing bracket',
  );
});

test('reports other syntax errors with line and column', () => {
  expect(() => parseJson('{\n  "a" 1}', 'app.json')).toThrow(/^app\.json:2:7: invalid JSON/);
  expect(() => parseYaml('a: 1\n\tb: 2', 'a.yaml')).toThrow(/^a\.yaml:2:1: /);
});

test('parses YAML the way kubectl does', () => {
  const text = 'base: &b {mode: 0644}\nall: {<<: *b, flag: yes, port: "22:22", time: 22:22}';
  expect(parseYaml(text, 'a.yaml')).toEqual([
    {
      base: { mode: 0o644 },
      all: { mode: 0o644, flag: true, port: '22:22', time: '22:22' },
    },
  ]);
});

test('refuses files beyond the limits of size, depth and aliases', () => {
  expect(() => readText('/dev/zero')).toThrow('/dev/zero: it is larger than 32 MiB');
  const deep = '['.repeat(5000) + ']'.repeat(5000);
  expect(() => parseJson(deep, 'a.json')).toThrow('a.json: it is nested more than 100 levels');
  expect(() => parseYaml(deep, 'a.yaml')).toThrow(/^a.yaml:1:.*100/);
  const doubling = Array.from({ length: 40 }, (_, n) => `- &a${n + 1} [*a${n}, *a${n}]\n`).join('');
  expect(() => parseYaml(`- &a0 ${'x'.repeat(999)}\n${doubling}`, 'a.yaml')).toThrow(
    'a.yaml: too many aliases',
  );
});

test.each([
  ['{“id”: "web"}', 'a.json:1:2: curly quotes are not valid JSON'],
  ['{"id": "“a” http://b",\n // old\n}', 'a.json:2:2: a comment is not valid JSON'],
])('says how to correct %j', (text, said) => {
  expect(() => parseJson(text, 'a.json')).toThrow(said);
});

test('finds a mistake after a string with 20 MiB of escapes', () => {
  const text = `["${'\\"'.repeat(10 * 2 ** 20)},]\\\\",\n1,]`;
  expect(() => parseJson(text, 'a.json')).toThrow('a.json:2:2: a comma before a closing bracket');
});
