import { readFile } from 'node:fs/promises';
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import { join } from 'node:path';
import { carriesToken } from '../../../common/http/carriesToken.ts';
import {
  type CertificateOptions,
  readCertificate,
  watchCertificate,
} from '../../../common/http/certificate.ts';
import { METRICS_TOKEN_ADVICE } from '../../../common/http/metricsTokenAdvice.ts';
import { isLoopback } from '../../../common/system/flagTypes.ts';
import { type Listener, listen } from './listen.ts';

/** The data that the server exposes. It is read on every request. */
export interface AgentViews {
  /** The agent is healthy while it takes samples. Otherwise `message` gives the reason. */
  health(): { readonly healthy: boolean; readonly message: string };
  /** Returns the latest usage and estimate, or undefined before the first sample. */
  usage(): object | undefined;
  metrics(): Promise<string>;
}

const MAX_CONNECTIONS = 64;
const TIMEOUT_MS = 10_000;
const LIMITS = { headersTimeout: TIMEOUT_MS, requestTimeout: TIMEOUT_MS, maxHeaderSize: 8192 };

type MayRead = (request: IncomingMessage) => boolean | Promise<boolean>;

/**
 * Who may read more than the health without a token. In a Pod that is nobody, because the proxy of
 * a service mesh calls from a loopback address.
 */
const READERS = {
  nobody: () => false,
  thisMachine: ({ socket }) => isLoopback(socket.remoteAddress?.replace('::ffff:', '') ?? ''),
} as const satisfies Record<string, MayRead>;

/** Serves plain HTTP, for the kubelet's probe; resolves when it listens. */
export async function startAgentServer(
  views: AgentViews,
  port: number,
  readers: keyof typeof READERS,
): Promise<Listener> {
  const server = createServer(LIMITS, routes(views, READERS[readers]));
  return await listen(bounded(server), { port }, '--http-port');
}

/**
 * Serves HTTPS to callers that have the token in `dir`. The check needs neither the operator nor
 * the API server, so the metrics of a node stay readable while those are away.
 */
export async function startScrapersServer(
  views: AgentViews,
  options: CertificateOptions & { readonly port: number },
): Promise<Listener> {
  const { dir, port } = options;
  const hasToken: MayRead = async ({ headers }) =>
    carriesToken(headers.authorization, (await readFile(join(dir, 'token'), 'utf8')).trim());
  const pair = await readCertificate(dir);
  const settings = { ...LIMITS, ...pair, handshakeTimeout: TIMEOUT_MS };
  const server = process
    .getBuiltinModule('node:https')
    .createServer(settings, routes(views, hasToken));
  const listener = await listen(bounded(server), { port }, '--https-metrics-port');
  const stop = watchCertificate(pair, (next) => server.setSecureContext(next), options);
  return {
    port: listener.port,
    close: async () => {
      stop();
      await listener.close();
    },
  };
}

function bounded(server: Server): Server {
  server.maxConnections = MAX_CONNECTIONS;
  return server.setTimeout(TIMEOUT_MS, (socket) => socket.destroy());
}

/** Answers `GET /healthz`, `/usage` and `/metrics`. Reads no request body. */
const routes =
  (views: AgentViews, mayRead: MayRead): RequestListener =>
  (request, response) => {
    answer({ views, mayRead }, request, response).catch((error: unknown) => {
      reply(response, 500, 'text/plain', `${error instanceof Error ? error.message : 'error'}\n`);
    });
  };

async function answer(
  { views, mayRead }: { readonly views: AgentViews; readonly mayRead: MayRead },
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD');
    return reply(response, 405, 'text/plain', 'only GET is served here\n');
  }
  const path = request.url?.split('?')[0];
  if (path !== '/healthz' && !(await mayRead(request))) {
    response.setHeader('www-authenticate', 'Bearer realm="mezzo"');
    return reply(response, 401, 'text/plain', `${METRICS_TOKEN_ADVICE}\n`);
  }
  switch (path) {
    case '/healthz': {
      const { healthy, message } = views.health();
      return reply(response, healthy ? 200 : 503, 'text/plain', `${message}\n`);
    }
    case '/usage': {
      const usage = views.usage();
      const body = usage ?? { error: 'no sample has been taken yet; ask again in a few seconds' };
      return reply(response, usage ? 200 : 503, 'application/json', `${JSON.stringify(body)}\n`);
    }
    case '/metrics':
      return reply(response, 200, 'text/plain; version=0.0.4', await views.metrics());
    default:
      return reply(response, 404, 'text/plain', 'try /healthz, /usage or /metrics\n');
  }
}

function reply(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, {
    'content-type': `${type}${type.startsWith('text/') ? '; charset=utf-8' : ''}`,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  });
  response.end(body);
}
