import type { KubeObject, OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { claimName, persistentVolumeName, VOLUME_LABEL } from './volumeNames.ts';

/**
 * Kubernetes objects of a volume: a PersistentVolume and a claim for each namespace that uses it.
 */

export interface PersistentVolumeObject extends KubeObject {
  readonly spec?: {
    readonly claimRef?: {
      readonly apiVersion?: string;
      readonly kind?: string;
      readonly namespace?: string;
      readonly name?: string;
      readonly uid?: string;
    };
    readonly [field: string]: unknown;
  };
}

interface ClaimObject extends KubeObject {
  readonly spec: { readonly [field: string]: unknown };
}

export interface ClaimedVolume {
  readonly name: string;
  readonly node: Node;
  readonly sizeBytes: number;
  readonly path: string;
  readonly namespace: string;
  readonly owner: OwnerReference;
}

/**
 * Builds the PersistentVolume for a folder on the agent. The folder is deleted only when the volume
 * is destroyed, and Kubernetes does not enforce its size.
 * `claimUid` is the uid of an already bound claim, which Kubernetes requires to bind it again.
 */
export function persistentVolume(volume: ClaimedVolume, claimUid?: string): PersistentVolumeObject {
  const { name, node, sizeBytes, path, namespace, owner } = volume;
  const hostname = node.metadata.labels?.[HOSTNAME] ?? node.metadata.name;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: persistentVolumeName(name, namespace),
      labels: { [VOLUME_LABEL]: name },
      ownerReferences: [owner],
    },
    spec: {
      ...SHARED_FIELDS,
      capacity: { storage: String(sizeBytes) },
      persistentVolumeReclaimPolicy: 'Retain',
      local: { path },
      claimRef: {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        namespace,
        name: claimName(name),
        ...(claimUid === undefined ? {} : { uid: claimUid }),
      },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: HOSTNAME, operator: 'In', values: [hostname] }] },
          ],
        },
      },
    },
  };
}

const HOSTNAME = 'kubernetes.io/hostname';

/**
 * Claim and PersistentVolume refer to each other by name, so that neither can be bound to anything
 * else.
 */
export function persistentVolumeClaim(volume: ClaimedVolume): ClaimObject {
  const { name, sizeBytes, namespace, owner } = volume;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: claimName(name),
      namespace,
      labels: { [VOLUME_LABEL]: name },
      ownerReferences: [owner],
    },
    spec: {
      ...SHARED_FIELDS,
      volumeName: persistentVolumeName(name, namespace),
      resources: { requests: { storage: String(sizeBytes) } },
    },
  };
}

/**
 * All Pods that use a volume run on its agent, so access from one node is enough for shared volumes
 * too.
 */
const SHARED_FIELDS = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: '',
  volumeMode: 'Filesystem',
};
