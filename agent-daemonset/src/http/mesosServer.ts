import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { AgentView } from '../../../common/schema/http/agentView.ts';
import { agentMetrics, agentState, statisticsOf } from '../mesos/agentState.ts';
import { directoryOf } from '../mesos/taskPath.ts';
import type { TaskSandbox } from '../mesos/taskSandbox.ts';
import type { NodeViews } from '../ports/nodeViews.ts';
import type { UsageSample } from '../usage/usageSample.ts';
import { browseFiles, downloadFile, type FileSource, readFile } from './fileRoutes.ts';
import { type Listener, listen } from './listen.ts';
import { type Answer, json, plain } from './mesosAnswer.ts';

export interface MesosReadsOptions {
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly views: NodeViews;
  /** If omitted, no files are served. */
  readonly sandbox?: TaskSandbox | undefined;
  readonly newestSample: () => UsageSample | undefined;
  /** Returns the node's system metrics, keyed as in `/metrics/snapshot`. */
  readonly system?: () => { readonly [key: string]: number };
}

export interface MesosServerOptions extends MesosReadsOptions {
  readonly host: string;
  /** Port to listen on; 0 picks a free port. */
  readonly port: number;
}

const MAX_CONNECTIONS = 256;
const TIMEOUT_MS = 30_000;
/** Old clients put the agent's process name in the path. */
const PREFIX = /^\/slave\(1\)(?=\/)/;

interface RouteContext {
  readonly options: MesosReadsOptions;
  readonly view: AgentView;
  readonly query: URLSearchParams;
  readonly startedMs: number;
}

/** The handler for each path. Every path is also served under `/slave(1)`. */
const ROUTES: { readonly [path: string]: (asked: RouteContext) => Answer | undefined } = {
  '/state': ({ options, view, startedMs }) => json(agentState(view, options.node, startedMs)),
  '/monitor/statistics': ({ options, view }) => json(statisticsOf(view, options.newestSample())),
  '/metrics/snapshot': ({ options, view, startedMs }) =>
    json({ ...agentMetrics(view, options.clock.nowMs() - startedMs), ...options.system?.() }),
  '/files/browse': withFiles(browseFiles),
  '/files/read': withFiles(readFile),
  '/files/download': withFiles(downloadFile),
  '/files/debug': withFiles(debug),
};

function withFiles(
  read: (files: FileSource, view: AgentView, query: URLSearchParams) => Answer,
): (asked: RouteContext) => Answer | undefined {
  return ({ options: { node, sandbox }, view, query }) =>
    sandbox && read({ node, sandbox }, view, query);
}

/**
 * Returns a request handler that serves legacy Mesos clients. The handler can be mounted on any
 * server.
 */
export function mesosReads(options: MesosReadsOptions): RequestListener {
  const startedMs = options.clock.nowMs();
  return (request, response) => {
    answer(options, request, startedMs)
      .catch((error: unknown): Answer => {
        options.log.error('request failed with an internal error', { url: request.url, error });
        return plain(500, 'Internal error');
      })
      .then((result) => send(request, response, result))
      .catch(() => response.destroy());
  };
}

/**
 * Serves the Mesos agent endpoints that legacy UIs read. The operator decides what each caller may
 * see.
 */
export async function startMesosServer(options: MesosServerOptions): Promise<Listener> {
  const server = createServer(
    { headersTimeout: TIMEOUT_MS, requestTimeout: TIMEOUT_MS, maxHeaderSize: 32 * 1024 },
    mesosReads(options),
  );
  server.maxConnections = MAX_CONNECTIONS;
  server.setTimeout(TIMEOUT_MS, (socket) => socket.destroy());
  return await listen(server, options, '--mesos-port');
}

async function answer(
  options: MesosReadsOptions,
  request: IncomingMessage,
  startedMs: number,
): Promise<Answer> {
  const url = URL.parse(request.url ?? '', 'http://agent');
  // libprocess ignores a trailing slash.
  const path = (url?.pathname ?? '').replace(PREFIX, '').replace(/\/$/, '');
  if (path === '/health') return plain(200, '');
  const route = Object.hasOwn(ROUTES, path) ? ROUTES[path] : undefined;
  if (url === null || route === undefined) return plain(404, 'No such path');
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return { ...plain(405, 'Only GET is served here'), headers: { allow: 'GET, HEAD' } };
  const view = await options.views.viewFor(request.headers.authorization, path);
  switch (view.kind) {
    case 'rejected':
      return {
        ...plain(401, view.message),
        headers: { 'www-authenticate': 'Bearer realm="mezzo", Basic realm="mezzo"' },
      };
    case 'unavailable':
      return { ...plain(503, view.message), headers: { 'retry-after': '1' } };
    case 'principal':
      return (
        route({ options, view, query: url.searchParams, startedMs }) ?? plain(404, 'No such path')
      );
  }
}

/** Maps each path that clients use to the real path on the node. */
function debug({ node, sandbox }: FileSource, view: AgentView): Answer {
  if (!view.mayDebug) return plain(403, 'Missing: get /files/debug');
  const attached = view.tasks.map((task) => [
    directoryOf(node, task),
    sandbox.hostPathOf({ task, parts: [] }),
  ]);
  return json(Object.fromEntries(attached));
}

function send(request: IncomingMessage, response: ServerResponse, result: Answer): void {
  const body = typeof result.body === 'string' ? Buffer.from(result.body) : result.body;
  response.writeHead(result.status, {
    'content-type': result.type,
    'content-length': body.length,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...result.headers,
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}
