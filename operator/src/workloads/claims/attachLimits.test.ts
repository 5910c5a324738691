import { expect, test } from '@jest/globals';
import { type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CSI_NODES, VOLUME_ATTACHMENTS } from '../../../../common/schema/kubeKinds.ts';
import type { PersistentVolume } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { nodesFullFor } from './attachLimits.ts';

const volume = (name: string, driver = 'disk.example.com'): PersistentVolume => ({
  metadata: { name },
  spec: { csi: { driver } },
});

test("a node at its driver's attach limit accepts only volumes that are already attached to it", async () => {
  const { api, kube } = new OperatorWorld(new FakeClock());
  const make = (ref: typeof CSI_NODES, name: string, spec: object): void =>
    void api.create(ref, { metadata: { name }, spec } as KubeObject);
  const drivers = [{ name: 'disk.example.com', allocatable: { count: 2 } }];
  for (const node of ['full', 'open']) make(CSI_NODES, node, { drivers });
  make(CSI_NODES, 'unlimited', { drivers: [{ name: 'disk.example.com' }] });
  for (const [node, name] of ['full a', 'full b', 'open c', 'unlimited d'].map((entry) =>
    entry.split(' '),
  ))
    make(VOLUME_ATTACHMENTS, `${node}-${name}`, {
      attacher: 'disk.example.com',
      nodeName: node,
      source: { persistentVolumeName: name },
    });
  expect(await nodesFullFor(kube, volume('new'))).toEqual(['full']);
  expect(await nodesFullFor(kube, volume('a'))).toEqual([]);
  expect(await nodesFullFor(kube, volume('new', 'files.example.com'))).toEqual([]);
});
