import { ok, refuse } from '../../../../../common/model/result.ts';
import type { PodVolume, VolumeMount } from '../../../../../common/schema/kubeObjects.ts';
import { printable } from '../../../../../common/schema/mesos/framework.ts';
import {
  amountFromScalar,
  type MesosResource,
} from '../../../../../common/schema/mesos/resource.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { claimName } from '../../../reservations/volumes/volumeNames.ts';
import type { HeldVolume } from './podConfig.ts';
import type { PodContext, Translated } from './podContext.ts';
import { mountPathOf } from './volumes.ts';

export interface PersistentVolumes {
  /** Names of the Reservations. */
  readonly names: readonly string[];
  /** Size of the volumes that are not shared. */
  readonly ownBytes: number;
  readonly volumes: readonly PodVolume[];
  readonly mounts: readonly VolumeMount[];
}

/**
 * Returns the mounts for the persistent volumes in a task's resources. Claim names come only from
 * the accepted offers, never from client input.
 * Source: Mesos `src/master/validation.cpp`, `validateUniquePersistenceID`;
 * `docs/persistent-volume.md`.
 */
export function persistentVolumesOf(
  info: TaskInfo,
  context: PodContext,
): Translated<PersistentVolumes> {
  const held: HeldVolume[] = [];
  const mounts: VolumeMount[] = [];
  for (const resource of info.resources) {
    const { disk, shared } = resource;
    if (shared !== undefined && disk?.persistence === undefined)
      return refuse(
        `resources: '${printable(resource.name)}': only persistent volumes can be shared`,
      );
    if (disk?.persistence === undefined) continue;
    const found = heldVolume(resource, disk.persistence.id, context);
    if (!found.ok)
      return refuse(`resources: volume '${printable(disk.persistence.id)}' ${found.refusal}`);
    const { name } = found.value;
    if (held.some((other) => other.name === name))
      return refuse(`resources: persistence id '${disk.persistence.id}' is not unique`);
    const path = mountPathOf(disk.volume?.container_path ?? '');
    if (!path.ok) return refuse(`resources: disk.volume.container_path: ${path.refusal}`);
    const isReadOnly = disk.volume?.mode === 'RO';
    held.push(found.value);
    mounts.push({ name, mountPath: path.value, ...(isReadOnly ? { readOnly: true } : {}) });
  }
  return ok({
    names: held.map(({ name }) => name),
    ownBytes: held.reduce((sum, volume) => sum + (volume.shared ? 0 : volume.sizeBytes), 0),
    volumes: held.map(({ name }) => ({
      name,
      persistentVolumeClaim: { claimName: claimName(name) },
    })),
    mounts,
  });
}

/** Finds the volume that a resource refers to. The volume must be in the accepted offers. */
function heldVolume(
  resource: MesosResource,
  id: string,
  { volumes = [] }: PodContext,
): Translated<HeldVolume> {
  const role = resource.reservations.at(-1)?.role ?? resource.role;
  const found = volumes.find((volume) => volume.id === id && volume.role === role);
  if (found === undefined)
    return refuse(`is not among the accepted offers for role ${printable(role ?? '*')}`);
  if (amountFromScalar('disk', resource.scalar?.value ?? 0) !== found.sizeBytes)
    return refuse('has a different size in the offers; a task must use the whole volume');
  if ((resource.shared !== undefined) !== found.shared)
    return refuse(`is ${found.shared ? '' : 'not '}shared`);
  return ok(found);
}
