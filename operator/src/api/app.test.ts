import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { AGENT_ACCOUNT, ApiHarness, until } from '../../../test/support/apiHarness.ts';

const SUBSCRIBE = { type: 'SUBSCRIBE', subscribe: { framework_info: { user: 'u', name: 'n' } } };
const STREAM = { 'mesos-stream-id': 'ffffffff-0000-4000-8000-000000000000' };
const SCHEDULER = '/api/v1/scheduler';

let api: ApiHarness;
beforeEach(async () => {
  api = await ApiHarness.start();
});
afterEach(() => api.stop());

async function faultOf(response: Response): Promise<string> {
  expect(response.headers.get('content-type')).toBe('application/json; charset=utf-8');
  const body = (await response.json()) as { error: { status: number; message: string } };
  expect(body.error.status).toBe(response.status);
  return body.error.message;
}

test.each([
  ['/master/frameworks/', '/master/frameworks'],
  ['/tasks/?task_id=a/', '/tasks?task_id=a/'],
  ['/metrics/', '/metrics'],
])('a trailing slash is ignored: %s is the same as %s', async (path, same) => {
  const alice = { authorization: 'Bearer alice' };
  const [first, other] = [await api.get(path, alice), await api.get(same, alice)];
  expect([first.status, other.status]).toEqual([200, 200]);
  expect(await first.text()).toBe(await other.text());
});

