import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { clientFor } from './harness.ts';

let cluster: TestCluster;
let kube: KubeApiClient;

beforeAll(async () => {
  const apiServerArgs = ['--disable-admission-plugins=ServiceAccount'];
  cluster = await startTestCluster({ controllerManager: false, fakeNodes: 1, apiServerArgs });
  kube = clientFor(cluster);
}, 240_000);
afterAll(async () => {
  await kube?.close();
  await cluster?.stop();
}, 60_000);

const keyOf = (name: string) => ({ name, namespace: 'default' });
const create = (name: string, nodeName: string): Promise<Pod> =>
  kube.create<Pod>(PODS, {
    metadata: keyOf(name),
    spec: { nodeName, containers: [{ name: 'task', image: 'busybox' }] },
  });

test('a simulated node that lags behind does not update a newer Pod with the same name', async () => {
  const record = await readFile(join(cluster.dir, 'kwok.pid'), 'utf8');
  const { pid } = JSON.parse(record) as { readonly pid: number };
  const names = Array.from({ length: 30 }, (_, index) => `again-${index}`);
  process.kill(pid, 'SIGSTOP');
  try {
    for (const name of names) await create(name, 'mezzo-fake-1');
    for (const name of names) await kube.delete(PODS, keyOf(name), { gracePeriodSeconds: 0 });
    for (const name of names) await create(name, 'nowhere');
    await create('last', 'mezzo-fake-1');
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  const phaseOf = async (name: string) => (await kube.get<Pod>(PODS, keyOf(name))).status?.phase;
  const hasCaughtUp = async () => (await phaseOf('last')) === 'Running' || undefined;
  await waitFor('the last Pod to run', hasCaughtUp, { timeoutMs: 60_000 });
  expect(new Set(await Promise.all(names.map(phaseOf)))).toEqual(new Set(['Pending']));
});
