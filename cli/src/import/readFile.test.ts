import { expect, test } from '@jest/globals';
import { readUserFile } from '../../../common/system/userFile.ts';
import { parseJson } from './readFile.ts';

test.each([
  ['missing.json', 'missing.json: there is no such file'],
  [import.meta.dirname, 'it is a folder; name the files in it'],
])('the error for an unreadable file includes the file name: %s', (file, said) => {
  expect(() => readUserFile(file)).toThrow(said);
});

test("reports a trailing comma at the comma's own position", () => {
  expect(() => parseJson('{\n  "a": "x,}",\n  "b": [1,\n  ]\n}', 'app.json')).toThrow(
    'app.json:3:10: a comma before a closing bracket',
  );
});

test('reports other syntax errors with line and column', () => {
  expect(() => parseJson('{\n  "a" 1}', 'app.json')).toThrow(/^app\.json:2:7: invalid JSON/);
});

test.each([
  ['{"id": "NaN",\n "cpus": NaN,\n "mem": 1}', "a.json:2:10: invalid JSON: Unexpected token 'N'"],
  ['{\n"mem": Infinity}', "a.json:2:8: invalid JSON: Unexpected token 'I'"],
  ['\n```json\n{}\n```', "a.json:2:1: invalid JSON: Unexpected token '`'"],
  ['{"a":\n [1,,2]}', "a.json:2:5: invalid JSON: Unexpected token ','"],
  ['{"a":\n [', 'a.json:2:3: invalid JSON: Unexpected end of JSON input'],
])('finds the line of the unexpected token in %j', (text, said) => {
  expect(() => parseJson(text, 'a.json')).toThrow(said);
});

test('refuses files beyond the limits of size and depth', () => {
  expect(() => readUserFile('/dev/zero')).toThrow('/dev/zero: it is larger than 32 MiB');
  const deep = '['.repeat(5000) + ']'.repeat(5000);
  expect(() => parseJson(deep, 'a.json')).toThrow('a.json: it is nested more than 100 levels');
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
