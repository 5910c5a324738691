import { shortHash } from '../../../common/model/hash.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import {
  API_VERSION,
  RESERVATIONS,
  type ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { ReservedPart } from '../allocator/offerBook.ts';
import type { OperationRecord } from './operationRecords.ts';
import { OPERATION } from './operationRecords.ts';
import {
  draw,
  joined,
  lacks,
  type Offered,
  type OperationContext,
  type OperationPlan,
  partOf,
  type ReservationChange,
  type ReservationOperation,
  type ReservationStack,
  type ReservationStep,
  refused,
  reservationLimitFault,
  sameStack,
  stackOf,
} from './planOperation.ts';
import {
  isDestroyed,
  sourcesOf,
  VOLUME_FINALIZER,
  type VolumeSource,
  volumeSize,
  writtenSources,
} from './volumeObjects.ts';

/** A persistent volume in an operation. */
export interface VolumeRequest {
  readonly id: string;
  readonly principal: string | undefined;
  readonly containerPath: string;
  readonly shared: boolean;
  readonly sizeBytes: number;
  /** The reservation that provides the volume's disk. */
  readonly stack: ReservationStack;
}

/**
 * An operation on persistent volumes in accepted offers of one agent. It succeeds for all of its
 * volumes or for none.
 */
export type VolumeOperation = {
  /** Unique name of the operation, which makes it idempotent. */
  readonly operation: string;
  /** Set when the operation has an id, so that its outcome must be reported. */
  readonly record?: OperationRecord;
} & (
  | {
      readonly kind: 'createVolumes' | 'destroyVolumes';
      readonly volumes: readonly VolumeRequest[];
    }
  | {
      readonly kind: 'growVolume';
      readonly volume: VolumeRequest;
      /** Disk to add, taken from the reservation that `stack` describes. */
      readonly additionBytes: number;
      readonly stack: ReservationStack;
    }
  | {
      readonly kind: 'shrinkVolume';
      readonly volume: VolumeRequest;
      readonly subtractBytes: number;
    }
);

export const isVolumeOperation = (
  operation: ReservationOperation | VolumeOperation,
): operation is VolumeOperation => operation.kind !== 'reserve' && operation.kind !== 'unreserve';

export interface VolumeContext extends OperationContext {
  /** Whether a task uses the volume of this name. */
  readonly isInUse: (reservation: string) => boolean;
}

type AcceptedPlan = Extract<OperationPlan, { kind: 'planned' }>;

/**
 * Plans the changes to the volumes' Reservation objects, and computes the resources that remain in
 * the offers.
 * Source: Mesos `src/master/validation.cpp`, `operation::validate` of `Create`, `Destroy`,
 * `GrowVolume`, `ShrinkVolume`.
 */
export function planVolume(
  offered: Offered,
  operation: VolumeOperation,
  context: VolumeContext,
): OperationPlan {
  switch (operation.kind) {
    case 'createVolumes':
      return planEach(offered, operation.volumes, context, (left, volume, index, around) =>
        planCreate(left, volume, { ...around, name: `${operation.operation}\n${index}` }),
      );
    case 'destroyVolumes':
      return planEach(offered, operation.volumes, context, planDestroy);
    case 'growVolume':
      return planGrow(offered, operation, context);
    case 'shrinkVolume':
      return planShrink(offered, operation, context);
  }
}

/**
 * Plans volumes in order. Each volume uses the offered resources that the previous volumes left.
 */
function planEach(
  offered: Offered,
  volumes: readonly VolumeRequest[],
  context: VolumeContext,
  planSingle: (
    offered: Offered,
    volume: VolumeRequest,
    index: number,
    context: VolumeContext,
  ) => OperationPlan,
): OperationPlan {
  let all: AcceptedPlan = { kind: 'planned', creates: [], changes: [], offered };
  let { reservations } = context;
  for (const [index, volume] of volumes.entries()) {
    const next = planSingle(all.offered, volume, index, { ...context, reservations });
    if (next.kind === 'refused') return next;
    all = {
      ...next,
      creates: [...all.creates, ...next.creates],
      changes: [...all.changes, ...next.changes],
    };
    const made = next.creates.map((object) => [object.metadata.name, object] as const);
    reservations = new Map([...reservations, ...made]);
  }
  return all;
}

