import { type CancelTimer, type Clock, sleep, within } from '../../../common/ports/clock.ts';
import {
  isKept,
  type Journal,
  type JournalEntry,
  type RefusedEntry,
} from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { boundedEntry, bytesOf } from './entrySize.ts';
import { gapEntry, type JournalGap } from './journalGap.ts';

export interface JournalBufferOptions {
  readonly journal: Pick<Journal, 'append'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Name of this process. */
  readonly scheduler: string;
  /** Called with the number of entries that were lost. */
  readonly onLost: (count: number) => void;
  readonly maxEntries?: number;
}

interface Gap {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Number of entries that were not written in time. */
  readonly late: number;
  /** Number of entries that the database rejected. */
  readonly refused: number;
}

/**
 * A gap, and the entry that reports it in the next batch. The report is kept until it is written,
 * because a retried entry must not change.
 */
interface Report {
  readonly gap: Gap;
  readonly entry: JournalEntry;
}

const MAX_ENTRIES = 50_000;
const MAX_BYTES = 32 * 1024 * 1024;
/**
 * Entries per batch. Copying a batch to the journal's thread blocks the event loop for a
 * millisecond or two.
 */
const BATCH = 500;
const FLUSH_MS = 1_000;
const RETRY_MS = 5_000;
/** Write timeout. A write that times out is retried; retries do not store duplicates. */
const WRITE_MS = 10_000;
/** A journal that has accepted nothing for this long may be down. */
const SLOW_MS = 2_000;
/** Flush timeout. It is short because another process may be waiting for this process to exit. */
export const FLUSH_TIMEOUT_MS = 2_000;
/** A Pod has 30 seconds to stop. Its `preStop` hook and the handover of the lease take up to five. */
const STOP_MS = 24_000;
const STOP_RETRY_MS = 500;

/**
 * Collects entries and writes them in batches. `record` never throws or waits: while the journal is
 * slow or unavailable, entries are buffered. Entries are lost if the buffer is full or the database
 * refuses them. The journal then gets an entry about the gap.
 */
export class JournalBuffer {
  readonly #options: JournalBufferOptions;
  readonly #waiting: JournalEntry[] = [];
  #waitingBytes = 0;
  /** When the oldest waiting entry arrived, or when the journal last accepted a batch. */
  #waitingSinceMs = 0;
  #gap: Gap | undefined;
  #report: Report | undefined;
  #planned: CancelTimer | undefined;
  #writing: Promise<boolean> | undefined;
  #lostMs: number | undefined;
  #failing = false;
  #stopped = false;

  constructor(options: JournalBufferOptions) {
    this.#options = options;
  }

