import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { isKubeError, type PatchType } from '../../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS, PODS, SERVICES } from '../../../common/schema/kubeKinds.ts';
import type { FakeApiServer } from '../fakeApiServer.ts';
import { MEZZO_KINDS } from './mezzoKinds.ts';

export interface HttpFrontOptions {
  readonly api: FakeApiServer;
  /**
   * Whether a user may perform an action such as `list pods in shop` or `list roles`. A token is
   * the user's name; the token `bad` is rejected.
   */
  readonly may: (user: string, what: string) => boolean;
  /** Whether the user's token has expired. */
  readonly isExpired?: (user: string) => boolean;
  /** Returns a Pod's log, or undefined if the Pod does not exist. */
  readonly log?: (
    pod: string,
    query: URLSearchParams,
  ) => string | AsyncIterable<string> | undefined;
  /** The result of a command in a Pod. If omitted, no command can be run. */
  readonly exec?: (command: readonly string[], user: string) => CommandResult;
}

interface CommandResult {
  readonly stdout: string | Buffer;
  readonly stderr: string;
  readonly exitCode: number;
}

export interface HttpFront {
  readonly url: string;
  /** The method, path and user of each request received. */
  readonly seen: readonly string[];
  stop(): Promise<void>;
}

interface ParsedRequest {
  readonly user: string;
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly type: string;
  readonly body: unknown;
}
type Reply = readonly [status: number, body: unknown];

const KINDS: readonly ResourceRef[] = [
  PODS,
  SERVICES,
  CONTROLLER_REVISIONS,
  ...MEZZO_KINDS.map(({ ref }) => ref),
];
export const PATCHES: { readonly [type: string]: PatchType } = {
  'application/merge-patch+json': 'merge',
  'application/json-patch+json': 'json',
  'application/apply-patch+yaml': 'apply',
};
const CODES: { readonly [code: string]: number } = {
  notFound: 404,
  alreadyExists: 409,
  conflict: 409,
  invalid: 422,
};

/**
 * Serves the fake API server over HTTP with token authentication. Supports access reviews, objects,
 * logs and exec.
 */
export async function startHttpFront(options: HttpFrontOptions): Promise<HttpFront> {
  const seen: string[] = [];
  const server = createServer((request, response) => {
    const serve = async (): Promise<void> => {
      const asked = await read(request);
      seen.push(`${asked.user}: ${asked.method} ${asked.path}`);
      answer(response, asked, options);
    };
    void serve();
  });
  const { exec } = options;
  if (exec !== undefined)
    new WebSocketServer({ server }).on('connection', (socket, request) => {
      const { searchParams } = new URL(request.url ?? '', 'http://api');
      sendResult(socket, exec(searchParams.getAll('command'), userOf(request)));
    });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    seen,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

const userOf = ({ headers }: IncomingMessage): string =>
  (headers.authorization ?? '').replace('Bearer ', '');

async function read(request: IncomingMessage): Promise<ParsedRequest> {
  let text = '';
  for await (const chunk of request) text += String(chunk);
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://api');
  return {
    user: userOf(request),
    method: request.method ?? '',
    path: pathname,
    query: searchParams,
    type: request.headers['content-type'] ?? '',
    body: text === '' ? undefined : (JSON.parse(text) as unknown),
  };
}

function answer(response: ServerResponse, asked: ParsedRequest, options: HttpFrontOptions): void {
  const [, pod] = /^\/api\/v1\/namespaces\/([^/]+\/pods\/[^/]+)\/log$/.exec(asked.path) ?? [];
  if (pod !== undefined && asked.user !== 'bad') {
    const log = options.log?.(pod.replace('/pods/', '/'), asked.query);
    if (log !== undefined) {
      response.writeHead(200, { 'content-type': 'text/plain' });
      // If the reader disconnects, the log stream ends. That is not an error.
      pipeline(Readable.from(log), response, () => undefined);
      return;
    }
  }
  const [status, body] = replyTo(asked, options);
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(body));
}

const MESSAGE_BYTES = 32 * 1024;

/** In the exec protocol of Kubernetes, each message begins with the number of its channel. */
function sendResult(socket: WebSocket, { stdout, stderr, exitCode }: CommandResult): void {
  const causes = [{ reason: 'ExitCode', message: String(exitCode) }];
  const status =
    exitCode === 0 ? { status: 'Success' } : { status: 'Failure', details: { causes } };
  for (const [index, text] of [stdout, stderr, JSON.stringify(status)].entries())
    for (let rest = Buffer.from(text); rest.length > 0; rest = rest.subarray(MESSAGE_BYTES))
      socket.send(Buffer.concat([Buffer.of(index + 1), rest.subarray(0, MESSAGE_BYTES)]));
  socket.close();
}

function replyTo(asked: ParsedRequest, { api, may, isExpired }: HttpFrontOptions): Reply {
  const { user, path, body } = asked;
  if (user === '' || user === 'bad' || isExpired?.(user) === true)
    return refusal(401, 'Unauthorized');
  if (path.endsWith('/selfsubjectreviews'))
    return [201, { status: { userInfo: { username: user, groups: ['people'] } } }];
  if (path.endsWith('/selfsubjectaccessreviews')) {
    const { spec } = body as { readonly spec: { readonly resourceAttributes: Attributes } };
    return [201, { status: { allowed: may(user, describe(spec.resourceAttributes)) } }];
  }
  try {
    return objectReply(api, asked, (what) => may(user, what));
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return refusal(CODES[error.code] ?? 500, error.message);
  }
}

interface Attributes {
  readonly verb: string;
  readonly resource: string;
  readonly namespace?: string;
}
const describe = ({ verb, resource, namespace }: Attributes): string =>
  `${verb} ${resource}${namespace === undefined ? '' : ` in ${namespace}`}`;

const PATH =
  /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/([^/]+)\/)?([^/]+)(?:\/([^/]+))?(\/scale)?$/;
const VERBS: { readonly [method: string]: string } = {
  GET: 'get',
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

function objectReply(
  api: FakeApiServer,
  { user, method, path, query, type, body }: ParsedRequest,
  may: (what: string) => boolean,
): Reply {
  const [, namespace, plural = '', name = '', scale] = PATH.exec(path) ?? [];
  const ref = KINDS.find((kind) => kind.plural === plural);
  const verb = method === 'GET' && name === '' ? 'list' : VERBS[method];
  if (ref === undefined || verb === undefined) return refusal(404, `no ${method} ${path}`);
  const scope = namespace === undefined ? {} : { namespace };
  const what = describe({ verb, resource: plural, ...scope });
  if (!may(what)) return refusal(403, `cannot ${what}`);
  const key = { name, ...scope };
  const sent = { by: user, dryRun: query.has('dryRun') };
  switch (verb) {
    case 'list':
      return [200, api.list(ref, { ...Object.fromEntries(query), ...scope })];
    case 'create':
      return [201, api.create(ref, body as KubeObject, sent)];
    case 'update':
      return [200, api.update(ref, body as KubeObject, sent)];
    case 'patch': {
      const options = { ...sent, ...(scale && { subresource: 'scale' as const }) };
      return [200, api.patch(ref, key, PATCHES[type] ?? 'merge', body, options)];
    }
    default: {
      const object = api.get(ref, key);
      if (verb === 'delete') api.delete(ref, key, sent);
      return [200, object];
    }
  }
}

const refusal = (code: number, message: string): Reply => [
  code,
  { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, message },
];
