import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import {
  type DeleteOptions,
  isKubeError,
  type KubeObject,
  type ListPage,
  type ResourceRef,
} from '../../common/ports/kubeApi.ts';
import { kubeError } from '../../test/support/fakeApi/errors.ts';
import { PATCHES } from '../../test/support/fakeApi/httpFront.ts';
import { BUILT_IN_KINDS } from '../../test/support/fakeApi/kinds.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { evictPod } from '../../test/support/fakeApi/podSubresources.ts';
import type { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { TLS } from './certificate.ts';
import { serverText } from './serverText.ts';

const KINDS = new Map([...BUILT_IN_KINDS, ...MEZZO_KINDS].map(({ ref }) => [ref.plural, ref]));
const PATH =
  /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/([^/]+)\/)?([^/]+)(?:\/([^/]+))?(?:\/([^/]+))?$/;
const BOOKMARK_MS = 60_000;

interface Call {
  readonly ref: ResourceRef;
  readonly key: { readonly name: string; readonly namespace?: string };
  readonly subresource: string | undefined;
  readonly query: { readonly [name: string]: string };
}

/** Serves the in-memory API server to an operator in another process, with pages and watches. */
export class ApiFront {
  /** Requests to write, also refused ones and dry runs, by resource: `pods`, `roles/status`. */
  readonly writes: { [resource: string]: number } = {};
  readonly #api: FakeApiServer;
  /** The lists whose last page has not been read. */
  readonly #lists = new Map<string, ListPage<KubeObject>>();
  readonly #server = createServer({ ...TLS, keepAliveTimeout: 0 }, (request, response) => {
    void this.#serve(request, response);
  });
  #listCount = 0;

  constructor(api: FakeApiServer) {
    this.#api = api;
  }

  /** Returns the URL. */
  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = request.method === 'GET' ? {} : await json(request).catch(() => undefined);
    if (body === undefined) return;
    response.setHeader('content-type', 'application/json');
    try {
      const call = callOf(request.url ?? '');
      if ('watch' in call.query) this.#watch(call, response);
      else if (request.method !== 'GET')
        response.end(this.#write(call, request, body as KubeObject));
      else if (call.key.name === '') response.end(this.#page(call));
      else response.end(serverText(this.#api.get(call.ref, call.key)));
    } catch (error) {
      if (!isKubeError(error)) throw error;
      const { status: code, message } = error;
      const reason = error.code === 'alreadyExists' ? 'AlreadyExists' : '';
      response.writeHead(code).end(JSON.stringify({ kind: 'Status', code, reason, message }));
    }
  }

  #write(call: Call, { method, headers }: IncomingMessage, body: KubeObject): string {
    const [api, { ref, key, query, subresource }] = [this.#api, call];
    const resource = subresource === undefined ? ref.plural : `${ref.plural}/${subresource}`;
    this.writes[resource] = (this.writes[resource] ?? 0) + 1;
    const options = {
      ...query,
      by: 'operator',
      dryRun: 'dryRun' in query,
      force: 'force' in query,
      ...(subresource === 'status' && { subresource: 'status' as const }),
    };
    const type = PATCHES[headers['content-type'] ?? ''] ?? 'merge';
    if (method === 'PUT') return serverText(api.update(ref, body, options));
    if (method === 'PATCH') return serverText(api.patch(ref, key, type, body, options));
    if (subresource === 'eviction') evictPod(api, key, deletionOf(body, options.dryRun));
    else if (method === 'POST') return serverText(api.create(ref, body, options));
    else api.delete(ref, key, deletionOf({ deleteOptions: body }, false));
    const left = api.peek(ref, key);
    return left ? serverText(left) : JSON.stringify({ kind: 'Status', status: 'Success' });
  }

  #page({ ref, key, query: { limit, continue: token, ...selectors } }: Call): string {
    const [id = '', from = '0'] = token?.split(':') ?? [String(this.#listCount++)];
    const list = this.#lists.get(id) ?? this.#api.list(ref, { ...selectors, ...key });
    const end = Number(from) + Number(limit ?? list.items.length);
    const hasMore = end < list.items.length;
    if (hasMore) this.#lists.set(id, list);
    else this.#lists.delete(id);
    const metadata = {
      resourceVersion: list.resourceVersion,
      continue: hasMore ? `${id}:${end}` : '',
    };
    const items = list.items.slice(Number(from), end).map(serverText);
    return `{"metadata":${JSON.stringify(metadata)},"items":[${items.join()}]}`;
  }

  #watch({ ref, query }: Call, response: ServerResponse): void {
    const send = (type: string, object: string): void =>
      void response.write(`{"type":"${type}","object":${object}}\n`);
    const options = { resourceVersion: '0', ...query, timeoutSeconds: 0 };
    const stop = this.#api.watch(ref, options, (event) => {
      if (event.kind !== 'bookmark') send(event.kind.toUpperCase(), serverText(event.object));
    });
    const bookmarks = setInterval(() => {
      send('BOOKMARK', `{"metadata":{"resourceVersion":"${this.#api.resourceVersion}"}}`);
    }, BOOKMARK_MS);
    response.flushHeaders();
    response.on('close', () => {
      stop();
      clearInterval(bookmarks);
    });
  }
}

function callOf(url: string): Call {
  const { pathname, searchParams } = new URL(url, 'http://api');
  const [, namespace, plural = '', name = '', subresource] = PATH.exec(pathname) ?? [];
  const ref = KINDS.get(plural);
  if (ref === undefined) throw kubeError('notFound', `the server has no ${pathname}`);
  const key = { name, ...(namespace !== undefined && { namespace }) };
  return { ref, key, subresource, query: Object.fromEntries(searchParams) };
}

function deletionOf(body: object, isDryRun: boolean): DeleteOptions & { by: string } {
  const { deleteOptions: sent = {} } = body as { deleteOptions?: { preconditions?: object } };
  return { ...sent, ...sent.preconditions, dryRun: isDryRun || 'dryRun' in sent, by: 'operator' };
}
