import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { isDestroyed } from './volumeObjects.ts';

/** An operation with an id, whose outcome must be reported to its framework. */
export interface OperationRecord {
  readonly framework: string;
  /**
   * Namespace and name of the Framework object. Once that object is gone, the record can be
   * dropped.
   */
  readonly object: string;
  /**
   * Unique name of the operation. It is also used to name the objects that the operation creates.
   */
  readonly operation: string;
  /** Operation id chosen by the framework. */
  readonly id: string;
}

/** A record as stored on an object that the operation wrote. */
export interface StoredRecord extends OperationRecord {
  /**
   * Set on the first object if the operation writes several. The operation is finished only if
   * another object has a record without `begun`.
   */
  readonly begun?: true;
}

/**
 * The annotation that lists, as JSON, the operations that wrote the object and that their
 * frameworks have not acknowledged yet. The record is written together with the change to the
 * object, so that a crash leaves both or neither.
 */
export const UNACKNOWLEDGED = 'mezzo.dev/unacknowledged-operations';
/** Marks a Reservation that is unreserved and exists only for its unacknowledged operations. */
export const UNRESERVED = 'mezzo.dev/unreserved';

/**
 * Maximum number of records on one object, because annotations are limited to 256 KiB. Above this
 * number, the oldest record is dropped.
 */
const MAX_RECORDS_PER_OBJECT = 64;

/** False for an object that reserves nothing and only waits for acknowledgements. */
export const reservesResources = (reservation: ReservationObject): boolean =>
  !isDestroyed(reservation) && !isUnreserved(reservation);

export const isUnreserved = ({ metadata }: ReservationObject): boolean =>
  metadata.annotations?.[UNRESERVED] !== undefined;

type Annotations = NonNullable<KubeObject['metadata']['annotations']>;

export function recordsOn({ metadata }: Pick<KubeObject, 'metadata'>): readonly StoredRecord[] {
  const text = metadata.annotations?.[UNACKNOWLEDGED];
  if (text === undefined) return [];
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) ? value.filter(isRecord) : [];
  } catch {
    // An annotation that cannot be parsed counts as empty.
    return [];
  }
}

/** Returns the object's annotations, with `record` added if it is given. */
export function annotationsWith(
  object: Pick<KubeObject, 'metadata'>,
  record: StoredRecord | undefined,
): Annotations {
  const annotations = object.metadata.annotations ?? {};
  if (record === undefined) return annotations;
  const others = recordsOn(object).filter((existing) => !isSame(existing, record));
  const records = [...others, record].slice(-MAX_RECORDS_PER_OBJECT);
  return { ...annotations, [UNACKNOWLEDGED]: JSON.stringify(records) };
}

export const isSame = (left: OperationRecord, right: OperationRecord): boolean =>
  left.framework === right.framework && left.operation === right.operation;

const FIELDS = ['framework', 'object', 'operation', 'id'] as const;

const isRecord = (value: unknown): value is StoredRecord =>
  typeof value === 'object' &&
  value !== null &&
  FIELDS.every((field) => typeof (value as { [field: string]: unknown })[field] === 'string');

/** Annotation that names the framework operation which created a Reservation. */
export const OPERATION = 'mezzo.dev/operation';

/** True for a Reservation that a framework created from an offer. */
export const isMadeByOperation = ({ metadata }: ReservationObject): boolean =>
  metadata.annotations?.[OPERATION] !== undefined;

/** True for a Reservation that this framework created. The name of an operation starts with its id. */
export const isMadeBy = ({ metadata }: ReservationObject, framework: string): boolean =>
  metadata.annotations?.[OPERATION]?.startsWith(`${framework} `) === true;
