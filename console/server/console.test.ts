import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { AGENT_REPORT_PATH, type AgentReport } from '../../common/schema/http/agentReport.ts';
import { API_VERSION, ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { until } from '../../test/support/apiHarness.ts';
import { ConsoleHarness, type Person } from '../../test/support/consoleHarness.ts';
import type { OfferReasons, Overview, Snapshot, TaskDetails, TasksPage, Waste } from '../wire.ts';

// Tests the console with an operator and an API server, over real sockets.

let all: ConsoleHarness;
let admin: Person;
/** `shop/web-HASH-0-0`. */
let shopTask: string;
/** Users whose tokens have expired. */
const expired = new Set<string>();
/** Permissions of all users other than `admin` and `owner`. */
const MAY = new Set(['list pods in shop', 'list servicejobs in shop', 'get servicejobs in shop']);

const job = (namespace: string, name: string): void => {
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.operator.api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: SERVICE_JOBS.kind,
    metadata: { name, namespace },
    spec: { role: 'eng', instances: 1, template },
  } as never);
};

beforeAll(async () => {
  all = await ConsoleHarness.start({
    may: (user, what) => user === 'admin' || user === 'owner' || MAY.has(what),
    isExpired: (user) => expired.has(user),
    log: (pod, query) =>
      pod === 'shop/web-0-0'
        ? `2026-01-01T00:00:01Z tail ${query.get('tailLines')}\n2026-01-01T00:00:02Z <b>bye</b>\n`
        : undefined,
  });
  all.operator.make(ROLES, 'eng', { path: 'eng' });
  job('shop', 'web');
  job('ml', 'train');
  admin = await all.login({ token: 'admin' });
  const isRunning = async () => (await admin.get<TasksPage>('tasks?q=state:running')).total === 2;
  await until('both tasks to run', isRunning, 60_000);
  const { rows } = await admin.get<TasksPage>('tasks?q=namespace:shop');
  shopTask = String(rows[0]?.[0]);
});
afterAll(() => all.stop());

const keysOf = ({ tables }: Snapshot) =>
  Object.values(tables).flatMap(({ rows }) => rows.map(([key]) => key));

test('authenticates users with the API server and rejects invalid tokens', async () => {
  expect(admin.session).toMatchObject({ user: 'admin', groups: ['people'], cluster: 'hand' });
  await expect(all.login({ token: 'bad' })).rejects.toThrow(/does not accept this token/);
  await expect(all.login({ token: 'two words' })).rejects.toThrow(/not a token/);
  expect((await all.fetch('session')).status).toBe(401);
  const byProxy = await all.fetch('session', { headers: { authorization: 'Bearer ana' } });
  expect(await byProxy.json()).toMatchObject({ user: 'ana' });
});

test('a login link works only once, and logs in as the kubeconfig user', async () => {
  const { code } = all;
  expect((await all.login({ code })).session.user).toBe('owner');
  await expect(all.login({ code })).rejects.toThrow(/each link logs in once/);
  expect(all.code).not.toBe(code);
});

test('logging out ends the session and closes its streams', async () => {
  const ana = await all.login({ token: 'ana' });
  const { position } = await ana.get<Snapshot>('snapshot?of=jobs');
  const stream = ana.follow(`live?of=jobs&since=${position}`);
  await stream.until('state', ({ operator }) => operator === 'live');
  expect((await ana.fetch('session', { method: 'DELETE' })).status).toBe(204);
  await until('the end of the stream', () => stream.ended);
  expect((await ana.fetch('session')).status).toBe(401);
});

test('an expired token ends the session and closes its streams', async () => {
  const ben = await all.login({ token: 'ben' });
  const { position } = await ben.get<Snapshot>('snapshot?of=jobs');
  const stream = ben.follow(`live?of=jobs&since=${position}`);
  await stream.until('state', ({ operator }) => operator === 'live');
  expired.add('ben');
  const path = 'kube/apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/web';
  expect((await ben.fetch(path)).status).toBe(401);
  await until('the end of the stream', () => stream.ended);
  expect((await ben.fetch('session')).status).toBe(401);
});

test('every response, including errors, forbids scripts and frames from other sites', async () => {
  for (const path of ['/console/', '/console/api/session', '/console/api/nothing', '/elsewhere']) {
    const { headers } = await fetch(all.url + path);
    const policy = headers.get('content-security-policy')?.split('; ');
    const strict = ["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"];
    expect(policy).toEqual(expect.arrayContaining(strict));
    expect(policy?.join()).not.toMatch(/unsafe|https?:|data:|\*/);
    expect(headers.get('x-content-type-options')).toBe('nosniff');
  }
});

