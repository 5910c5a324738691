import type { KubeApi, KubeObject, ObjectKey } from '../../../../common/ports/kubeApi.ts';
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
} from '../../../../common/schema/kubeKinds.ts';
import { findObject } from '../../runtime/findObject.ts';
import {
  type ClaimedVolume,
  type PersistentVolumeObject,
  persistentVolume,
  persistentVolumeClaim,
} from './claims.ts';
import { claimName, persistentVolumeName } from './volumeNames.ts';

/**
 * Creates a volume's claim and PersistentVolume for one namespace. If either was deleted, it is
 * created again, because the data still exist. Returns false while deleted objects are still being
 * removed.
 * Assumes that no running container uses the claim.
 */
export async function ensureClaim(kube: KubeApi, claimed: ClaimedVolume): Promise<boolean> {
  const key = { namespace: claimed.namespace, name: claimName(claimed.name) };
  const claim = await findObject(kube.get(PERSISTENT_VOLUME_CLAIMS, key));
  if (claim?.metadata.deletionTimestamp !== undefined) {
    await removeFinalizers(kube, key, claim);
    return false;
  }
  const name = persistentVolumeName(claimed.name, claimed.namespace);
  const volume = await findObject(kube.get<PersistentVolumeObject>(PERSISTENT_VOLUMES, { name }));
  const boundTo = volume?.spec?.claimRef?.uid;
  if (volume !== undefined && boundTo !== undefined && boundTo !== claim?.metadata.uid) {
    // This PersistentVolume is bound to a deleted claim and accepts no other.
    if (volume.metadata.deletionTimestamp === undefined)
      await kube.delete(PERSISTENT_VOLUMES, { name }, { uid: volume.metadata.uid ?? '' });
    return false;
  }
  if (volume === undefined)
    await kube.create(PERSISTENT_VOLUMES, persistentVolume(claimed, claim?.metadata.uid));
  if (claim === undefined)
    await kube.create(PERSISTENT_VOLUME_CLAIMS, persistentVolumeClaim(claimed));
  return true;
}

/**
 * Removes a deleted claim's finalizers to avoid a deadlock. Kubernetes keeps a deleted claim while
 * Pods refer to it, but does not start those Pods.
 */
async function removeFinalizers(
  kube: KubeApi,
  key: ObjectKey,
  { metadata }: KubeObject,
): Promise<void> {
  const { resourceVersion } = metadata;
  const body = { metadata: { finalizers: null, resourceVersion } };
  await kube.patch(PERSISTENT_VOLUME_CLAIMS, key, 'merge', body);
}
