import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { CheckpointStore } from '../../../operator/src/journal/checkpointStore.ts';
import { UseSums } from '../../../operator/src/journal/useEntries.ts';
import { USAGE_HISTORY_MAP } from '../../../operator/src/platform/usageHistory/levelRecords.ts';
import { type ConfigMap, clientFor, MemoryLog } from '../kube/harness.ts';

let cluster: TestCluster;
let kube: KubeApiClient;

beforeAll(async () => {
  cluster = await startTestCluster({ controllerManager: false });
  kube = clientFor(cluster);
}, 600_000);
afterAll(async () => {
  await kube.close();
  await cluster.stop();
}, 60_000);

test('the checkpoint and the largest record of past use share one ConfigMap, and neither erases the other', async () => {
  const metadata = { name: USAGE_HISTORY_MAP, namespace: 'default' };
  const levels = 'x'.repeat(900_000);
  const saveUsageHistory = () =>
    kube.patch<ConfigMap>(
      CONFIG_MAPS,
      metadata,
      'apply',
      { apiVersion: 'v1', kind: CONFIG_MAPS.kind, metadata, data: { levels } },
      { fieldManager: 'mezzo', force: true },
    );
  const log = new MemoryLog();
  const store = new CheckpointStore({
    ...metadata,
    kube,
    log,
    usageHistoryBytes: () => levels.length,
  });
  const [rng, sums] = [createSeededRng('roles'), new UseSums()];
  for (let index = 0; index < 8_000; index += 1)
    sums.charge(
      { role: `team-${index}`, job: '' },
      { allocated: { cpus: 1 + rng.int(64_000) } },
      3_000_000,
    );
  const entries = sums.entries({ sinceMs: 0, untilMs: 3_000_000 }, 'one');
  const term = { scheduler: 'one', epoch: 1, meteredUntilMs: 0, meter: 'running' } as const;

  expect(await store.read()).toBeUndefined();
  expect(await store.save({ ...term, entries: entries.slice(0, 3) })).toBe(true);
  await saveUsageHistory();
  expect((await store.read())?.entries).toEqual(entries.slice(0, 3));

  expect(await store.save({ ...term, entries })).toBe(false);
  expect((await store.read())?.entries.length).toBe(store.countSaved(entries));
  expect((await kube.get<ConfigMap>(CONFIG_MAPS, metadata)).data?.['levels']).toBe(levels);
}, 60_000);