test("rejects writes that do not come from the console's own pages", async () => {
  for (const site of ['cross-site', 'same-site', 'none']) {
    const headers = { 'sec-fetch-site': site };
    expect((await admin.fetch('session', { method: 'DELETE', headers })).status).toBe(403);
  }
  expect((await admin.fetch('session')).status).toBe(200);
});

test('users see only the rows they may list, and are told which permissions they lack', async () => {
  const whole = await admin.get<Snapshot>('snapshot?of=roles,jobs,agents');
  expect(keysOf(whole)).toEqual(
    expect.arrayContaining(['eng', 'ServiceJob/ml/train', 'ServiceJob/shop/web', 'node-1']),
  );
  expect(whole.missing).toEqual({});
  const ana = await all.login({ token: 'ana' });
  const part = await ana.get<Snapshot>('snapshot?of=roles,jobs,agents');
  expect(keysOf(part)).toEqual(['ServiceJob/shop/web']);
  expect(part.missing).toMatchObject({ roles: 'list roles.mezzo.dev', tasks: 'list pods' });
  const tasks = await ana.get<TasksPage>('tasks');
  expect(tasks.rows.map(([key]) => key)).toEqual([shopTask]);
  expect(tasks.missing).toBe('list pods');
  const { counts, isWhole } = await ana.get<Overview>('overview');
  expect({ counts, isWhole }).toMatchObject({ counts: { jobs: 1, agents: null }, isWhole: false });
  expect((await ana.fetch('task/ml/train-0-0')).status).toBe(404);
  expect((await ana.fetch('history?of=cluster')).status).toBe(403);
});

test('a browser page receives the changes that its user may see, and resumes after a disconnect', async () => {
  const ana = await all.login({ token: 'ana' });
  const { position } = await ana.get<Snapshot>('snapshot?of=jobs');
  const first = ana.follow(`live?of=jobs&since=${position}`);
  job('ml', 'secret');
  job('shop', 'second');
  const has = (name: string) => (changes: readonly { readonly rows: readonly unknown[] }[]) =>
    JSON.stringify(changes).includes(name);
  await first.until('change', has('shop/second'));
  expect(JSON.stringify(first.of('change'))).not.toContain('secret');
  const second = ana.follow(`live?of=jobs&since=${first.lastId}`);
  all.operator.api.delete(SERVICE_JOBS, { namespace: 'shop', name: 'second' });
  await second.until('change', (changes) =>
    changes.some(({ gone }) => gone.includes('ServiceJob/shop/second')),
  );
  expect(second.of('reset')).toEqual([]);
});

test('sends a reset to a browser page whose stream position was issued by another console process', async () => {
  const stream = admin.follow('live?of=jobs&since=other-1-abc');
  await until('the end of the stream', () => stream.ended);
  expect(stream.of('reset')).toHaveLength(1);
});

test('unmeasured usage is not reported as waste', async () => {
  const waste = await admin.get<Waste>('waste?days=7');
  const none = { rows: [], unused: 0 };
  expect(waste).toEqual({ source: 'console', jobs: none, roles: none });
});

test('the overview contains totals and stays under 20 KiB', async () => {
  // All demand is met, so the role is entitled to exactly what it holds.
  const isEntitled = async () =>
    (await admin.get<Overview>('overview')).roles.some(
      ({ share, due }) => share > 0 && due === share,
    );
  await until('the entitlement of the role', isEntitled, 60_000);
  const overview = await admin.get<Overview>('overview');
  expect(overview).toMatchObject({ state: { operator: 'live' }, isWhole: true, events: null });
  expect(overview.capacity[0]).toMatchObject({ resource: 'cpus', total: 8_000 });
  expect(overview.roles[0]).toMatchObject({ role: 'eng', resource: 'cpus' });
  expect(JSON.stringify(overview).length).toBeLessThan(20_480);
});

test('returns the row and attempts of a task, or an error for an unknown task', async () => {
  const task = await admin.get<TaskDetails>(`task/${shopTask}`);
  expect(task).toMatchObject({ row: { state: 'RUNNING', agent: expect.any(String) } });
  expect(task.attempts).toMatchObject([{ task: shopTask, generation: 0 }]);
  const unknown = await admin.fetch('task/shop/nothing');
  expect(await unknown.json()).toEqual({ error: expect.stringMatching(/^there is no task/) });
});

