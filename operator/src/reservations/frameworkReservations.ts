import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { equal, isEmpty } from '../../../common/model/resources.ts';
import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeErrorCode } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources, parseResources } from '../../../common/schema/quantity.ts';
import { OperatorError, pauseAfter } from '../../../common/system/errors.ts';
import type { World } from '../runtime/world.ts';
import {
  annotationsWith,
  isUnreserved,
  type OperationRecord,
  recordsOn,
  reservesResources,
  type StoredRecord,
  UNRESERVED,
} from './operationRecords.ts';
import { isUnchanged, type OperationPlan, type ReservationChange } from './planOperation.ts';
import { type Reserved, reservedByAgent } from './reservedByAgent.ts';
import {
  DESTROYED,
  isDestroyed,
  isVolume,
  type VolumeSource,
  writtenSources,
} from './volumeObjects.ts';

export interface FrameworkReservationsOptions {
  readonly world: Pick<World, 'reservations'>;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

type Objects = Pick<World['reservations'], 'list'>;
type AcceptedPlan = Extract<OperationPlan, { kind: 'planned' }>;

export type OperationResult =
  | { readonly kind: 'finished' }
  | { readonly kind: 'failed'; readonly message: string };

/**
 * Writes the reservation and volume operations of frameworks. A change takes effect as soon as it
 * is accepted. Otherwise its resources would be offered to other frameworks before the object is
 * bound.
 */
export interface FrameworkReservations {
  /** Reservations by name, from the cache and with all pending changes applied. */
  current(): ReadonlyMap<string, ReservationObject>;
  /** The same reservations, by agent. */
  reserved(): Reserved;
  /**
   * Writes a plan, and later calls `done` once. `record` identifies the operation to report, and is
   * stored on the last object written.
   */
  apply(
    plan: AcceptedPlan,
    done: (result: OperationResult) => void,
    record?: OperationRecord,
  ): void;
}

/** Maximum number of attempts while a write fails temporarily or its outcome is unknown. */
const MAX_ATTEMPTS = 6;
const PAUSE_MS = 1_000;

export function createFrameworkReservations(
  options: FrameworkReservationsOptions,
  objects: Objects = options.world.reservations,
): FrameworkReservations {
  return new Writer(options, objects);
}

class Writer implements FrameworkReservations {
  readonly #options: FrameworkReservationsOptions;
  readonly #objects: Objects;
  readonly #making = new Map<string, { readonly object: ReservationObject; written: boolean }>();
  /**
   * Pending reductions of reservations. They take effect immediately, because otherwise the old
   * amounts would be offered.
   */
  readonly #changing = new Map<string, PendingChange>();
  #last: Promise<void> = Promise.resolve();
  #known:
    | {
        readonly of: readonly ReservationObject[];
        readonly all: ReadonlyMap<string, ReservationObject>;
      }
    | undefined;

  constructor(options: FrameworkReservationsOptions, objects: Objects) {
    this.#objects = objects;
    this.#options = options;
  }

  current(): ReadonlyMap<string, ReservationObject> {
    const list = this.#objects.list();
    const isQuiet = this.#isQuiet();
    if (isQuiet && this.#known?.of === list) return this.#known.all;
    const all = this.#gather(list);
    this.#known = isQuiet ? { of: list, all } : undefined;
    return all;
  }

  reserved(): Reserved {
    return reservedByAgent(this.#isQuiet() ? this.#objects.list() : [...this.current().values()]);
  }

  #isQuiet(): boolean {
    return this.#making.size === 0 && this.#changing.size === 0;
  }

  #gather(list: readonly ReservationObject[]): ReadonlyMap<string, ReservationObject> {
    const all = new Map(
      list.filter(reservesResources).map((reservation) => [reservation.metadata.name, reservation]),
    );
    for (const [name, { object, written }] of this.#making) {
      const seen = all.get(name);
      // The controller has processed the object, or the object was deleted. From here on the cache
      // is up to date.
      if (seen?.status?.conditions !== undefined || (seen === undefined && written))
        this.#making.delete(name);
      else all.set(name, seen === undefined ? object : { ...seen, status: object.status });
    }
    for (const [name, changing] of this.#changing) {
      const reservation = all.get(name);
      if (reservation === undefined || isOver(reservation, changing)) this.#changing.delete(name);
      else if (isEmpty(changing.left)) all.delete(name);
      else all.set(name, withResources(reservation, changing));
    }
    return all;
  }

