import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { rootSchemaOf } from '../../../tools/generate/customResourceDefinition.ts';
import { MAX_POOLS } from '../../model/pools.ts';
import { KIND_TABLE, type KindEntry } from '../kindTable.ts';
import type { StructuralSchema } from '../structuralSchema.ts';

const POLICY = join(import.meta.dirname, '../../../charts/mezzo/files/fractions.yaml');

/**
 * Returns JSON pointers to all maps of resource amounts below a field, with one pointer for each
 * possible list index.
 */
function mapsIn(schema: StructuralSchema, at: string): readonly string[] {
  if (schema.additionalProperties?.['x-kubernetes-int-or-string'] === true) return [at];
  const { items, maxItems = 0, properties = {} } = schema;
  const entries = items === undefined || mapsIn(items, at).length === 0 ? 0 : maxItems;
  return [
    ...Object.entries(properties).flatMap(([name, field]) => mapsIn(field, `${at}/${name}`)),
    ...Array.from({ length: entries }, (_, index) => mapsIn(items ?? {}, `${at}/${index}`)).flat(),
  ];
}

test('the admission policy for fractional amounts covers every spec field that holds resource amounts', () => {
  const kinds: readonly KindEntry[] = KIND_TABLE;
  const wanted = kinds.flatMap((kind) => {
    const maps = mapsIn(rootSchemaOf(kind).properties?.['spec'] ?? {}, '/spec');
    return maps.map((at) => `${kind.ref.plural} ${at}`);
  });
  const policy = readFileSync(POLICY, 'utf8');
  const [, resources = ''] = /resources: \[(.*)\]/.exec(policy) ?? [];
  const inPools = [
    ...policy.matchAll(/'\/spec\/pools\/' \+ string\(index\) \+ '\/(\w+)'/g),
  ].flatMap(([text, field]) =>
    Array.from({ length: MAX_POOLS }, (_, index) => [
      text,
      `/spec/pools/${index}/${field}`,
      `pool.?${field}`,
    ]),
  );
  const places = [...policy.matchAll(/'(\/spec\/[^']+)': ([^,\n]+)/g), ...inPools];
  const untaken = wanted.filter((entry) => {
    const [plural = '', at] = entry.split(' ');
    return !resources.split(', ').includes(plural) || !places.some(([, place]) => place === at);
  });
  expect(untaken).toEqual([]);
  expect(new Set(wanted.map((entry) => entry.split(' ')[1]))).toEqual(
    new Set(places.map(([, place]) => place)),
  );
  // The policy's own match condition must also name each of these fields.
  const [conditions = ''] = policy.split('\nvariables:');
  expect(places.filter(([, , value = '']) => !conditions.includes(value))).toEqual([]);
});
