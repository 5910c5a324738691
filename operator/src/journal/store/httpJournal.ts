import { readFileSync } from 'node:fs';
import { Agent, type Dispatcher, request } from 'undici';
import type {
  Journal,
  JournalEntry,
  JournalPage,
  JournalQuery,
  RefusedEntry,
} from '../../../../common/ports/journal.ts';
import { JOURNAL_CALL_PATH, type SentCall } from '../../../../common/schema/http/journalCall.ts';
import type { JournalPlace } from './journalPlace.ts';

type HttpPlace = Extract<JournalPlace, { readonly kind: 'http' }>;

const CONNECTIONS = 4;
const CONNECT_MS = 5_000;
const ANSWER_MS = 10_000;

/** Creates a client for a journal that another process stores. */
export const createHttpJournal = (place: HttpPlace): Journal => new HttpJournal(place);

class HttpJournal implements Journal {
  readonly #place: HttpPlace;
  #connections: Agent | undefined;

  constructor(place: HttpPlace) {
    this.#place = place;
  }

  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    if (entries.length === 0) return [];
    return (await this.#call({ method: 'append', entries })) as readonly RefusedEntry[];
  }

  async read(query: JournalQuery): Promise<JournalPage> {
    return (await this.#call({ method: 'read', query })) as JournalPage;
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    return (await this.#call({ method: 'prune', beforeMs, limit })) as number;
  }

  async close(): Promise<void> {
    const connections = this.#connections;
    this.#connections = undefined;
    await connections?.close();
  }

  async #call(call: SentCall): Promise<unknown> {
    const { statusCode, body } = await this.#post(JSON.stringify(call));
    const text = await body.text();
    if (statusCode !== 200)
      throw new Error(`${this.#place.url} answered ${statusCode}: ${text.slice(0, 500)}`);
    return (JSON.parse(text) as { readonly value: unknown }).value;
  }

  async #post(body: string): Promise<Dispatcher.ResponseData> {
    const { url, tokenFile } = this.#place;
    const token = tokenFile === undefined ? undefined : readFileSync(tokenFile, 'utf8').trim();
    this.#connections ??= this.#connect();
    try {
      return await request(new URL(JOURNAL_CALL_PATH, url), {
        method: 'POST',
        dispatcher: this.#connections,
        headers: {
          'content-type': 'application/json',
          ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        },
        body,
      });
    } catch (error) {
      // Close the connections so that new ones reload the CA file, which may have caused the error.
      void this.close();
      throw error;
    }
  }

  #connect(): Agent {
    const { caFile, tlsName } = this.#place;
    return new Agent({
      connections: CONNECTIONS,
      headersTimeout: ANSWER_MS,
      bodyTimeout: ANSWER_MS,
      connect: {
        timeout: CONNECT_MS,
        ...(caFile === undefined ? {} : { ca: readFileSync(caFile, 'utf8') }),
        ...(tlsName === undefined ? {} : { servername: tlsName }),
      },
    });
  }
}
