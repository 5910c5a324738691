import { beforeEach, expect, test } from '@jest/globals';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { quarantinedApi } from './quarantine.ts';

let all: OperatorWorld;
let kube: KubeApi;
let inQuarantine: boolean;
beforeEach(() => {
  all = new OperatorWorld(new FakeClock());
  inQuarantine = true;
  // The guarded API's methods are plain functions, so this test API's methods are too.
  const { kube: inner } = all;
  const plain: KubeApi = {
    get: (...call) => inner.get(...call),
    list: (...call) => inner.list(...call),
    watch: (...call) => inner.watch(...call),
    create: (...call) => inner.create(...call),
    update: (...call) => inner.update(...call),
    patch: (...call) => inner.patch(...call),
    delete: (...call) => inner.delete(...call),
    deleteAll: (...call) => inner.deleteAll(...call),
    evict: (...call) => inner.evict(...call),
    bind: (...call) => inner.bind(...call),
  };
  kube = quarantinedApi(plain, () => inQuarantine);
});
const key = { name: 'shop-0-0', namespace: 'apps' };

test('in quarantine no Pod is deleted, and the error is retryable', async () => {
  all.pod(taskPod());
  await expect(kube.delete(PODS, key)).rejects.toMatchObject({
    code: 'unavailable',
    retryable: true,
    message:
      'Pod shop-0-0 is not deleted: deletions are in quarantine because the API server was restored from a backup',
  });
  const refusal = { code: 'unavailable', retryable: true };
  await expect(kube.evict(key)).rejects.toMatchObject(refusal);
  const which = { namespace: 'apps', labelSelector: 'mezzo.dev/job=shop' };
  await expect(kube.deleteAll(PODS, which)).rejects.toMatchObject(refusal);
  expect((all.api.get(PODS, key) as Pod).metadata.deletionTimestamp).toBeUndefined();
  inQuarantine = false;
  await kube.delete(PODS, key);
  expect((all.api.get(PODS, key) as Pod).metadata.deletionTimestamp).toBeDefined();
});

test('in quarantine all other requests still succeed', async () => {
  await kube.create(PODS, taskPod());
  await kube.patch(PODS, key, 'merge', { metadata: { annotations: { a: 'b' } } });
  all.make(ROLES, 'web', { path: 'web' });
  await kube.delete(ROLES, { name: 'web' });
  expect([...all.api.all(ROLES)]).toEqual([]);
  expect((await kube.get(PODS, key)).metadata.annotations?.['a']).toBe('b');
});
