import {
  OperatorClient,
  OperatorRefusal,
  type OperatorRequest,
} from '../../../../common/http/operatorClient.ts';
import { USAGE_REPORT_MS, type UsageSums } from '../../../../common/model/usageRows.ts';
import type {
  Journal,
  JournalEntry,
  JournalPage,
  JournalQuery,
  RefusedEntry,
  UsageQuery,
} from '../../../../common/ports/journal.ts';
import { JOURNAL_CALL_PATH, type SentCall } from '../../../../common/schema/http/journalCall.ts';
import type { JournalPlace } from './journalPlace.ts';

type HttpPlace = Extract<JournalPlace, { readonly kind: 'http' }>;

const CONNECTIONS = 4;
const SILENCE_MS = 10_000;
const TIMEOUT_MS = 60_000;
const MAX_REPLY_BYTES = 256 * 1024 * 1024;

/** Creates a client for a journal that another process stores. */
export const createHttpJournal = (place: HttpPlace): Journal => new HttpJournal(place);

class HttpJournal implements Journal {
  readonly #client: OperatorClient;
  readonly #pending = new Set<Promise<string>>();

  constructor(place: HttpPlace) {
    this.#client = new OperatorClient(place, {
      name: place.url,
      connections: CONNECTIONS,
      timeoutMs: TIMEOUT_MS,
      maxReplyBytes: MAX_REPLY_BYTES,
      followsRedirects: false,
    });
  }

  /** A batch that is too large for the store, or for a proxy before it, is sent in halves. */
  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    if (entries.length === 0) return [];
    try {
      return (await this.#call({ method: 'append', entries })) as readonly RefusedEntry[];
    } catch (error) {
      if (!(error instanceof OperatorRefusal) || error.status !== 413) throw error;
      if (entries.length === 1) return entries.map(({ id }) => ({ id, reason: error.message }));
      const half = Math.ceil(entries.length / 2);
      const refused = await this.append(entries.slice(0, half));
      return [...refused, ...(await this.append(entries.slice(half)))];
    }
  }

  async read(query: JournalQuery): Promise<JournalPage> {
    return (await this.#call({ method: 'read', query })) as JournalPage;
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    return (await this.#call({ method: 'prune', beforeMs, limit })) as number;
  }

  async sumUsage(query: UsageQuery): Promise<UsageSums> {
    const slow = { signal: AbortSignal.timeout(USAGE_REPORT_MS) };
    return (await this.#call({ method: 'sumUsage', query }, slow)) as UsageSums;
  }

  async sumOldDay(beforeMs: number): Promise<boolean> {
    return (await this.#call({ method: 'sumOldDay', beforeMs })) as boolean;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#pending);
    this.#client.close();
  }

  async #call(
    call: SentCall,
    limits: OperatorRequest = { silenceMs: SILENCE_MS },
  ): Promise<unknown> {
    const body = JSON.stringify(call);
    const reply = this.#client.text(JOURNAL_CALL_PATH, { body, ...limits });
    this.#pending.add(reply);
    const text = await reply.finally(() => this.#pending.delete(reply));
    return (JSON.parse(text) as { readonly value: unknown }).value;
  }
}