describe('POST /api/v1/scheduler, request validation', () => {
  test('redirects to the leader with 307 before any other check', async () => {
    api.leadership = { kind: 'other', address: '10.0.0.2:5050' };
    const response = await api.post('garbage', { authorization: 'Bearer bad' });
    expect(response.status).toBe(307);
    expect(response.headers.get('location')).toBe('//10.0.0.2:5050/api/v1/scheduler');
  });

  test('keeps a caller of the HTTPS port on that port, and no other caller', async () => {
    const redirectWith = async (httpsPort: number) => {
      api.leadership = { kind: 'other', address: '[fd00::2]:5050', httpsPort };
      return (await api.post('garbage')).headers.get('location');
    };
    const { port } = api.server;
    expect(await redirectWith(port)).toBe(`//[fd00::2]:${port}/api/v1/scheduler`);
    expect(await redirectWith(1)).toBe('//[fd00::2]:5050/api/v1/scheduler');
  });

  test.each([
    ['no leader known', { kind: 'unknown' } as const],
    ['leader still recovering', { kind: 'self', hub: undefined } as const],
  ])('%s: 503', async (_name, leadership) => {
    api.leadership = leadership;
    expect((await api.post(SUBSCRIBE)).status).toBe(503);
  });

  test.each([
    ['no credentials', {}, 401],
    ['a bad token', { authorization: 'Bearer bad' }, 401],
    ['a wrong secret', { authorization: `Basic ${btoa('old-client:wrong')}` }, 401],
    ['an unknown scheme', { authorization: 'Digest x' }, 401],
    ['reviews unavailable', { authorization: 'Bearer away' }, 503],
  ])('%s: %j', async (_name, headers, status) => {
    const response = await fetch(api.url + SCHEDULER, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers } as never,
      body: JSON.stringify(SUBSCRIBE),
    });
    expect(response.status).toBe(status);
    if (status === 401) expect(response.headers.get('www-authenticate')).toContain('Bearer');
    await faultOf(response);
  });

  test('returns 405 with an Allow header for GET', async () => {
    const response = await api.get(SCHEDULER, { authorization: 'Bearer alice' });
    expect(response.status).toBe(405);
    expect(response.headers.get('allow')).toBe('POST');
  });

  test.each([
    ['application/json; charset=utf-8', 415],
    ['Application/JSON', 415],
    ['text/plain', 415],
    ['application/x-protobuf; charset=utf-8', 415],
  ])('the content type %s returns %d', async (type, status) => {
    expect((await api.post(SUBSCRIBE, { 'content-type': type })).status).toBe(status);
  });

  test('names the charset as the reason for refusing a known content type', async () => {
    const refusal = async (type: string) =>
      await (await api.post(SUBSCRIBE, { 'content-type': type })).text();
    expect(await refusal('application/json; charset=utf-8')).toContain('such as charset');
    expect(await refusal('text/plain')).not.toContain('charset');
  });

  test('returns 400 without a content type', async () => {
    const stream = await api.rawRequest(
      `POST ${SCHEDULER} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer alice\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}`,
    );
    await new Promise((resolve) => stream.socket.once('close', resolve));
    expect(stream.head).toContain('HTTP/1.1 400');
  });

  test.each([
    ['no JSON', '{', /not valid JSON/],
    ['JSON that is too deep', '['.repeat(65) + ']'.repeat(65), /deeper than 64/],
    ['JSON of too many lists', `[${'[],'.repeat(400_000)}[]]`, /more than 400000 brackets/],
    ['a call without a type', {}, /'type'/],
    ['a call without a framework id', { type: 'REVIVE' }, /'framework_id'/],
    [
      'a field of the wrong kind',
      { ...SUBSCRIBE, subscribe: { framework_info: { user: 1, name: 'n' } } },
      /framework_info\.user/,
    ],
  ])('%s: returns 400 with the reason', async (_name, body, message) => {
    const response = await api.post(body);
    expect(response.status).toBe(400);
    expect(await faultOf(response)).toMatch(message);
  });

  test('returns 413 for an oversized body, with or without Content-Length', async () => {
    const huge = `"${'x'.repeat(4 * 1024 * 1024)}"`;
    expect((await api.post(huge)).status).toBe(413);
    const stream = await api.rawRequest(
      `POST ${SCHEDULER} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer alice\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n`,
    );
    const piece = 'x'.repeat(65_536);
    for (let sent = 0; sent <= 80; sent += 1) stream.socket.write(`10000\r\n${piece}\r\n`);
    await new Promise((resolve) => stream.socket.once('close', resolve));
    expect(stream.head).toContain('HTTP/1.1 413');
  });

  test('returns 415 for a compressed body', async () => {
    expect((await api.post(SUBSCRIBE, { 'content-encoding': 'gzip' })).status).toBe(415);
  });

  test.each([
    ['text/html', 406],
    ['application/x-protobuf;q=0, application/json;q=0', 406],
    ['application/x-protobuf', 200],
    ['application/json;q=0', 406],
    ['application/x-protobuf, application/json', 200],
    ['*/*', 200],
  ])('SUBSCRIBE with the Accept header %s returns %d', async (accept, status) => {
    const response = await api.post(SUBSCRIBE, { accept });
    expect(response.status).toBe(status);
    await response.body?.cancel();
  });

  test('ignores the Accept header for calls other than SUBSCRIBE', async () => {
    const response = await api.post(
      { type: 'REVIVE', framework_id: { value: 'x' } },
      { accept: 'text/html' },
    );
    expect(await faultOf(response)).toBe('Framework cannot be found');
  });

  test('returns 400 for SUBSCRIBE with a stream ID', async () => {
    expect((await api.post(SUBSCRIBE, STREAM)).status).toBe(400);
  });

  test('a rejected subscription returns 200 with one ERROR event, then closes the stream', async () => {
    const info = { user: 'u', name: 'n', role: 'nope' };
    const response = await api.post({ type: 'SUBSCRIBE', subscribe: { framework_info: info } });
    expect(response.status).toBe(200);
    const text = await response.text();
    const [length, json = ''] = text.split('\n');
    expect(Number(length)).toBe(json.length);
    expect(JSON.parse(json)).toMatchObject({
      type: 'ERROR',
      error: { message: expect.stringContaining("Role 'nope'") },
    });
  });

  test('other calls return 202 with no body on success, and 400, 403 or 501 on failure', async () => {
    for (const path of [SCHEDULER, `/master${SCHEDULER}`]) {
      const subscribed = await api.post(SUBSCRIBE, {}, path);
      const streamId = subscribed.headers.get('mesos-stream-id') ?? '';
      const reader = subscribed.body?.getReader();
      const first = new TextDecoder().decode((await reader?.read())?.value);
      const [length = '', rest = ''] = first.split('\n');
      const event = JSON.parse(rest.slice(0, Number(length))) as {
        subscribed: { framework_id: object };
      };
      const id = event.subscribed.framework_id;
      const call = async (type: string, headers: object): Promise<Response> =>
        await api.post({ type, framework_id: id }, headers as never, path);
      const accepted = await call('REVIVE', { 'mesos-stream-id': streamId });
      expect([accepted.status, await accepted.text()]).toEqual([202, '']);
      expect((await call('REVIVE', {})).status).toBe(400);
      expect((await call('REVIVE', STREAM)).status).toBe(400);
      expect((await call('UNKNOWN', { 'mesos-stream-id': streamId })).status).toBe(501);
      expect(
        (await call('REVIVE', { 'mesos-stream-id': streamId, authorization: 'Bearer eve' })).status,
      ).toBe(400);
      await reader?.cancel();
    }
  });

  test('UPDATE_FRAMEWORK responds with 200, 400 or 403 after the update completes', async () => {
    const subscribed = await api.post(SUBSCRIBE);
    const streamId = subscribed.headers.get('mesos-stream-id') ?? '';
    const id = { value: 'mezzo-1-0000' };
    const update = async (info: object): Promise<number> => {
      const framework_info = { user: 'root', name: 'test', id, ...info };
      const call = {
        type: 'UPDATE_FRAMEWORK',
        framework_id: id,
        update_framework: { framework_info },
      };
      return (await api.post(call, { 'mesos-stream-id': streamId })).status;
    };
    await until('connected', () => api.world.hub.frameworks()[0]?.connected === true);
    const { user } = SUBSCRIBE.subscribe.framework_info;
    expect(await update({ user, failover_timeout: 5 })).toBe(200);
    expect(await update({ user: `${user}2` })).toBe(400);
    api.world.addRole('eng');
    api.world.authorizer.denied.add('alice offer eng');
    await until('the role is seen', async () => (await update({ user, role: 'eng' })) === 403);
    await subscribed.body?.cancel();
  });

  test('accepts HTTP Basic authentication from old clients', async () => {
    const response = await api.post(SUBSCRIBE, {
      authorization: `Basic ${btoa('old-client:secret')}`,
    });
    expect(response.status).toBe(200);
    await response.body?.cancel();
    expect(api.world.frameworkObjects()[0]?.spec.principal).toBe('old-client');
  });
});

