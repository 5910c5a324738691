import type { ServerResponse } from 'node:http';
import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { ReviewUnavailable } from '../../../../../common/access/visibility.ts';
import { markPartial } from '../../../../../common/http/markPartial.ts';
import type { WireType } from '../../../../../common/http/mediaType.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import { type CancelTimer, type Clock, sleep } from '../../../../../common/ports/clock.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import type { ClusterListener, ClusterView, ViewedTask } from '../../../mesos/state/types.ts';
import { type StoredRecord, storedAsIs } from '../../streams/storedRecord.ts';
import { type StreamReader, StreamReaders } from '../../streams/streamReaders.ts';
import { ClusterUpdate, type ObservedChange, recordOf } from './clusterUpdate.ts';
import { diffEvents } from './diffEvents.ts';

export interface SubscribersOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly access: AccessReviewer;
  readonly cluster: () => ClusterView;
  /** Calls the listener after every relevant change; returns a function that unsubscribes. */
  readonly onChange: (listener: ClusterListener) => () => void;
  /**
   * Maximum bytes of events queued for one reader. A short burst may exceed this limit several
   * times over.
   */
  readonly bufferBytes: number;
  /**
   * Maximum bytes queued for all readers together, including bytes in flight to slow readers.
   * Default: 64 MiB.
   */
  readonly maxWaitingBytes?: number;
}

/** Source: Mesos `src/master/constants.hpp`, `DEFAULT_HEARTBEAT_INTERVAL`. */
const HEARTBEAT_MS = 15_000;
const HEARTBEAT = { type: 'HEARTBEAT' };
/** Changes within this time are combined into one update. */
const UPDATE_MS = 100;
/**
 * Limits the time spent on updates to 1/`UPDATE_SHARE` of the elapsed time. Snapshots have the same
 * limit.
 */
const UPDATE_SHARE = 10;
/** Maximum wait for a snapshot that is shared with other subscribers. */
const MAX_SNAPSHOT_WAIT_MS = 1_000;
/** Maximum number of updates queued for a subscriber while its permissions are checked. */
const MAX_BEHIND = 100;
/**
 * Maximum number of removed tasks to buffer between updates. If more are removed, the next update
 * runs immediately.
 */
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

/**
 * The subscribers of the operator API. The cluster is watched only while there is at least one
 * subscriber.
 */
export class Subscribers {
  readonly #options: SubscribersOptions;
  readonly #all = new Set<Subscriber>();
  /** For each new subscriber, the updates that arrived while its permissions were being checked. */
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

  /** Bytes queued for readers or in flight to slow readers. */
  get waitingBytes(): number {
    return this.#readers.waitingBytes;
  }

  /**
   * Opens the stream. If permissions cannot be checked, throws `ReviewUnavailable` before sending
   * anything.
   */
  async add(response: ServerResponse, principal: Principal, mediaType: WireType): Promise<void> {
    const update = await this.#updateForSnapshot();
    const missed: ClusterUpdate[] = [];
    this.#opening.add(missed);
    try {
      const snapshot = await this.#snapshot(update, principal, mediaType);
      if (!(await update.isWholeFor(principal))) markPartial(response);
      if (missed.length > MAX_BEHIND)
        throw new ReviewUnavailable(
          'The review of permissions and the snapshot took too long; try again',
        );
      if (response.destroyed) return;
      const subscriber = this.#open(response, { principal, mediaType, snapshot });
      this.#send(subscriber, HEARTBEAT);
      for (const missedUpdate of missed) this.#queue(subscriber, missedUpdate);
    } finally {
      this.#opening.delete(missed);
      this.#stopWatchingIfUnused();
    }
  }

  /**
   * Returns the update from which to build a new subscriber's snapshot. If a snapshot was created
   * recently, waits for the next update. All subscribers that arrive during the wait share that
   * update.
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
      endedMs + Math.min((endedMs - startedMs) * UPDATE_SHARE, MAX_SNAPSHOT_WAIT_MS);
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

  /** Returns the latest update. Starts watching the cluster when the first subscriber arrives. */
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
    for (const subscriber of this.#all) this.#queue(subscriber, update);
    for (const missed of this.#opening) if (missed.length <= MAX_BEHIND) missed.push(update);
  }

  #queue(subscriber: Subscriber, update: ClusterUpdate): void {
    subscriber.behind += 1;
    if (subscriber.behind > MAX_BEHIND) {
      this.#readers.cut(subscriber.reader, 'its permissions could not be reviewed in time');
      return;
    }
    const send = async (): Promise<void> => {
      for (const record of await update.records(subscriber.principal, subscriber.mediaType))
        this.#readers.push(subscriber.reader, record);
      subscriber.behind -= 1;
    };
    subscriber.work = subscriber.work
      .then(send)
      .catch((error: unknown) =>
        this.#readers.cut(
          subscriber.reader,
          error instanceof Error ? error.message : 'unknown error',
        ),
      );
  }

  #send(subscriber: Subscriber, event: WireObject): void {
    this.#readers.push(subscriber.reader, storedAsIs(recordOf(event, subscriber.mediaType)));
  }

  #planHeartbeat(): void {
    this.#cancelHeartbeat = this.#options.clock.setTimer(HEARTBEAT_MS, () => {
      for (const subscriber of this.#all) this.#send(subscriber, HEARTBEAT);
      this.#planHeartbeat();
    });
  }

  #remove(subscriber: Subscriber): void {
    if (this.#all.delete(subscriber)) this.#stopWatchingIfUnused();
  }

  #stopWatchingIfUnused(): void {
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