test('only users who may read a framework can see why it gets no offers', async () => {
  const path = 'why-no-offers?framework=mezzo-jobs';
  const { connected, roles } = await admin.get<OfferReasons>(path);
  expect({ connected, roles: roles.map(({ role }) => role) }).toEqual({
    connected: true,
    roles: expect.arrayContaining(['eng']),
  });
  const ana = await all.login({ token: 'ana' });
  expect((await ana.fetch(path)).status).toBe(404);
});

test('returns the usage of a task, given the uid of its Pod', async () => {
  const [namespace, pod] = shopTask.split('/');
  const path = `kube/api/v1/namespaces/${namespace}/pods/${pod}`;
  const { uid = '' } = (await admin.get<KubeObject>(path)).metadata;
  const usage = { cpuMillis: 410, memoryBytes: 2 ** 20 };
  const report = { node: 'node-1', atMs: Date.now(), nodeUsage: usage, pods: [{ uid, ...usage }] };
  await fetch(`${all.operator.url}${AGENT_REPORT_PATH}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(report satisfies AgentReport),
  });
  expect(await admin.get(`usage?pod=${uid}`)).toEqual({ used: { cpus: '410m', mem: '1Mi' } });
  expect((await admin.fetch('usage?pod=..')).status).toBe(400);
});

test('without a journal, the activity route explains how to enable one', async () => {
  const response = await admin.fetch('activity?limit=5');
  expect(response.status).toBe(404);
  expect(await response.json()).toEqual({ error: expect.stringMatching(/journal\.store/) });
});

test("reads and writes objects with the user's permissions", async () => {
  const path = 'kube/apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/web';
  const ana = await all.login({ token: 'ana' });
  expect(await ana.get(path)).toMatchObject({ metadata: { name: 'web' } });
  const write = {
    method: 'PATCH',
    headers: { 'content-type': 'application/merge-patch+json' },
    body: JSON.stringify({ spec: { instances: 2 } }),
  };
  const refused = await ana.fetch(path, write);
  expect(refused.status).toBe(403);
  expect(await refused.json()).toMatchObject({
    kind: 'Status',
    message: 'cannot patch servicejobs in shop',
  });
  expect((await admin.fetch(path, write)).status).toBe(200);
  expect((await admin.fetch('kube/api/v1/namespaces/shop/secrets/x')).status).toBe(403);
  expect(all.front.seen).toContain(
    `ana: PATCH /apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/web`,
  );
  expect(all.front.seen.filter((line) => line.includes('secrets'))).toEqual([]);
});

test('merges the logs of several Pods into one stream', async () => {
  const stream = admin.follow('logs?pod=shop/web-0-0&pod=shop/none&tail=5');
  await stream.until('pod', ({ pod, state }) => pod === 'shop/web-0-0' && state === 'ended');
  await stream.until('pod', ({ pod, state }) => pod === 'shop/none' && state === 'refused');
  const time = Date.UTC(2026, 0, 1, 0, 0, 1);
  expect(stream.of('lines').flat()).toEqual([
    { pod: 'shop/web-0-0', time, line: 'tail 5' },
    { pod: 'shop/web-0-0', time: time + 1_000, line: '<b>bye</b>' },
  ]);
  expect(stream.ended).toBe(false);
  const again = admin.follow(`logs?pod=shop/web-0-0&since=${time}`);
  await again.until('pod', ({ state }) => state === 'ended');
  expect(again.of('lines').flat()).toMatchObject([{ line: '<b>bye</b>' }]);
});

test.each([
  ['snapshot?of=colours', /names no table "colours"/],
  ['snapshot?of=tasks', /use api\/tasks/],
  ['history?of=cluster&range=1y', /range must be one of 1h/],
  ['waste?days=3', /days must be one of 1, 7/],
  ['logs', /choose 1 to 20 Pods/],
  ['logs?pod=..%2Fnodes', /must be NAMESPACE\/NAME/],
])('rejects %s with 400 and lists the allowed values', async (path, said) => {
  const response = await admin.fetch(path);
  expect(response.status).toBe(400);
  expect(await response.json()).toEqual({ error: expect.stringMatching(said) });
});
