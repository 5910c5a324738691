import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { type Answer, HandServer } from '../../test/support/handServer.ts';
import type { Clock } from '../ports/clock.ts';
import {
  type KubeApiError,
  type KubeErrorCode,
  type KubeObject,
  type WatchEvent,
  WRITTEN_BY,
} from '../ports/kubeApi.ts';
import type { Logger } from '../ports/logger.ts';
import { LEASES, NODES, PODS } from '../schema/kubeKinds.ts';
import { ROLES } from '../schema/mezzoKinds.ts';
import { createSystemClock } from '../system/systemClock.ts';
import { createKubeApi, type KubeApiClient, type KubeApiOptions } from './createKubeApi.ts';
import { KubeConfig } from './kubeConfig.ts';

const folder = mkdtempSync(join(tmpdir(), 'mezzo-kube-api-'));
afterAll(() => rmSync(folder, { recursive: true }));

const silentLog: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silentLog,
};

type User = Parameters<KubeConfig['loadFromClusterAndUser']>[1];

function kubeConfigFor(server: string, user: User): KubeConfig {
  const config = new KubeConfig();
  config.loadFromClusterAndUser({ name: 'hand', server, skipTLSVerify: true }, user);
  return config;
}

const cleanups: (() => void | Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function setUp(
  answer: Answer,
  setting: Partial<KubeApiOptions> & { readonly user?: User } = {},
): Promise<{ api: KubeApiClient; server: HandServer; clock: Clock }> {
  const server = new HandServer(answer);
  const url = await server.start();
  const { user = { name: 'tester', token: 'secret-token' }, ...options } = setting;
  const clock = options.clock ?? createSystemClock();
  const api = createKubeApi({
    source: { kind: 'kubeConfig', kubeConfig: kubeConfigFor(url, user) },
    log: silentLog,
    ...options,
    clock,
  });
  cleanups.push(
    () => api.close(),
    () => server.stop(),
  );
  return { api, server, clock };
}

const json = (response: ServerResponse, status: number, body: unknown, headers = {}): void => {
  response.writeHead(status, { 'content-type': 'application/json', ...headers });
  response.end(JSON.stringify(body));
};

const pod = (name: string): KubeObject => ({
  metadata: { name, namespace: 'team', resourceVersion: '7' },
});
const newPod = (name: string): KubeObject => ({ metadata: { name, namespace: 'team' } });

/** Waits for real socket I/O without advancing the simulated time. */
async function settleUntil(clock: FakeClock, holds: () => boolean): Promise<void> {
  while (!holds()) await clock.settle();
}

async function failure(call: Promise<unknown>): Promise<KubeApiError> {
  try {
    await call;
  } catch (error) {
    return error as KubeApiError;
  }
  throw new Error('the call was expected to fail');
}

describe('requests', () => {
  test('sends the URL, credentials and content types that the API server expects', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')));
    const key = { name: 'a', namespace: 'team' };
    await api.get(PODS, key);
    await api.get(NODES, { name: 'n/1' });
    await api.patch(PODS, key, 'merge', { x: 1 }, { subresource: 'status' });
    await api.patch(PODS, key, 'json', []);
    await api.patch(PODS, key, 'apply', {}, { fieldManager: 'mezzo', force: true, dryRun: true });
    await api.delete(PODS, key, { uid: 'u', resourceVersion: '3', gracePeriodSeconds: 0 });
    await api.create(LEASES, { metadata: { name: 'l', namespace: 'team' } });
    expect(server.seen.map(({ method, url }) => `${method} ${url}`)).toEqual([
      'GET /api/v1/namespaces/team/pods/a',
      'GET /api/v1/nodes/n%2F1',
      'PATCH /api/v1/namespaces/team/pods/a/status',
      'PATCH /api/v1/namespaces/team/pods/a',
      'PATCH /api/v1/namespaces/team/pods/a?dryRun=All&fieldManager=mezzo&force=true',
      'DELETE /api/v1/namespaces/team/pods/a',
      'POST /apis/coordination.k8s.io/v1/namespaces/team/leases',
    ]);
    expect(server.seen.slice(2, 5).map(({ headers }) => headers['content-type'])).toEqual([
      'application/merge-patch+json',
      'application/json-patch+json',
      'application/apply-patch+yaml',
    ]);
    expect(server.seen[0]?.headers.authorization).toBe('Bearer secret-token');
    expect(JSON.parse(server.seen[5]?.body ?? '')).toMatchObject({
      preconditions: { uid: 'u', resourceVersion: '3' },
      gracePeriodSeconds: 0,
    });
    expect(JSON.parse(server.seen[6]?.body ?? '')).toMatchObject({
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
    });
  });

  test('deleteAll deletes by label selector and rejects an empty selector', async () => {
    const list = { kind: 'PartialObjectMetadataList', metadata: {}, items: [] };
    const { api, server } = await setUp((_request, response) => json(response, 200, list));
    const which = { namespace: 'team', labelSelector: 'job=a,instance in (1,2)' };
    await api.deleteAll(PODS, which);
    await api.deleteAll(PODS, { ...which, resourceVersion: '7' }, { dryRun: true });
    const path = '/api/v1/namespaces/team/pods?labelSelector=job%3Da%2Cinstance%20in%20(1%2C2)';
    expect(server.seen.map(({ method, url }) => `${method} ${url}`)).toEqual([
      `DELETE ${path}`,
      `DELETE ${path}&resourceVersion=7&resourceVersionMatch=NotOlderThan&dryRun=All`,
    ]);
    expect(server.seen[0]?.headers.accept).toContain('as=PartialObjectMetadataList');
    expect(JSON.parse(server.seen[1]?.body ?? '')).toMatchObject({ dryRun: ['All'] });
    const all = api.deleteAll(PODS, { namespace: 'team', labelSelector: ' ' });
    expect(await failure(all)).toMatchObject({ code: 'badRequest' });
    expect(server.seen).toHaveLength(2);
  });

  test('sends each impersonated group in a separate header', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 201, pod('a')));
    await api.create(PODS, newPod('a'), { impersonate: { user: 'ann', groups: ['dev', 'ops'] } });
    const raw = server.seen[0]?.rawHeaders ?? [];
    const groups = raw.filter((_, index) => raw[index - 1]?.toLowerCase() === 'impersonate-group');
    expect(groups).toEqual(['dev', 'ops']);
    expect(server.seen[0]?.headers['impersonate-user']).toBe('ann');
  });

  const OPS = 'system:serviceaccount:team:ops';
  test.each([
    ['ann', ['dev', 'system:authenticated'], ['dev']],
    ['ann', ['system:authenticated'], []],
    [OPS, ['system:serviceaccounts', 'system:serviceaccounts:team', 'system:authenticated'], []],
    [OPS, ['system:serviceaccounts', 'dev'], ['system:serviceaccounts', 'dev']],
  ])(
    'impersonating %s with the groups %j sends only the groups %j',
    async (user, groups, asked) => {
      const { api, server } = await setUp((_request, response) => json(response, 201, pod('a')));
      await api.create(PODS, newPod('a'), { impersonate: { user, groups } });
      const raw = server.seen[0]?.rawHeaders ?? [];
      const sent = raw.filter((_, index) => raw[index - 1]?.toLowerCase() === 'impersonate-group');
      expect(sent).toEqual(asked);
    },
  );

  test('lists page by page, adds apiVersion and kind to items, and removes their managedFields', async () => {
    const { api, server } = await setUp((_request, response) =>
      json(response, 200, {
        metadata: { resourceVersion: '9', continue: 'next' },
        items: [{ metadata: { name: 'a', managedFields: [{ manager: 'x' }] } }],
      }),
    );
    const page = await api.list(PODS, { limit: 1, labelSelector: 'a=b,c', resourceVersion: '0' });
    await api.list(PODS, { limit: 1, continueToken: 'next', resourceVersion: '0' });
    expect(page).toEqual({
      resourceVersion: '9',
      continueToken: 'next',
      items: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } }],
    });
    expect(server.seen.map(({ url }) => url)).toEqual([
      '/api/v1/pods?limit=1&resourceVersion=0&labelSelector=a%3Db%2Cc',
      '/api/v1/pods?limit=1&continue=next',
    ]);
  });

  test('replaces managedFields with the last writer of the spec, stored in a non-enumerable property', async () => {
    const by = (manager: string, time: string, fields: string) => ({
      manager,
      time,
      fieldsV1: { [fields]: {} },
    });
    const managedFields = [
      by('helm', '2026-01-01T08:00:00Z', 'f:spec'),
      by('kubectl-edit', '2026-01-01T09:00:00Z', 'f:spec'),
      by('mezzo', '2026-01-01T10:00:00Z', 'f:metadata'),
      by('mezzo', '2026-01-01T11:00:00Z', 'f:status'),
      { manager: 'autoscaler', subresource: 'scale', fieldsV1: { 'f:spec': {} } },
      {
        manager: 'ana',
        time: '2026-01-01T12:00:00Z',
        fieldsV1: { 'f:metadata': { 'f:annotations': { 'f:mezzo.dev/deletion-notice': {} } } },
      },
    ];
    const { api } = await setUp((_request, response) =>
      json(response, 200, { metadata: { name: 'a', managedFields }, spec: {} }),
    );
    const { metadata } = await api.get(ROLES, { name: 'a' });
    expect(metadata[WRITTEN_BY]).toEqual({
      manager: 'kubectl-edit',
      time: '2026-01-01T09:00:00Z',
      scaledBy: 'autoscaler',
      deletion: { manager: 'ana', time: '2026-01-01T12:00:00Z' },
    });
    expect(JSON.stringify({ ...metadata })).toBe('{"name":"a"}');
  });

  test('reuses a few connections for many calls', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')));
    await Promise.all(
      Array.from({ length: 300 }, () => api.get(PODS, { name: 'a', namespace: 'team' })),
    );
    expect(server.seen).toHaveLength(300);
    expect(server.connections).toBeLessThanOrEqual(8);
  });

  test('reuses the connection after a delete', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')));
    for (let call = 0; call < 10; call += 1)
      await api.delete(PODS, { name: 'a', namespace: 'team' }, { uid: 'u' });
    expect(server.seen).toHaveLength(10);
    expect(server.connections).toBeLessThanOrEqual(2);
  });

  test('rereads a token file immediately after a 401, and otherwise within 30 s', async () => {
    const path = join(folder, 'pod-token');
    writeFileSync(path, 'first\n');
    const clock = new FakeClock();
    const { api, server } = await setUp(
      (request, response) =>
        request.headers.authorization === 'Bearer revoked'
          ? json(response, 401, { reason: 'Unauthorized' })
          : json(response, 200, pod('a')),
      {
        clock,
        user: { name: 'pod', authProvider: { name: 'tokenFile', config: { tokenFile: path } } },
      },
    );
    await api.get(NODES, { name: 'n' });
    writeFileSync(path, 'revoked');
    await api.get(NODES, { name: 'n' });
    await clock.advance(30_001);
    expect((await failure(api.get(NODES, { name: 'n' }))).code).toBe('unauthorized');
    writeFileSync(path, 'second');
    await api.get(NODES, { name: 'n' });
    expect(server.seen.map(({ headers }) => headers.authorization)).toEqual([
      'Bearer first',
      'Bearer first',
      'Bearer revoked',
      'Bearer second',
    ]);
  });
});

