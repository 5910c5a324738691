import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { QueueOf } from './socketQueues.ts';
import { PIECE_BYTES, type StoredRecord } from './storedRecord.ts';

/**
 * Initial window size: the limit on bytes that were written but that the reader has not yet read.
 * The window grows up to `MAX_WINDOW` while the reader keeps up.
 */
const FIRST_WINDOW = 2 * PIECE_BYTES;
/** A reader gets one window per refill, and on a busy operator refills are seconds apart. */
const MAX_WINDOW = 64 * PIECE_BYTES;

/**
 * Counts the bytes queued for all readers or in flight to slow readers. A shared record counts
 * once.
 */
export class WaitingBytes {
  readonly #readers = new Map<StoredRecord, number>();
  #total = 0;

  get total(): number {
    return this.#total;
  }

  count(bytes: number): void {
    this.#total += bytes;
  }

  add(record: StoredRecord): void {
    const readers = this.#readers.get(record) ?? 0;
    if (readers === 0) this.#total += record.keptBytes;
    this.#readers.set(record, readers + 1);
  }

  remove(record: StoredRecord): void {
    const readers = this.#readers.get(record) ?? 0;
    if (readers > 1) this.#readers.set(record, readers - 1);
    else if (this.#readers.delete(record)) this.#total -= record.keptBytes;
  }
}

export interface OutletOptions {
  readonly clock: Clock;
  readonly all: WaitingBytes;
  /**
   * While this returns true, the readers' windows shrink. This slows readers down before any of
   * them has to be disconnected.
   */
  readonly isCrowded: () => boolean;
  /** The largest window that every reader can have at the same time. */
  readonly fairWindow: () => number;
  /**
   * Called when records are waiting for the reader to catch up; `refill` must then be called later.
   */
  readonly onBehind: (outlet: SharedOutlet) => void;
}

/**
 * The output to one reader. It writes records only as fast as the reader consumes them, even though
 * the kernel would buffer more.
 */
export class SharedOutlet {
  readonly #response: ServerResponse;
  readonly #options: OutletOptions;
  #waiting: StoredRecord[] = [];
  /** Number of pieces of the first record that have been written. */
  #done = 0;
  #bytes = 0;
  #window = FIRST_WINDOW;
  /** Bytes that may be written before the reader's progress is checked again. */
  #credit = FIRST_WINDOW;
  #queued = 0;
  /** In-flight bytes that are included in the shared total. */
  #counted = 0;
  #takenMs: number;

  constructor(response: ServerResponse, options: OutletOptions) {
    this.#response = response;
    this.#options = options;
    this.#takenMs = options.clock.monotonicMs();
    response.on('drain', () => this.#write());
  }

  /** Bytes that are not written yet. */
  get unread(): number {
    return this.#bytes;
  }

  /** How long the reader has been making no progress while records are queued. */
  get stalledMs(): number {
    return this.#waiting.length === 0 ? 0 : this.#options.clock.monotonicMs() - this.#takenMs;
  }

  push(record: StoredRecord): void {
    if (this.#response.destroyed) return;
    if (this.#waiting.length === 0) {
      this.#takenMs = this.#options.clock.monotonicMs();
      // More readers may have come since the window grew.
      this.#resize(this.#window);
    }
    this.#waiting.push(record);
    this.#bytes += record.length;
    this.#options.all.add(record);
    this.#write();
  }

  refill(queueOf: QueueOf): void {
    const queue = queueOf(this.#response.socket);
    const queued = (queue ?? 0) + this.#response.writableLength;
    if (queued !== this.#queued || queued === 0) this.#takenMs = this.#options.clock.monotonicMs();
    this.#queued = queued;
    if (this.#options.isCrowded()) this.#resize(this.#window / 2);
    else this.#resize(queued < this.#window / 2 ? this.#window * 2 : this.#window);
    this.#credit = this.#window - queued;
    this.#write();
  }

  #resize(window: number): void {
    const allowed = Math.min(window, MAX_WINDOW, this.#options.fairWindow());
    this.#window = Math.max(Math.floor(allowed), FIRST_WINDOW);
    this.#credit = Math.min(this.#credit, this.#window);
  }

  #write(): void {
    this.#writeWaiting();
    this.#count(this.#waiting.length === 0 ? 0 : this.#window - this.#credit);
  }

  #count(onTheWay: number): void {
    this.#options.all.count(onTheWay - this.#counted);
    this.#counted = onTheWay;
  }

  #writeWaiting(): void {
    for (let record = this.#waiting[0]; record !== undefined; record = this.#waiting[0]) {
      for (const piece of record.pieces.slice(this.#done)) {
        if (this.#credit <= 0 || this.#response.writableLength >= PIECE_BYTES) {
          this.#options.onBehind(this);
          return;
        }
        const bytes = piece();
        this.#done += 1;
        this.#bytes -= bytes.length;
        this.#credit -= bytes.length;
        this.#response.write(bytes);
      }
      this.#options.all.remove(record);
      this.#waiting.shift();
      this.#done = 0;
    }
  }

  /** Drops all waiting records of a closed connection. */
  forget(): void {
    for (const record of this.#waiting.splice(0)) this.#options.all.remove(record);
    this.#bytes = 0;
    this.#count(0);
  }
}
