import { Agent as HttpAgent, type IncomingMessage, request as requestHttp } from 'node:http';
import type { AgentOptions, Agent as HttpsAgent } from 'node:https';

/** Loads TLS on first use, which saves 3 MB in a process that only calls plain HTTP. */
const https = () => process.getBuiltinModule('node:https');

export interface HttpConnectionOptions {
  readonly connections: number;
  /** Timeout for establishing a connection. */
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
  /** Aborts the call at any point, even while the response is being read. */
  readonly signal: AbortSignal;
  /** Idle timeout: the maximum time without data from the server. */
  readonly silenceMs?: number;
}

/**
 * Persistent connections using Node's built-in HTTP client, which needs a third of the memory of
 * other clients.
 */
export class HttpConnection {
  readonly #options: HttpConnectionOptions;
  readonly #plain: HttpAgent;
  readonly #pool: AgentOptions;
  #secure: HttpsAgent | undefined;

  constructor(options: HttpConnectionOptions) {
    this.#options = options;
    this.#pool = { keepAlive: true, maxSockets: options.connections };
    this.#plain = new HttpAgent(this.#pool);
  }

  /** Resolves when the response headers arrive. The caller must read the body. */
  send({ url, method, headers, body = '', signal, silenceMs }: HttpCall): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const common = {
        method,
        signal,
        headers: { ...headers, 'content-length': Buffer.byteLength(body) },
      };
      const request =
        url.protocol === 'https:'
          ? https().request(url, { ...common, agent: this.#secureAgent() })
          : requestHttp(url, { ...common, agent: this.#plain });
      request.once('response', resolve);
      // Node's error only reports that the call was aborted; the signal has the reason.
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

  /** Closes all connections. Calls in progress fail. */
  close(): void {
    this.#plain.destroy();
    this.#secure?.destroy();
  }

  #secureAgent(): HttpsAgent {
    const { Agent } = https();
    this.#secure ??= new Agent({ ...this.#pool, ...this.#options.tls });
    return this.#secure;
  }
}

/** Reads the whole body as text. Throws if it exceeds `maxBytes`. */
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
