import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createKubeApi, type KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { NODES, PERSISTENT_VOLUME_CLAIMS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { ensureClaim } from '../../../operator/src/reservations/volumes/ensureClaim.ts';
import { claimName } from '../../../operator/src/reservations/volumes/volumeNames.ts';
import { silentLog } from '../../support/frameworkHarness.ts';

interface Claim extends KubeObject {
  readonly status?: { readonly phase?: string };
}

const key = { namespace: 'default', name: claimName('volume-1') };
let cluster: TestCluster;
let kube: KubeApiClient;
let ensure: () => Promise<boolean>;

beforeAll(async () => {
  cluster = await startTestCluster();
  kube = createKubeApi({
    source: { kind: 'file', path: cluster.kubeconfigPath },
    clock: createSystemClock(),
    log: silentLog,
  });
  const node = await kube.create<KubeObject>(NODES, { metadata: { name: 'node-1' } });
  const owner = { apiVersion: 'v1', kind: 'Node', name: 'node-1', uid: node.metadata.uid ?? '' };
  const claimed = { name: 'volume-1', node, sizeBytes: 2 ** 24, path: '/data/volume-1', owner };
  ensure = () => ensureClaim(kube, { ...claimed, namespace: 'default' });
}, 240_000);
afterAll(async () => {
  await kube?.close();
  await cluster?.stop();
}, 60_000);

/**
 * Requests the claim as the operator does, and repeats until the claim exists and is bound. Returns
 * the claim's UID.
 */
async function bound(): Promise<string> {
  for (const deadlineMs = Date.now() + 60_000; Date.now() < deadlineMs; ) {
    if (await ensure().catch(() => false)) {
      const claim = await kube.get<Claim>(PERSISTENT_VOLUME_CLAIMS, key);
      if (claim.status?.phase === 'Bound') return claim.metadata.uid ?? '';
    }
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  throw new Error('the claim was not bound within a minute');
}

async function waitingPod(name: string): Promise<void> {
  const claim = { name: 'data', persistentVolumeClaim: { claimName: key.name } };
  await kube.create<Pod>(PODS, {
    metadata: { name, namespace: 'default' },
    spec: {
      nodeName: 'node-1',
      containers: [{ name: 'task', image: 'busybox' }],
      volumes: [claim],
    },
  });
}

test('a deleted PersistentVolumeClaim is recreated and bound, whether or not a Pod is waiting for it', async () => {
  const first = await bound();
  await kube.delete(PERSISTENT_VOLUME_CLAIMS, key);
  const second = await bound();
  expect(second).not.toBe(first);
  // Kubernetes keeps the deleted claim while the Pod exists, but a kubelet would not start a Pod
  // that uses a deleted claim.
  await waitingPod('waits');
  await kube.delete(PERSISTENT_VOLUME_CLAIMS, key);
  const kept = await kube.get(PERSISTENT_VOLUME_CLAIMS, key);
  expect([kept.metadata.uid, typeof kept.metadata.deletionTimestamp]).toEqual([second, 'string']);
  expect(await bound()).not.toBe(second);
}, 180_000);
