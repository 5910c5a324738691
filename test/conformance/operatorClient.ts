import { expectEqual, Mismatch, shown, Unsuited } from './mismatch.ts';
import type { Context } from './rule.ts';
import { headersOf } from './session.ts';
import { open, type WireResponse } from './wire/exchange.ts';
import type { Json } from './wire/protobuf.ts';

/** A JSON client for the operator API. */

export const OPERATOR_PATH = '/api/v1';
export const JSON_HEADERS = { 'Content-Type': 'application/json', Accept: 'application/json' };

/** Status codes with which a conforming server declines to serve this caller. */
const UNSUITED: { readonly [status: number]: string } = {
  403: 'the caller lacks a right',
  501: 'the endpoint does not serve it',
};

/** Sends a call to the operator API. Returns the response body, or {} if it is empty. */
export async function ask(c: Context, type: string, body?: Json, expected = 200): Promise<Json> {
  const call = { type, ...(body === undefined ? {} : { [type.toLowerCase()]: body }) };
  const response = await c.post({
    path: OPERATOR_PATH,
    headers: JSON_HEADERS,
    body: Buffer.from(JSON.stringify(call)),
  });
  const text = response.body.toString('utf8');
  const reason = UNSUITED[response.status];
  if (reason !== undefined) throw new Unsuited(`${reason}: ${type}: ${shown(text)}`);
  if (response.status !== expected)
    throw new Mismatch(`${expected} for ${type}`, `${response.status} ${shown(text)}`);
  return text === '' ? {} : (JSON.parse(text) as Json);
}

/** The stream of events of the whole cluster. */
export class Watch {
  readonly #response: WireResponse;
  readonly #limitMs: number;
  #bytes = '';
  #chunks = 0;
  readonly events: Json[] = [];

  constructor(response: WireResponse, patience = 1) {
    this.#response = response;
    this.#limitMs = 20_000 * patience;
  }

  static async open(c: Context): Promise<Watch> {
    const response = await open(c.target.url, {
      method: 'POST',
      path: OPERATOR_PATH,
      headers: headersOf(c.target, JSON_HEADERS),
      body: Buffer.from('{"type":"SUBSCRIBE"}'),
    });
    await response.until(() => response.hasHead || response.isClosed, 20_000);
    expectEqual('status of SUBSCRIBE', response.status, 200);
    return new Watch(response, c.target.patience);
  }

  #read(): void {
    const { chunks } = this.#response;
    for (; this.#chunks < chunks.length; this.#chunks += 1)
      this.#bytes += (chunks[this.#chunks] as Buffer).toString('latin1');
    for (;;) {
      const [length = ''] = this.#bytes.split('\n', 1);
      const end = length.length + 1 + Number(length);
      if (length === '' || this.#bytes.length < end) return;
      const record = this.#bytes.slice(length.length + 1, end);
      this.events.push(JSON.parse(Buffer.from(record, 'latin1').toString('utf8')) as Json);
      this.#bytes = this.#bytes.slice(end);
    }
  }

  /** Returns the first event of this type whose text contains all of `words`. */
  async next(type: string, ...words: readonly string[]): Promise<Json> {
    let found: Json | undefined;
    const find = (): boolean => {
      this.#read();
      found = this.events.find((candidate) => {
        const text = JSON.stringify(candidate);
        return candidate['type'] === type && words.every((word) => text.includes(word));
      });
      return found !== undefined;
    };
    await this.#response.until(() => find() || this.#response.isOver, this.#limitMs);
    if (found === undefined)
      throw new Mismatch(
        `${type} with ${words.join(', ') || 'anything'}`,
        this.events.map((received) => String(received['type'])).join(' '),
      );
    return found;
  }

  close(): void {
    this.#response.close();
  }
}

export async function watching(c: Context, body: (watch: Watch) => Promise<void>): Promise<void> {
  const watch = await Watch.open(c);
  try {
    await body(watch);
  } finally {
    watch.close();
  }
}
