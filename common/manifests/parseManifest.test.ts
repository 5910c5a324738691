import { expect, test } from '@jest/globals';
import { checkObject, exactJsonOf, parseManifest } from './parseManifest.ts';

// test/integration/cli/manifests.test.ts compares the values with those of kubectl.

const HEAD = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';

function read(text: string, exact = false) {
  const warnings: string[] = [];
  const entries = parseManifest(text, 'a.yaml', { warn: (it) => warnings.push(it), exact });
  return { objects: entries.map(checkObject), places: entries.map((it) => it.place), warnings };
}

test('each object has the line on which it begins', () => {
  const item = '- {apiVersion: v1, kind: Pod, metadata: {name: b}}\n';
  const text = `# one\n${HEAD}---\n---\nkind: List\nitems:\n${item}${item}`;
  expect(read(text).places).toEqual(['a.yaml:2', 'a.yaml:9', 'a.yaml:10']);
  const json = JSON.stringify(read(HEAD).objects[0]);
  expect(read(`${json}${json}\n\n${json}`).places).toEqual(['a.yaml:1', 'a.yaml:1', 'a.yaml:3']);
});

test.each([
  ['an array', '[{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]'],
  ['an object on the line of ---', '--- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}'],
  ['a nested List', `kind: List\nitems:\n- kind: List\n  items: [{${HEAD.replaceAll('\n', ',')}}]`],
  ['a directive', `%YAML 1.1\n---\n${HEAD}...\n`],
])('%s is read, although kubectl refuses it', (_, text) => {
  expect(read(text).objects).toEqual(read(HEAD).objects);
});

test.each([
  [`${HEAD}---\na: 1\n\tb: 2`, /^a\.yaml:6:1: tab/],
  [`${HEAD}data: [1,\nb: 2\n`, /^a\.yaml:5: a bracket or quote is still open on line 5/],
  [`${HEAD}data: {a: {{ .Values.a }}}`, /^a\.yaml:4: .*render it first/],
  [`${HEAD}data: &x 1\n---\n${HEAD}data: *x`, /^a\.yaml:9: \*x has no finished anchor/],
  [`${HEAD}data: &x [*x]`, /^a\.yaml:4: \*x has no finished anchor/],
  [`${HEAD}data: {<<: 1}`, /^a\.yaml:4: the value of << must be a map/],
  [`\`\`\`yaml\n${HEAD}`, /^a\.yaml:1:1: .*remove the ``` of Markdown/],
  [HEAD.replace(' ', '\u00a0'), /^a\.yaml:2:5: .*no-break space/],
  [`${HEAD}data: [cat, -]`, /^a\.yaml:4:13: .*put the lone - in quotes/],
  [`${HEAD}data: "it\\'s"`, /^a\.yaml:4:11: .*write ' without the backslash/],
  [`${HEAD}data: "x"# one`, /^a\.yaml:4:10: .*put a space before the #/],
  [`${HEAD}data: >-# one\n  x`, /^a\.yaml:4:9: .*put a space before the #/],
  [`${HEAD}data:\n|\n  x`, /^a\.yaml:5:1: .*put the \| or > on the line of its key/],
  [`${HEAD}data: .inf`, /^a\.yaml:4: .*put the value in quotes/],
  [`${HEAD}---\nWarning`, /^a\.yaml:5: expected an object .* but found "Warning"/],
  [`${HEAD}---\napiversion: v1`, /^a\.yaml:5: the object has no apiVersion; found "apiversion"/],
  [HEAD.replace('name: a', 'name: no'), /^a\.yaml:1: metadata.name must be text, but is false/],
  [HEAD.replace('a}', 'a, labels: {v: 1.0}}'), /metadata.labels.v must be text, but is 1; put it/],
  [HEAD.replace('a}', 'a, labels: [v]}'), /metadata.labels must be a map, but is a list/],
  ['['.repeat(5000) + ']'.repeat(5000), /^a\.yaml:1:.*100/],
])('mistake %# is reported with its line and cause', (text, said) => {
  expect(() => read(text)).toThrow(said);
});

test('aliases cannot fill the memory or the stack', () => {
  const chain = (repeat: (alias: string) => string, length: number): string =>
    Array.from({ length }, (_, n) => `- &a${n + 1} [${repeat(`*a${n}`)}]\n`).join('');
  expect(() => read(`- &a0 x\n${chain((it) => `${it}, ${it}`, 40)}`)).toThrow('too many aliases');
  expect(() => read(`- &a0 x\n${chain(String, 200)}`)).toThrow('more than 100 levels');
});

test('a value that a later one replaces gets a warning, unless it was merged', () => {
  expect(read(`${HEAD}${HEAD}`).warnings).toContain(
    'a.yaml:5: the key "kind" is repeated, which discards its earlier value; separate objects with a line ---',
  );
  expect(read(`${HEAD}data: {a: 1, <<: {a: 2}}`).warnings).toEqual([
    'a.yaml:4: << replaces the value of "a" above it; put << first',
  ]);
  expect(read(`${HEAD}data: {<<: {a: 2}, a: 1}`).warnings).toEqual([]);
});

test('an exact reading keeps all 64 bits of an integer', () => {
  const text = `${HEAD}data: [9223372036854775807]`;
  expect(exactJsonOf(read(text, true).objects)).toContain('"data":[9223372036854775807]');
  expect(read(text).objects[0]?.['data']).toEqual([2 ** 63]);
});
