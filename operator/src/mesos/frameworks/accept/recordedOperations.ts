import { frameworkId } from '../../../../../common/model/ids.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import type { Rng } from '../../../../../common/ports/rng.ts';
import { RESERVATIONS, type ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import {
  isUnreserved,
  type OperationRecord,
  recordsOn,
  type StoredRecord,
  UNACKNOWLEDGED,
} from '../../../reservations/operationRecords.ts';
import type { CacheEvent, CacheReader } from '../../../runtime/cache.ts';
import type { WorkQueue } from '../../../runtime/workQueue.ts';
import { writeQueue } from '../writeQueue.ts';
import { type OperationStatuses, operationUuid } from './operationStatuses.ts';

export interface RecordedOperationsOptions {
  readonly reservations: CacheReader<ReservationObject>;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log: Logger;
  readonly statuses: Pick<OperationStatuses, 'recover' | 'isOver'>;
  /** False once the framework is completed. */
  readonly isAwaited: (record: OperationRecord) => boolean;
}

const CONCURRENT_WRITES = 4;
const MAX_ATTEMPTS = 6;
const INTERRUPTED =
  'the operator stopped during the operation, which may be partly done; check the next offers';

/**
 * Processes the operation records on Reservation objects. Reports operations that the previous
 * master finished, and removes the records of acknowledged operations.
 */
export class RecordedOperations {
  readonly #options: RecordedOperationsOptions;
  readonly #queue: WorkQueue;
  /** Operation records by name of their object. */
  readonly #recordsByObject = new Map<string, readonly StoredRecord[]>();
  #unsubscribe: () => void = () => undefined;

  constructor(options: RecordedOperationsOptions) {
    this.#options = options;
    const { clock, rng, log } = options;
    this.#queue = writeQueue({
      clock,
      rng,
      log,
      name: 'recordedOperations',
      concurrency: CONCURRENT_WRITES,
      write: (name) => this.#clean(name),
    });
  }

  /** Assumes that the cache is synced and all frameworks are registered. */
  start(): void {
    const { reservations } = this.#options;
    // An operation recorded as begun on one object may be recorded as finished on another.
    for (const object of reservations.list())
      for (const record of recordsOn(object))
        if (record.begun !== true && this.#needsDelivery(record)) this.#recover(object, record);
    this.#unsubscribe = reservations.subscribe((event) => this.#observe(event));
  }

  stop(): void {
    this.#unsubscribe();
    void this.#queue.stop();
  }

  /** Removes the records of an operation that was acknowledged or whose framework has completed. */
  release(uuid: string): void {
    if (this.#objectsWith(uuid).length > 0) this.#queue.add(uuid);
  }

  #observe({ kind, object }: CacheEvent<ReservationObject>): void {
    const { name } = object.metadata;
    const records = kind === 'deleted' ? [] : recordsOn(object);
    if (records.length === 0) this.#recordsByObject.delete(name);
    else this.#recordsByObject.set(name, records);
    for (const record of records)
      if (this.#needsDelivery(record)) this.#recover(object, record);
      else this.#queue.add(uuidOf(record));
  }

  #recover(object: ReservationObject, { framework, operation, id, begun }: StoredRecord): void {
    this.#options.statuses.recover(
      frameworkId(framework),
      { operation, id, agent: object.spec.agent ?? object.status?.agents?.[0] ?? '' },
      begun === true
        ? { state: 'OPERATION_FAILED', message: INTERRUPTED }
        : { state: 'OPERATION_FINISHED' },
    );
  }

  #needsDelivery(record: StoredRecord): boolean {
    const { statuses, isAwaited } = this.#options;
    return !statuses.isOver(record.framework, record.operation) && isAwaited(record);
  }

  /**
   * Returns the objects that have a record of the operation. Objects with a `begun` record come
   * first.
   */
  #objectsWith(uuid: string): readonly string[] {
    const begun: string[] = [];
    const finished: string[] = [];
    for (const [name, records] of this.#recordsByObject)
      for (const record of records)
        if (uuidOf(record) === uuid) (record.begun === true ? begun : finished).push(name);
    return [...begun, ...finished];
  }

  /**
   * Removes the records one at a time, `begun` records first. If a crash left only a `begun`
   * record, the operation would be reported as failed.
   */
  async #clean(uuid: string): Promise<void> {
    for (const name of this.#objectsWith(uuid)) await this.#removeRecord(uuid, name);
  }

  async #removeRecord(uuid: string, name: string): Promise<void> {
    let object = this.#options.reservations.get({ name });
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const records = object === undefined ? [] : recordsOn(object);
      const left = records.filter((record) => uuidOf(record) !== uuid);
      if (object === undefined || left.length === records.length) return;
      try {
        await this.#write(object, left);
        return;
      } catch (error) {
        if (!isKubeError(error, 'conflict', 'notFound')) throw error;
        object = await this.#read(name);
      }
    }
    throw new OperatorError(
      'conflict',
      `Reservation ${name} keeps changing; its operation records could not be removed`,
    );
  }

  async #write(object: ReservationObject, left: readonly StoredRecord[]): Promise<void> {
    const { kube } = this.#options;
    const { name, uid = '', resourceVersion = '' } = object.metadata;
    if (left.length === 0 && isUnreserved(object)) {
      await kube.delete(RESERVATIONS, { name }, { uid, resourceVersion });
      return;
    }
    const annotations = { [UNACKNOWLEDGED]: left.length === 0 ? null : JSON.stringify(left) };
    await kube.patch(RESERVATIONS, { name }, 'merge', {
      metadata: { uid, resourceVersion, annotations },
    });
  }

  async #read(name: string): Promise<ReservationObject | undefined> {
    try {
      return await this.#options.kube.get<ReservationObject>(RESERVATIONS, { name });
    } catch (error) {
      if (isKubeError(error, 'notFound')) return undefined;
      throw error;
    }
  }
}

const uuidOf = ({ framework, operation }: OperationRecord): string =>
  operationUuid(framework, operation);
