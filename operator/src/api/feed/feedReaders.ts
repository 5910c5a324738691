import type { ServerResponse } from 'node:http';
import type { AccessReviewer } from '../../../../common/access/accessReview.ts';
import type { VisibleScopes } from '../../../../common/access/visibility.ts';
import { markPartial } from '../../../../common/http/markPartial.ts';
import { JSON_TYPE } from '../../../../common/http/mediaType.ts';
import type { AccessScope, Principal } from '../../../../common/ports/access.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { inEveryTurn } from '../../runtime/inSlices.ts';
import type { Feed } from '../../views/feed/feed.ts';
import { FeedChanges } from '../../views/feed/feedChanges.ts';
import type { FeedRun } from '../../views/feed/feedRun.ts';
import type { StoredRecord } from '../streams/storedRecord.ts';
import { type StreamReader, StreamReaders } from '../streams/streamReaders.ts';
import { positionRecord, recordsOf, revisionAt, snapshotSteps } from './feedRecords.ts';
import { feedVisibilityFor } from './feedVisibility.ts';

export interface FeedReadersOptions {
  readonly feed: Feed;
  readonly clock: Clock;
  readonly log: Logger;
  readonly access: AccessReviewer;
  /**
   * Maximum bytes queued for one reader. A short burst may exceed this limit several times over.
   */
  readonly bufferBytes: number;
  /** Maximum bytes queued for all readers together. Default: 64 MiB. */
  readonly maxWaitingBytes?: number;
}

interface Reader {
  readonly visibility: VisibleScopes;
  /** The access rules for which the reader's permissions have been checked. */
  readonly reviewed: WeakSet<AccessScope>;
  readonly stream: StreamReader;
}

interface Opening extends Pick<Reader, 'visibility' | 'reviewed'> {
  readonly principal: Principal;
  readonly first: readonly StoredRecord[];
}

/** All rows that are visible to readers with a given set of permissions. */
interface Snapshot {
  /** The records contain at least all changes up to this revision. */
  readonly revision: number;
  readonly records: Promise<readonly StoredRecord[]>;
}

/** What a new reader gets first: the records, and then the changes that they may lack. */
interface Start extends Pick<Snapshot, 'records'> {
  readonly missed: FeedChanges;
}

/** Interval of heartbeats to every reader. */
const HEARTBEAT_MS = 15_000;
/**
 * Number of heartbeats between permission checks. More frequent checks would not help, because the
 * results are cached for a minute.
 */
const REVIEW_BEATS = 4;
/**
 * Readers that connect within this period share one snapshot. This matters after a leader change,
 * when all readers reconnect together.
 */
const SNAPSHOT_MS = 30_000;
const MAX_SNAPSHOTS = 16;

/**
 * Streams the feed to its readers. Each reader gets only the rows it may see; readers with the same
 * permissions share the encoded records.
 */
export class FeedReaders {
  readonly #options: FeedReadersOptions;
  readonly #streams: StreamReaders;
  readonly #all = new Set<Reader>();
  readonly #snapshots: ExpiringCache<Snapshot>;
  /** The changes for each reader that waits for a snapshot, which may outlast the feed's history. */
  readonly #missed = new Set<FeedChanges>();
  #opening = 0;
  #beats = 0;
  #following: ReturnType<Feed['follow']> | undefined;
  #cancelHeartbeat: CancelTimer = () => undefined;

  constructor(options: FeedReadersOptions) {
    this.#options = options;
    this.#streams = new StreamReaders({ ...options, stream: 'feed' });
    this.#snapshots = new ExpiringCache<Snapshot>(options.clock, MAX_SNAPSHOTS);
  }

  get size(): number {
    return this.#all.size;
  }

