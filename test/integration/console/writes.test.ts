import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals';
import { startServer } from '../../../common/http/server.ts';
import { WRITTEN_BY } from '../../../common/ports/kubeApi.ts';
import {
  API_VERSION,
  QUOTAS,
  type QuotaObject,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { createLogger } from '../../../common/system/logger.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { createSystemIds } from '../../../common/system/systemIds.ts';
import { createConsole } from '../../../console/server/createConsole.ts';
import { createClusterClient } from '../../../console/server/kube/clusterClient.ts';
import { createObject } from '../../../console/web/actions/createObject.ts';
import { serviceJobActions } from '../../../console/web/actions/jobActions.ts';
import { perform, showDone } from '../../../console/web/actions/perform.ts';
import type { Values } from '../../../console/web/actions/plan.ts';
import { type Toast, toasts } from '../../../console/web/actions/showToast.ts';
import { type Conflict, writeChange } from '../../../console/web/actions/writeChange.ts';
import { patched, targetOf } from '../../../console/web/actions/writes.ts';
import { logIn, session } from '../../../console/web/data/api.ts';
import { kubePath } from '../../../console/web/data/kinds.ts';
import { YAML } from '../../../console/web/parts/yaml/yamlText.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from '../operator/operatorCluster.ts';

// The pages' own functions write through the console's server to a real API server, because the one
// in memory has no field managers. This file has the types of a browser: see console/web/tsconfig.json.

jest.setTimeout(120_000);
const realFetch = globalThis.fetch;
/** Each message has a timer of half a minute, which would keep Jest from ending. */
const timers = jest.spyOn(globalThis, 'setTimeout');
let all: OperatorCluster;
let operator: OperatorProcess;
let stopConsole: (() => Promise<void>) | undefined;

/** Does what a browser adds to a page's request: the origin, and the session's cookie. */
function actAsBrowser(origin: string): void {
  let cookie = '';
  globalThis.fetch = async (path, init) => {
    if (typeof path !== 'string' || !path.startsWith('/')) return realFetch(path, init);
    const headers = { ...(init?.headers as object), cookie, 'sec-fetch-site': 'same-origin' };
    const response = await realFetch(`${origin}${path}`, { ...init, headers });
    cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
    return response;
  };
}

beforeAll(async () => {
  all = await OperatorCluster.start();
  await all.make(ROLES, 'web', { path: 'web' });
  operator = await all.startOperator();
  const clock = createSystemClock();
  const source = { kind: 'file', path: all.cluster.kubeconfigPath } as const;
  const cluster = createClusterClient({ source, clock });
  const log = createLogger('silent');
  let code = '';
  const { app, stop } = createConsole({
    clock,
    log,
    ids: createSystemIds(),
    cluster,
    operator: { url: operator.url },
    assets: new Map(),
    clusterName: 'test',
    allowsActions: true,
    publishCode: (given) => void (code = given),
  });
  const server = await startServer({ app, host: '127.0.0.1', port: 0, clock, log });
  stopConsole = async () => {
    stop();
    await server.close(100);
    await cluster.close();
  };
  actAsBrowser(`http://127.0.0.1:${server.port}`);
  await logIn({ code });
}, 240_000);
afterAll(async () => {
  globalThis.fetch = realFetch;
  await stopConsole?.();
  await all?.stop();
  for (const { value } of timers.mock.results) clearTimeout(value as number);
  timers.mockRestore();
}, 60_000);
beforeEach(() => void (toasts.value = []));

const kubectl = (...args: string[]) => all.cluster.kubectl(['-n', NAMESPACE, ...args]);
const jobNamed = (name: string) => all.get<ServiceJobObject>(SERVICE_JOBS, name);
const SPEC = { role: 'web', instances: 0, priority: 1, template: template('100m') };
const manifest = (name: string, spec: object) => ({
  apiVersion: API_VERSION,
  kind: 'ServiceJob',
  metadata: { name, namespace: NAMESPACE },
  spec,
});

/** Returns the message that follows the wait for the operator, and removes it. */
const announced = (): Promise<Toast> =>
  eventually('a message', async () => {
    const toast = toasts.value.find(({ text }) => !text.startsWith('Waiting'));
    if (toast) toasts.value = [];
    return toast;
  });

/** Replaces a text in the editor that was opened on `job`, and applies the result. */
async function edit(job: ServiceJobObject, [former, next]: [string, string], seen: object = job) {
  const from = YAML.editable(job);
  const to = YAML.fromYaml(YAML.toYaml(from).replace(former, next));
  const path = kubePath({ kind: 'ServiceJob', ...job.metadata });
  showDone(await writeChange({ path, from, to, seen: seen as typeof job }), 'changed');
  return announced();
}

async function press(job: ServiceJobObject, name: string, values: Values = {}): Promise<Toast> {
  const { shown, more } = serviceJobActions(job, Date.now());
  const plan = [...shown, ...more].find((action) => action.name === name)?.decide(values);
  if (typeof plan !== 'object') throw new Error(`no plan for ${name}: ${plan}`);
  await perform(plan);
  return announced();
}

async function setLimit(quota: QuotaObject, cpus: string): Promise<Toast> {
  const write = patched(targetOf('Quota', quota), { spec: { limits: { cpus } } });
  await perform({ ...write, changes: [], warnings: [], done: 'changed' });
  return announced();
}

const runs = (job: string, tag: number) =>
  eventually(
    `${job} to run app:${tag}`,
    async () => {
      const images = (await all.runningOf(job)).map((pod) => pod.spec.containers[0]?.image);
      return images.join() === `registry.example/app:${tag}` || undefined;
    },
    30_000,
  );

test('an edit and its undo keep what kubectl has changed meanwhile', async () => {
  const opened = await all.make<ServiceJobObject>(SERVICE_JOBS, 'kept', SPEC);
  await kubectl('label', 'servicejob/kept', 'team=blue');
  await kubectl('annotate', 'servicejob/kept', 'note=hello');
  const { text, undo } = await edit(opened, ['priority: 1', 'priority: 2']);
  expect(text).toBe('changed');
  const metadata = { labels: { team: 'blue' }, annotations: { note: 'hello' } };
  expect(await jobNamed('kept')).toMatchObject({ metadata, spec: { priority: 2 } });
  await kubectl('label', 'servicejob/kept', 'later=yes');
  await undo?.();
  expect((await announced()).text).toMatch(/^Undone/);
  const labels = { team: 'blue', later: 'yes' };
  expect(await jobNamed('kept')).toMatchObject({ metadata: { labels }, spec: { priority: 1 } });
});

test('a change of the same field is refused with both values, until the user goes on', async () => {
  const opened = await all.make<ServiceJobObject>(SERVICE_JOBS, 'both', SPEC);
  await all.change(SERVICE_JOBS, 'both', { spec: { priority: 7, instances: 1 } });
  const change: [string, string] = ['priority: 1', 'priority: 2'];
  const conflict = (await edit(opened, change).catch((error: unknown) => error)) as Conflict;
  expect(conflict.fields).toMatchObject([{ field: 'spec.priority', stored: 7, wanted: 2 }]);
  await expect(press(opened, 'scale', { count: '2' })).rejects.toThrow('changed spec.instances');
  const { undo } = await edit(opened, change, conflict.now);
  expect((await jobNamed('both')).spec).toMatchObject({ priority: 2, instances: 1 });
  await undo?.();
  expect((await jobNamed('both')).spec.priority).toBe(7);
});

test('scaling and its undo go through the subresource', async () => {
  const opened = await all.make<ServiceJobObject>(SERVICE_JOBS, 'scaled', SPEC);
  const { undo } = await press(opened, 'scale', { count: '1' });
  expect((await jobNamed('scaled')).metadata[WRITTEN_BY]?.scaledBy).toBe(session.value?.user);
  await undo?.();
  expect((await jobNamed('scaled')).spec.instances).toBe(0);
});

test('an edit removes a deleted field, and refuses an unknown one', async () => {
  const opened = await all.make<ServiceJobObject>(SERVICE_JOBS, 'strict', SPEC);
  await expect(edit(opened, ['priority:', 'priorty:'])).rejects.toThrow('spec.priorty');
  await edit(opened, ['killGraceSeconds: 1', '']);
  expect((await jobNamed('strict')).spec.template?.killGraceSeconds).not.toBe(1);
});

test('a job that was deleted and created again is neither changed nor deleted', async () => {
  const opened = await all.make<ServiceJobObject>(SERVICE_JOBS, 'again', SPEC);
  await kubectl('delete', 'servicejob/again');
  await all.make(SERVICE_JOBS, 'again', SPEC);
  await expect(edit(opened, ['priority: 1', 'priority: 2'])).rejects.toThrow('created again');
  await expect(press(opened, 'delete')).rejects.toThrow('created again');
  expect((await press(await jobNamed('again'), 'delete')).text).toBe('again is deleted');
});

test('a job that is created, edited and rolled back in the console runs its next edit', async () => {
  const update = { watchSeconds: 1 };
  await createObject(manifest('shop', { ...SPEC, instances: 1, update }), false);
  await runs('shop', 1);
  await edit(await jobNamed('shop'), ['app:1', 'app:2']);
  await runs('shop', 2);
  expect((await press(await jobNamed('shop'), 'rollback', { revision: '1' })).text).toMatch(
    /^shop:/,
  );
  await runs('shop', 1);
  expect((await jobNamed('shop')).metadata[WRITTEN_BY]?.manager).toBe(session.value?.user);
  expect((await edit(await jobNamed('shop'), ['app:2', 'app:3'])).text).toBe('changed');
  await runs('shop', 3);
  const { undo } = await press(await jobNamed('shop'), 'rollback', { revision: '1' });
  await undo?.();
  expect((await jobNamed('shop')).spec.update?.revision).toBeUndefined();
});

test.each([
  ['client', ['apply'], true],
  ['server', ['apply', '--server-side'], true],
  ['helm', ['create', '--field-manager=helm'], true],
  ['once', ['create', '--field-manager=kubectl-mezzo'], undefined],
])('%s: kubectl %j declares the revision of its manifest: %s', async (name, args, isDeclared) => {
  const text = JSON.stringify(manifest(name, { ...SPEC, update: { revision: 1 } }));
  await all.cluster.kubectl([...args, '--filename=-'], text);
  expect((await jobNamed(name)).metadata[WRITTEN_BY]?.isRevisionDeclared).toBe(isDeclared);
});

test('a limit is announced as changed only if the operator accepts it', async () => {
  await all.make(ROLES, 'small', { path: 'small' });
  await all.make(SERVICE_JOBS, 'cart', { ...SPEC, role: 'small', instances: 2 });
  await all.running('cart', 2);
  const limits = { cpus: '1', mem: '1Gi' };
  const opened = await all.make<QuotaObject>(QUOTAS, 'small', { role: 'small', limits });
  await all.change(QUOTAS, 'small', { spec: { limits: { mem: '2Gi' } } });
  expect((await setLimit(opened, '2')).text).toBe('changed');
  const changed = await all.get<QuotaObject>(QUOTAS, 'small');
  expect(changed.status?.inEffect?.limits).toEqual({ cpus: '2', mem: '2Gi' });
  const refused = await setLimit(changed, '100m');
  expect(refused.text).toMatch(/^small is saved, but .* not accepted it: .*cpus/);
  await refused.undo?.();
  expect((await announced()).text).toMatch(/^Undone/);
  expect((await all.get<QuotaObject>(QUOTAS, 'small')).spec).toEqual(changed.spec);
});

test('says so if the operator does not answer', async () => {
  await all.kill(operator);
  const opened = await all.make<QuotaObject>(QUOTAS, 'web', { role: 'web', limits: { cpus: '4' } });
  expect((await setLimit(opened, '5')).text).toMatch(/the operator has not answered/);
});
