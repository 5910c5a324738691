import { amountOf } from '../../../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../../../common/model/result.ts';
import { idFault, printable } from '../../../../../common/schema/mesos/framework.ts';
import type { OfferOperation } from '../../../../../common/schema/mesos/operation.ts';
import {
  amountFromScalar,
  amountsFromMesos,
  type MesosResource,
} from '../../../../../common/schema/mesos/resource.ts';
import type { VolumeOperation, VolumeRequest } from '../../../reservations/planVolume.ts';
import { type AcceptContext, stackOfResource } from './operationResources.ts';

type Unnamed<Operation> = Operation extends unknown ? Omit<Operation, 'operation'> : never;

/**
 * A valid operation on volumes. Whether the offers contain the volumes is checked later, during
 * planning.
 */
export type RequestedVolumes = Unnamed<VolumeOperation>;

export const VOLUME_OPERATIONS = ['CREATE', 'DESTROY', 'GROW_VOLUME', 'SHRINK_VOLUME'] as const;
export type VolumeOperationType = (typeof VOLUME_OPERATIONS)[number];

type Requester = Pick<AcceptContext, 'principal' | 'seesShared'>;

/**
 * Parses an operation on persistent volumes.
 * Errors: a message with the operation and the volume, for OPERATION_ERROR.
 * Source: Mesos `src/master/validation.cpp`, `operation::validate` of `Create`, `Destroy`,
 * `GrowVolume`, `ShrinkVolume`.
 */
export function volumesAsked(
  type: VolumeOperationType,
  operation: OfferOperation,
  asker: Requester,
): Result<RequestedVolumes, string> {
  const asked = READERS[type](operation, asker);
  return asked.ok ? asked : refuse(`${type}: ${asked.refusal}`);
}

const READERS = {
  CREATE(operation, asker) {
    const volumes = listOf(operation.create?.volumes);
    if (!volumes.ok) return volumes;
    const seen = new Set<string>();
    for (const volume of volumes.value) {
      const fault = makerFault(volume, asker);
      if (fault !== undefined) return refuse(`volume '${volume.id}' ${fault}`);
      const key = JSON.stringify([volume.id, volume.stack.at(-1)?.role]);
      if (seen.has(key)) return refuse(`persistence id '${volume.id}' is not unique`);
      seen.add(key);
    }
    return ok({ kind: 'createVolumes', volumes: volumes.value });
  },
  DESTROY(operation) {
    const volumes = listOf(operation.destroy?.volumes);
    return volumes.ok ? ok({ kind: 'destroyVolumes', volumes: volumes.value }) : volumes;
  },
  GROW_VOLUME(operation) {
    if (operation.grow_volume === undefined) return refuse("'grow_volume' must be set");
    const { volume, addition } = operation.grow_volume;
    const read = resizable(volume);
    if (!read.ok) return read;
    if (addition.name !== 'disk' || addition.disk !== undefined)
      return refuse("'addition' must be a plain disk resource, not a volume");
    const amounts = amountsFromMesos([addition]);
    if (!amounts.ok) return amounts;
    const additionBytes = amountOf(amounts.value.resources, 'disk');
    if (additionBytes === 0) return refuse("the size of 'addition' must be above 0");
    const stack = stackOfResource(addition);
    return ok({ kind: 'growVolume', volume: read.value, additionBytes, stack });
  },
  SHRINK_VOLUME(operation) {
    if (operation.shrink_volume === undefined) return refuse("'shrink_volume' must be set");
    const { volume, subtract } = operation.shrink_volume;
    const read = resizable(volume);
    if (!read.ok) return read;
    const subtractBytes = amountFromScalar('disk', subtract.value);
    if (subtractBytes === undefined || subtractBytes === 0)
      return refuse("'subtract' must be above 0");
    return ok({ kind: 'shrinkVolume', volume: read.value, subtractBytes });
  },
} as const satisfies Record<
  VolumeOperationType,
  (operation: OfferOperation, asker: Requester) => Result<RequestedVolumes, string>
>;

function listOf(list: readonly MesosResource[] = []): Result<readonly VolumeRequest[], string> {
  if (list.length === 0) return refuse("'volumes' must not be empty");
  const volumes: VolumeRequest[] = [];
  for (const resource of list) {
    const read = volumeOf(resource);
    if (!read.ok) return read;
    volumes.push(read.value);
  }
  return ok(volumes);
}

function resizable(resource: MesosResource): Result<VolumeRequest, string> {
  if (resource.shared !== undefined) return refuse('a shared volume cannot be resized');
  return volumeOf(resource);
}

/** Source: Mesos `src/master/validation.cpp`, `validatePersistentVolume` and `validateDiskInfo`. */
function volumeOf(resource: MesosResource): Result<VolumeRequest, string> {
  const { name, disk, provider_id, revocable, shared } = resource;
  const fail = (why: string) => refuse(`resource '${printable(name)}' ${why}`);
  if (name !== 'disk') return fail("cannot be a persistent volume; only 'disk' can");
  if (provider_id !== undefined)
    return fail('has a provider_id, but Mezzo has no resource providers');
  if (disk?.source !== undefined) return fail('has a disk source, which is not supported');
  if (disk?.persistence === undefined) return fail('is not a persistent volume: no persistence id');
  if (disk.volume === undefined) return fail("needs 'disk.volume' with a container_path");
  if (disk.volume.mode === 'RO') return fail('is read-only, which a persistent volume cannot be');
  if (disk.volume.host_path !== undefined) return fail("may not have a 'host_path'");
  if (revocable !== undefined) return fail('is revocable and cannot hold a volume');
  const stack = stackOfResource(resource);
  if (stack.length === 0) return fail('is not reserved; reserve the disk first');
  const fault = idFault(disk.persistence.id);
  if (fault !== undefined) return fail(`has an invalid persistence id: ${fault}`);
  const amounts = amountsFromMesos([resource]);
  if (!amounts.ok) return amounts;
  const sizeBytes = amountOf(amounts.value.resources, 'disk');
  if (sizeBytes === 0) return fail('must have a size above 0');
  return ok({
    id: disk.persistence.id,
    principal: disk.persistence.principal,
    containerPath: disk.volume.container_path,
    shared: shared !== undefined,
    sizeBytes,
    stack,
  });
}

function makerFault(
  volume: VolumeRequest,
  { principal, seesShared }: Requester,
): string | undefined {
  // Anonymous callers do not know their principal.
  if (volume.principal !== undefined && volume.principal !== principal)
    return `belongs to principal '${printable(volume.principal)}', but the framework's principal is '${principal}'`;
  return volume.shared && !seesShared
    ? 'is shared, and the framework has no SHARED_RESOURCES capability'
    : undefined;
}