test('returns 400 with both names when the FrameworkInfo principal differs from the caller', async () => {
  const info = { user: 'root', name: 'x', principal: 'mallory' };
  const call = { type: 'SUBSCRIBE', subscribe: { framework_info: info } };
  const response = await api.post(call);
  expect(response.status).toBe(400);
  expect(await response.text()).toMatch(/'alice' does not match principal .*mallory/);
});

test('ignores the principal that an anonymous caller sends in FrameworkInfo', async () => {
  await api.stop();
  api = await ApiHarness.start({ anonymous: 'nobody' });
  const info = { ...SUBSCRIBE.subscribe.framework_info, principal: 'mallory' };
  const post = (call: object, headers = {}): Promise<Response> =>
    fetch(`${api.url}/api/v1/scheduler`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(call),
    });
  const subscribed = await post({ type: 'SUBSCRIBE', subscribe: { framework_info: info } });
  expect(subscribed.status).toBe(200);
  await until('connected', () => api.world.hub.frameworks()[0]?.connected === true);
  const id = { value: api.world.hub.frameworks()[0]?.id };
  const update = (principal: string): Promise<Response> =>
    post(
      {
        type: 'UPDATE_FRAMEWORK',
        framework_id: id,
        update_framework: { framework_info: { ...info, id, principal, failover_timeout: 5 } },
      },
      { 'mesos-stream-id': subscribed.headers.get('mesos-stream-id') ?? '' },
    );
  const updated = await update('mallory');
  expect([updated.status, await updated.text()]).toEqual([200, '']);
  const changed = await update('trudy');
  expect(await changed.json()).toMatchObject({
    error: { status: 400, message: "Changing framework's principal is not allowed" },
  });
  await subscribed.body?.cancel();
  expect(api.world.frameworkObjects().map((framework) => framework.spec.principal)).toEqual([
    'nobody',
  ]);
});

