import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { checkServerIdentity } from 'node:tls';
import { HttpConnection } from './httpConnection.ts';

export interface OperatorConnectionOptions {
  /** The configured address of the operator: its certificate must be valid for this host. */
  readonly url: string;
  /** CA certificate (PEM) of the operator; the system's CAs without it. */
  readonly caFile: string | undefined;
  /** The ServiceAccount token; read for every call, since the kubelet rotates it. No file, no header. */
  readonly tokenFile: string | undefined;
  readonly connections: number;
  readonly connectMs: number;
}

/**
 * Connections to the operator and to targets of its redirects. A standby redirects to the IP address of the leader's
 * Pod, which is in no certificate. The leader has the same certificate, so the configured host name is checked there too.
 */
export class OperatorConnection {
  readonly #options: OperatorConnectionOptions;
  readonly #host: string;
  #current: { readonly ca: string | undefined; readonly http: HttpConnection } | undefined;

  constructor(options: OperatorConnectionOptions) {
    this.#options = options;
    this.#host = new URL(options.url).hostname.replace(/^\[(.*)\]$/, '$1');
  }

  /** Resolves with the head of the reply; its body must be read, until the signal aborts at the latest. */
  async get(url: URL, signal: AbortSignal): Promise<IncomingMessage> {
    const http = await this.#http();
    return await http.send({ url, method: 'GET', signal, headers: await this.#authorization() });
  }

  /** Posts JSON. Resolves with the head of the reply; its body must be read. */
  async post(
    url: URL,
    body: string,
    signal: AbortSignal,
    silenceMs?: number,
  ): Promise<IncomingMessage> {
    const http = await this.#http();
    return await http.send({
      url,
      method: 'POST',
      body,
      signal,
      ...(silenceMs !== undefined && { silenceMs }),
      headers: { 'content-type': 'application/json', ...(await this.#authorization()) },
    });
  }

  close(): void {
    this.#current?.http.close();
    this.#current = undefined;
  }

  async #authorization(): Promise<Readonly<Record<string, string>>> {
    const token = await readTrimmed(this.#options.tokenFile);
    return token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  /** A new CA certificate needs a new connection. */
  async #http(): Promise<HttpConnection> {
    const ca = await readTrimmed(this.#options.caFile);
    if (this.#current === undefined || this.#current.ca !== ca) {
      const { connections, connectMs } = this.#options;
      const tls = {
        checkServerIdentity: (...[, certificate]: Parameters<typeof checkServerIdentity>) =>
          checkServerIdentity(this.#host, certificate),
        ...(ca !== undefined && { ca }),
      };
      // Calls over the former connection end first; it then closes by itself.
      this.#current = { ca, http: new HttpConnection({ connections, connectMs, tls }) };
    }
    return this.#current.http;
  }
}

/**
 * The target of a redirect; undefined for other replies.
 * Errors: for an invalid address, and from https to http, since calls contain the agent's token.
 */
export function redirectOf(reply: IncomingMessage, from: URL): URL | undefined {
  const { location } = reply.headers;
  if ((reply.statusCode !== 307 && reply.statusCode !== 308) || location === undefined) {
    return undefined;
  }
  const to = URL.parse(location, from.href);
  if (to === null) throw new Error('the operator redirected to an invalid address');
  if (to.protocol === 'https:' || (to.protocol === 'http:' && from.protocol === 'http:')) return to;
  throw new Error(`refused a redirect from ${from.protocol} to ${to.protocol}`);
}

async function readTrimmed(path: string | undefined): Promise<string | undefined> {
  return path === undefined ? undefined : (await readFile(path, 'utf8')).trim();
}
