import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { checkServerIdentity } from 'node:tls';
import { HttpConnection } from './httpConnection.ts';

export interface OperatorConnectionOptions {
  /** The configured address of the operator: its certificate must be valid for this host. */
  readonly url: string;
  /** File with the operator's CA certificate (PEM). If undefined, the system CAs are used. */
  readonly caFile: string | undefined;
  /**
   * File with the ServiceAccount token, read for every call because the kubelet rotates it. If
   * undefined, no Authorization header is sent.
   */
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

  /**
   * Resolves when the response headers arrive. The caller must read the body before the signal
   * aborts.
   */
  async get(url: URL, signal: AbortSignal): Promise<IncomingMessage> {
    const http = await this.#http();
    return await http.send({ url, method: 'GET', signal, headers: await this.#authorization() });
  }

  /** Posts JSON, and resolves when the response headers arrive. The caller must read the body. */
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

  /** Returns the connection, replacing it if the CA certificate has changed. */
  async #http(): Promise<HttpConnection> {
    const ca = await readTrimmed(this.#options.caFile);
    if (this.#current === undefined || this.#current.ca !== ca) {
      const { connections, connectMs } = this.#options;
      const tls = {
        checkServerIdentity: (...[, certificate]: Parameters<typeof checkServerIdentity>) =>
          checkServerIdentity(this.#host, certificate),
        ...(ca !== undefined && { ca }),
      };
      // The old connection is left open so that its calls can finish. It then closes by itself.
      this.#current = { ca, http: new HttpConnection({ connections, connectMs, tls }) };
    }
    return this.#current.http;
  }
}

/**
 * Returns the target of a redirect, or undefined for any other response. Throws for an invalid URL,
 * and for a redirect from https to http, because calls contain the agent's token.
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