describe('limits', () => {
  test('returns 429 with Retry-After when a principal exceeds its call rate', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { callsPerSecond: 1, burst: 3 } });
    const statuses: number[] = [];
    for (let call = 0; call < 5; call += 1) statuses.push((await api.post({})).status);
    expect(statuses).toEqual([400, 400, 400, 429, 429]);
    expect((await api.post({})).headers.get('retry-after')).toBe('1');
    expect((await api.post({}, { authorization: 'Bearer bob' })).status).toBe(400);
  });

  test('returns 429 when a framework exceeds its call rate across all callers', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { callsPerSecond: 1, burst: 2 } });
    const revive = { type: 'REVIVE', framework_id: { value: 'of-alice' } };
    const statuses: number[] = [];
    for (const who of ['alice', 'bob', 'carol'])
      statuses.push((await api.post(revive, { authorization: `Bearer ${who}` })).status);
    expect(statuses).toEqual([400, 400, 429]);
  });

  test('returns 429 without checking credentials after repeated authentication failures from an address', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { failuresPerSecond: 1 } });
    const statuses: number[] = [];
    for (let call = 0; call < 4; call += 1)
      statuses.push((await api.post({}, { authorization: 'Bearer bad' })).status);
    expect(statuses).toEqual([401, 401, 429, 429]);
  });

  test('limits the streams per principal, and frees a slot when a stream closes', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { maxStreams: 3, maxStreamsPerPrincipal: 1 } });
    const first = await api.post(SUBSCRIBE);
    const refused = await api.post(SUBSCRIBE);
    expect([first.status, refused.status]).toEqual([200, 503]);
    expect(refused.headers.get('retry-after')).toBe('10');
    expect(await faultOf(refused)).toContain("Principal 'alice' has 1 open streams");
    const other = await api.post(SUBSCRIBE, { authorization: 'Bearer bob' });
    expect(other.status).toBe(200);
    await first.body?.cancel();
    await until('capacity again', async () => {
      const again = await api.post(SUBSCRIBE);
      await again.body?.cancel();
      return again.status === 200;
    });
    await other.body?.cancel();
  });

  test('counts open streams separately for frameworks and operator API clients', async () => {
    await api.stop();
    const open = new Map<string, number>();
    api = await ApiHarness.start({
      onStream: (reader, change) => void open.set(reader, (open.get(reader) ?? 0) + change),
    });
    const streams = [
      await api.post(SUBSCRIBE),
      await api.post({ type: 'SUBSCRIBE' }, {}, '/api/v1'),
    ];
    expect(streams.map(({ status }) => status)).toEqual([200, 200]);
    const isCounted = (): boolean => open.get('framework') === 1 && open.get('operatorApi') === 1;
    await until('both to count', isCounted);
    for (const stream of streams) await stream.body?.cancel();
    await until('none to be left', () => [...open.values()].every((count) => count === 0));
  });

  test('returns 429 and creates no Framework when the subscription rate is exceeded', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { subscriptionsPerSecond: 1, subscriptionBurst: 2 } });
    const statuses: number[] = [];
    for (let count = 0; count < 3; count += 1) {
      const response = await api.post(SUBSCRIBE);
      statuses.push(response.status);
      await response.body?.cancel();
    }
    expect(statuses).toEqual([200, 200, 429]);
    expect(api.world.frameworkObjects()).toHaveLength(2);
  });

  test('returns 503 when the stream limit is reached', async () => {
    await api.stop();
    api = await ApiHarness.start({ limits: { maxStreams: 1 } });
    const first = await api.post(SUBSCRIBE);
    expect(first.status).toBe(200);
    expect((await api.post(SUBSCRIBE)).status).toBe(503);
    await first.body?.cancel();
  });
});

describe('callers without credentials', () => {
  test('become the anonymous principal if that is configured, while wrong credentials are still rejected', async () => {
    await api.stop();
    api = await ApiHarness.start({ anonymous: 'local' });
    const send = async (headers: object): Promise<Response> =>
      await fetch(api.url + SCHEDULER, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(SUBSCRIBE),
      });
    const response = await send({});
    expect(response.status).toBe(200);
    await response.body?.cancel();
    expect(api.world.frameworkObjects()[0]?.spec.principal).toBe('local');
    expect((await send({ authorization: 'Bearer bad' })).status).toBe(401);
  });

  test('include callers that use an unsupported authorization scheme, which stay anonymous', async () => {
    await api.stop();
    api = await ApiHarness.start({ anonymous: 'local', basic: false });
    const authorization = `Basic ${btoa('some:one')}`;
    expect((await api.get('/slaves', { authorization })).status).toBe(200);
    const claiming = { ...SUBSCRIBE.subscribe.framework_info, principal: 'some' };
    const call = { type: 'SUBSCRIBE', subscribe: { framework_info: claiming } };
    const response = await api.post(call, { authorization });
    expect(response.status).toBe(200);
    await response.body?.cancel();
    expect(api.world.frameworkObjects()[0]?.spec.principal).toBe('local');
  });
});

