import type { ServerResponse } from 'node:http';
import type { Principal } from '../../../../common/ports/access.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { Refills } from './refills.ts';
import { SharedOutlet, WaitingBytes } from './sharedOutlet.ts';
import type { StoredRecord } from './storedRecord.ts';

export interface StreamReadersOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Name of the stream, used in log messages. */
  readonly stream: string;
  /**
   * Maximum bytes queued for one reader. A short burst may exceed this limit several times over.
   */
  readonly bufferBytes: number;
  /**
   * Maximum bytes queued for all readers together, including bytes in flight to slow readers.
   * Default: 64 MiB.
   */
  readonly maxWaitingBytes?: number;
}

export interface StreamReader {
  readonly principal: Principal;
  readonly response: ServerResponse;
  readonly outlet: SharedOutlet;
  /** Size of the reader's initial records, which do not count toward its limit. */
  readonly firstBytes: number;
  readonly onClose: () => void;
}

interface Opening extends Pick<StreamReader, 'principal' | 'onClose'> {
  readonly mediaType: string;
  readonly first: readonly StoredRecord[];
}

/**
 * Maximum number of readers. When it is exceeded, the oldest reader is disconnected.
 * Source: Mesos `src/master/constants.hpp`, `DEFAULT_MAX_OPERATOR_EVENT_STREAM_SUBSCRIBERS`.
 */
const MAX_READERS = 1_000;
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/**
 * Factor by which a burst may exceed `bufferBytes`. Even a fast reader needs some time to read an
 * update of a large cluster.
 */
const BURST_FACTOR = 8;
/** A reader that receives nothing for this long while records are queued is disconnected. */
const STALLED_MS = 60_000;

/**
 * The readers of one stream. All readers share the stream's records. Queued bytes are limited both
 * per reader and in total.
 */
export class StreamReaders {
  readonly #options: StreamReadersOptions;
  readonly #all = new Set<StreamReader>();
  readonly #waiting = new WaitingBytes();
  readonly #refills: Refills;
  readonly #maxWaitingBytes: number;

  constructor(options: StreamReadersOptions) {
    this.#options = options;
    this.#maxWaitingBytes = options.maxWaitingBytes ?? MAX_WAITING_BYTES;
    this.#refills = new Refills(options.clock);
  }

  get size(): number {
    return this.#all.size;
  }

  /** Bytes queued for readers or in flight to slow readers. */
  get waitingBytes(): number {
    return this.#waiting.total;
  }

  open(response: ServerResponse, { principal, mediaType, first, onClose }: Opening): StreamReader {
    response.writeHead(200, {
      'Content-Type': mediaType,
      'Cache-Control': 'no-store',
      'X-Content-Type-Options': 'nosniff',
    });
    const reader: StreamReader = {
      principal,
      response,
      outlet: new SharedOutlet(response, {
        clock: this.#options.clock,
        all: this.#waiting,
        isCrowded: () => this.waitingBytes > this.#maxWaitingBytes / 2,
        fairWindow: () => this.#maxWaitingBytes / 2 / this.size,
        onBehind: (outlet) => this.#refills.add(outlet),
      }),
      firstBytes: first.reduce((bytes, firstRecord) => bytes + firstRecord.length, 0),
      onClose,
    };
    this.#all.add(reader);
    response.once('close', () => this.#remove(reader));
    for (const record of first) reader.outlet.push(record);
    this.#dropOldest();
    return reader;
  }

  push(reader: StreamReader, record: StoredRecord): void {
    if (!this.#all.has(reader)) return;
    reader.outlet.push(record);
    this.#boundReader(reader);
    this.#boundAll();
  }

  cut(reader: StreamReader, reason: string): void {
    const { log, stream } = this.#options;
    log.warn(`${stream} cut`, { principal: reader.principal.name, reason });
    reader.response.destroy();
    this.#remove(reader);
  }

  /** Disconnects a reader that receives nothing or is too far behind. */
  #boundReader(reader: StreamReader): void {
    const { stalledMs, unread } = reader.outlet;
    if (stalledMs > STALLED_MS)
      this.cut(
        reader,
        `the reader received nothing for ${Math.round(stalledMs / 1000)} s, while ${unread} bytes are queued`,
      );
    else if (unread > reader.firstBytes + this.#options.bufferBytes * BURST_FACTOR)
      this.cut(reader, `the reader is too slow: ${unread} bytes are queued`);
  }

  /** Enforces the limit on the total bytes queued for all readers. */
  #boundAll(): void {
    if (this.waitingBytes <= this.#maxWaitingBytes) return;
    for (const reader of [...this.#all].toSorted(
      (a, b) => b.outlet.stalledMs - a.outlet.stalledMs,
    )) {
      const waiting = this.waitingBytes;
      if (waiting <= this.#maxWaitingBytes) return;
      this.cut(
        reader,
        `${waiting} bytes are queued for all readers together, and this reader has been stalled the longest`,
      );
    }
  }

  #dropOldest(): void {
    const oldest = this.#all.values().next().value;
    if (this.#all.size > MAX_READERS && oldest !== undefined)
      this.cut(oldest, `more than ${MAX_READERS} readers, so the oldest is closed`);
  }

  #remove(reader: StreamReader): void {
    reader.outlet.forget();
    if (this.#all.delete(reader)) reader.onClose();
  }
}
