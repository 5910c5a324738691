import { expect, test } from '@jest/globals';
import { type ObjectMeta, WRITTEN_BY } from '../../../common/ports/kubeApi.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { Cache } from './cache.ts';
import { ChangeCauses } from './changeCauses.ts';

const TEN = '2026-01-01T10:00:00Z';
const NINE = '2026-01-01T09:00:00Z';

/** Metadata of an object whose spec was last written at 10:00. */
const meta = (generation: number, cause?: string, uid = 'u-1', at = ''): ObjectMeta => ({
  name: 'web',
  uid,
  generation,
  [WRITTEN_BY]: { manager: 'mezzo-cli', time: TEN },
  ...(cause === undefined
    ? {}
    : { annotations: { 'kubernetes.io/change-cause': cause, 'mezzo.dev/change-cause-at': at } }),
});

test.each<[string, readonly ObjectMeta[], string | undefined]>([
  ['with the change', [meta(1), meta(2, 'sale')], 'sale'],
  ['before it', [meta(1), meta(1, 'sale'), meta(2, 'sale')], 'sale'],
  ['of a former change', [meta(1), meta(2, 'sale'), meta(3, 'sale')], undefined],
  ['again after a change without', [meta(1, 'sale'), meta(2), meta(3, 'sale')], 'sale'],
  ['again at once', [meta(1, 'sale', 'u-1', NINE), meta(2, 'sale', 'u-1', TEN)], 'sale'],
  ['of a former object of that name', [meta(1, 'sale'), meta(1, 'sale', 'u-2')], 'sale'],
  ['of nobody knows which change', [meta(2, 'sale')], undefined],
  ['then, as its time shows', [meta(2, 'sale', 'u-1', TEN)], 'sale'],
  ['before then, as its time shows', [meta(2, 'sale', 'u-1', NINE)], undefined],
])('decides whether to attribute a change cause given %s', (_when, seen, cause) => {
  const cache = new Cache({ log: silentLog });
  const causes = new ChangeCauses([cache]);
  for (const [at, metadata] of seen.entries()) {
    const object = { metadata: { ...metadata, resourceVersion: `${at + 1}` } };
    cache.applyWatch({ kind: at === 0 ? 'added' : 'modified', object });
  }
  expect(causes.of(seen.at(-1) ?? meta(1))).toBe(cause);
});
