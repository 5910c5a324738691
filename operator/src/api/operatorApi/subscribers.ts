import type { ServerResponse } from 'node:http';
import type {
  ClusterListener,
  ClusterView,
  ViewedTask,
} from '../../controllers/clusterView/types.ts';
import type { Principal } from '../../controllers/framework/types.ts';
import { type CancelTimer, type Clock, sleep } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { WireObject } from '../../schema/mesos/proto/types.ts';
import type { AccessReviewer } from '../auth/accessReview.ts';
import { markPartial } from '../markPartial.ts';
import type { WireType } from '../mediaType.ts';
import { ClusterUpdate, type ObservedChange, recordOf } from './clusterUpdate.ts';
import { diffEvents } from './diffEvents.ts';
import { type StoredRecord, storedAsIs } from './storedRecord.ts';
import { type StreamReader, StreamReaders } from './streamReaders.ts';
import { ReviewUnavailable } from './visibility.ts';

export interface SubscribersOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly access: AccessReviewer;
  readonly cluster: () => ClusterView;
  /** Calls the listener after every relevant change; returns a function that unsubscribes. */
  readonly onChange: (listener: ClusterListener) => () => void;
  /** Most bytes of events that wait for one reader; a burst may be several times as large. */
  readonly bufferBytes: number;
  /** Most bytes that wait for all readers together, including those on their way to slow ones; default 64 MiB. */
  readonly maxWaitingBytes?: number;
}

/** Source: Mesos `src/master/constants.hpp`, `DEFAULT_HEARTBEAT_INTERVAL`. */
const HEARTBEAT_MS = 15_000;
const HEARTBEAT = { type: 'HEARTBEAT' };
/** Changes within this time are combined into one update. */
const UPDATE_MS = 100;
/** Updates and snapshots may each use at most one part in this many of the time. */
const UPDATE_SHARE = 10;
/** Longest wait for a snapshot that is shared with other subscribers. */
const LONGEST_TURN_MS = 1_000;
/** Most updates that wait for a subscriber while its permissions are reviewed. */
const MAX_BEHIND = 100;
/** Most departed tasks since the last update; beyond it, the next update is immediate. */
const MAX_DEPARTED = 5_000;

interface Subscriber {
  readonly principal: Principal;
  readonly mediaType: WireType;
  readonly reader: StreamReader;
  behind: number;
  work: Promise<void>;
}

interface Opening extends Pick<Subscriber, 'principal' | 'mediaType'> {
  readonly snapshot: StoredRecord;
}

/** The subscribers of the operator API. Without any, the cluster is not observed. */
export class Subscribers {
  readonly #options: SubscribersOptions;
  readonly #all = new Set<Subscriber>();
  /** Updates during the permission review of each new subscriber. */
  readonly #opening = new Set<ClusterUpdate[]>();
  readonly #readers: StreamReaders;
  #last: ClusterUpdate | undefined;
  #departed: ViewedTask[] = [];
  #stopWatching: () => void = () => undefined;
  #cancelUpdate: CancelTimer | undefined;
  #cancelHeartbeat: CancelTimer = () => undefined;
  #pauseMs = UPDATE_MS;
  /** Whether the latest update has a snapshot, and when the next snapshot may be created. */
  #hasSnapshot = false;
  #nextSnapshotMs = 0;

  constructor(options: SubscribersOptions) {
    this.#options = options;
    this.#readers = new StreamReaders({ ...options, stream: 'operator event stream' });
  }

  get size(): number {
    return this.#all.size;
  }

  /** Bytes that wait for readers or are on their way to slow ones. */
  get waitingBytes(): number {
    return this.#readers.waitingBytes;
  }

  /** Opens the stream. Throws `ReviewUnavailable`, before anything is sent, if permissions cannot be reviewed. */
  async add(response: ServerResponse, principal: Principal, mediaType: WireType): Promise<void> {
    const update = await this.#updateForSnapshot();
    const missed: ClusterUpdate[] = [];
    this.#opening.add(missed);
    try {
      const snapshot = await this.#snapshot(update, principal, mediaType);
      if (!(await update.isWholeFor(principal))) markPartial(response);
      if (missed.length > MAX_BEHIND)
        throw new ReviewUnavailable('The permissions could not be reviewed in time; try again');
      if (response.destroyed) return;
      const subscriber = this.#open(response, { principal, mediaType, snapshot });
      this.#send(subscriber, HEARTBEAT);
      for (const one of missed) this.#queue(subscriber, one);
    } finally {
      this.#opening.delete(missed);
      this.#restWhenAlone();
    }
  }

