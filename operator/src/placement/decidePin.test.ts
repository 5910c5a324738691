import { expect, test } from '@jest/globals';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { poolForLabels } from '../../../common/schema/poolTable.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { decidePin } from './decidePin.ts';
import { matchesNode } from './podRules/nodeSelector.ts';

type Specs = Readonly<Record<string, object>>;

const objectsOf = (specs: Specs): readonly PoolObject[] =>
  Object.entries(specs).map(([name, spec]) => ({ metadata: { name }, spec }));
const only = (...named: string[]) => ({ named, isSafe: (pool: string) => named.includes(pool) });
const except = (...named: string[]) => ({ named, isSafe: (pool: string) => !named.includes(pool) });

const GPU = { gpu: { byLabel: 'model' } };
const SPOT = { ...GPU, spot: { selector: { spot: 'true' } } };

test.each([
  ['needs no pin if all pools are safe', SPOT, except(), []],
  ['excludes only the unsafe value of a label', SPOT, except('gpu/h100'), ['model NotIn h100']],
  ['keeps all listed values of a label', GPU, only('gpu/t4', 'gpu/l4'), ['model In l4,t4']],
  [
    'excludes a Pool that takes nodes first',
    SPOT,
    only('gpu/t4'),
    ['model In t4', 'spot NotIn true'],
  ],
  ['leaves out a name that no label can have', GPU, except('gpu/h100-'), []],
])('%s', (_name, specs, rule, expected) => {
  const pin = decidePin({ ...rule, objects: objectsOf(specs), labels: { model: 't4' } });
  expect(pin.map(({ key, operator, values }) => `${key} ${operator} ${values?.join()}`)).toEqual(
    expected,
  );
});

test('a pin allows the chosen node, and no node of an unsafe pool', () => {
  const keys = ['x', 'y', 'z'];
  const nodes = keys.reduce<Record<string, string>[]>(
    (all, key) =>
      all.flatMap((labels) => [
        labels,
        ...['', '1', '2', '3'].map((value) => ({ ...labels, [key]: value })),
      ]),
    [{}],
  );
  const selector = fc.dictionary(fc.constantFrom(...keys), fc.constantFrom('1', '2'), {
    minKeys: 1,
    maxKeys: 2,
  });
  const byLabel = fc.record(
    { selector, byLabel: fc.constantFrom(...keys) },
    { requiredKeys: ['byLabel'] },
  );
  const names = ['a', 'b', 'c', 'd'];
  const situation = fc.record({
    specs: fc.dictionary(fc.constantFrom(...names), fc.oneof(fc.record({ selector }), byLabel)),
    named: fc.subarray(['default', ...names.flatMap((name) => [name, `${name}/1`, `${name}/2`])]),
    rule: fc.constantFrom(only, except),
    labels: fc.constantFrom(...nodes),
  });
  const property = fc.property(situation, ({ specs, named, rule, labels }) => {
    const objects = objectsOf(specs);
    const poolOf = (node: typeof labels) => poolForLabels(objects, node)?.name ?? 'default';
    const isSafe = (pool: string) => pool === poolOf(labels) || rule(...named).isSafe(pool);
    const pin = decidePin({ objects, labels, named, isSafe });
    const allowed = nodes.filter(
      (node) =>
        pin.length === 0 || matchesNode([{ matchExpressions: pin }], { name: '', labels: node }),
    );
    expect(allowed).toContain(labels);
    expect(allowed.map(poolOf).filter((pool) => !isSafe(pool))).toEqual([]);
    expect(pin.filter(({ values }) => values?.length === 0)).toEqual([]);
  });
  fc.assert(property, { numRuns: 1_000 });
});
