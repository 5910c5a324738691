import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { NODES, PERSISTENT_VOLUME_CLAIMS } from '../../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim } from '../../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { testFrom } from '../../../support/kubernetesVersion.ts';
import { NAMESPACE, type OperatorCluster, template } from '../operatorCluster.ts';

/**
 * Tests the cases that Mezzo delegates to the real kube-scheduler: claims whose volume or devices
 * are allocated together with a Pod.
 */

const volumeOn = (node: string): string => `
apiVersion: v1
kind: PersistentVolume
metadata: {name: on-${node}}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: /data}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [${node}]}]}]}}
`;
const OBJECTS = `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: ${NAMESPACE}}
spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
`;

export function volumeClaimTests(cluster: () => OperatorCluster): void {
  test('a job reports that no volume is available, and runs on the node where a volume is created', async () => {
    const all = cluster();
    await all.cluster.apply(OBJECTS);
    const volumes = [
      { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
    ];
    const spec = { role: 'web', instances: 2, template: template('100m', { volumes }) };
    await all.make(SERVICE_JOBS, 'keeper', spec);
    await all.pending('keeper', 'PersistentVolumeClaim data finds no volume');
    expect(await all.podsOf('keeper')).toEqual([]);
    const { items } = await all.kube.list<KubeObject>(NODES, {});
    const node = items.at(-1)?.metadata.name ?? '';
    await all.cluster.apply(volumeOn(node));
    const pods = await all.running('keeper', 2);
    expect(pods.map(({ spec: { nodeName } }) => nodeName)).toEqual([node, node]);
    const key = { name: 'data', namespace: NAMESPACE };
    const claim = await all.kube.get<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS, key);
    expect(claim.status?.phase).toBe('Bound');
  }, 180_000);
}

const devicesOf = (node: string): string => `
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: on-${node}}
spec:
  driver: gpu.example.com
  nodeName: ${node}
  pool: {name: ${node}, generation: 1, resourceSliceCount: 1}
  devices: [{name: a}]
`;
const CLASS_AND_TEMPLATE = `
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {selectors: [{cel: {expression: "device.driver == 'gpu.example.com'"}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: one-gpu, namespace: ${NAMESPACE}}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}
`;

export function deviceClaimTests(cluster: () => OperatorCluster): void {
  testFrom(34)(
    'a task runs where a device is free, and the next task waits for another device',
    async () => {
      const all = cluster();
      const { items } = await all.kube.list<KubeObject>(NODES, {});
      const [firstNode = '', other = ''] = items.map(({ metadata }) => metadata.name);
      await all.cluster.apply(CLASS_AND_TEMPLATE);
      await all.cluster.apply(devicesOf(other));
      const containers = [{ name: 'main', image: 'registry.example/app:1' }];
      const resourceClaims = [{ name: 'gpu', resourceClaimTemplateName: 'one-gpu' }];
      const podTemplate = { spec: { containers, resourceClaims } };
      await all.make(SERVICE_JOBS, 'trainer', { role: 'web', instances: 2, podTemplate });
      const [first] = await all.running('trainer', 1);
      expect(first?.spec.nodeName).toBe(other);
      await all.pending('trainer', 'no devices are free for ResourceClaimTemplate one-gpu');
      await all.cluster.apply(devicesOf(firstNode));
      const pods = await all.running('trainer', 2);
      expect(new Set(pods.map(({ spec }) => spec.nodeName))).toEqual(new Set([firstNode, other]));
    },
    180_000,
  );
}
