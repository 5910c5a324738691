const HEAD = 'apiVersion: test.dev/v1\nkind: Thing\nmetadata: {name: a}\n';
const objectOf = (name: string, spec: unknown = {}) => ({
  apiVersion: 'test.dev/v1',
  kind: 'Thing',
  metadata: { name },
  spec,
});
const json = (name: string, spec?: unknown): string => JSON.stringify(objectOf(name, spec));

/** Returns a manifest with this text as its `spec`. */
export const withSpec = (spec: string): string => `${HEAD}spec:\n${spec.replace(/^(?=.)/gm, '  ')}`;

const WINDOWS = withSpec('city: Köln\nscript: |\n  one\n  two\n').replaceAll('\n', '\r\n');

/** Files that kubectl accepts, by what they show. */
export const ACCEPTED: { readonly [name: string]: string | Uint8Array } = {
  booleans: withSpec('a: [y, N, yes, No, ON, off, True, yES, oN, "no", \'on\']'),
  numbers: withSpec('a: [0400, 0o17, 089, 1_000, 0x10, -0b11, +1, 1e3, 1., .5, 1.10, 1e999, 0b-1]'),
  'dates and times': withSpec('a: 2001-02-03\nb: 2001-02-03T04:05:06Z\nc: 22:22\nd: 1:30:00'),
  nulls: withSpec('a:\nb: ~\nc: [null, Null, nULL, ""]\nd: {e, f: }'),
  keys: withSpec('80: a\n0x10: b\non: c\nn: d\n1.50: e\n1e6: f\n3.14159265358: g\n1000000: h'),
  'keys that JavaScript knows': withSpec('__proto__: {a: 1}\nconstructor: b\n"<<": c'),
  tags: withSpec('a: [!!str 1, !!int "2", !!float 3, !!bool "no", !!binary aGk=, !own 4, ! 5]'),
  anchors: withSpec('a: &x {b: 1, c: &y 0400}\nd: *x\ne: *y\nf: &y 2\ng: *y'),
  merges: withSpec('a: &a {k: 1, l: 1}\nb: &b {k: 2, m: 2}\nc: {<<: [*a, *b], l: 3}'),
  'a merge below a key': withSpec('a: &a {k: 1}\nb: {k: 2, <<: *a}\nc: {<<: *a, <<: {k: 3}}'),
  'repeated keys': withSpec('a: {b: 1}\na: {c: 2}'),
  'repeated keys in JSON': json('a', { k: 1 }).replace('"k":1', '"k":1,"k":2'),
  'brackets below their key': withSpec('a: [\n  1,\n]\nb:\n  c: {\n"d": [\n2]\n}\ne: 3'),
  'quotes that go on at the margin': `${withSpec('a: "one')}\ntwo\n\nthree"\n  b: 'x\ny'`,
  'tabs inside brackets': `${withSpec('a: [')}\n\t1,\n\t2\n]\n  b: [\t1,\t2\t]`,
  'block scalars': withSpec('a: |+\n  x\n\nb: >-\n  y\n  z\nc: |2\n   ---\nd: |\n  last'),
  escapes: withSpec(String.raw`a: "\t\x41\u00e4\U0001F600\e\_\ \0"`),
  'colons and dashes in brackets': withSpec(
    'a: [http://x:1, a:b, -c, --d=1, e:, f :]\nb: {c: d:e}',
  ),
  'a backslash and a # in plain text': withSpec("a: it\\'s\nb: x#y"),
  'a list at the margin of its key': withSpec('a:\n- 1\n- b:\n  - 2\n-\n'),
  'empty documents': `---\n# one\n---\n${HEAD}---#two\nnull\n--- # three\n---\n${HEAD}...\n---`,
  'indented JSON': JSON.stringify(objectOf('a', { n: 'no', on: [1.5e-7] }), undefined, '\t'),
  'escapes of JSON': json('a', 'X').replace('X', String.raw`\/\ud83d\ude00}\"` + '\u007f'),
  'a stream of JSON': `${json('a')}${json('b', '}')}\n${json('c')}\n`,
  'JSON between lines ---': `${json('a')}\n---\n${json('b')}\n---\n${HEAD}`,
  'JSON with a comment and a last comma': `${json('a').slice(0, -1)}, # one\n}`,
  'a List': `apiVersion: v1\nkind: List\nitems:\n- ${json('a')}\n- ${json('b')}\n`,
  'a typed List': 'apiVersion: test.dev/v1\nkind: ThingList\nitems:\n- metadata: {name: a}\n',
  'an empty List': `apiVersion: v1\nkind: List\nitems: []\n---\n${HEAD}`,
  'an exported object': `${HEAD.replace('a}', 'a, uid: u, resourceVersion: "7", creationTimestamp: null}')}status: {a: 1}`,
  CRLF: WINDOWS,
  'a byte-order mark': `\uFEFF${WINDOWS}---\n\uFEFF${HEAD}`,
  'UTF-16LE': Buffer.from(`\uFEFF${WINDOWS}`, 'utf16le'),
  'UTF-16BE': Buffer.from(`\uFEFF${WINDOWS}`, 'utf16le').swap16(),
};

/** Files that kubectl accepts, although YAML 1.2 forbids them. Mezzo refuses them. */
export const NOT_YAML_1_2: { readonly [name: string]: string } = {
  'a lone | or > at the margin of its key': withSpec(
    'a:\n|\n  x\n  |\nb: &b # one\n\n# two\n>-# three\n y\n z\nc:\n- d:\n  |2\n     x\n-\n|+\n x\n\ne: *b',
  ),
  'a lone | at the margin of the file': `${HEAD}spec:\n|\n  x\nstatus: {}`,
  'an escaped apostrophe': withSpec(String.raw`a: "it\'s \\'"` + "\nb: it\\'s"),
  'a comment without a space': withSpec('a: "x"# one\nb: [1]# two\nc: x#y\nd: |# three\n  z'),
  'a lone - in brackets': withSpec('a: [cat, -]'),
};

/** Files that kubectl refuses. */
export const REFUSED: { readonly [name: string]: string } = {
  'a tab as indentation': `${HEAD}spec:\n\ta: 1`,
  'an open quote': withSpec('a: "x\nb: 1'),
  'an open bracket': withSpec('a: [1\nb: 1'),
  'a lone | below a value': withSpec('a: 1\n|\n  x'),
  'a lone | to the left of its key': withSpec('a:\n b:\n|\n  x'),
  'a lone | to the left of a key in a list': withSpec('a:\n- b:\n|\n    x'),
  infinity: withSpec('a: .inf'),
  'a null key': withSpec('~: 1'),
  'a template': withSpec('a: {{ b }}'),
  'a wrong tag': withSpec('a: !!int x'),
  'an anchor of another document': `${withSpec('a: &x 1')}\n---\n${withSpec('a: *x')}`,
  'an anchor that contains itself': withSpec('a: &x [*x]'),
  'a merge of a number': withSpec('<<: 1'),
  'a number as a label': HEAD.replace('a}', 'a, labels: {v: 1}}'),
  'a boolean as a name': HEAD.replace('a}', 'no}'),
  'no kind': HEAD.replace('kind', 'type'),
  'text as a document': `${HEAD}---\ntext`,
  'truncated JSON': json('a').slice(0, -1),
};
