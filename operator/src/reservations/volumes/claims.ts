import type { KubeObject, OwnerReference } from '../../../../common/ports/kubeApi.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { claimName, persistentVolumeName, VOLUME_LABEL } from './volumeNames.ts';

/**
 * The Kubernetes objects of a volume. Each namespace that uses the volume gets its own
 * PersistentVolume and claim.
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
 * `claimUid` is the uid of an already bound claim. Kubernetes needs the uid to bind that claim
 * again.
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
 * All Pods that use a volume run on the volume's agent, so `ReadWriteOnce` is enough even for
 * shared volumes.
 */
const SHARED_FIELDS = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: '',
  volumeMode: 'Filesystem',
};