  record(whole: JournalEntry): void {
    // Teams are charged by usage, so a flood of other entries must leave room for it.
    const { maxEntries = MAX_ENTRIES } = this.#options;
    const fullness = Math.max(this.#waiting.length / maxEntries, this.#waitingBytes / MAX_BYTES);
    if (this.#stopped || fullness >= (isKept(whole) ? 2 : 1)) {
      this.#lose('late', 1);
      return;
    }
    if (this.#waiting.length === 0) this.#waitingSinceMs = this.#options.clock.monotonicMs();
    const entry = boundedEntry(whole);
    this.#waiting.push(entry);
    this.#waitingBytes += bytesOf(entry);
    if (this.#writing === undefined) this.#plan(FLUSH_MS);
  }

  /** The number of waiting entries. */
  waiting(): number {
    return this.#waiting.length;
  }

  /** The waiting entries, oldest first. */
  unconfirmed(): readonly JournalEntry[] {
    return this.#waiting;
  }

  /**
   * How long the waiting entries have gone without the journal accepting a batch; 0 if no entries
   * are waiting.
   */
  behindMs(): number {
    if (this.#waiting.length === 0) return 0;
    return this.#options.clock.monotonicMs() - this.#waitingSinceMs;
  }

  /** The time since this process last learnt of lost entries; undefined if it never has. */
  sinceLossMs(): number | undefined {
    return this.#lostMs === undefined
      ? undefined
      : this.#options.clock.monotonicMs() - this.#lostMs;
  }

  /**
   * Returns the gap that the journal would have if this process ended now; undefined while writes
   * keep up.
   */
  unwritten(): JournalGap | undefined {
    const { clock, scheduler } = this.#options;
    const [nowMs, behindMs] = [clock.nowMs(), this.behindMs()];
    const gaps = [this.#report?.gap, this.#gap].filter((gap) => gap !== undefined);
    const waits = this.#failing || behindMs >= SLOW_MS ? this.#waiting.length : 0;
    const lost = gaps.reduce((sum, { late, refused }) => sum + late + refused, waits);
    if (lost === 0) return undefined;
    const sinceMs = Math.min(nowMs - behindMs, ...gaps.map((gap) => gap.sinceMs));
    return { scheduler, sinceMs, untilMs: nowMs, lost };
  }

  /** Writes the waiting entries. Stops after two seconds or at the first failure. */
  async flush(): Promise<void> {
    this.#planned?.();
    this.#planned = undefined;
    if (!this.#hasWork()) return;
    await within(this.#options.clock, FLUSH_TIMEOUT_MS, this.#writeRest());
    if (this.#hasWork()) this.#plan(RETRY_MS);
  }

  /** Tries for `withinMs` to write the waiting entries, and then drops them. */
  async stop(withinMs = STOP_MS): Promise<void> {
    const { clock } = this.#options;
    this.#stopped = true;
    this.#planned?.();
    const deadlineMs = clock.monotonicMs() + withinMs;
    const leftMs = () => Math.max(0, deadlineMs - clock.monotonicMs());
    while (this.#hasWork() && leftMs() > 0) {
      await within(clock, leftMs(), this.#writeRest());
      if (this.#hasWork() && leftMs() > 0) await sleep(clock, Math.min(STOP_RETRY_MS, leftMs()));
    }
    const lost = this.#waiting.length;
    if (lost === 0) return;
    this.#waiting.length = 0;
    this.#lose('late', lost);
    this.#options.log.warn('the journal was closed before all entries were written', { lost });
  }

  async #writeRest(): Promise<void> {
    while (this.#hasWork()) if (!(await this.#writeOnce())) return;
  }

  #hasWork(): boolean {
    return this.#waiting.length > 0 || this.#gap !== undefined || this.#report !== undefined;
  }

  #plan(delayMs: number): void {
    if (this.#stopped) return;
    this.#planned ??= this.#options.clock.setTimer(delayMs, () => {
      this.#planned = undefined;
      void this.#writeNext();
    });
  }

  async #writeNext(): Promise<void> {
    const isWritten = await this.#writeOnce();
    if (!isWritten) this.#plan(RETRY_MS);
    else if (this.#hasWork()) this.#plan(this.#waiting.length >= BATCH ? 0 : FLUSH_MS);
  }

  /**
   * Starts a write, or joins the write in progress: two concurrent writes would take the same
   * entries.
   */
  #writeOnce(): Promise<boolean> {
    this.#writing ??= this.#write().finally(() => {
      this.#writing = undefined;
    });
    return this.#writing;
  }

  /** Writes one batch; resolves with false when that failed. */
  async #write(): Promise<boolean> {
    const { log } = this.#options;
    this.#report ??= this.#takeGap();
    const next = this.#waiting.slice(0, BATCH);
    // An entry with all jobs is large, and the hours of a long outage would not fit in one request.
    const batch = next.slice(0, next.findIndex(({ kind }) => kind === 'jobUse') + 1 || BATCH);
    let refused: readonly RefusedEntry[];
    try {
      refused = await this.#append(
        this.#report === undefined ? batch : [this.#report.entry, ...batch],
      );
    } catch (error) {
      if (!this.#failing)
        log.warn('the journal cannot be written; entries are buffered', { error });
      this.#failing = true;
      return false;
    }
    if (this.#failing) log.info('journal writes have resumed');
    this.#failing = false;
    this.#waiting.splice(0, batch.length);
    for (const entry of batch) this.#waitingBytes -= bytesOf(entry);
    this.#waitingSinceMs = this.#options.clock.monotonicMs();
    for (const { reason, lostEarlier } of refused) {
      if (lostEarlier === undefined) continue;
      log.warn('the journal has lost stored entries', { count: lostEarlier, reason });
      this.#count(lostEarlier);
    }
    this.#setAside(refused.filter(({ lostEarlier }) => lostEarlier === undefined));
    this.#report = undefined;
    return true;
  }

  #setAside(refused: readonly RefusedEntry[]): void {
    const [first] = refused;
    if (first === undefined) return;
    const { id, reason } = first;
    this.#options.log.warn('the journal refused entries', { count: refused.length, id, reason });
    // If the entry about a gap is refused, that does not count as a new gap, because the entry
    // about the new gap would be refused too.
    const lost = refused.filter((entry) => entry.id !== this.#report?.entry.id).length;
    if (lost > 0) this.#lose('refused', lost);
  }

  #append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    const { journal, clock } = this.#options;
    return new Promise((resolve, reject) => {
      const cancel = clock.setTimer(WRITE_MS, () =>
        reject(new Error(`no answer within ${WRITE_MS / 1000} s`)),
      );
      void journal.append(entries).then(resolve, reject).finally(cancel);
    });
  }

  #lose(why: 'late' | 'refused', count: number): void {
    const nowMs = this.#options.clock.nowMs();
    const gap = this.#gap ?? { sinceMs: nowMs, late: 0, refused: 0 };
    this.#gap = { ...gap, untilMs: nowMs, [why]: gap[why] + count };
    this.#count(count);
  }

  #count(lost: number): void {
    this.#lostMs = this.#options.clock.monotonicMs();
    this.#options.onLost(lost);
  }

  #takeGap(): Report | undefined {
    const gap = this.#gap;
    if (gap === undefined) return undefined;
    this.#gap = undefined;
    const { sinceMs, untilMs, late, refused } = gap;
    const reasons = [
      ...(late === 0 ? [] : [`${late} not written in time`]),
      ...(refused === 0 ? [] : [`${refused} refused by the database`]),
    ];
    const { scheduler } = this.#options;
    const lost = { scheduler, sinceMs, untilMs, lost: late + refused };
    return { gap, entry: gapEntry(lost, reasons.join(', ')) };
  }
}
