import { addAbortListener } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';
import { type Dispatcher, errors, interceptors } from 'undici';
import { type Environment, proxyFor } from '../system/proxyFor.ts';
import { requestOnce } from '../system/requestOnce.ts';
import { loginHeader } from '../system/tunnel.ts';
import { reasonOf } from './reasons.ts';

export interface HttpRequestOptions {
  /** Aborts the request with the signal's reason, also while the body is being read. */
  readonly signal: AbortSignal;
  /** Asks for gzip, and undoes the `Content-Encoding`. Without it, the body is as it was sent. */
  readonly decompress?: boolean;
  /** Holds `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, in either case. Without it, no proxy. */
  readonly env?: Environment;
  /** Follows this many redirects, and throws at the next. Without it, a redirect is the reply. */
  readonly maxRedirects?: number;
  /** Called before each connection, also after a redirect. Throws to refuse the URL. */
  readonly checkUrl?: (url: URL) => void;
  /** The maximum time without data from the server. Default: 5 minutes. */
  readonly silenceMs?: number;
}

export interface HttpReply {
  readonly status: number;
  readonly statusText: string;
  readonly headers: Dispatcher.ResponseData['headers'];
  /** Fails if it is cut off. Read it to the end or destroy it; either closes the connection. */
  readonly body: Readable;
}

const SILENCE_MS = 300_000;

/**
 * Sends a GET over a connection of its own, and resolves when the headers arrive, whatever the
 * status. A login in the URL is sent as basic authentication. Errors name at most the host, because
 * the rest of a URL may be secret.
 *
 * Use this instead of `fetch`. In Node 24.21 (undici 7.29), `fetch` pauses its parser when 64 KiB
 * of a body are unread. If the reply is the last of its connection (`Connection: close`, HTTP/1.0)
 * and the connection then ends, `assert(!this.paused)` fails where no caller can catch it. The
 * package undici 8.12 does not have the fault.
 */
export async function httpRequest(
  target: URL | string,
  options: HttpRequestOptions,
): Promise<HttpReply> {
  const { maxRedirects, checkUrl } = options;
  let url = new URL(target);
  for (let redirects = 0; ; redirects += 1) {
    if (url.protocol !== 'http:' && url.protocol !== 'https:') {
      const how = redirects === 0 ? 'the URL starts with' : 'redirected to';
      throw new Error(`${how} '${url.protocol}', which is not a supported protocol`);
    }
    checkUrl?.(url);
    const reply = await send(url, options);
    const { location } = reply.headers;
    const isRedirect = reply.status >= 300 && reply.status < 400 && typeof location === 'string';
    if (!isRedirect || maxRedirects === undefined) return reply;
    // The body of a redirect may never end.
    reply.body.destroy();
    if (redirects >= maxRedirects) throw new Error(`more than ${maxRedirects} redirections`);
    const next = URL.parse(location, url.href);
    if (next === null) throw new Error(`${url.host} redirected to an invalid URL`);
    url = next;
  }
}

async function send(url: URL, options: HttpRequestOptions): Promise<HttpReply> {
  const { signal, env = {}, decompress = false, silenceMs = SILENCE_MS } = options;
  signal.throwIfAborted();
  const proxy = proxyFor(url, undefined, env);
  const source = proxy === undefined ? url.host : `${url.host} through the proxy ${proxy.host}`;
  const explain = (fault: string, cause: unknown): Error => {
    if (signal.aborted) return signal.reason as Error;
    if (cause instanceof errors.HeadersTimeoutError || cause instanceof errors.BodyTimeoutError)
      return new Error(`no data from ${source} for ${silenceMs} ms`);
    return new Error(`${fault}: ${reasonOf(cause)}`, { cause });
  };
  const reply = await requestOnce(url, {
    method: 'GET',
    headers: {
      'accept-encoding': decompress ? 'gzip' : 'identity',
      ...loginHeader('authorization', url),
    },
    interceptors: decompress ? [interceptors.decompress()] : [],
    headersTimeout: silenceMs,
    bodyTimeout: silenceMs,
    signal,
    proxy,
  }).catch((cause: unknown) => {
    throw explain(`cannot reach ${source}`, cause);
  });
  // The caller reads a second stream, whose errors name the server. They wait for its first read.
  const body = new PassThrough().on('error', () => undefined);
  const fail = (cause: unknown): void =>
    void body.destroy(explain(`the reply of ${source} is cut off or damaged`, cause));
  const failOnAbort = addAbortListener(signal, fail);
  reply.body.on('error', fail).pipe(body);
  body.once('close', () => {
    failOnAbort[Symbol.dispose]();
    reply.body.destroy();
  });
  return { status: reply.statusCode, statusText: reply.statusText, headers: reply.headers, body };
}
