import type { ServerResponse } from 'node:http';
import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { ReviewUnavailable } from '../../../../../common/access/visibility.ts';
import { markPartial } from '../../../../../common/http/markPartial.ts';
import type { WireType } from '../../../../../common/http/mediaType.ts';
import { invariant } from '../../../../../common/model/result.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import { type CancelTimer, type Clock, sleep } from '../../../../../common/ports/clock.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import type { ClusterListener, ClusterViewer } from '../../../mesosAdmin/state/types.ts';
import { type StoredRecord, storedAsIs } from '../../streams/storedRecord.ts';
import { type StreamReader, StreamReaders } from '../../streams/streamReaders.ts';
import { ClusterUpdate, type ObservedChange, recordOf } from './clusterUpdate.ts';
import { ClusterWatch } from './clusterWatch.ts';

export interface SubscribersOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly access: AccessReviewer;
  readonly cluster: ClusterViewer;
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
/** Limits the time spent on snapshots to 1/`SNAPSHOT_SHARE` of the elapsed time. */
const SNAPSHOT_SHARE = 10;
/** Maximum wait for a snapshot that is shared with other subscribers. */
const MAX_SNAPSHOT_WAIT_MS = 1_000;
/** Maximum number of updates queued for a subscriber while its permissions are checked. */
const MAX_BEHIND = 100;
/** A new subscriber shares a snapshot that is under way, unless this many updates have followed. */
const MAX_SHARED_BEHIND = 20;

/** The update from which a new subscriber gets its snapshot, and the updates since. */
interface Start {
  update: ClusterUpdate | undefined;
  readonly missed: ClusterUpdate[];
}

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
  /** One for each subscriber that waits for its snapshot. */
  readonly #opening = new Set<Start>();
  readonly #readers: StreamReaders;
  #last: ClusterUpdate | undefined;
  #watch: ClusterWatch | undefined;
  #cancelHeartbeat: CancelTimer = () => undefined;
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
    await this.#waitForSnapshot();
    const start = this.#start();
    this.#opening.add(start);
    try {
      await this.#watching();
      const { update, missed } = start;
      invariant(update !== undefined, 'a watch that has started has a view');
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
      this.#opening.delete(start);
      this.#stopWatchingIfUnused();
    }
  }

  /**
   * If a snapshot was created recently, waits for the next update. All subscribers that arrive
   * during the wait share that update.
   */
  async #waitForSnapshot(): Promise<void> {
    const { clock } = this.#options;
    const waitMs = this.#nextSnapshotMs - clock.monotonicMs();
    if (!this.#hasSnapshot && waitMs > 0) await sleep(clock, waitMs);
  }

  #start(): Start {
    const shared = [...this.#opening].find(({ missed }) => missed.length < MAX_SHARED_BEHIND);
    return { update: shared?.update ?? this.#last, missed: [...(shared?.missed ?? [])] };
  }

  async #snapshot(
    update: ClusterUpdate,
    principal: Principal,
    mediaType: WireType,
  ): Promise<StoredRecord> {
    const { clock } = this.#options;
    const startedMs = clock.monotonicMs();
    this.#hasSnapshot ||= update === this.#last;
    const snapshot = await update.snapshot(principal, mediaType);
    const endedMs = clock.monotonicMs();
    this.#nextSnapshotMs =
      endedMs + Math.min((endedMs - startedMs) * SNAPSHOT_SHARE, MAX_SNAPSHOT_WAIT_MS);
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

  /** Starts watching the cluster when the first subscriber arrives. */
  #watching(): Promise<void> {
    if (this.#watch === undefined) {
      this.#watch = new ClusterWatch({
        ...this.#options,
        onView: (change) => this.#onView(change),
        onFault: (error) => {
          for (const subscriber of this.#all) this.#cut(subscriber, error);
        },
      });
      this.#planHeartbeat();
    }
    return this.#watch.started;
  }

  #onView(change: ObservedChange): void {
    const heartbeatSeconds = HEARTBEAT_MS / 1000;
    const update = new ClusterUpdate(change, { ...this.#options, heartbeatSeconds });
    this.#last = update;
    this.#hasSnapshot = false;
    for (const start of this.#opening) start.update ??= update;
    if (change.events.length === 0) return;
    for (const subscriber of this.#all) this.#queue(subscriber, update);
    for (const { missed } of this.#opening) if (missed.length <= MAX_BEHIND) missed.push(update);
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
      .catch((error: unknown) => this.#cut(subscriber, error));
  }

  #cut({ reader }: Subscriber, error: unknown): void {
    this.#readers.cut(reader, error instanceof Error ? error.message : 'unknown error');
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
    this.#watch?.stop();
    this.#watch = undefined;
    this.#cancelHeartbeat();
    this.#last = undefined;
    this.#hasSnapshot = false;
  }
}
