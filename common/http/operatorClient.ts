import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { PeerCertificate } from 'node:tls';
import { HttpConnection, textOf } from './httpConnection.ts';
import { messageIn, reasonOf } from './reasons.ts';

/** The address of the operator, and the credentials for it. */
export interface OperatorAccess {
  /** URL of any replica. */
  readonly url: string;
  /** File with the bearer token, read for every request because the kubelet rotates it. */
  readonly tokenFile?: string | undefined;
  /** File with the operator's CA certificate (PEM). If undefined, the system CAs are used. */
  readonly caFile?: string | undefined;
  /** Name in the operator's certificate. If undefined, the host of `url` is expected. */
  readonly tlsName?: string | undefined;
}

const DEFAULTS = {
  /** Names the server in errors. */
  name: 'the operator',
  connections: 8,
  connectMs: 5_000,
  /** Timeout of a request that has no signal. A redirected request gets a new timeout. */
  timeoutMs: 15_000,
  /** Maximum size of a body that `text` reads. */
  maxReplyBytes: 16 * 1024 * 1024,
  /**
   * Whether later requests go directly to the target of a redirect. The cached target is dropped
   * when a request fails.
   */
  cachesLeader: false,
  /** If false, a redirect is an error, so the token goes only to the configured address. */
  followsRedirects: true,
};

export interface OperatorRequest {
  /** JSON to post. Without it, the method is GET. */
  readonly body?: string;
  /** Ends the request at any point, also while its body is read. */
  readonly signal?: AbortSignal;
  /** Maximum time without data from the operator. */
  readonly silenceMs?: number;
}

/** Maximum number of redirects, in case replicas redirect to each other. */
const MAX_REDIRECTS = 5;
const MAX_REFUSAL_BYTES = 64 * 1024;
const MAX_REFUSAL_CHARS = 300;

/** The operator could not be reached, or its response was interrupted. */
export class OperatorAway extends Error {}

/** The operator responded with an error status. */
export class OperatorRefusal extends Error {
  readonly status: number;
  readonly retryAfterMs: number | undefined;

  constructor(status: number, message: string, retryAfterMs?: number) {
    super(message);
    this.name = 'OperatorRefusal';
    this.status = status;
    this.retryAfterMs = retryAfterMs;
  }
}

/**
 * Calls the operator over persistent connections, and follows a standby's redirect to the leader.
 * The redirect names the IP address of the leader's Pod, and no certificate contains that address.
 * All replicas have the same certificate, so the leader's certificate is verified against the
 * configured host name.
 */
export class OperatorClient {
  readonly #options: OperatorAccess & typeof DEFAULTS;
  /** The cached targets of redirects, by requested path. */
  readonly #leader = new Map<string, URL>();
  #current: { readonly ca: string | undefined; readonly http: HttpConnection } | undefined;

  constructor(access: OperatorAccess, settings: Partial<typeof DEFAULTS> = {}) {
    this.#options = { ...access, ...DEFAULTS, ...settings };
  }

  /**
   * Resolves when the headers of a 2xx response arrive. The caller must read the body. Throws
   * `OperatorRefusal` for any other status, and `OperatorAway` if there is no response.
   */
  async open(path: string, request: OperatorRequest = {}): Promise<IncomingMessage> {
    try {
      return (await this.#follow(path, request)).on('error', () => this.#leader.clear());
    } catch (error) {
      this.#leader.clear();
      throw error;
    }
  }

  /** Returns the whole body of a response. Throws the same errors as `open`. */
  async text(path: string, request?: OperatorRequest): Promise<string> {
    const { name, maxReplyBytes } = this.#options;
    const reply = await this.open(path, request);
    try {
      return await textOf(reply, maxReplyBytes);
    } catch (cause) {
      throw new OperatorAway(`the reply of ${name} was interrupted: ${reasonOf(cause)}`);
    }
  }

  /** Closes the connections. Requests in progress fail. */
  close(): void {
    this.#current?.http.close();
    this.#current = undefined;
  }

  async #follow(path: string, request: OperatorRequest): Promise<IncomingMessage> {
    const { url, name, cachesLeader, followsRedirects } = this.#options;
    let target = this.#leader.get(path) ?? new URL(path, url);
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const reply = await this.#send(target, request);
      const { statusCode = 0, headers } = reply;
      if (statusCode >= 200 && statusCode < 300) {
        if (cachesLeader && redirects > 0) this.#leader.set(path, target);
        return reply;
      }
      const isRedirect = statusCode === 307 || statusCode === 308;
      if (!followsRedirects || !isRedirect || headers.location === undefined)
        throw await refusalOf(reply, name);
      reply.on('error', () => undefined).resume();
      target = redirectTarget(headers.location, target);
    }
    throw new OperatorRefusal(503, `the replicas of ${name} redirect to each other`);
  }

  async #send(url: URL, request: OperatorRequest): Promise<IncomingMessage> {
    const { tokenFile, timeoutMs } = this.#options;
    const isPost = request.body !== undefined;
    try {
      const token = await readTrimmed(tokenFile);
      const http = await this.#connection();
      return await http.send({
        ...request,
        url,
        method: isPost ? 'POST' : 'GET',
        signal: request.signal ?? AbortSignal.timeout(timeoutMs),
        headers: {
          ...(isPost && { 'content-type': 'application/json' }),
          ...(token !== undefined && { authorization: `Bearer ${token}` }),
        },
      });
    } catch (cause) {
      throw new OperatorAway(`${url.origin} does not answer: ${reasonOf(cause)}`);
    }
  }

  /** Returns the connection, replacing it if the CA certificate has changed. */
  async #connection(): Promise<HttpConnection> {
    const { url, caFile, tlsName, connections, connectMs } = this.#options;
    const ca = await readTrimmed(caFile);
    if (this.#current === undefined || this.#current.ca !== ca) {
      const host = tlsName ?? new URL(url).hostname.replace(/^\[(.*)\]$/, '$1');
      const tls = {
        // An import would load TLS also for plain HTTP.
        checkServerIdentity: (_: string, certificate: PeerCertificate) =>
          process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate),
        ...(ca !== undefined && { ca }),
        ...(tlsName !== undefined && { servername: tlsName }),
      };
      // The old connection is left open so that its calls can finish. It then closes by itself.
      this.#current = { ca, http: new HttpConnection({ connections, connectMs, tls }) };
    }
    return this.#current.http;
  }
}

/**
 * Returns the target of a redirect. Throws if the URL is invalid. Also throws for a redirect from
 * https to http, because that would expose the token.
 */
function redirectTarget(location: string, from: URL): URL {
  const to = URL.parse(location, from.href);
  if (to === null) throw new Error('the operator redirected to an invalid address');
  if (to.protocol === 'https:' || (to.protocol === 'http:' && from.protocol === 'http:')) return to;
  throw new Error(`refused a redirect from ${from.protocol} to ${to.protocol}`);
}

async function refusalOf(reply: IncomingMessage, name: string): Promise<OperatorRefusal> {
  const { statusCode = 0, headers } = reply;
  const body = await textOf(reply, MAX_REFUSAL_BYTES).catch(() => '');
  const seconds = Number(headers['retry-after']);
  return new OperatorRefusal(
    statusCode,
    `${name} answered ${statusCode}: ${messageIn(body, MAX_REFUSAL_CHARS)}`,
    Number.isFinite(seconds) && seconds > 0 ? seconds * 1000 : undefined,
  );
}

async function readTrimmed(path: string | undefined): Promise<string | undefined> {
  return path === undefined ? undefined : (await readFile(path, 'utf8')).trim();
}
