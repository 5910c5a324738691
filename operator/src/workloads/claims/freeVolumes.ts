import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';

/**
 * Returns the existing volumes that a claim could be bound to. Used if the claim's storage class
 * does not provision volumes.
 * Does not: evaluate the claim's selector.
 */
export function freeVolumes(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
): readonly PersistentVolume[] {
  const { accessModes = [], volumeMode = 'Filesystem', storageClassName, resources } = claim.spec;
  const neededBytes = bytesOf(resources?.requests?.storage);
  return volumes.filter(
    (volume) =>
      isOpenTo(claim, volume) &&
      volume.spec.storageClassName === storageClassName &&
      (volume.spec.volumeMode ?? 'Filesystem') === volumeMode &&
      accessModes.every((mode) => volume.spec.accessModes?.includes(mode)) &&
      bytesOf(volume.spec.capacity?.storage) >= neededBytes,
  );
}

/**
 * True for a volume that is free, or is assigned to this claim and not bound yet. The volume of an
 * earlier claim with the same name differs by the UID.
 */
function isOpenTo(
  { metadata }: PersistentVolumeClaim,
  { metadata: { deletionTimestamp }, spec: { claimRef }, status }: PersistentVolume,
): boolean {
  return claimRef === undefined
    ? status?.phase === 'Available' && deletionTimestamp === undefined
    : claimRef.name === metadata.name &&
        claimRef.namespace === metadata.namespace &&
        (claimRef.uid ?? metadata.uid) === metadata.uid;
}

const bytesOf = (quantity: string | undefined): number =>
  parseQuantity('disk', quantity ?? '') ?? 0;
