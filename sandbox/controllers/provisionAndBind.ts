import { isKubeError, type ObjectKey } from '../../common/ports/kubeApi.ts';
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from '../../common/schema/kubeKinds.ts';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from '../../common/schema/kubeObjects.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { bindPod } from '../fakeApi/podSubresources.ts';

export interface Provisioning {
  readonly api: MemoryApiServer;
  /**
   * Whether the provisioner currently creates volumes. If absent, volumes are always created
   * immediately.
   */
  readonly isProvisionerUp?: () => boolean;
  /** Allocator for claimed devices. If absent, no devices are allocated. */
  readonly devices?: { give(pod: Pod, node: string): boolean } | undefined;
}

/** Provisions the Pod's volumes and devices on the node, and binds the Pod if it got all of them. */
export function provisionAndBind(
  { api, isProvisionerUp = () => true, devices }: Provisioning,
  pod: Pod,
  node: string,
): void {
  const { metadata } = pod;
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  const claims = (pod.spec.volumes ?? []).flatMap(
    (volume) => volume.persistentVolumeClaim?.claimName ?? [],
  );
  for (const name of claims) {
    const claim = { ...key, name };
    const found = api.peek(PERSISTENT_VOLUME_CLAIMS, claim) as PersistentVolumeClaim | undefined;
    if (found === undefined) return;
    if (found.status?.phase === 'Bound') continue;
    const annotations = { 'volume.kubernetes.io/selected-node': node };
    api.patch(PERSISTENT_VOLUME_CLAIMS, claim, 'merge', { metadata: { annotations } });
    if (!isProvisionerUp()) return;
    makeVolume(api, claim, node);
  }
  const hasDevices = (pod.spec.resourceClaims ?? []).length === 0 || devices?.give(pod, node);
  if (hasDevices !== true) return;
  try {
    bindPod(api, key, node, { uid: metadata.uid ?? '', by: 'kube-scheduler' });
  } catch (error) {
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

/**
 * Binds a claim to a new volume. The volume is local to the node, unless the claim allows many
 * nodes to mount it.
 */
export function makeVolume(api: MemoryApiServer, key: ObjectKey, node: string): void {
  const { spec } = api.get(PERSISTENT_VOLUME_CLAIMS, key) as PersistentVolumeClaim;
  const { accessModes = [] } = spec;
  const volumeName = `pv-${key.name}`;
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: [node] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchFields }] } };
  api.create(PERSISTENT_VOLUMES, {
    metadata: { name: volumeName },
    spec: { accessModes, ...(accessModes.includes('ReadWriteMany') ? {} : { nodeAffinity }) },
  } as PersistentVolume);
  api.patch(PERSISTENT_VOLUME_CLAIMS, key, 'merge', {
    spec: { volumeName },
    status: { phase: 'Bound' },
  });
}