describe('kubeconfig credentials', () => {
  /**
   * Creates a client from a kubeconfig file. Also returns the credentials that the client has sent.
   * The server rejects the token `revoked`.
   */
  const clientOf = async (user: object) => {
    const server = new HandServer((request, response) =>
      request.headers.authorization === 'Bearer revoked'
        ? json(response, 401, { reason: 'Unauthorized' })
        : json(response, 200, pod('a')),
    );
    const path = join(folder, 'config');
    const config = {
      clusters: [
        {
          name: 'c',
          cluster: { server: await server.start(), 'insecure-skip-tls-verify': true },
        },
      ],
      users: [{ name: 'u', user }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    };
    writeFileSync(path, JSON.stringify(config));
    const api = createKubeApi({
      source: { kind: 'file', path },
      clock: createSystemClock(),
      log: silentLog,
    });
    cleanups.push(
      () => api.close(),
      () => server.stop(),
    );
    return { api, sent: () => server.seen.map(({ headers }) => headers.authorization) };
  };

  test('uses the token file if both a relative tokenFile and an inline token are set', async () => {
    writeFileSync(join(folder, 'token'), 'of-the-file\n');
    const { api, sent } = await clientOf({ tokenFile: 'token', token: 'old' });
    await api.get(NODES, { name: 'n' });
    expect(sent()).toEqual(['Bearer of-the-file']);
  });

  test('reruns an exec plug-in only after a 401', async () => {
    const token = join(folder, 'plugin-token');
    writeFileSync(token, 'revoked');
    const script = `printf '{"status":{"token":"%s"}}' "$(cat ${token})"; printf fresh > ${token}`;
    const exec = {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: '/bin/sh',
      args: ['-c', script],
    };
    const { api, sent } = await clientOf({ exec });
    expect((await failure(api.get(NODES, { name: 'n' }))).code).toBe('unauthorized');
    await api.get(NODES, { name: 'n' });
    writeFileSync(token, 'nobody asked');
    await api.get(NODES, { name: 'n' });
    expect(sent()).toEqual(['Bearer revoked', 'Bearer fresh', 'Bearer fresh']);
  });
});

interface RefusalRow {
  readonly name: string;
  readonly status: number;
  readonly reason?: string;
  readonly onRead: KubeErrorCode;
  readonly onWrite: KubeErrorCode;
}

const REFUSALS: readonly RefusalRow[] = [
  {
    name: 'a bad request',
    status: 400,
    reason: 'BadRequest',
    onRead: 'badRequest',
    onWrite: 'badRequest',
  },
  {
    name: 'a missing right',
    status: 403,
    reason: 'Forbidden',
    onRead: 'forbidden',
    onWrite: 'forbidden',
  },
  {
    name: 'an absent object',
    status: 404,
    reason: 'NotFound',
    onRead: 'notFound',
    onWrite: 'notFound',
  },
  {
    name: 'a taken name',
    status: 409,
    reason: 'AlreadyExists',
    onRead: 'alreadyExists',
    onWrite: 'alreadyExists',
  },
  {
    name: 'a stale version',
    status: 409,
    reason: 'Conflict',
    onRead: 'conflict',
    onWrite: 'conflict',
  },
  { name: 'an expired version', status: 410, reason: 'Expired', onRead: 'gone', onWrite: 'gone' },
  { name: 'a body too large', status: 413, onRead: 'badRequest', onWrite: 'badRequest' },
  {
    name: 'a failed validation',
    status: 422,
    reason: 'Invalid',
    onRead: 'invalid',
    onWrite: 'invalid',
  },
  {
    name: 'an internal error, after which a write may be stored',
    status: 500,
    reason: 'InternalError',
    onRead: 'unavailable',
    onWrite: 'unknownOutcome',
  },
  { name: 'a refusal before handling', status: 503, onRead: 'unavailable', onWrite: 'unavailable' },
  {
    name: 'a server-side time-out, after which a write may be stored',
    status: 504,
    reason: 'Timeout',
    onRead: 'unavailable',
    onWrite: 'unknownOutcome',
  },
];

describe('error responses', () => {
  test.each(REFUSALS)('$name ($status) is mapped to the right error code', async (row) => {
    const { api } = await setUp((_request, response) =>
      json(response, row.status, { kind: 'Status', message: 'why', reason: row.reason }),
    );
    const read = await failure(api.get(PODS, { name: 'a', namespace: 'team' }));
    expect(read).toMatchObject({ name: 'KubeApiError', code: row.onRead, status: row.status });
    expect(read.message).toContain('why');
    expect((await failure(api.create(PODS, newPod('a')))).code).toBe(row.onWrite);
  });

  test('reports Retry-After in milliseconds, and does not retry a write after a 429', async () => {
    const { api, server } = await setUp((_request, response) =>
      json(response, 429, { reason: 'TooManyRequests' }, { 'retry-after': '3' }),
    );
    expect(await failure(api.create(PODS, newPod('a')))).toMatchObject({
      code: 'tooManyRequests',
      retryAfterMs: 3_000,
    });
    expect(server.seen).toHaveLength(1);
  });

  test('retries a throttled read after Retry-After, at most three times', async () => {
    let refusals = 2;
    const { api, server, clock } = await setUp((_request, response) => {
      refusals -= 1;
      if (refusals >= 0) json(response, 429, {}, { 'retry-after': '1' });
      else json(response, 200, pod('a'));
    });
    const startMs = clock.monotonicMs();
    await api.get(NODES, { name: 'n' });
    expect(clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(1_990);
    expect(server.seen).toHaveLength(3);
  });

  test('quotes an HTML error page from a proxy in the error message', async () => {
    const { api } = await setUp((_request, response) => {
      response.writeHead(502, { 'content-type': 'text/html' });
      response.end('<h1>Bad\nGateway</h1>');
    });
    const error = await failure(api.get(NODES, { name: 'n' }));
    expect(error.code).toBe('unavailable');
    expect(error.message).toContain('<h1>Bad Gateway</h1>');
  });

  test('sends no request if an object lacks its namespace, or if its resourceVersion is missing or unexpected', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')));
    expect((await failure(api.create(PODS, { metadata: { name: 'a' } }))).message).toContain(
      'metadata.namespace',
    );
    const withoutVersion = { metadata: { name: 'a', namespace: 'team' } };
    expect((await failure(api.update(PODS, withoutVersion))).message).toContain('resourceVersion');
    expect(await failure(api.create(PODS, pod('a')))).toMatchObject({ code: 'badRequest' });
    expect(server.seen).toHaveLength(0);
  });
});

describe('lost replies', () => {
  test('reports a refused connection as unavailable even for a write, because nothing was sent', async () => {
    const { api, server } = await setUp(() => undefined);
    server.stop();
    expect((await failure(api.create(PODS, newPod('a')))).code).toBe('unavailable');
    expect((await failure(api.get(NODES, { name: 'n' }))).code).toBe('unavailable');
  });

  test('if the connection breaks after the request was sent, a write fails with unknownOutcome and a read with unavailable', async () => {
    const { api } = await setUp((_request, response) => response.socket?.destroy());
    expect((await failure(api.create(PODS, newPod('a')))).code).toBe('unknownOutcome');
    expect((await failure(api.get(NODES, { name: 'n' }))).code).toBe('unavailable');
  });

  test('a write fails with unknownOutcome if its response is truncated', async () => {
    const { api } = await setUp((_request, response) => {
      response.writeHead(201, { 'content-length': '100' });
      response.write('{"metadata":');
      setTimeout(() => response.socket?.destroy(), 20);
    });
    expect((await failure(api.create(PODS, newPod('a')))).code).toBe('unknownOutcome');
  });

  test('aborts the call and its connection if no response arrives before the deadline', async () => {
    // The deadline must be long enough for a busy machine to connect. If it expired before that,
    // nothing would be sent, and the outcome would be known.
    const { api } = await setUp(() => undefined, { deadlineMs: 1_000 });
    const error = await failure(api.create(PODS, newPod('a')));
    expect(error.code).toBe('unknownOutcome');
    expect(error.message).toContain('no reply within 1000 ms');
    expect((await failure(api.get(NODES, { name: 'n' }))).code).toBe('unavailable');
  });

  test('an abort signal cancels a write in progress, and prevents a queued write from being sent', async () => {
    const { api, server } = await setUp(() => undefined, { concurrentWrites: 1 });
    const abort = new AbortController();
    const underWay = failure(api.create(PODS, newPod('a'), { signal: abort.signal }));
    const waiting = failure(api.create(PODS, newPod('b'), { signal: abort.signal }));
    while (server.seen.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    abort.abort(new Error('leadership lost'));
    expect((await underWay).code).toBe('unknownOutcome');
    expect((await waiting).code).toBe('unavailable');
    expect((await waiting).message).toContain('leadership lost');
    expect(server.seen).toHaveLength(1);
  });
});

describe('stillWanted', () => {
  test('is checked when a write is sent, not when it is queued', async () => {
    const release: PromiseWithResolvers<void> = Promise.withResolvers();
    const { api, server } = await setUp(
      (_request, response) => void release.promise.then(() => json(response, 201, pod('a'))),
      { concurrentWrites: 1 },
    );
    let wanted = true;
    const first = api.create(PODS, newPod('a'), { stillWanted: () => wanted });
    const second = failure(api.create(PODS, newPod('b'), { stillWanted: () => wanted }));
    while (server.seen.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    wanted = false;
    release.resolve();
    await first;
    expect(await second).toMatchObject({ code: 'unavailable' });
    expect((await second).message).toContain('no longer wanted');
    expect(server.seen).toHaveLength(1);
  });
});

describe('limits', () => {
  test('limits concurrent writes, and lease writes bypass the limit', async () => {
    let running = 0;
    let most = 0;
    const leased = Promise.withResolvers<void>();
    const { api, server } = await setUp(
      (request, response) => {
        if (request.url.includes('leases')) {
          response.once('finish', leased.resolve);
          json(response, 200, pod('lease'));
          return;
        }
        running += 1;
        most = Math.max(most, running);
        const answer = (): void => {
          running -= 1;
          json(response, 201, pod('a'));
        };
        void leased.promise.then(() => setTimeout(answer, 50));
      },
      { concurrentWrites: 3 },
    );
    const order: string[] = [];
    const writes = Array.from({ length: 9 }, async () => {
      await api.create(PODS, newPod('a'));
      order.push('pod');
    });
    const lease = api.update(LEASES, pod('lease')).then(() => order.push('lease'));
    await Promise.all([...writes, lease]);
    expect(most).toBe(3);
    expect(order[0]).toBe('lease');
    expect(server.seen).toHaveLength(10);
  });

  test('the hanging writes of one namespace hold up no other', async () => {
    const { api } = await setUp(
      ({ url }, response) => void (url.includes('/other/') && json(response, 201, pod('a'))),
      { concurrentWrites: 2 },
    );
    const hung = Array.from({ length: 9 }, () => failure(api.create(PODS, newPod('a'))));
    const other = api.create(PODS, { metadata: { name: 'a', namespace: 'other' } });
    expect(await Promise.race([other, ...hung])).toHaveProperty('metadata.name', 'a');
  });

  test('a write need not wait for the connection of the write before it', async () => {
    const batch: (() => void)[] = [];
    const { api, server } = await setUp(
      (_request, response) => {
        if (batch.push(() => json(response, 201, pod('a'))) === 8)
          for (const answer of batch.splice(0)) answer();
      },
      { concurrentWrites: 8 },
    );
    await Promise.all(Array.from({ length: 64 }, () => api.create(PODS, newPod('a'))));
    expect(server.connections).toBeGreaterThan(12);
    expect(server.connections).toBeLessThanOrEqual(18);
  });

  test('rate-limits calls that exceed the burst', async () => {
    const clock = new FakeClock();
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')), {
      clock,
      qps: 10,
      burst: 5,
    });
    let done = 0;
    const calls = Array.from({ length: 7 }, async () => {
      await api.get(NODES, { name: 'n' });
      done += 1;
    });
    const until = (count: number): Promise<void> =>
      settleUntil(clock, () => server.seen.length >= count && done >= count);
    await until(5);
    for (let turn = 0; turn < 50; turn += 1) await clock.settle();
    expect(server.seen).toHaveLength(5);
    await clock.advance(100);
    await until(6);
    expect(server.seen).toHaveLength(6);
    await clock.advance(100);
    await Promise.all(calls);
  });

  test('rate-limits each verb separately', async () => {
    const { api, server } = await setUp((_request, response) => json(response, 200, pod('a')), {
      qps: 0.5,
      burst: 2,
      deadlineMs: 500,
    });
    const key = { name: 'a', namespace: 'team' };
    for (let call = 0; call < 2; call += 1) {
      await api.patch(PODS, key, 'merge', {});
      await api.delete(PODS, key);
    }
    expect(server.seen).toHaveLength(4);
  });

  test('reads characters whose bytes arrive in different chunks', async () => {
    const { api } = await setUp((_request, response) => {
      for (const byte of Buffer.from(JSON.stringify({ ...pod('a'), fill: 'é日🎵' })))
        response.write(Buffer.of(byte));
      response.end();
    });
    expect(await api.get(NODES, { name: 'n' })).toMatchObject({ fill: 'é日🎵' });
  });

  test('rejects a response that exceeds the size limit', async () => {
    const { api } = await setUp(
      (_request, response) => json(response, 200, { ...pod('a'), fill: 'x'.repeat(5_000) }),
      { maxReplyBytes: 4_000 },
    );
    expect((await failure(api.get(NODES, { name: 'n' }))).message).toContain('longer than 4000');
  });
});

describe('metrics', () => {
  test('each call is reported once, with its verb and result', async () => {
    const seen: string[] = [];
    const { api } = await setUp(
      (request, response) =>
        request.method === 'GET'
          ? json(response, 200, pod('a'))
          : json(response, 409, { reason: 'Conflict' }),
      {
        metrics: {
          callFinished: ({ verb, plural, code }) => seen.push(`${verb} ${plural} ${code}`),
        },
      },
    );
    await api.get(NODES, { name: 'n' });
    await failure(api.update(PODS, pod('a')));
    expect(seen).toEqual(['get nodes ok', 'update pods conflict']);
  });
});

const line = (type: string, object: unknown): string => `${JSON.stringify({ type, object })}\n`;

describe('watch', () => {
  const open = (
    api: KubeApiClient,
    onEvent: (event: WatchEvent<KubeObject>) => void,
    signal?: AbortSignal,
  ) =>
    api.watch(
      PODS,
      { resourceVersion: '5', timeoutSeconds: 300 },
      onEvent,
      signal ?? new AbortController().signal,
    );

  test('delivers events in order regardless of chunk boundaries, and resolves when the watch closes normally', async () => {
    const text = [
      line('ADDED', { ...pod('é-1'), spec: { a: 'x\\ny' } }),
      line('MODIFIED', pod('b')),
      line('DELETED', pod('c')),
      line('BOOKMARK', { kind: 'Pod', metadata: { resourceVersion: '12' } }),
    ].join('');
    const bytes = Buffer.from(text);
    const { api, server } = await setUp((_request, response) => {
      response.writeHead(200);
      let index = 0;
      const drip = (): void => {
        if (index >= bytes.length) response.end();
        else {
          response.write(bytes.subarray(index, index + 7));
          index += 7;
          setImmediate(drip);
        }
      };
      drip();
    });
    const events: string[] = [];
    const end = await open(api, (event) =>
      events.push(
        event.kind === 'bookmark'
          ? `bookmark ${event.resourceVersion}`
          : `${event.kind} ${event.object.metadata.name}`,
      ),
    );
    expect(end).toEqual({ kind: 'closed' });
    expect(events).toEqual(['added é-1', 'modified b', 'deleted c', 'bookmark 12']);
    expect(server.seen[0]?.url).toBe(
      '/api/v1/pods?watch=true&allowWatchBookmarks=true&resourceVersion=5&timeoutSeconds=300',
    );
  });

  const ERRORS: readonly { name: string; answer: Answer; code: KubeErrorCode }[] = [
    {
      name: 'an ERROR event 410',
      answer: (_request, response) => {
        response.writeHead(200);
        response.end(
          line('ERROR', { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' }),
        );
      },
      code: 'gone',
    },
    {
      name: 'an HTTP 410 response',
      answer: (_request, response) => json(response, 410, { reason: 'Expired' }),
      code: 'gone',
    },
    {
      name: 'an ERROR event 500',
      answer: (_request, response) => {
        response.writeHead(200);
        response.end(line('ERROR', { kind: 'Status', code: 500, message: 'etcd' }));
      },
      code: 'unavailable',
    },
    {
      name: 'a line that is not JSON',
      answer: (_request, response) => {
        response.writeHead(200);
        response.end('{"type":\n');
      },
      code: 'unavailable',
    },
    {
      name: 'a stream that ends inside an event',
      answer: (_request, response) => {
        response.writeHead(200);
        response.end('{"type":"ADDED","object":');
      },
      code: 'unavailable',
    },
    {
      name: 'a broken connection',
      answer: (_request, response) => {
        response.writeHead(200);
        response.write(line('ADDED', pod('a')));
        setTimeout(() => response.socket?.destroy(), 20);
      },
      code: 'unavailable',
    },
    {
      name: 'a 429',
      answer: (_request, response) => json(response, 429, {}, { 'retry-after': '1' }),
      code: 'tooManyRequests',
    },
  ];

  test.each(ERRORS)('on $name, fails with the error code $code', async ({ answer, code }) => {
    const { api } = await setUp(answer);
    expect(await failure(open(api, () => undefined))).toMatchObject({ name: 'KubeApiError', code });
  });

  test('aborting ends the watch, closes its connection, and stops further events', async () => {
    const { api, server } = await setUp((_request, response) => {
      response.writeHead(200);
      setInterval(() => response.write(line('ADDED', pod('a'))), 5).unref();
    });
    const abort = new AbortController();
    let events = 0;
    const ended = failure(
      open(
        api,
        () => {
          events += 1;
          if (events === 3) abort.abort(new Error('stopped'));
        },
        abort.signal,
      ),
    );
    expect((await ended).code).toBe('unavailable');
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(events).toBe(3);
    // Poll, because a busy machine may be slow. If a socket stays open, the test fails by timing
    // out.
    while (server.sockets.size > 0) await new Promise((resolve) => setTimeout(resolve, 5));
  });

  test('a watch that its caller ends is counted as cancelled, not as an outage', async () => {
    const codes: string[] = [];
    const { api } = await setUp(
      (_request, response) => void response.write(line('ADDED', pod('a'))),
      {
        metrics: { callFinished: ({ code }) => codes.push(code) },
      },
    );
    const abort = new AbortController();
    await failure(open(api, () => abort.abort(), abort.signal));
    expect(codes).toEqual(['cancelled']);
  });

  test('a watch is exempt from the call deadline, but is aborted after its own timeout plus the grace period', async () => {
    const clock = new FakeClock();
    let opened = false;
    const { api } = await setUp(
      (_request, response) => {
        response.writeHead(200);
        response.write(line('ADDED', pod('a')));
        opened = true;
      },
      { clock },
    );
    let events = 0;
    let ended: KubeApiError | undefined;
    void failure(
      open(api, () => {
        events += 1;
      }),
    ).then((error) => (ended = error));
    await settleUntil(clock, () => opened && events > 0);
    await clock.advance(329_000);
    expect(ended).toBeUndefined();
    await clock.advance(2_000);
    expect(ended?.code).toBe('unavailable');
  });

  test('an exception in the event handler ends the watch without crashing the process', async () => {
    const { api } = await setUp((_request, response) => {
      response.writeHead(200);
      response.write(line('ADDED', pod('a')));
    });
    const error = await failure(
      open(api, () => {
        throw new Error('handler broke');
      }),
    );
    expect(error.code).toBe('unavailable');
    expect(error.message).toContain('handler broke');
  });
});

describe('kubeconfig', () => {
  test('rejects a context without a cluster and explains how to fix it', () => {
    const config = new KubeConfig();
    config.loadFromOptions({ clusters: [], users: [], contexts: [], currentContext: 'nowhere' });
    expect(() =>
      createKubeApi({
        source: { kind: 'kubeConfig', kubeConfig: config },
        clock: createSystemClock(),
        log: silentLog,
      }),
    ).toThrow(/"nowhere" names no cluster/);
  });
});
