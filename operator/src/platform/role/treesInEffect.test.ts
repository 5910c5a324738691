import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import { resources } from '../../../../common/model/resources.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { GuaranteeTrees } from './guaranteeTrees.ts';
import { withTreesInEffect } from './treesInEffect.ts';

const PATHS = ['a', 'a/b', 'a/b/c', 'a/d', 'e'];

const specOf = (path: string, mem: number, inPool = 0): RoleSpec => ({
  path: rolePath(path),
  weightMilli: 1000,
  guarantees: resources({ mem }),
  limits: {},
  ...(inPool > 0 && { pools: [{ name: 'p', guarantees: { mem: inPool }, limits: {} }] }),
});

function policies(specs: readonly RoleSpec[], isPoolLive = true) {
  const use = { consumed: new Map(), capacity: { mem: 1 } };
  const pools = new Map(isPoolLive ? [['p', use]] : []);
  return { ...use, pools, table: { specs, withoutRole: new Set<string>() } };
}

const sumsOf = (trees: GuaranteeTrees) => [
  trees.ofAll(),
  ...PATHS.flatMap((path) => [trees.cluster.owedTo(path), trees.owedInPools(path)]),
];

test('after any edits and trials, the shared trees have the sums of new trees', () => {
  const spec = fc
    .tuple(fc.constantFrom(...PATHS), fc.nat(5), fc.constantFrom(0, 0, 0, 2, 7))
    .map((fields) => specOf(...fields));
  const step = fc.record({
    spec,
    kind: fc.constantFrom('set', 'set', 'delete', 'try'),
    isPoolLive: fc.constantFrom(true, true, true, false),
  });
  fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), (steps) => {
      const specs = new Map<string, RoleSpec>();
      for (const { spec: next, kind, isPoolLive } of steps) {
        if (kind === 'set') specs.set(next.path, next);
        if (kind === 'delete') specs.delete(next.path);
        const now = policies([...specs.values()], isPoolLive);
        if (kind === 'try') withTreesInEffect(now, (_, tryValues) => tryValues(next.path, next));
        const anew = new GuaranteeTrees(specs, () => isPoolLive);
        expect(withTreesInEffect(now, sumsOf)).toEqual(sumsOf(anew));
      }
    }),
  );
});

test('a sum that was too large to be exact leaves no error behind', () => {
  const withTwoOf = (mem: number) => policies([specOf('a', 1), specOf('e', mem), specOf('f', mem)]);
  const sums = [0, 2 ** 52, 0].map((mem) =>
    withTreesInEffect(withTwoOf(mem), (trees) => trees.ofAll()),
  );
  expect(sums.at(-1)).toEqual({ mem: 1 });
});
