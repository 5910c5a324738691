import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { adminAccess, createAll } from '../apiProbe.ts';
import type { ControlPlane } from '../controlPlane.ts';

/**
 * The default storage class. kube-scheduler binds a claim to a volume when it places the first Pod
 * that uses the claim.
 */
const STORAGE_CLASS = 'local';
const VOLUMES_PER_NODE = 4;
const CAPACITY = '1Gi';
/**
 * Path on the node. It is a bind mount of a folder in the cluster's directory; see
 * nodeNamespace.ts.
 */
const ROOT = '/var/lib/local-volumes';

/** Creates a storage class and several folder-backed volumes on each node. */
export async function createLocalVolumes(
  cluster: ControlPlane,
  nodes: readonly { readonly name: string; readonly dir: string }[],
): Promise<void> {
  const volumes = nodes.flatMap((node) =>
    Array.from({ length: VOLUMES_PER_NODE }, (_, index) => ({ node, folder: `${index + 1}` })),
  );
  for (const { node, folder } of volumes) {
    const path = join(node.dir, 'var-lib', 'local-volumes', folder);
    await mkdir(path, { recursive: true });
    await chmod(path, 0o777); // tasks run as any user
  }
  const access = adminAccess(cluster);
  await createAll(access, '/apis/storage.k8s.io/v1/storageclasses', [storageClass]);
  await createAll(
    access,
    '/api/v1/persistentvolumes',
    volumes.map(({ node, folder }) => persistentVolume(node.name, folder)),
  );
}

const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: {
    name: STORAGE_CLASS,
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'kubernetes.io/no-provisioner',
  volumeBindingMode: 'WaitForFirstConsumer',
};

const persistentVolume = (node: string, folder: string): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: `${node}-${folder}` },
  spec: {
    capacity: { storage: CAPACITY },
    accessModes: ['ReadWriteOnce'],
    storageClassName: STORAGE_CLASS,
    persistentVolumeReclaimPolicy: 'Retain',
    local: { path: `${ROOT}/${folder}` },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          {
            matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }],
          },
        ],
      },
    },
  },
});
