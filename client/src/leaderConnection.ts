import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { checkServerIdentity } from 'node:tls';

export interface Post {
  readonly headers: { readonly [name: string]: string };
  readonly body: string | Uint8Array<ArrayBuffer>;
  readonly signal: AbortSignal;
}

/** Time to wait for the response headers. The address of a deleted Pod may never answer. */
const SILENCE_MS = 10_000;
const IDLE_MS = 4_000;

/**
 * HTTPS to the address that a standby redirects to. The leader's certificate names the Service and
 * not the Pod, and `fetch` cannot verify a name other than the URL's.
 */
export class LeaderConnection {
  readonly #agent: Agent;

  constructor(home: URL) {
    const name = home.hostname.replace(/^\[(.*)\]$/u, '$1');
    this.#agent = new Agent({
      keepAlive: true,
      timeout: IDLE_MS,
      // Either name is enough, because Mesos masters have a certificate each.
      checkServerIdentity: (host, certificate) =>
        checkServerIdentity(host, certificate) && checkServerIdentity(name, certificate),
    });
  }

  async post(url: URL, { headers, body, signal }: Post): Promise<Response> {
    const reply = await new Promise<IncomingMessage>((resolve, reject) => {
      const call = request(url, {
        method: 'POST',
        agent: this.#agent,
        timeout: SILENCE_MS,
        headers,
        signal,
      });
      call.on('timeout', () => call.destroy(new Error(`no answer within ${SILENCE_MS} ms`)));
      call.on('error', reject).on('response', (response) => {
        // The watchdog judges the silence of an event stream.
        if (isStream(response)) call.setTimeout(0);
        resolve(response);
      });
      call.end(body);
    });
    // Other bodies are read at once, which frees the connection for the next call.
    const content = isStream(reply) ? (Readable.toWeb(reply) as ReadableStream) : await text(reply);
    return new Response(content, {
      status: reply.statusCode ?? 500,
      headers: Object.entries(reply.headers).map(([name, value]): [string, string] => [
        name,
        String(value),
      ]),
    });
  }
}

const isStream = (reply: IncomingMessage): boolean => 'mesos-stream-id' in reply.headers;
