import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { NO_METRICS, OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { readBackApi } from '../runtime/readBack.ts';
import { Watches } from './watches.ts';

let clock: FakeClock;
let all: OperatorWorld;
let watches: Watches;
let kube: KubeApi;
beforeEach(async () => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
  watches = new Watches({
    api: all.kube,
    clock,
    rng: createSeededRng('watches'),
    log: silentLog,
    metrics: NO_METRICS,
    silentLimitMs: 60_000,
    onUnreadable: () => undefined,
    onHistoryWentBackwards: () => undefined,
  });
  const synced = watches.start();
  await clock.advance(1_000);
  expect(await synced).toBe(true);
  kube = readBackApi(all.kube, (ref, key) => watches.whenGone(ref, key, 1_000));
});
afterEach(async () => {
  await watches.stop();
});

test('whenGone resolves once the cache shows the deletion', async () => {
  const seen: string[] = [];
  const gone = watches.whenGone(QUOTAS, { name: 'web' }, 60_000).then(() => seen.push('gone'));
  await clock.settle();
  expect([seen, watches.world.quotas.size]).toEqual([[], 1]);
  await all.kube.delete(QUOTAS, { name: 'web' });
  await gone;
  expect(watches.world.quotas.size).toBe(0);
  await watches.whenGone(QUOTAS, { name: 'web' }, 60_000);
});

test('a delete returns after one second if no watch reports the deletion; a dry run returns immediately', async () => {
  await watches.stop();
  await kube.delete(QUOTAS, { name: 'web' }, { dryRun: true });
  const seen: string[] = [];
  void kube.delete(QUOTAS, { name: 'web' }).then(() => seen.push('answered'));
  await clock.advance(990);
  expect(seen).toEqual([]);
  await clock.advance(10);
  expect(seen).toEqual(['answered']);
});