  apply(
    plan: AcceptedPlan,
    done: (result: OperationResult) => void,
    record?: OperationRecord,
  ): void {
    for (const object of plan.creates)
      this.#making.set(object.metadata.name, { object: asBound(object), written: false });
    for (const { object, left, sources } of plan.changes)
      this.#changing.set(object.metadata.name, { left, sources, seen: false });
    this.#last = this.#after(this.#last, () => this.#carryOut(plan, record), done);
  }

  /** Runs operations in sequence, because an operation may depend on the previous operation. */
  async #after(
    former: Promise<void>,
    carryOut: () => Promise<OperationResult>,
    done: (result: OperationResult) => void,
  ): Promise<void> {
    await former;
    const result = await carryOut();
    if (!this.#options.signal.aborted) done(result);
  }

  async #carryOut(
    plan: AcceptedPlan,
    record: OperationRecord | undefined,
  ): Promise<OperationResult> {
    const writes = [
      ...plan.creates.map((object) => (kept?: StoredRecord) => this.#create(object, kept)),
      ...plan.changes.map((change) => (kept?: StoredRecord) => this.#change(change, kept)),
    ];
    try {
      for (const [index, write] of writes.entries())
        await write(record && keptAt(index, writes.length, record));
      return { kind: 'finished' };
    } catch (error) {
      for (const object of plan.creates) this.#making.delete(object.metadata.name);
      for (const { object } of plan.changes) this.#changing.delete(object.metadata.name);
      const message = errorMessage(error);
      this.#options.log.warn('reservation of a framework could not be written', { error });
      return { kind: 'failed', message };
    }
  }

  async #create(object: ReservationObject, kept: StoredRecord | undefined): Promise<void> {
    const annotations = annotationsWith(object, kept);
    const made = { ...object, metadata: { ...object.metadata, annotations } };
    await this.#retry(['alreadyExists'], () =>
      this.#options.kube.create(RESERVATIONS, made, { signal: this.#options.signal }),
    );
    const making = this.#making.get(object.metadata.name);
    if (making !== undefined) making.written = true;
  }

