import { beforeEach, describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { RESERVATIONS, type ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import type { Controller } from '../../runtime/controller.ts';
import { UNACKNOWLEDGED } from '../operationRecords.ts';
import { volumeObject } from '../planVolume.ts';
import { DESTROYED, FOLDER_MADE } from '../volumeObjects.ts';
import type { PersistentVolumeObject } from './claims.ts';
import { createVolumeController } from './volumeController.ts';

let all: OperatorWorld;
let controller: Controller;

beforeEach(() => {
  all = new OperatorWorld(new FakeClock());
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  controller = start();
  all.api.create(
    RESERVATIONS,
    volumeObject(
      {
        id: 'data',
        principal: undefined,
        containerPath: 'data',
        shared: false,
        sizeBytes: 16 * 2 ** 20,
        stack: [{ role: 'web' }],
      },
      [{ reservation: 'r', bytes: 16 * 2 ** 20 }],
      { agent: 'node-1', name: 'volume-v' },
    ),
  );
});

const start = (): Controller =>
  createVolumeController({
    world: all.world,
    kube: all.kube,
    log: silentLog,
    config: { root: '/data/volumes', image: 'shell:1', namespace: 'mezzo-system' },
  });

const volume = (): ReservationObject | undefined =>
  all.world.reservations.get({ name: 'volume-v' });
const marks = (): readonly string[] => Object.keys(volume()?.metadata.annotations ?? {});
const folderPods = (): readonly Pod[] =>
  all.world.pods.list().filter((pod) => pod.metadata.namespace === 'mezzo-system');
const namesOf = (ref: ResourceRef): readonly string[] =>
  all.api.list(ref, {}).items.map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name}`);
const reconcile = async (times = 1): Promise<void> => {
  for (let index = 0; index < times; index++) await controller.reconcile('volume-v');
};

/** Ends the folder Pod, as the kubelet would. */
function endPod(phase: 'Succeeded' | 'Failed'): void {
  const [pod] = folderPods();
  if (pod === undefined) throw new Error('there is no Pod');
  const ended = { ...pod, status: { phase } } as KubeObject;
  all.api.update(PODS, ended, { subresource: 'status' });
}

function usedBy(namespace: string, status?: Pod['status']): Pod {
  const job = `in-${namespace}`;
  const shape = { job, annotations: { [ANNOTATION.volumes]: '["volume-v"]' } };
  const pod = taskPod(status === undefined ? shape : { ...shape, status });
  return all.pod({ ...pod, metadata: { ...pod.metadata, namespace, finalizers: [] } });
}

async function made(): Promise<void> {
  await reconcile();
  endPod('Succeeded');
  await reconcile(2);
}

describe('a volume', () => {
  test("has its folder created once, by a Pod that mounts only the volumes' root folder", async () => {
    await reconcile(2);
    expect(folderPods()).toMatchObject([
      {
        metadata: { name: 'mezzo-volume-v-make', labels: { 'mezzo.dev/volume': 'volume-v' } },
        spec: {
          nodeName: 'node-1',
          volumes: [{ hostPath: { path: '/data/volumes', type: 'DirectoryOrCreate' } }],
          containers: [{ command: ['/bin/sh', '-ec', expect.any(String), 'sh', 'volume-v'] }],
        },
      },
    ]);
    expect(marks()).not.toContain(FOLDER_MADE);
    endPod('Succeeded');
    await reconcile(2);
    expect(marks()).toContain(FOLDER_MADE);
    expect(folderPods()).toEqual([]);
    await reconcile(2);
    expect(folderPods()).toEqual([]);
  });

  test('gets a new Pod to create its folder if the first Pod fails', async () => {
    await reconcile();
    const first = folderPods()[0]?.metadata.uid;
    endPod('Failed');
    await reconcile(2);
    expect(folderPods()).toHaveLength(1);
    expect(folderPods()[0]?.metadata.uid).not.toBe(first);
    expect(marks()).not.toContain(FOLDER_MADE);
  });

  test('gets one claim in each namespace that uses the volume, with no duplicates after a restart', async () => {
    await made();
    expect(namesOf(PERSISTENT_VOLUME_CLAIMS)).toEqual([]);
    usedBy('apps');
    usedBy('other');
    await reconcile();
    controller = start();
    await reconcile();
    expect(namesOf(PERSISTENT_VOLUME_CLAIMS)).toEqual([
      'apps/mezzo-volume-v',
      'other/mezzo-volume-v',
    ]);
    const [persistent] = all.api.list(PERSISTENT_VOLUMES, {}).items;
    expect(persistent).toMatchObject({
      spec: {
        local: { path: '/data/volumes/volume-v' },
        claimRef: { namespace: expect.any(String), name: 'mezzo-volume-v' },
        persistentVolumeReclaimPolicy: 'Retain',
      },
    });
  });
});

describe("a volume's claim", () => {
  const claimKey = { namespace: 'apps', name: 'mezzo-volume-v' };
  /** Binds the claim as Kubernetes does. A bound PersistentVolume accepts no other claim. */
  const bind = (): void => {
    const [persistent] = all.api.list(PERSISTENT_VOLUMES, {}).items as PersistentVolumeObject[];
    const { uid } = all.api.get(PERSISTENT_VOLUME_CLAIMS, claimKey).metadata;
    const claimRef = { ...persistent?.spec?.claimRef, uid };
    all.api.patch(PERSISTENT_VOLUMES, { name: persistent?.metadata.name ?? '' }, 'merge', {
      spec: { claimRef },
    });
  };
  const claim = (): KubeObject => all.api.get(PERSISTENT_VOLUME_CLAIMS, claimKey);
  const boundTo = (): unknown =>
    (all.api.list(PERSISTENT_VOLUMES, {}).items as PersistentVolumeObject[]).map(
      (persistentVolume) => persistentVolume.spec?.claimRef?.uid,
    );
  let first: Pod;

  beforeEach(async () => {
    await made();
    first = usedBy('apps', { phase: 'Running' });
    await reconcile();
    bind();
  });
  const end = (): void => {
    all.api.delete(PODS, first.metadata, { gracePeriodSeconds: 0 });
  };

  test('is recreated after deletion, together with its PersistentVolume, for the next task', async () => {
    end();
    all.api.delete(PERSISTENT_VOLUME_CLAIMS, claimKey);
    usedBy('apps');
    await reconcile(2);
    expect(claim()).toBeDefined();
    expect(boundTo()).toEqual([undefined]);
  });
  test('is replaced after deletion once no container uses it, even if a pending Pod prevents removal of its finalizer', async () => {
    const finalizers = ['kubernetes.io/pvc-protection'];
    all.api.patch(PERSISTENT_VOLUME_CLAIMS, claimKey, 'merge', { metadata: { finalizers } });
    all.api.delete(PERSISTENT_VOLUME_CLAIMS, claimKey);
    const next = taskPod({ job: 'next', annotations: { [ANNOTATION.volumes]: '["volume-v"]' } });
    all.pod(next);
    await reconcile(3);
    expect(claim().metadata.deletionTimestamp).toBeDefined();
    end();
    await reconcile(3);
    expect(claim().metadata.deletionTimestamp).toBeUndefined();
    expect(boundTo()).toEqual([undefined]);
  });
  test('is kept when only its PersistentVolume is deleted, and the PersistentVolume is recreated', async () => {
    end();
    const { uid } = claim().metadata;
    const [persistent] = all.api.list(PERSISTENT_VOLUMES, {}).items;
    all.api.delete(PERSISTENT_VOLUMES, { name: persistent?.metadata.name ?? '' });
    usedBy('apps');
    await reconcile();
    expect([claim().metadata.uid, boundTo()]).toEqual([uid, [uid]]);
  });
});

describe('destroying a volume', () => {
  const destroy = (): void => {
    const annotations = { [DESTROYED]: 'true' };
    all.api.patch(RESERVATIONS, { name: 'volume-v' }, 'merge', { metadata: { annotations } });
  };

  test('removes claims, then the data, then the object', async () => {
    await made();
    usedBy('apps', { phase: 'Succeeded' });
    const running = usedBy('other', { phase: 'Running' });
    await reconcile();
    all.api.delete(PODS, running.metadata, {
      gracePeriodSeconds: 0,
    });
    destroy();
    await reconcile();
    expect(folderPods()).toEqual([]);
    await reconcile();
    expect([...namesOf(PERSISTENT_VOLUMES), ...namesOf(PERSISTENT_VOLUME_CLAIMS)]).toEqual([]);
    expect(folderPods().map((pod) => pod.metadata.name)).toEqual(['mezzo-volume-v-remove']);
    expect(volume()).toBeDefined();
    controller = start();
    endPod('Succeeded');
    await reconcile();
    expect(volume()).toBeUndefined();
    expect(folderPods()).toEqual([]);
  });

  test('skips removing the data if the agent is gone', async () => {
    await made();
    all.api.delete(
      { ...PODS, plural: 'nodes', kind: 'Node', namespaced: false },
      { name: 'node-1' },
    );
    destroy();
    await reconcile(3);
    expect(volume()).toBeUndefined();
  });

  const tellOf = (id: string): void => {
    const record = { framework: 'f', object: 'apps/f', operation: 'offer#0', id };
    const annotations = { [UNACKNOWLEDGED]: JSON.stringify([record]) };
    all.api.patch(RESERVATIONS, { name: 'volume-v' }, 'merge', { metadata: { annotations } });
  };

  test('keeps the object until the framework acknowledges, and removes the data only once', async () => {
    await made();
    tellOf('destroy-1');
    destroy();
    await reconcile(2);
    endPod('Succeeded');
    await reconcile(3);
    expect([volume() === undefined, folderPods().length]).toEqual([false, 1]);
    const annotations = { [UNACKNOWLEDGED]: null };
    all.api.patch(RESERVATIONS, { name: 'volume-v' }, 'merge', { metadata: { annotations } });
    await reconcile();
    expect([volume(), folderPods()]).toEqual([undefined, []]);
  });

  test('does not wait for the framework if the volume is deleted with kubectl', async () => {
    await made();
    tellOf('create-1');
    all.api.delete(RESERVATIONS, { name: 'volume-v' }, {});
    await reconcile(2);
    endPod('Succeeded');
    await reconcile();
    expect(volume()).toBeUndefined();
  });

  test('waits for the task that uses the volume if it is deleted with kubectl', async () => {
    await made();
    const pod = usedBy('apps', { phase: 'Running' });
    all.api.delete(RESERVATIONS, { name: 'volume-v' }, {});
    await reconcile(2);
    expect(marks()).not.toContain(DESTROYED);
    all.api.update(PODS, { ...pod, status: { phase: 'Succeeded' } } as KubeObject, {
      subresource: 'status',
    });
    await reconcile();
    expect(marks()).toContain(DESTROYED);
  });
});