describe('read endpoints', () => {
  test.each(['', '/master'])(
    '/version, /health and /redirect under %j need no credentials',
    async (prefix) => {
      const version = (await (await api.get(`${prefix}/version`)).json()) as { version: string };
      expect(version.version).toBe('1.11.0');
      expect((await api.get(`${prefix}/health`)).status).toBe(200);
      const redirect = await api.get(`${prefix}/redirect`);
      expect([redirect.status, redirect.headers.get('location')]).toEqual([307, '//10.0.0.9:5050']);
      api.leadership = { kind: 'other', address: '10.0.0.2:5050' };
      expect((await api.get(`${prefix}/redirect`)).headers.get('location')).toBe('//10.0.0.2:5050');
      api.leadership = { kind: 'unknown' };
      expect((await api.get(`${prefix}/redirect`)).status).toBe(503);
    },
  );

  test.each([
    '/state',
    '/master/state',
    '/metrics/snapshot',
    '/api/roles',
    '/api/tasks',
    '/api/agents',
    '/api/jobs',
  ])('%s returns 401 without credentials, 200 with credentials, and 405 for POST', async (path) => {
    expect((await api.get(path)).status).toBe(401);
    const response = await api.get(path, { authorization: 'Bearer alice' });
    expect(response.status).toBe(200);
    await response.json();
    expect((await api.post({}, {}, path)).status).toBe(405);
  });

  test('/state lists frameworks with their tasks, and agents', async () => {
    const who = await api.world.subscribe({ name: 'shown' });
    const state = await (await api.get('/state', { authorization: 'Bearer alice' })).json();
    expect(state).toMatchObject({
      version: '1.11.0',
      activated_slaves: 1,
      slaves: [{ id: 'node-1', resources: { cpus: 4, mem: 2048 }, used_resources: { cpus: 1.5 } }],
      frameworks: [{ id: who.id, name: 'shown', active: true, tasks: [] }],
    });
  });

  test('/metrics/snapshot reports framework counts and resource totals', async () => {
    await api.world.subscribe();
    const snapshot = await (
      await api.get('/metrics/snapshot', { authorization: 'Bearer alice' })
    ).json();
    expect(snapshot).toMatchObject({
      'master/elected': 1,
      'master/frameworks_connected': 1,
      'master/cpus_total': 4,
      'master/cpus_used': 1.5,
      'master/cpus_percent': 0.375,
    });
  });

  test.each([
    ['roles', { role: 'eng', allocated: { cpus: '1500m', mem: '1Gi' }, limit: { cpus: '2' } }],
    ['tasks', { name: 'shop-0-0', allocated: { cpus: '1500m' }, used: { cpus: '20m' } }],
  ])('/api/%s formats amounts as Kubernetes quantities', async (view, row) => {
    const response = await api.get(`/api/${view}`, { authorization: 'Bearer alice' });
    const { [view]: rows = [] } = (await response.json()) as Record<string, object[]>;
    expect(rows[0]).toMatchObject(row);
  });

  test('include the liveness probe, the readiness probe and metrics', async () => {
    expect((await api.get('/livez')).status).toBe(200);
    api.live = false;
    expect((await api.get('/livez')).status).toBe(503);
    expect((await api.get('/readyz')).status).toBe(200);
    const metrics = await api.get('/metrics');
    expect(metrics.headers.get('content-type')).toBe('text/plain; version=0.0.4');
    expect(await metrics.text()).toBe('up 1\n');
  });

  test('return a JSON 404 without server details for an unknown path', async () => {
    for (const path of ['/', '/nope', '/api/v1/scheduler//', '/API/V1/SCHEDULER', '/%ff']) {
      const response = await api.get(path);
      expect([path, response.status === 404 || response.status === 400]).toEqual([path, true]);
      expect(await faultOf(response)).not.toMatch(/at |node_modules/);
      expect(response.headers.get('x-powered-by')).toBeNull();
    }
  });
});