function planCreate(
  offered: Offered,
  volume: VolumeRequest,
  context: VolumeContext & { readonly name: string },
): OperationPlan {
  const { id, sizeBytes, stack } = volume;
  const role = stack.at(-1)?.role;
  const crowd = reservationLimitFault(context);
  if (crowd !== undefined) return refused(crowd);
  for (const existing of context.reservations.values()) {
    const isSame = existing.spec.volume?.id === id && existing.spec.role === role;
    if (isSame && existing.spec.agent === context.agent && !isDestroyed(existing))
      return refused(
        `persistence id '${id}' is in use: role ${role} already has this volume on ${context.agent}`,
      );
  }
  const size = { disk: sizeBytes };
  const drawn = draw(offered, size, stack, context);
  if (drawn.kind === 'short') return refused(lacks('that reservation', size, drawn.has));
  const sources = drawn.taken.map(({ part, amount }) => ({
    reservation: part.reservationId,
    bytes: amountOf(amount, 'disk'),
  }));
  const made = objectOf(volume, sources, context);
  const parts = [...drawn.left, partOf(made)];
  return { kind: 'planned', creates: [made], changes: [], offered: { ...offered, parts } };
}

function planDestroy(
  offered: Offered,
  volume: VolumeRequest,
  _index: number,
  context: VolumeContext,
): OperationPlan {
  const found = find(offered, volume, context);
  if (found.kind === 'refused') return found;
  const { object, others } = found;
  if (context.isInUse(object.metadata.name))
    return refused(`Persistent volumes in use: a task uses '${volume.id}'`);
  const change = { object, from: volumeSize(object), left: {} };
  return changed(giveBack({ ...offered, parts: others }, sourcesOf(object), context), change);
}

function planGrow(
  offered: Offered,
  operation: Extract<VolumeOperation, { kind: 'growVolume' }>,
  context: VolumeContext,
): OperationPlan {
  const { volume, additionBytes, stack } = operation;
  const found = find(offered, volume, context);
  if (found.kind === 'refused') return found;
  if (!sameStack(stack, volume.stack))
    return refused('the addition must have the same reservation as the volume');
  const { object, part, others } = found;
  const addition = { disk: additionBytes };
  const drawn = draw({ ...offered, parts: others }, addition, stack, context);
  if (drawn.kind === 'short') return refused(lacks('that reservation', addition, drawn.has));
  const sources = [
    ...sourcesOf(object),
    ...drawn.taken.map((drawnPart) => ({
      reservation: drawnPart.part.reservationId,
      bytes: amountOf(drawnPart.amount, 'disk'),
    })),
  ];
  const left = { disk: volume.sizeBytes + additionBytes };
  const parts = [...drawn.left, { ...part, resources: left }];
  return changed({ ...offered, parts }, { object, from: volumeSize(object), left, sources });
}

function planShrink(
  offered: Offered,
  operation: Extract<VolumeOperation, { kind: 'shrinkVolume' }>,
  context: VolumeContext,
): OperationPlan {
  const { volume, subtractBytes } = operation;
  const found = find(offered, volume, context);
  if (found.kind === 'refused') return found;
  if (subtractBytes >= volume.sizeBytes)
    return refused('the volume cannot shrink to 0; destroy it instead');
  const { object, part, others } = found;
  const { kept, freed } = shrunk(sourcesOf(object), subtractBytes);
  const left = { disk: volume.sizeBytes - subtractBytes };
  const rest = giveBack({ ...offered, parts: others }, freed, context);
  const parts = [...rest.parts, { ...part, resources: left }];
  const change = { object, from: volumeSize(object), left, sources: kept };
  return changed({ ...rest, parts }, change);
}

const changed = (offered: Offered, change: ReservationChange): OperationPlan => ({
  kind: 'planned',
  creates: [],
  changes: [change],
  offered,
});

type VolumeLookup =
  | {
      readonly kind: 'found';
      readonly object: ReservationObject;
      readonly part: ReservedPart;
      readonly others: readonly ReservedPart[];
    }
  | Extract<OperationPlan, { kind: 'refused' }>;

/** Finds the volume in the offers and checks that it matches the request. */
function find(
  { parts }: Offered,
  { id, sizeBytes, stack, shared }: VolumeRequest,
  { reservations, isInUse }: VolumeContext,
): VolumeLookup {
  const role = stack.at(-1)?.role;
  const isRequested = (object: ReservationObject | undefined): object is ReservationObject =>
    object?.spec.volume?.id === id && object.spec.role === role && !isDestroyed(object);
  for (const part of parts) {
    const object = reservations.get(part.reservationId);
    if (!isRequested(object)) continue;
    const fault = mismatch(object, { sizeBytes, stack, shared }, reservations);
    if (fault !== undefined) return { kind: 'refused', message: `volume '${id}' ${fault}` };
    return { kind: 'found', object, part, others: parts.filter((other) => other !== part) };
  }
  const used = [...reservations.values()].some(
    (candidate) => isRequested(candidate) && isInUse(candidate.metadata.name),
  );
  if (used) return { kind: 'refused', message: `Persistent volumes in use: a task uses '${id}'` };
  const message = `Persistent volumes not found: the offers contain no volume '${id}' of role ${role}`;
  return { kind: 'refused', message, isUnknownVolume: true };
}

