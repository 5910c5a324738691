import { expect, test } from '@jest/globals';
import * as fc from '../../../test/support/fastCheck.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { Cache } from './cache.ts';
import { createPartSharing } from './shareParts.ts';

const objectOf = (name: string, spec: unknown, resourceVersion = '1') => ({
  metadata: { name, uid: name, resourceVersion },
  spec: structuredClone(spec),
});

// Few names and values, so that parts are often equal or nearly so.
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, 0, 'a'),
    fc.array(tie('value'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('0', 'b'), tie('value'), { maxKeys: 2 }),
  ),
}));

test('sharing changes no value', () => {
  fc.assert(
    fc.property(fc.array(value), (specs) => {
      const objects = specs.map((spec) => objectOf('a', spec));
      objects.forEach(createPartSharing());
      expect(objects.map(({ spec }) => spec)).toEqual(specs);
    }),
  );
});

test('a list keeps one copy of equal parts, and no copy of a cached object', () => {
  const cache = new Cache({ log: silentLog, compact: createPartSharing() });
  const [first, second] = [objectOf('a', { image: 'x' }), objectOf('b', { image: 'x' })];
  cache.applyWatch({ kind: 'added', object: first });
  cache.retain(second);
  expect(second.spec).toBe(first.spec);
  expect(cache.retain(structuredClone(first))).toBe(first);
  expect(cache.retain(objectOf('a', {}, '2'))).not.toBe(first);
});
