import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createKubeApi, type KubeApiClient } from '../../../common/kube/createKubeApi.ts';
import type { KubeErrorCode, KubeObject } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { silentLog } from '../../support/frameworkHarness.ts';

const QUOTAS = {
  group: '',
  version: 'v1',
  plural: 'resourcequotas',
  kind: 'ResourceQuota',
  namespaced: true,
};
const WEBHOOKS = {
  group: 'admissionregistration.k8s.io',
  version: 'v1',
  plural: 'validatingwebhookconfigurations',
  kind: 'ValidatingWebhookConfiguration',
  namespaced: false,
};

let cluster: TestCluster;
let kube: KubeApiClient;

beforeAll(async () => {
  // Without controllers, quota usage is never computed and no service accounts are created.
  cluster = await startTestCluster({ controllerManager: false });
  kube = createKubeApi({
    source: { kind: 'file', path: cluster.kubeconfigPath },
    clock: createSystemClock(),
    log: silentLog,
  });
}, 240_000);
afterAll(async () => {
  await kube?.close();
  await cluster?.stop();
}, 60_000);

const create = (ref: typeof QUOTAS, name: string, more: object): Promise<KubeObject> => {
  const where = ref.namespaced ? { namespace: name } : {};
  return kube.create<KubeObject>(ref, { metadata: { name, ...where }, ...more });
};

/**
 * Retries creating a Pod until the request fails with `code`, which shows that the server has seen
 * the test's setup. Returns the error message.
 */
async function answerIn(namespace: string, code: KubeErrorCode): Promise<string> {
  let last = '';
  for (let tries = 0; tries < 60; tries += 1) {
    const pod: Pod = {
      metadata: { name: `pod-${tries}`, namespace },
      spec: { containers: [{ name: 'task', image: 'busybox' }] },
    };
    last = await kube.create<Pod>(PODS, pod).then(
      () => 'created',
      ({ code: given, message }: { code: string; message: string }) => `${given}: ${message}`,
    );
    if (last.startsWith(`${code}:`)) return last;
    await new Promise((resolve) => setTimeout(resolve, 250));
  }
  return last;
}

async function newNamespace(name: string): Promise<void> {
  await kube.create<KubeObject>(NAMESPACES, { metadata: { name } });
}

test('classifies Pod creation errors: a missing service account, and a ResourceQuota that has no status yet or is used up', async () => {
  await newNamespace('team');
  expect(await answerIn('team', 'undecided')).toContain('error looking up service account');
  await cluster.kubectl(['create', 'serviceaccount', 'default', '-n', 'team']);
  const hard = { pods: '1' };
  await create(QUOTAS, 'team', { spec: { hard } });
  // Set the quota's status as its controller would, with a copy of `hard`.
  const count = async (used: object): Promise<void> => {
    const key = { name: 'team', namespace: 'team' };
    await kube.patch(QUOTAS, key, 'merge', { status: { hard, used } }, { subresource: 'status' });
  };
  await count({});
  expect(await answerIn('team', 'undecided')).toContain('status unknown for quota');
  await count({ pods: '1' });
  expect(await answerIn('team', 'quotaExceeded')).toContain('exceeded quota: team');
}, 120_000);

test('classifies the Pod creation error for an unreachable admission webhook', async () => {
  await newNamespace('watched');
  await cluster.kubectl(['create', 'serviceaccount', 'default', '-n', 'watched']);
  const service = { namespace: 'watched', name: 'nobody' };
  await create(WEBHOOKS, 'watched', {
    webhooks: [
      {
        name: 'nobody.example.com',
        clientConfig: { service },
        rules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
        ],
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'watched' } },
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
      },
    ],
  });
  expect(await answerIn('watched', 'undecided')).toContain('failed calling webhook');
}, 120_000);