  async #change(
    { object, from, left, sources }: ReservationChange,
    kept: StoredRecord | undefined,
  ): Promise<void> {
    const { name } = object.metadata;
    if (isEmpty(left)) {
      await (isVolume(object) ? this.#destroy(name, from, kept) : this.#undo(name, from, kept));
      return;
    }
    await this.#retry([], async () => {
      const now = await this.#read(name);
      if (isUnchanged(now, left)) return;
      this.#assertUnchanged(now, from);
      await this.#update({
        ...now,
        metadata: { ...now.metadata, annotations: annotationsWith(now, kept) },
        spec: specWith(now.spec, { left, sources }),
      });
    });
  }

  /** Marks a volume as destroyed: its disk is free, and the volume controller removes its data. */
  async #destroy(name: string, from: Resources, kept: StoredRecord | undefined): Promise<void> {
    await this.#retry(['notFound'], async () => {
      const now = await this.#read(name);
      if (isDestroyed(now)) return;
      this.#assertUnchanged(now, from);
      const annotations = { ...annotationsWith(now, kept), [DESTROYED]: 'true' };
      await this.#update({ ...now, metadata: { ...now.metadata, annotations } });
    });
  }

  /**
   * Deletes the reservation, or keeps it without resources until its operation records are
   * acknowledged.
   */
  async #undo(name: string, from: Resources, kept: StoredRecord | undefined): Promise<void> {
    const { kube, signal } = this.#options;
    await this.#retry(['notFound'], async () => {
      const now = await this.#read(name);
      if (isUnreserved(now)) return;
      this.#assertUnchanged(now, from);
      const { uid = '', resourceVersion = '' } = now.metadata;
      if (kept === undefined && recordsOn(now).length === 0) {
        await kube.delete(RESERVATIONS, { name }, { uid, resourceVersion, signal });
        return;
      }
      const annotations = { ...annotationsWith(now, kept), [UNRESERVED]: 'true' };
      await this.#update({ ...now, metadata: { ...now.metadata, annotations } });
    });
  }

  async #update(object: ReservationObject): Promise<void> {
    const { kube, signal } = this.#options;
    await kube.update<ReservationObject>(RESERVATIONS, object, { signal });
  }

  async #read(name: string): Promise<ReservationObject> {
    const { kube, signal } = this.#options;
    return await kube.get<ReservationObject>(RESERVATIONS, { name }, signal);
  }

  #assertUnchanged(now: ReservationObject, from: Resources): void {
    if (!isUnchanged(now, from))
      throw new OperatorError(
        'conflict',
        `reservation ${now.metadata.name} has changed in the meantime; try again with a new offer`,
      );
  }

  /** Retries until the write succeeds or is refused permanently. */
  async #retry(
    doneAlready: readonly KubeErrorCode[],
    attempt: () => Promise<unknown>,
  ): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      try {
        await attempt();
        return;
      } catch (error) {
        if (isKubeError(error, ...doneAlready) && doneAlready.length > 0) return;
        const isTransient = isKubeError(
          error,
          'conflict',
          'undecided',
          'unavailable',
          'unknownOutcome',
          'tooManyRequests',
        );
        if (!isTransient || tries === MAX_ATTEMPTS) throw error;
        await sleep(this.#options.clock, pauseAfter(error, PAUSE_MS), this.#options.signal);
      }
    }
  }
}

/**
 * Returns the record to store with the write at `index`. The record on the last object marks the
 * operation as finished. If there are several objects, the record on the first marks the operation
 * as begun.
 */
function keptAt(index: number, count: number, record: OperationRecord): StoredRecord | undefined {
  if (index === count - 1) return record;
  return index === 0 ? { ...record, begun: true } : undefined;
}

/** A pending reduction to `left`. `seen` becomes true once the cache shows it. */
interface PendingChange {
  readonly left: Resources;
  readonly sources: readonly VolumeSource[] | undefined;
  seen: boolean;
}

/**
 * True if the reduction is no longer pending: either the status has been updated, or the object was
 * changed again. The status matters because resources are counted from it.
 */
function isOver(now: ReservationObject, changing: PendingChange): boolean {
  const { left } = changing;
  if (isEmpty(left)) return false;
  if (!isUnchanged(now, left)) return changing.seen;
  changing.seen = true;
  return equal(parseResources(now.status?.resources ?? {}), left);
}

function specWith(
  spec: ReservationObject['spec'],
  { left, sources }: Pick<PendingChange, 'left' | 'sources'>,
): ReservationObject['spec'] {
  const resources = formatResources(left);
  if (spec.volume === undefined || sources === undefined) return { ...spec, resources };
  return { ...spec, resources, volume: { ...spec.volume, from: writtenSources(sources) } };
}

/** The object as it will be after the reduction. */
function withResources(
  object: ReservationObject,
  changing: Pick<PendingChange, 'left' | 'sources'>,
): ReservationObject {
  const resources = formatResources(changing.left);
  return {
    ...object,
    spec: specWith(object.spec, changing),
    ...(object.status === undefined ? {} : { status: { ...object.status, resources } }),
  };
}

/** The object as it will be after the controller has bound it. */
function asBound(object: ReservationObject): ReservationObject {
  const { agent, resources } = object.spec;
  return {
    ...object,
    status: {
      agents: agent === undefined ? [] : [agent],
      resources: Object.fromEntries(
        Object.entries(resources).map(([name, amount]) => [name, String(amount)]),
      ),
    },
  };
}
