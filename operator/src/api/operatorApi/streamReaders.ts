import type { ServerResponse } from 'node:http';
import type { Principal } from '../../controllers/framework/types.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { Refills } from './refills.ts';
import { SharedOutlet, WaitingBytes } from './sharedOutlet.ts';
import type { StoredRecord } from './storedRecord.ts';

export interface StreamReadersOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** What is read, for the log. */
  readonly stream: string;
  /** Most bytes that wait for one reader; a burst may be several times as large. */
  readonly bufferBytes: number;
  /** Most bytes that wait for all readers together, including those on their way to slow ones; default 64 MiB. */
  readonly maxWaitingBytes?: number;
}

export interface StreamReader {
  readonly principal: Principal;
  readonly response: ServerResponse;
  readonly outlet: SharedOutlet;
  /** Bytes of its first records, which do not count against the bound. */
  readonly firstBytes: number;
  readonly onClose: () => void;
}

interface Opening extends Pick<StreamReader, 'principal' | 'onClose'> {
  readonly mediaType: string;
  readonly first: readonly StoredRecord[];
}

/** Beyond it the oldest is closed. Source: Mesos `src/master/constants.hpp`, `DEFAULT_MAX_OPERATOR_EVENT_STREAM_SUBSCRIBERS`. */
const MAX_READERS = 1_000;
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** Factor by which a burst may exceed `bufferBytes`, since an update of a large cluster takes any reader some time. */
const BURST_FACTOR = 8;
/** A reader that receives nothing for this long, while records wait, is disconnected. */
const STALLED_MS = 60_000;

/** The readers of one stream, who share its records; what waits for one of them and for all together is bounded. */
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

  /** Bytes that wait for readers or are on their way to slow ones. */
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
        onBehind: (outlet) => this.#refills.add(outlet),
      }),
      firstBytes: first.reduce((bytes, one) => bytes + one.length, 0),
      onClose,
    };
    this.#all.add(reader);
    response.once('close', () => this.#remove(reader));
    for (const record of first) reader.outlet.push(record);
    this.#dropOldest();
    return reader;
  }

  push(one: StreamReader, record: StoredRecord): void {
    if (!this.#all.has(one)) return;
    one.outlet.push(record);
    this.#boundReader(one);
    this.#boundAll();
  }

  cut(one: StreamReader, reason: string): void {
    const { log, stream } = this.#options;
    log.warn(`${stream} cut`, { principal: one.principal.name, reason });
    one.response.destroy();
    this.#remove(one);
  }

  /** Disconnects a reader that receives nothing or is too far behind. */
  #boundReader(one: StreamReader): void {
    const { stalledMs, unread } = one.outlet;
    if (stalledMs > STALLED_MS)
      this.cut(
        one,
        `the reader received nothing for ${Math.round(stalledMs / 1000)} s, while ${unread} bytes wait`,
      );
    else if (unread > one.firstBytes + this.#options.bufferBytes * BURST_FACTOR)
      this.cut(one, `the reader is too slow: ${unread} bytes wait`);
  }

  /** Limits the waiting bytes of all readers together. */
  #boundAll(): void {
    if (this.waitingBytes <= this.#maxWaitingBytes) return;
    for (const one of [...this.#all].toSorted((a, b) => b.outlet.stalledMs - a.outlet.stalledMs)) {
      const waiting = this.waitingBytes;
      if (waiting <= this.#maxWaitingBytes) return;
      this.cut(
        one,
        `${waiting} bytes wait for all readers together, and this reader has received nothing for the longest time`,
      );
    }
  }

  #dropOldest(): void {
    const oldest = this.#all.values().next().value;
    if (this.#all.size > MAX_READERS && oldest !== undefined)
      this.cut(oldest, `more than ${MAX_READERS} readers, so the oldest is closed`);
  }

  #remove(one: StreamReader): void {
    one.outlet.forget();
    if (this.#all.delete(one)) one.onClose();
  }
}