test('returns a JSON 500 without internal details for an unexpected error', async () => {
  await api.stop();
  api = await ApiHarness.start({ metrics: () => Promise.reject(new Error('the secret')) });
  const response = await api.get('/metrics');
  expect(response.status).toBe(500);
  expect(await faultOf(response)).toBe('Internal error');
});

describe('POST /agent/v1/report', () => {
  const PATH = '/agent/v1/report';
  const report = (more: object = {}): object => ({
    node: 'node-1',
    atMs: Date.now(),
    nodeUsage: { cpuMillis: 5, memoryBytes: 6 },
    pods: [],
    ...more,
  });
  const agentOf = (node: string): { authorization: string } => ({
    authorization: `Bearer ${AGENT_ACCOUNT}@${node}`,
  });

  test("accepts a node agent's report about its own node", async () => {
    expect((await api.post(report(), agentOf('node-1'), PATH)).status).toBe(202);
    expect(api.reports).toHaveLength(1);
  });

  test.each([
    ['a report for another node', {}, agentOf('node-2'), 403],
    ['a token bound to no node', {}, { authorization: `Bearer ${AGENT_ACCOUNT}` }, 403],
    ['a caller that is not a node agent', {}, { authorization: 'Bearer alice@node-1' }, 403],
    ['a bad token', {}, { authorization: 'Bearer bad' }, 401],
    ['a field of the wrong kind', { node: 7 }, agentOf('node-1'), 400],
    ['an unknown field', { more: 7 }, agentOf('node-1'), 400],
    ['an old report', { atMs: 5 }, agentOf('node-1'), 400],
    ['another content type', {}, { ...agentOf('node-1'), 'content-type': 'text/plain' }, 415],
  ])('%s is refused', async (_name, more, headers, status) => {
    const response = await api.post(report(more), headers, PATH);
    expect(response.status).toBe(status);
    await faultOf(response);
    expect(api.reports).toEqual([]);
  });

  test('an actuator can report a CPU shortage and get the list of borrowers, but only for its own node', async () => {
    const lending = { node: 'node-1', need: { kind: 'cpu', wantedMillis: 500 } };
    const response = await api.post(lending, agentOf('node-1'), '/agent/v1/lending');
    expect(await response.json()).toEqual({
      borrowers: [{ uid: 'aaaaaaaa', terminating: false, cpuMillis: 100 }],
    });
    expect(api.lending).toEqual([lending]);
    const other = await api.post(lending, agentOf('node-2'), '/agent/v1/lending');
    expect(other.status).toBe(403);
    expect(api.lending).toHaveLength(1);
  });

  test('a node agent that lends memory is told which tasks own the memory and which borrow it', async () => {
    const memory = { freeBytes: 1, owners: [], borrowers: [] };
    await api.stop();
    api = await ApiHarness.start({
      agents: {
        serviceAccount: AGENT_ACCOUNT,
        allowAnonymous: false,
        onReport: () => undefined,
        onLending: () => ({ borrowers: [] }),
        reportAnswerFor: (node) => (node === 'node-1' ? { memory } : undefined),
      },
    });
    const reportAnswerFor = async (node: string): Promise<string> =>
      await (await api.post(report({ node }), agentOf(node), PATH)).text();
    expect(JSON.parse(await reportAnswerFor('node-1'))).toEqual({ memory });
    expect(await reportAnswerFor('node-2')).toBe('');
  });

  test('redirects reports to the leader', async () => {
    api.leadership = { kind: 'other', address: '10.0.0.2:8080' };
    const response = await api.post(report(), agentOf('node-1'), PATH);
    expect(response.headers.get('location')).toBe('//10.0.0.2:8080/agent/v1/report');
  });

  test('accepts reports without a token only if the listener allows anonymous access', async () => {
    const send = async (): Promise<number> =>
      (
        await fetch(api.url + PATH, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(report()),
        })
      ).status;
    expect(await send()).toBe(401);
    await api.stop();
    const onReport = (): void => {};
    api = await ApiHarness.start({
      agents: {
        serviceAccount: AGENT_ACCOUNT,
        allowAnonymous: true,
        onReport,
        onLending: () => ({ borrowers: [] }),
      },
    });
    expect(await send()).toBe(202);
  });
});
