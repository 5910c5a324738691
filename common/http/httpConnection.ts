import { Agent as HttpAgent, type IncomingMessage, request as requestHttp } from 'node:http';
import { type AgentOptions, Agent as HttpsAgent, request as requestHttps } from 'node:https';

export interface HttpConnectionOptions {
  readonly connections: number;
  /** Time in which a connection must be made. */
  readonly connectMs: number;
  readonly tls?: Pick<
    AgentOptions,
    'ca' | 'cert' | 'key' | 'rejectUnauthorized' | 'servername' | 'checkServerIdentity'
  >;
}

export interface HttpCall {
  readonly url: URL;
  readonly method: 'GET' | 'POST' | 'PATCH';
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Ends the call at any point, its reply included. */
  readonly signal: AbortSignal;
  /** Longest time without data from the other side. */
  readonly silenceMs?: number;
}

/** Persistent connections by Node's own client, which needs a third of the memory of others. */
export class HttpConnection {
  readonly #options: HttpConnectionOptions;
  readonly #plain: HttpAgent;
  readonly #secure: HttpsAgent;

  constructor(options: HttpConnectionOptions) {
    this.#options = options;
    const pool: AgentOptions = { keepAlive: true, maxSockets: options.connections };
    this.#plain = new HttpAgent(pool);
    this.#secure = new HttpsAgent({ ...pool, ...options.tls });
  }

  /** Resolves with the head of the reply; its body must be read. */
  send({ url, method, headers, body = '', signal, silenceMs }: HttpCall): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const common = {
        method,
        signal,
        headers: { ...headers, 'content-length': Buffer.byteLength(body) },
      };
      const request =
        url.protocol === 'https:'
          ? requestHttps(url, { ...common, agent: this.#secure })
          : requestHttp(url, { ...common, agent: this.#plain });
      request.once('response', resolve);
      // The error of Node says only that the call was aborted; the signal has the reason.
      request.on('error', (error) => reject(signal.aborted ? signal.reason : error));
      request.once('socket', (socket) => {
        if (!socket.connecting) return;
        const { connectMs } = this.#options;
        const late = setTimeout(
          () => request.destroy(new Error(`no connection to ${url.host} within ${connectMs} ms`)),
          connectMs,
        );
        const cancel = (): void => clearTimeout(late);
        socket.once('connect', cancel).once('close', cancel);
      });
      if (silenceMs !== undefined) {
        request.setTimeout(silenceMs, () =>
          request.destroy(new Error(`no data from ${url.host} for ${silenceMs} ms`)),
        );
      }
      request.end(body);
    });
  }

  /** Calls in progress fail. */
  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

/** The whole body as text. Errors: when it has more than `maxBytes`. */
export async function textOf(reply: IncomingMessage, maxBytes: number): Promise<string> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of reply as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > maxBytes) throw new Error(`the reply has more than ${maxBytes} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts).toString('utf8');
}
