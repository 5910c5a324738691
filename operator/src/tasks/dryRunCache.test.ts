import { expect, test } from '@jest/globals';
import type { Logger } from '../../../common/ports/logger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { DryRunCache } from './dryRunCache.ts';
import { DRY_RUN_USES } from './dryRunTimes.ts';

const KEY = { shape: 'apps/web' };
const IN_APPS = { namespace: 'apps', log: {} as Logger };

function cacheFor(use: keyof typeof DRY_RUN_USES) {
  const clock = new FakeClock();
  const cache = new DryRunCache<{ kind: string }>(clock, DRY_RUN_USES[use]);
  return { clock, cache };
}

test.each([
  { use: 'template', kind: 'admitted', dryRuns: 6 },
  { use: 'template', kind: 'refused', dryRuns: 240 },
  { use: 'template', kind: 'undecided', dryRuns: 240 },
  { use: 'template', kind: 'unavailable', dryRuns: 58 },
  { use: 'launch', kind: 'admitted', dryRuns: 53 },
  { use: 'launch', kind: 'unavailable', dryRuns: 240 },
  { use: 'launch', kind: 'failed', dryRuns: 3_600 },
  { use: 'preemption', kind: 'admitted', dryRuns: 3_600 },
  { use: 'preemption', kind: 'refused', dryRuns: 362 },
  { use: 'placeholder', kind: 'admitted', dryRuns: 360 },
  { use: 'placeholder', kind: 'refused', dryRuns: 360 },
] as const)(
  'a $use that asks each second, and is $kind, makes $dryRuns dry runs in an hour',
  async ({ use, kind, dryRuns }) => {
    const { clock, cache } = cacheFor(use);
    let count = 0;
    const dryRun = () => {
      count += 1;
      return Promise.resolve({ kind });
    };
    for (let second = 0; second < 3_600; second++) {
      await cache.of(KEY, dryRun);
      await clock.advance(1_000);
    }
    expect(count).toBe(dryRuns);
  },
);

test('an admitted answer ends the back-off', () => {
  const { clock, cache } = cacheFor('preemption');
  const delayAfter = (kind: string) => cache.set(KEY, { kind }).retryAtMs - clock.nowMs();
  const kinds = ['refused', 'refused', 'admitted', 'refused'];
  expect(kinds.map(delayAfter)).toEqual([2_000, 4_000, 0, 2_000]);
});

test('owners share an admitted answer, but no refusal', () => {
  const { cache } = cacheFor('template');
  const [one, two] = [
    { ...KEY, owner: 'one' },
    { ...KEY, owner: 'two' },
  ];
  cache.set(one, { kind: 'refused' });
  expect(cache.fresh(two)).toBeUndefined();
  cache.set(two, { kind: 'admitted' });
  const kinds = [one, { ...KEY, owner: 'three' }].map((key) => cache.fresh(key)?.answer.kind);
  expect(kinds).toEqual(['refused', 'admitted']);
});

test.each([
  { afterMs: 9_000, late: { kind: 'admitted' } },
  { afterMs: 10_000, late: undefined },
])('a late answer of $afterMs ms ago counts at most once: $late', async ({ afterMs, late }) => {
  const { clock, cache } = cacheFor('preemption');
  const slow = Promise.withResolvers<{ kind: string }>();
  const waiting = cache.inTime(KEY, () => slow.promise, IN_APPS);
  await clock.advance(2_000);
  expect(await waiting).toBeUndefined();
  expect([cache.isBusy('apps'), cache.isBusy('other')]).toEqual([true, false]);
  slow.resolve({ kind: 'admitted' });
  await clock.advance(0);
  await clock.advance(afterMs);
  expect(cache.isBusy('apps')).toBe(false);
  expect([cache.takeLate(KEY), cache.takeLate(KEY)]).toEqual([late, undefined]);
});