function mismatch(
  object: ReservationObject,
  { sizeBytes, stack, shared }: Pick<VolumeRequest, 'sizeBytes' | 'stack' | 'shared'>,
  reservations: OperationContext['reservations'],
): string | undefined {
  const size = volumeSize(object);
  if (amountOf(size, 'disk') !== sizeBytes)
    return `has a different size: ${formatResources(size)['disk']}`;
  if (!sameStack(stackOf(object.metadata.name, reservations), stack))
    return 'has a different reservation';
  return (object.spec.volume?.shared === true) === shared
    ? undefined
    : `is ${shared ? 'not ' : ''}shared`;
}

/**
 * Gives a volume's disk back to the reservations that it came from. If a reservation is gone, its
 * part becomes unreserved.
 */
function giveBack(
  offered: Offered,
  sources: readonly VolumeSource[],
  { reservations }: OperationContext,
): Offered {
  let { unreserved } = offered;
  const parts = [...offered.parts];
  for (const { reservation, bytes } of sources) {
    const object = reservations.get(reservation);
    if (object === undefined)
      unreserved = { ...unreserved, disk: amountOf(unreserved, 'disk') + bytes };
    else parts.push({ ...partOf(object), resources: { disk: bytes } });
  }
  return { unreserved, parts: joined(parts) };
}

/**
 * Removes `bytes` from the sources, starting with the last source. Returns the remaining and the
 * freed parts.
 */
function shrunk(
  sources: readonly VolumeSource[],
  bytes: number,
): { readonly kept: readonly VolumeSource[]; readonly freed: readonly VolumeSource[] } {
  let open = bytes;
  const kept: VolumeSource[] = [];
  const freed: VolumeSource[] = [];
  for (const source of sources.toReversed()) {
    const taken = Math.min(open, source.bytes);
    open -= taken;
    if (taken > 0) freed.push({ ...source, bytes: taken });
    if (taken < source.bytes) kept.unshift({ ...source, bytes: source.bytes - taken });
  }
  return { kept, freed };
}

function objectOf(
  volume: VolumeRequest,
  sources: readonly VolumeSource[],
  { framework, agent, name }: OperationContext & { readonly name: string },
): ReservationObject {
  const key = `${framework}\n${name}`;
  return volumeObject(volume, sources, {
    agent,
    name: nameOf(key),
    annotations: { [OPERATION]: key.replaceAll('\n', ' ') },
  });
}

/**
 * Returns the names of the volumes that a CREATE operation makes. The names are unique because they
 * are derived from the operation.
 */
export const volumeNames = (
  framework: string,
  operation: string,
  count: number,
): readonly string[] =>
  Array.from({ length: count }, (_, index) => nameOf(`${framework}\n${operation}\n${index}`));

const nameOf = (key: string): string => `volume-${shortHash(key, 10)}`;

/** The Reservation object of a volume. */
export function volumeObject(
  { id, principal, containerPath, shared, sizeBytes, stack }: VolumeRequest,
  sources: readonly VolumeSource[],
  where: {
    readonly agent: string;
    readonly name: string;
    readonly annotations?: { readonly [key: string]: string };
  },
): ReservationObject {
  const level = stack.at(-1) as ReservationStep;
  const labels = level.labels ?? {};
  const size: Resources = { disk: sizeBytes };
  const [first] = sources;
  return {
    apiVersion: API_VERSION,
    kind: RESERVATIONS.kind,
    metadata: {
      name: where.name,
      finalizers: [VOLUME_FINALIZER],
      ...(where.annotations === undefined ? {} : { annotations: where.annotations }),
    },
    spec: {
      role: level.role,
      agent: where.agent,
      resources: formatResources(size),
      ...(level.principal === undefined ? {} : { principal: level.principal }),
      ...(Object.keys(labels).length === 0 ? {} : { labels: { ...labels } }),
      ...(first === undefined ? {} : { parent: first.reservation }),
      volume: {
        id,
        containerPath,
        ...(principal === undefined ? {} : { principal }),
        ...(shared ? { shared: true } : {}),
        from: writtenSources(sources),
      },
    },
  };
}
