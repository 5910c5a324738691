import { expect, test } from '@jest/globals';
import { KIND_TABLE, type KindEntry } from '../../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from '../../../tools/generate/customResourceDefinition.ts';
import { LIMITS, PARTS, withinLimits } from './limits.ts';

const JOBS = ['servicejobs', 'adhocjobs', 'cronjobs'];

function boundsIn({ properties = {} }: StructuralSchema): readonly (readonly [string, unknown])[] {
  return Object.entries(properties).flatMap(([name, field]) => [
    ...(name in LIMITS ? [[name, [field.minimum, field.maximum]] as const] : []),
    ...(PARTS.has(name) ? boundsIn(field) : []),
  ]);
}

test('LIMITS matches the bounds in the CRD schemas', () => {
  const kinds: readonly KindEntry[] = KIND_TABLE;
  const bounds = kinds
    .filter(({ ref }) => JOBS.includes(ref.plural))
    .flatMap((kind) => boundsIn(rootSchemaOf(kind).properties?.['spec'] ?? {}));
  expect(new Set(bounds.map(([name]) => name))).toEqual(new Set(Object.keys(LIMITS)));
  // Skip `instances`, because only a ServiceJob may have zero.
  for (const [name, found] of bounds.filter(([field]) => field !== 'instances'))
    expect([name, found]).toEqual([name, LIMITS[name]]);
});

test('clamps an out-of-range number to the nearest valid value, and reports it', () => {
  const said: string[] = [];
  const spec = {
    instances: 2,
    template: { health: { intervalSeconds: 0.5 }, resources: { priority: -1 } },
    update: { progressDeadlineSeconds: 2_147_483_647 },
  };
  expect(withinLimits('ServiceJob', spec, (text) => said.push(text))).toEqual({
    instances: 2,
    template: { health: { intervalSeconds: 1 }, resources: { priority: -1 } },
    update: { progressDeadlineSeconds: 86_400 },
  });
  expect(said).toEqual([
    'intervalSeconds is set to 1, because 0.5 is not allowed',
    'progressDeadlineSeconds is set to 86400, because 2147483647 is not allowed',
  ]);
});

test('only a ServiceJob may have zero instances', () => {
  const fitted = (kind: string) => withinLimits(kind, { instances: 0 }, () => undefined);
  expect(fitted('ServiceJob')).toEqual({ instances: 0 });
  expect(fitted('AdhocJob')).toEqual({ instances: 1 });
});
