import { describe, expect, test } from '@jest/globals';
import { CONFIG_MAPS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { testFrom } from '../../support/kubernetesVersion.ts';
import {
  type ContractEnv,
  configMap,
  freshName,
  jobRef,
  kubeletRemoves,
  podOf,
  serviceJob,
} from '../fixtures.ts';

const FINALIZER = 'mezzo.dev/task';
const NODE = 'contract-node';

export function deletionContract(env: () => ContractEnv): void {
  const gone = async (key: {
    readonly name: string;
    readonly namespace?: string;
  }): Promise<boolean> =>
    env()
      .kube.get(PODS, key)
      .then(
        () => false,
        (error: { code: string }) => error.code === 'notFound',
      );

  describe('delete', () => {
    test('removes an object that has no finalizers; a second delete fails with notFound', async () => {
      const { kube, namespace } = env();
      const made = await kube.create(CONFIG_MAPS, configMap(namespace, freshName('gone')));
      await kube.delete(CONFIG_MAPS, made.metadata);
      await expect(kube.get(CONFIG_MAPS, made.metadata)).rejects.toMatchObject({
        code: 'notFound',
      });
      await expect(kube.delete(CONFIG_MAPS, made.metadata)).rejects.toMatchObject({
        code: 'notFound',
      });
    });

    test('fails with a conflict for a wrong uid or a stale resourceVersion', async () => {
      const { kube, namespace } = env();
      const made = await kube.create(CONFIG_MAPS, configMap(namespace, freshName('precondition')));
      const uid = '00000000-0000-4000-8000-000000000000';
      await expect(kube.delete(CONFIG_MAPS, made.metadata, { uid })).rejects.toMatchObject({
        code: 'conflict',
      });
      await kube.patch(CONFIG_MAPS, made.metadata, 'merge', { data: { a: '1' } });
      const { resourceVersion = '' } = made.metadata;
      await expect(
        kube.delete(CONFIG_MAPS, made.metadata, { resourceVersion }),
      ).rejects.toMatchObject({
        code: 'conflict',
      });
      const now = await kube.get(CONFIG_MAPS, made.metadata);
      await kube.delete(CONFIG_MAPS, now.metadata, {
        uid: now.metadata.uid ?? '',
        resourceVersion: now.metadata.resourceVersion ?? '',
      });
      await expect(kube.get(CONFIG_MAPS, made.metadata)).rejects.toMatchObject({
        code: 'notFound',
      });
    });

    test('keeps an object until its finalizer is removed, and increments its generation', async () => {
      const { kube, namespace } = env();
      const asked = serviceJob(namespace, freshName('held'));
      const made = await kube.create(jobRef, {
        ...asked,
        metadata: { ...asked.metadata, finalizers: [FINALIZER] },
      });
      await kube.delete(jobRef, made.metadata);
      const held = await kube.get(jobRef, made.metadata);
      expect(held.metadata.deletionTimestamp).toMatch(/Z$/);
      expect(held.metadata.deletionGracePeriodSeconds).toBe(0);
      expect(held.metadata.generation).toBe(2);
      await kube.delete(jobRef, made.metadata);
      const again = await kube.get(jobRef, made.metadata);
      expect(again.metadata.resourceVersion).toBe(held.metadata.resourceVersion);
      await kube.patch(jobRef, made.metadata, 'merge', { metadata: { finalizers: null } });
      await expect(kube.get(jobRef, made.metadata)).rejects.toMatchObject({ code: 'notFound' });
    });

    test('no finalizer can be added to an object being deleted', async () => {
      const { kube, namespace } = env();
      const asked = serviceJob(namespace, freshName('late'));
      const made = await kube.create(jobRef, {
        ...asked,
        metadata: { ...asked.metadata, finalizers: [FINALIZER] },
      });
      await kube.delete(jobRef, made.metadata);
      const patch = { metadata: { finalizers: [FINALIZER, 'mezzo.dev/more'] } };
      await expect(kube.patch(jobRef, made.metadata, 'merge', patch)).rejects.toMatchObject({
        code: 'invalid',
      });
      await kube.patch(jobRef, made.metadata, 'merge', { metadata: { finalizers: [] } });
    });

    test('removing the last finalizer does not remove an object that is not being deleted', async () => {
      const { kube, namespace } = env();
      const asked = podOf(namespace, freshName('kept'), { finalizers: [FINALIZER] });
      const made = await kube.create(PODS, asked);
      const patch = { metadata: { finalizers: null } };
      const freed = await kube.patch(PODS, made.metadata, 'merge', patch);
      expect(freed.metadata.finalizers).toBeUndefined();
      expect(await gone(made.metadata)).toBe(false);
    });
  });

  describe('deleteAll', () => {
    const made = async (app: string): Promise<readonly Pod[]> => {
      const { kube, namespace } = env();
      return await Promise.all(
        ['0', '1', '2'].map((instance) => {
          const options = { nodeName: NODE, graceSeconds: 20, labels: { app, instance } };
          return kube.create(PODS, podOf(namespace, freshName('many'), options));
        }),
      );
    };

    test('deletes the Pods that match the labels, each with its grace period, and leaves the others', async () => {
      const { kube, namespace } = env();
      const app = freshName('app');
      const pods = await made(app);
      const which = { namespace, labelSelector: `app=${app},instance in (0,2)` };
      await kube.deleteAll(PODS, which, { dryRun: true });
      const now = async (): Promise<readonly (number | undefined)[]> => {
        const all = await Promise.all(pods.map(({ metadata }) => kube.get(PODS, metadata)));
        return all.map(({ metadata }) => metadata.deletionGracePeriodSeconds);
      };
      expect(await now()).toEqual([undefined, undefined, undefined]);
      await kube.deleteAll(PODS, which);
      expect(await now()).toEqual([20, undefined, 20]);
      // Pods that are already terminating do not cause an error.
      await kube.deleteAll(PODS, { namespace, labelSelector: `app=${app}` });
      expect(await now()).toEqual([20, 20, 20]);
      for (const pod of pods) await kubeletRemoves(kube, pod);
    });

    test('sees all writes up to the given resourceVersion', async () => {
      const { kube, namespace } = env();
      const app = freshName('app');
      const pods = await made(app);
      const patch = { metadata: { labels: { late: 'yes' } } };
      const written = await Promise.all(
        pods.map(({ metadata }) => kube.patch(PODS, metadata, 'merge', patch)),
      );
      const versions = written.map(({ metadata }) => Number(metadata.resourceVersion));
      const labelSelector = `app=${app},late=yes`;
      const resourceVersion = String(Math.max(...versions));
      await kube.deleteAll(PODS, { namespace, labelSelector, resourceVersion });
      const { items } = await kube.list(PODS, { namespace, labelSelector });
      expect(items.map(({ metadata }) => metadata.deletionTimestamp)).toEqual([
        expect.any(String),
        expect.any(String),
        expect.any(String),
      ]);
      for (const pod of pods) await kubeletRemoves(kube, pod);
    });

    test('does nothing if no object matches, and rejects an empty label selector', async () => {
      const { kube, namespace } = env();
      await kube.deleteAll(PODS, { namespace, labelSelector: `app=${freshName('nobody')}` });
      await expect(kube.deleteAll(PODS, { namespace, labelSelector: '' })).rejects.toMatchObject({
        code: 'badRequest',
      });
    });
  });

  describe('deleting a Pod', () => {
    test('is immediate if the Pod is not bound to a node', async () => {
      const { kube, namespace } = env();
      const made = await kube.create(PODS, podOf(namespace, freshName('unbound')));
      await kube.delete(PODS, made.metadata);
      expect(await gone(made.metadata)).toBe(true);
    });

    test('waits for the kubelet to remove the Pod if the Pod is bound to a node', async () => {
      const { kube, namespace } = env();
      const asked = podOf(namespace, freshName('bound'), { nodeName: NODE, graceSeconds: 20 });
      const made = await kube.create(PODS, asked);
      await kube.delete(PODS, made.metadata, { uid: made.metadata.uid ?? '' });
      const ending = await kube.get<Pod>(PODS, made.metadata);
      expect(ending.metadata.deletionGracePeriodSeconds).toBe(20);
      const leftMs =
        Date.parse(ending.metadata.deletionTimestamp ?? '') -
        Date.parse(made.metadata.creationTimestamp ?? '');
      expect(leftMs).toBeGreaterThanOrEqual(20_000);
      await kube.delete(PODS, made.metadata, { gracePeriodSeconds: 25 });
      expect((await kube.get(PODS, made.metadata)).metadata.deletionGracePeriodSeconds).toBe(20);
      await kube.delete(PODS, made.metadata, { gracePeriodSeconds: 5 });
      expect((await kube.get(PODS, made.metadata)).metadata.deletionGracePeriodSeconds).toBe(5);
      await kubeletRemoves(kube, made);
      expect(await gone(made.metadata)).toBe(true);
    });

    const secondDeletion = async (gracePeriodSeconds: number): Promise<number> => {
      const { kube, namespace } = env();
      const asked = podOf(namespace, freshName('second'), {
        nodeName: NODE,
        graceSeconds: 20,
        finalizers: [FINALIZER],
      });
      const made = await kube.create(PODS, asked);
      await kube.delete(PODS, made.metadata);
      const first = await kube.get(PODS, made.metadata);
      const requestedMs = Date.parse(first.metadata.deletionTimestamp ?? '') - 20_000;
      await new Promise((resolve) => setTimeout(resolve, 2100));
      await kube.delete(PODS, made.metadata, { gracePeriodSeconds });
      const { metadata } = await kube.get(PODS, made.metadata);
      expect(metadata.deletionGracePeriodSeconds).toBe(gracePeriodSeconds);
      await kube.patch(PODS, made.metadata, 'merge', { metadata: { finalizers: null } });
      const endMs = Date.parse(metadata.deletionTimestamp ?? '');
      return endMs - gracePeriodSeconds * 1000 - requestedMs;
    };

    test('again with a shorter grace period counts that period from the first delete request', async () => {
      expect(await secondDeletion(5)).toBe(0);
    }, 20_000);

    testFrom(33)(
      'again with no grace period, as the kubelet finally does, resets the deletion timestamp',
      async () => {
        expect(await secondDeletion(0)).toBeGreaterThanOrEqual(2000);
      },
      20_000,
    );

    test("with a grace period in the request overrides the Pod's own grace period", async () => {
      const { kube, namespace } = env();
      const made = await kube.create(
        PODS,
        podOf(namespace, freshName('grace'), { nodeName: NODE }),
      );
      await kube.delete(PODS, made.metadata, { gracePeriodSeconds: 3 });
      expect((await kube.get(PODS, made.metadata)).metadata.deletionGracePeriodSeconds).toBe(3);
      await kubeletRemoves(kube, made);
    });

    test('is immediate if the Pod has ended, even if it is bound to a node', async () => {
      const { kube, namespace } = env();
      const made = await kube.create(
        PODS,
        podOf(namespace, freshName('ended'), { nodeName: NODE }),
      );
      const patch = { status: { phase: 'Succeeded' } };
      await kube.patch(PODS, made.metadata, 'merge', patch, { subresource: 'status' });
      await kube.delete(PODS, made.metadata);
      expect(await gone(made.metadata)).toBe(true);
    });

    test('keeps a Pod with a finalizer after the kubelet is done, until the finalizer is removed', async () => {
      const { kube, namespace } = env();
      const asked = podOf(namespace, freshName('both'), {
        nodeName: NODE,
        finalizers: [FINALIZER],
      });
      const made = await kube.create(PODS, asked);
      await kube.delete(PODS, made.metadata);
      await kubeletRemoves(kube, made);
      const held = await kube.get<Pod>(PODS, made.metadata);
      expect(held.metadata.deletionGracePeriodSeconds).toBe(0);
      await kube.patch(PODS, made.metadata, 'merge', { metadata: { finalizers: null } });
      expect(await gone(made.metadata)).toBe(true);
    });

    test('waits for the kubelet even if the finalizer is removed first', async () => {
      const { kube, namespace } = env();
      const asked = podOf(namespace, freshName('first'), {
        nodeName: NODE,
        finalizers: [FINALIZER],
      });
      const made = await kube.create(PODS, asked);
      await kube.delete(PODS, made.metadata);
      await kube.patch(PODS, made.metadata, 'merge', { metadata: { finalizers: null } });
      expect(await gone(made.metadata)).toBe(false);
      await kubeletRemoves(kube, made);
      expect(await gone(made.metadata)).toBe(true);
    });
  });
}
