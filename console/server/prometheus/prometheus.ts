import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { HttpConnection, textOf } from '../../../common/http/httpConnection.ts';
import { reasonOf } from '../../../common/http/reasons.ts';

export interface Prometheus {
  /**
   * Returns the response body for `path`, which is relative to the Prometheus URL. Throws if the
   * request fails.
   */
  readonly get: (path: string) => Promise<string>;
}

interface PrometheusAccess {
  /** File with a bearer token. It is read for each request, because the kubelet renews it. */
  readonly tokenFile?: string | undefined;
  readonly caFile?: string | undefined;
}

const CONNECTIONS = 8;
const CONNECT_MS = 3_000;
const DEADLINE_MS = 10_000;
const MAX_BYTES = 1024 * 1024;
const MAX_MESSAGE_CHARS = 300;

/** Creates a client for the Prometheus server at this URL, which may include a path prefix. */
export function createPrometheus(
  url: string,
  { tokenFile, caFile }: PrometheusAccess = {},
): Prometheus & { readonly close: () => void } {
  const tls = caFile === undefined ? {} : { ca: readFileSync(caFile) };
  const http = new HttpConnection({ connections: CONNECTIONS, connectMs: CONNECT_MS, tls });
  const base = url.endsWith('/') ? url : `${url}/`;
  return {
    get: async (path) => {
      const signal = AbortSignal.timeout(DEADLINE_MS);
      const token = tokenFile === undefined ? undefined : await readFile(tokenFile, 'utf8');
      const headers = token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };
      const call = { url: new URL(path, base), method: 'GET', headers, signal } as const;
      const { status, text } = await http
        .send(call)
        .then(async (reply) => ({ status: reply.statusCode, text: await textOf(reply, MAX_BYTES) }))
        .catch((cause: unknown) => {
          throw new Error(`Prometheus at ${url} does not answer: ${reasonOf(cause)}`, { cause });
        });
      if (status !== 200)
        throw new Error(
          `Prometheus at ${url} answered ${status}: ${text.slice(0, MAX_MESSAGE_CHARS)}`,
        );
      return text;
    },
    close: () => http.close(),
  };
}