  /**
   * The update for the snapshot of a new subscriber. Shortly after a snapshot was created, it waits for the next update,
   * which is shared with all subscribers that arrive meanwhile.
   */
  async #updateForSnapshot(): Promise<ClusterUpdate> {
    const { clock } = this.#options;
    const waitMs = this.#nextSnapshotMs - clock.monotonicMs();
    if (!this.#hasSnapshot && waitMs > 0) await sleep(clock, waitMs);
    return this.#latest();
  }

  async #snapshot(
    update: ClusterUpdate,
    principal: Principal,
    mediaType: WireType,
  ): Promise<StoredRecord> {
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    this.#hasSnapshot = true;
    const snapshot = await update.snapshot(principal, mediaType);
    const endedMs = clock.monotonicMs();
    this.#nextSnapshotMs =
      endedMs + Math.min((endedMs - startedMs) * UPDATE_SHARE, LONGEST_TURN_MS);
    return snapshot;
  }

  #open(response: ServerResponse, { principal, mediaType, snapshot }: Opening): Subscriber {
    const subscriber: Subscriber = {
      principal,
      mediaType,
      reader: this.#readers.open(response, {
        principal,
        mediaType,
        first: [snapshot],
        onClose: () => this.#remove(subscriber),
      }),
      behind: 0,
      work: Promise.resolve(),
    };
    this.#all.add(subscriber);
    return subscriber;
  }

  /** The latest update; observes the cluster from the first subscriber on. */
  #latest(): ClusterUpdate {
    if (this.#last === undefined) {
      this.#last = this.#updateOf({ view: this.#options.cluster(), events: [], departed: [] });
      this.#stopWatching = this.#options.onChange((departed = []) => this.#onChange(departed));
      this.#planHeartbeat();
    }
    return this.#last;
  }

  #updateOf(change: ObservedChange): ClusterUpdate {
    return new ClusterUpdate(change, { ...this.#options, heartbeatSeconds: HEARTBEAT_MS / 1000 });
  }

  #onChange(departed: readonly ViewedTask[]): void {
    this.#departed.push(...departed);
    if (this.#departed.length > MAX_DEPARTED) this.#updateAll();
    else this.#planUpdate();
  }

  #planUpdate(): void {
    this.#cancelUpdate ??= this.#options.clock.setTimer(this.#pauseMs, () => {
      this.#cancelUpdate = undefined;
      this.#updateAll();
    });
  }

  #updateAll(): void {
    const before = this.#last;
    if (before === undefined) return;
    const { clock, cluster } = this.#options;
    const startedMs = clock.monotonicMs();
    const view = cluster();
    const departed = this.#departed;
    this.#departed = [];
    const events = diffEvents(before.view, view, departed);
    this.#pauseMs = Math.max(UPDATE_MS, (clock.monotonicMs() - startedMs) * UPDATE_SHARE);
    const update = this.#updateOf({ events, view, departed });
    this.#last = update;
    this.#hasSnapshot = false;
    if (events.length === 0) return;
    for (const one of this.#all) this.#queue(one, update);
    for (const missed of this.#opening) if (missed.length <= MAX_BEHIND) missed.push(update);
  }

  #queue(one: Subscriber, update: ClusterUpdate): void {
    one.behind += 1;
    if (one.behind > MAX_BEHIND) {
      this.#readers.cut(one.reader, 'its permissions could not be reviewed in time');
      return;
    }
    const send = async (): Promise<void> => {
      for (const record of await update.records(one.principal, one.mediaType))
        this.#readers.push(one.reader, record);
      one.behind -= 1;
    };
    one.work = one.work
      .then(send)
      .catch((error: unknown) =>
        this.#readers.cut(one.reader, error instanceof Error ? error.message : 'a fault'),
      );
  }

  #send(one: Subscriber, event: WireObject): void {
    this.#readers.push(one.reader, storedAsIs(recordOf(event, one.mediaType)));
  }

  #planHeartbeat(): void {
    this.#cancelHeartbeat = this.#options.clock.setTimer(HEARTBEAT_MS, () => {
      for (const one of this.#all) this.#send(one, HEARTBEAT);
      this.#planHeartbeat();
    });
  }

  #remove(one: Subscriber): void {
    if (this.#all.delete(one)) this.#restWhenAlone();
  }

  #restWhenAlone(): void {
    if (this.#all.size > 0 || this.#opening.size > 0) return;
    this.#stopWatching();
    this.#cancelUpdate?.();
    this.#cancelUpdate = undefined;
    this.#cancelHeartbeat();
    this.#last = undefined;
    this.#hasSnapshot = false;
    this.#departed = [];
  }
}