  /**
   * Opens the stream. Sends the changes since `position`, or all rows if the position is unknown.
   * If permissions cannot be checked, throws `ReviewUnavailable` before sending anything.
   */
  async add(response: ServerResponse, principal: Principal, position?: string): Promise<void> {
    this.#opening += 1;
    let start: Start | undefined;
    try {
      const run = this.#follow();
      await run.ready;
      const rules = run.tables.accesses();
      const visibility = await feedVisibilityFor(rules, principal, this.#options.access);
      start = this.#startAt(position, run, visibility);
      this.#missed.add(start.missed);
      const records = await start.records;
      // No await from here on, or changes would be missed.
      const first = [...records, ...recordsOf(run, start.missed, visibility)];
      const reviewed = new WeakSet(rules);
      if (!visibility.isWhole) markPartial(response);
      if (!response.destroyed) this.#open(response, { principal, visibility, reviewed, first });
    } finally {
      if (start !== undefined) this.#missed.delete(start.missed);
      this.#opening -= 1;
      this.#stopIfNoReaders();
    }
  }

  #open(response: ServerResponse, { principal, first, ...judged }: Opening): void {
    const onClose = (): void => {
      this.#all.delete(reader);
      this.#stopIfNoReaders();
    };
    const mediaType = JSON_TYPE;
    const stream = this.#streams.open(response, { principal, mediaType, first, onClose });
    const reader: Reader = { ...judged, stream };
    this.#all.add(reader);
    this.#reviewNew();
  }

  #follow(): FeedRun {
    if (this.#following === undefined) {
      this.#following = this.#options.feed.follow((changes) => this.#send(changes));
      this.#planHeartbeat();
    }
    return this.#following.run;
  }

  /**
   * Starts from the reader's position or from a cached snapshot, if all later changes are still
   * available. Otherwise takes a new snapshot.
   */
  #startAt(position: string | undefined, run: FeedRun, visibility: VisibleScopes): Start {
    const key = `${run.id} ${visibility.key}`;
    const resumed = {
      revision: revisionAt(position, run, visibility),
      records: Promise.resolve([]),
    };
    for (const known of [resumed, this.#snapshots.get(key)]) {
      if (known?.revision === undefined) continue;
      const missed = run.changesSince(known.revision);
      if (missed !== undefined) return { records: known.records, missed };
    }
    const records = inEveryTurn(snapshotSteps(run, visibility), this.#options.clock);
    this.#snapshots.set(key, { revision: run.revision, records }, SNAPSHOT_MS);
    return { records, missed: new FeedChanges() };
  }

  #send(changes: FeedChanges): void {
    for (const missed of this.#missed) missed.addAll(changes);
    this.#sendAll((run, visibility) => recordsOf(run, changes, visibility));
    this.#reviewNew();
  }

  #sendAll(write: (run: FeedRun, of: VisibleScopes) => readonly StoredRecord[]): void {
    const run = this.#following?.run;
    if (run === undefined) return;
    const written = new Map<string, readonly StoredRecord[]>();
    for (const { visibility, stream } of this.#all) {
      const records = written.get(visibility.key) ?? write(run, visibility);
      written.set(visibility.key, records);
      for (const record of records) this.#streams.push(stream, record);
    }
  }

  #planHeartbeat(): void {
    this.#cancelHeartbeat = this.#options.clock.setTimer(HEARTBEAT_MS, () => {
      this.#sendAll((run, visibility) => [positionRecord(run, visibility)]);
      this.#beats += 1;
      if (this.#beats % REVIEW_BEATS === 0)
        for (const reader of this.#all) void this.#reviewAgain(reader, this.#rules());
      this.#planHeartbeat();
    });
  }

  #rules(): readonly AccessScope[] {
    return this.#following?.run.tables.accesses() ?? [];
  }

  /** Rechecks the permissions of all readers when a row with a new access rule appears. */
  #reviewNew(): void {
    const rules = this.#rules();
    for (const reader of this.#all) {
      const { reviewed, visibility } = reader;
      const hidden = rules.filter((rule) => !reviewed.has(rule) && !visibility.sees(rule));
      for (const rule of hidden) reviewed.add(rule);
      if (hidden.length > 0) void this.#reviewAgain(reader, hidden);
    }
  }

  /**
   * Disconnects a reader if its permissions have changed. The reader gets the correct rows when it
   * reconnects.
   */
  async #reviewAgain({ visibility, stream }: Reader, rules: readonly AccessScope[]): Promise<void> {
    try {
      const now = await feedVisibilityFor(rules, stream.principal, this.#options.access);
      if (!rules.every((rule) => now.sees(rule) === visibility.sees(rule)))
        this.#streams.cut(stream, 'its permissions have changed');
    } catch (error) {
      this.#streams.cut(stream, error instanceof Error ? error.message : 'a fault');
    }
  }

  #stopIfNoReaders(): void {
    if (this.#all.size > 0 || this.#opening > 0) return;
    this.#following?.stop();
    this.#following = undefined;
    this.#cancelHeartbeat();
  }
}
