import { Worker } from 'node:worker_threads';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { UsageSums } from '../../../../common/model/usageRows.ts';
import type {
  Journal,
  JournalEntry,
  JournalPage,
  JournalQuery,
  RefusedEntry,
  UsageQuery,
} from '../../../../common/ports/journal.ts';
import type { JournalPlace } from './journalPlace.ts';

export interface JournalCall {
  readonly id: number;
  readonly method: keyof Journal;
  readonly values: readonly unknown[];
}

export interface JournalReply {
  readonly id: number;
  readonly value?: unknown;
  /** Message of the error. */
  readonly fault?: string;
}

/**
 * Path of the worker script. In the container image each program is bundled into one file; see
 * `images/bundle.ts`.
 */
const THREAD = import.meta.url.endsWith('.ts') ? './thread.ts' : './journal.mjs';
/** Maximum number of pending calls. Further calls are rejected. */
const MAX_CALLS = 100;

/**
 * A journal that is written in one thread and read in another, so that searches do not delay
 * writes.
 */
export const createThreadJournal = (place: JournalPlace): Journal => new TwoThreadJournal(place);

class TwoThreadJournal implements Journal {
  readonly #writer: Journal;
  readonly #reader: Journal;
  #isMade = false;

  constructor(place: JournalPlace) {
    this.#writer = new ThreadJournal(place);
    this.#reader = new ThreadJournal(place);
  }

  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    return await this.#writer.append(entries);
  }

  /**
   * The first read goes to the writer, which creates the tables. Two threads that did this
   * concurrently would conflict.
   */
  async read(query: JournalQuery): Promise<JournalPage> {
    if (this.#isMade) return await this.#reader.read(query);
    const page = await this.#writer.read(query);
    this.#isMade = true;
    return page;
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    return await this.#writer.prune(beforeMs, limit);
  }

  async sumUsage(query: UsageQuery): Promise<UsageSums> {
    if (!this.#isMade) await this.read({ limit: 1 });
    return await this.#reader.sumUsage(query);
  }

  async sumOldDay(beforeMs: number): Promise<boolean> {
    return await this.#writer.sumOldDay(beforeMs);
  }

  async close(): Promise<void> {
    await Promise.all([this.#writer.close(), this.#reader.close()]);
  }
}

/** A journal in one thread. */
class ThreadJournal implements Journal {
  readonly #place: JournalPlace;
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = 0;
  #worker: Worker | undefined;

  constructor(place: JournalPlace) {
    this.#place = place;
  }

  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    return (await this.#call('append', entries)) as readonly RefusedEntry[];
  }

  async read(query: JournalQuery): Promise<JournalPage> {
    return (await this.#call('read', query)) as JournalPage;
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    return (await this.#call('prune', beforeMs, limit)) as number;
  }

  async sumUsage(query: UsageQuery): Promise<UsageSums> {
    return (await this.#call('sumUsage', query)) as UsageSums;
  }

  async sumOldDay(beforeMs: number): Promise<boolean> {
    return (await this.#call('sumOldDay', beforeMs)) as boolean;
  }

  async close(): Promise<void> {
    if (this.#worker === undefined) return;
    await this.#call('close');
    await this.#worker?.terminate();
  }

  async #call(method: keyof Journal, ...values: readonly unknown[]): Promise<unknown> {
    if (this.#calls.size >= MAX_CALLS)
      throw new Error('too many calls are waiting for the journal');
    this.#worker ??= this.#start();
    this.#lastId += 1;
    const id = this.#lastId;
    const reply = Promise.withResolvers<unknown>();
    this.#calls.set(id, reply);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
    this.#worker.postMessage({ id, method, values } satisfies JournalCall);
    return await reply.promise;
  }

  /** Starts the worker thread. If the thread ends, the next call starts a new thread. */
  #start(): Worker {
    const worker = new Worker(new URL(THREAD, import.meta.url), { workerData: this.#place });
    let reason = 'the worker thread of the journal has exited';
    worker.on('message', ({ id, value, fault }: JournalReply) => {
      const reply = this.#calls.get(id);
      this.#calls.delete(id);
      if (fault === undefined) reply?.resolve(value);
      else reply?.reject(new Error(fault));
    });
    worker.on('error', (error) => {
      reason = `${reason}: ${errorMessage(error)}`;
    });
    worker.on('exit', () => {
      this.#worker = undefined;
      for (const reply of this.#calls.values()) reply.reject(new Error(reason));
      this.#calls.clear();
    });
    return worker;
  }
}
