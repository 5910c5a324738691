import { type ClaimUse, type EphemeralClaim, isBoundLater, waitsForConsumer } from './claimUse.ts';

/**
 * Returns a message if no task can mount a claim until a user changes something. The message gives
 * the reason and the fix.
 */
export function whyNoClaim(
  use: ClaimUse,
  writtenAs: 'template' | 'podTemplate',
): string | undefined {
  const { name, claim } = use;
  const isShort = writtenAs === 'template';
  const where = isShort ? 'spec.template.volumes' : 'spec.podTemplate.spec.volumes';
  if (claim === undefined)
    return `PersistentVolumeClaim ${name} does not exist; create it, or correct claimName in ${where}`;
  if (claim.metadata.deletionTimestamp !== undefined)
    return `PersistentVolumeClaim ${name} is being deleted; create it again, or name another in ${where}`;
  if (isShort && claim.spec.volumeMode === 'Block')
    return `PersistentVolumeClaim ${name} is a raw block device, which cannot be mounted; name another in ${where}`;
  if (claim.status?.phase === 'Lost')
    return `PersistentVolumeClaim ${name} has lost its volume; name another in ${where}`;
  return claim.status?.phase === 'Bound' ? undefined : whyNoVolume(use);
}

function whyNoVolume(use: ClaimUse): string | undefined {
  const { name, claim, storageClass, reachedFrom } = use;
  const className = claim?.spec.storageClassName;
  const again = `create claim ${name} again with another spec.storageClassName`;
  if (isBoundLater(use))
    return reachedFrom?.length === 0
      ? `PersistentVolumeClaim ${name} finds no volume: storage class ${className} has no free volume that fits and does not provision volumes; add a PersistentVolume, or ${again}`
      : undefined;
  if (claim?.spec.volumeName === undefined && storageClass === undefined) {
    if (className === undefined)
      return `PersistentVolumeClaim ${name} names no storage class, and none is the default; ${again}`;
    if (className !== '')
      return `PersistentVolumeClaim ${name} requests storage class ${className}, which does not exist; create the class, or ${again}`;
  }
  return `PersistentVolumeClaim ${name} is not bound to a volume yet; see kubectl describe pvc ${name} for the reason`;
}

/**
 * Returns the reason why an ephemeral volume cannot be used. Without WaitForFirstConsumer, the
 * volume might be provisioned on an agent that the job's constraints rule out.
 */
export function whyNoEphemeral({ name, storageClass, isTied }: EphemeralClaim): string | undefined {
  const where = `spec.podTemplate.spec.volumes[${name}].ephemeral`;
  if (storageClass === undefined)
    return `${where} needs a storage class; name one that exists in its storageClassName`;
  return waitsForConsumer(storageClass) || !isTied
    ? undefined
    : `${where} needs a storage class with volumeBindingMode WaitForFirstConsumer, as the job has constraints; name one in its storageClassName`;
}
