import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseSync } from '@swc/core';
import { load } from 'js-yaml';

interface Schema {
  readonly description?: string;
  readonly properties?: { readonly [name: string]: Schema };
  readonly items?: Schema;
}

const ROOT = join(import.meta.dirname, '../..');

/** Matches the descriptions of fields that exist only so that validation can reject them. */
const REFUSED = /^(Must be left out|May only be default-scheduler)/;

/** Returns the names of all fields in a schema, except fields that exist only to be rejected. */
function fieldsOf({ properties = {}, items }: Schema): readonly string[] {
  return [
    ...Object.entries(properties).flatMap(([name, schema]) =>
      REFUSED.test(schema.description ?? '') ? [] : [name, ...fieldsOf(schema)],
    ),
    ...(items === undefined ? [] : fieldsOf(items)),
  ];
}

interface SyntaxNode {
  readonly type?: string;
  readonly [part: string]: unknown;
}

/**
 * Adds the names of the properties that a program reads: `a.name`, `a['name']`, `{ name }` and
 * `'name' in a`.
 */
function noteReads(node: unknown, reads: Set<unknown>): void {
  if (typeof node !== 'object' || node === null) return;
  const { type, property, key, operator, left } = node as SyntaxNode;
  const valueOf = (name: unknown): unknown =>
    (name as { readonly expression?: { readonly value: unknown } }).expression?.value ??
    (name as { readonly value?: unknown }).value;
  if (type === 'MemberExpression') reads.add(valueOf(property));
  if (type === 'KeyValuePatternProperty' || type === 'AssignmentPatternProperty')
    reads.add(valueOf(key));
  if (type === 'BinaryExpression' && operator === 'in') reads.add(valueOf(left));
  for (const [part, inner] of Object.entries(node))
    if (part !== 'typeAnnotation') noteReads(inner, reads);
}

/** Returns the names of all properties that the given programs read. */
function readsOf(programs: readonly string[]): ReadonlySet<unknown> {
  const reads = new Set<unknown>();
  for (const program of programs)
    noteReads(parseSync(program, { syntax: 'typescript', target: 'esnext' }).body, reads);
  return reads;
}

/** Some fields are read through these files, which define no schema. */
const ACCESSORS = [
  'common/schema/instanceClaims.ts',
  'common/schema/poolTable.ts',
  'common/model/fetchItem.ts',
  'common/model/runParameters.ts',
  'common/model/processes/plan.ts',
  'common/model/stages/planStage.ts',
  'cli/src/job/showCron.ts',
];

const reads = readsOf(
  globSync('{operator,agent-daemonset}/src/**/*.ts', { cwd: ROOT })
    .filter((path) => !/\/schema\/|\.test\.ts$/.test(path))
    .concat(ACCESSORS)
    .map((path) => readFileSync(join(ROOT, path), 'utf8')),
);

test('a spec field counts as read only if code uses its value, not if it appears in a comment, string or object literal', () => {
  const program = `
    // sees comments
    const { first, second: renamed } = spec.third;
    if ('fourth' in spec && spec['fifth']) log('says', { sets: 1 });
  `;
  expect(readsOf([program])).toEqual(new Set(['first', 'second', 'third', 'fourth', 'fifth']));
});

test.each(globSync('crds/*.yaml', { cwd: ROOT }))(
  'every spec field in %s is read by some code',
  (path) => {
    const { spec } = load(readFileSync(join(ROOT, path), 'utf8')) as {
      readonly spec: {
        readonly versions: readonly { readonly schema: { readonly openAPIV3Schema: Schema } }[];
      };
    };
    const schemas = spec.versions.map(
      ({ schema }) => schema.openAPIV3Schema.properties?.['spec'] ?? {},
    );
    const fields = new Set(schemas.flatMap(fieldsOf));
    expect(fields.size).toBeGreaterThan(0);
    expect([...fields].filter((field) => !reads.has(field))).toEqual([]);
  },
);
