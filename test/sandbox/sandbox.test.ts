import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { SchedulerClient, shellTask, take } from '../../client/index.ts';
import { until } from '../e2e/until.ts';
import { RIVAL } from '../support/frameworkGuide.ts';
import { startTestSandbox, type TestSandbox } from '../support/testSandbox.ts';

const WITHIN_MS = 60_000;
let sandbox: TestSandbox;

const objectOf = (kind: string, name: string, spec: object, namespace?: string): string =>
  JSON.stringify({ apiVersion: 'mezzo.dev/v1alpha1', kind, metadata: { name, namespace }, spec });

const jobOf = (kind: string, name: string, spec: object): string =>
  objectOf(kind, name, {
    role: '*',
    template: { image: 'busybox', resources: { cpus: 1, mem: '64Mi' } },
    ...spec,
  });

const read = async (path: string): Promise<unknown> =>
  await (await fetch(`${sandbox.url}/kubernetes${path}`)).json();

describe('a sandbox', () => {
  const stops: (() => unknown)[] = [];
  afterEach(async () => {
    for (const stop of stops.splice(0)) await stop();
    await sandbox.stop();
  });

  /** Starts a framework that launches each command once. Returns a function that waits for an event. */
  function subscribe(commands: { readonly [id: string]: string }, token?: string) {
    const waiting = Object.entries(commands);
    const events: string[] = [];
    const client: SchedulerClient = new SchedulerClient({
      url: sandbox.url,
      framework: { user: 'nobody', name: 'mine', role: '*', failover_timeout: 600 },
      ...(token !== undefined && { credentials: { kind: 'bearer', token: () => token } }),
      handlers: {
        onDisconnected: () => void events.push('disconnected'),
        onUpdate: ({ task_id, state }) => void events.push(`${task_id.value} ${state}`),
        async onOffers(offers) {
          for (const offer of offers) {
            const resources = take({ cpus: 1, mem: 32 }, offer.resources ?? [])?.taken ?? [];
            const tasks = waiting
              .splice(0, 1)
              .map(([id, command]) => shellTask({ id, offer, resources, command }));
            await client.launch([offer], tasks);
          }
        },
      },
    });
    const running = client.run();
    stops.push(
      () => client.stop(),
      () => running,
    );
    return (event: string) => until(event, () => events.includes(event), WITHIN_MS);
  }

  test('ends the chosen task, finishes one that sleeps, and leaves the others running', async () => {
    sandbox = await startTestSandbox();
    const event = subscribe({ a: 'work', b: 'echo $HOME; sleep 0.1; work', c: 'work; sleep 0.2' });
    expect(await sandbox.call('POST end?name=a&exitCode=3')).toMatchObject([{ id: 'a' }]);
    await event('a TASK_FAILED');
    await event('c TASK_FINISHED');
    expect(await sandbox.call('GET tasks?state=TASK_RUNNING')).toMatchObject([
      { id: 'b', framework: 'mine', role: '*', command: 'echo $HOME; sleep 0.1; work' },
    ]);
  });

  test('keeps tasks over changes of the leader, which end the stream', async () => {
    sandbox = await startTestSandbox();
    const event = subscribe({ a: 'work' });
    await event('a TASK_RUNNING');
    await Promise.all([sandbox.call('POST leader'), sandbox.call('POST leader')]);
    expect(await (await fetch(`${sandbox.url}/state`)).json()).toMatchObject({ id: 'mezzo-3' });
    await event('disconnected');
    await sandbox.call('POST end');
    await event('a TASK_FINISHED');
  });

  test('reports the tasks of a deleted Node as lost', async () => {
    sandbox = await startTestSandbox({ nodes: 1 });
    const event = subscribe({ a: 'work' });
    await event('a TASK_RUNNING');
    await sandbox.call('POST delete', '{apiVersion: v1, kind: Node, metadata: {name: node-1}}');
    await event('a TASK_LOST');
  });

  test('takes the principal from the token, or else from the first Framework', async () => {
    const principal = 'system:serviceaccount:team:mine';
    sandbox = await startTestSandbox({
      manifests: [objectOf('Framework', 'mine', { principal }, 'team')],
    });
    await subscribe({ a: 'work' })('a TASK_RUNNING');
    await subscribe({ b: 'work' }, 'system:serviceaccount:default:other')('b TASK_RUNNING');
    expect(await sandbox.call('GET tasks')).toMatchObject([
      { namespace: 'team' },
      { namespace: 'default' },
    ]);
  });

  test('runs revocable tasks on the agent that lends CPU, until it lends no more', async () => {
    sandbox = await startTestSandbox({
      manifests: [jobOf('AdhocJob', 'idle', { tier: 'revocable' })],
    });
    await sandbox.call('POST lend?cpus=1.5&agent=node-2');
    const running = 'GET tasks?state=TASK_RUNNING';
    expect(await sandbox.call(`${running}&atLeast=1`)).toMatchObject([{ agent: 'node-2' }]);
    await sandbox.call('POST lend?cpus=0');
    await until('the eviction', async () => (await sandbox.call(running)).length === 0, WITHIN_MS);
  });

  test('lets the rival of the reference page reclaim its guarantee', async () => {
    const [node = '', ...rival] = RIVAL.split('---\n');
    const web = jobOf('ServiceJob', 'web', { instances: 8, tier: 'preemptible' });
    sandbox = await startTestSandbox({ nodes: 0, manifests: [node, web] });
    await sandbox.call('GET tasks?state=TASK_RUNNING&agent=gpu-1&atLeast=8');
    await sandbox.call('POST apply', rival.join('---\n'));
    expect(await sandbox.call('GET tasks?role=rival&state=TASK_RUNNING&atLeast=6')).toHaveLength(6);
    expect(await sandbox.call('GET tasks?id=rival-*')).toHaveLength(6);
    expect(await sandbox.call('GET tasks?role=*&state=TASK_RUNNING')).toHaveLength(2);
  });
});

describe('the calls', () => {
  beforeAll(async () => {
    sandbox = await startTestSandbox();
  });
  afterAll(() => sandbox.stop());

  test('apply changes a Node, binds a claim in a new namespace, and names what it skips', async () => {
    const manifest = `
- {apiVersion: v1, kind: Node, metadata: {name: node-1, labels: {rack: a}}, status: {capacity: {cpu: 16}}}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: team}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}`;
    expect(await sandbox.call('POST apply', manifest)).toEqual({
      applied: ['Node/node-1', 'PersistentVolumeClaim/data'],
      skipped: ['Deployment/web'],
    });
    expect(await read('/api/v1/nodes?labelSelector=rack%3Da')).toMatchObject({
      items: [{ status: { allocatable: { cpu: '16', memory: '8Gi' } } }],
    });
    expect(await read('/api/v1/namespaces/team')).toMatchObject({ kind: 'Namespace' });
    expect(await read('/api/v1/namespaces/team/persistentvolumeclaims/data')).toMatchObject({
      status: { phase: 'Bound' },
    });
  });

  test('apply stores nothing if one object is invalid', async () => {
    const roles = `[${objectOf('Role', 'a', { path: 'a' })}, ${objectOf('Role', 'b', { path: 7 })}]`;
    await expect(sandbox.call('POST apply', roles)).rejects.toThrow(/^422 .*spec\.path/);
    expect(await read('/apis/mezzo.dev/v1alpha1/roles/a')).toMatchObject({ reason: 'NotFound' });
  });

  test.each<{ call: string; body?: string; error: string }>([
    { call: 'GET leader', error: '404 there is no call GET /sandbox/leader; use POST' },
    { call: 'POST end?task=a', error: '400 POST /sandbox/end has no parameter task' },
    { call: 'POST end', body: '{"name":"a"}', error: '400 POST /sandbox/end takes no body' },
    { call: 'POST end?exitCode=256', error: '400 exitCode must be a whole number from 0 to 255' },
    { call: 'POST end?timeoutSeconds=0', error: '408 found 0 of 1 tasks' },
    { call: 'GET tasks?state=RUNNING', error: '400 there is no state "RUNNING"; use TASK_' },
    {
      call: 'POST apply',
      body: objectOf('Framework', 'a', { principal: 'a', tier: 'preemptable' }),
      error: '"preemptible"',
    },
    { call: 'POST lend', error: '400 the parameter cpus is missing' },
    { call: 'POST lend?cpus=1&agent=x', error: '404 nodes "x" not found' },
    { call: 'POST apply', error: '400 the manifest has no object' },
    { call: 'POST apply', body: '{', error: '400 body:2:1: unexpected end of the stream' },
    {
      call: 'POST apply',
      body: 'kind: Role',
      error: '400 body:1: the object has no apiVersion',
    },
    { call: 'POST apply', body: objectOf('Job', 'a', {}), error: 'has no kind Job' },
    {
      call: 'POST apply',
      body: objectOf('Role', 'a', { path: 'a', wait: 2 }),
      error: '422 body:1: Role/a: Mezzo does not know spec.wait',
    },
    {
      call: 'POST apply',
      body: objectOf('Framework', 'f', {
        templates: [
          { name: 't', podTemplate: { spec: { containers: [{ name: 'c', image: 'i' }] } } },
        ],
      }),
      error: '422 body:1: Framework/f: spec.principal must name who may use the templates',
    },
    { call: 'POST delete', body: objectOf('Role', 'x', {}), error: '404 roles "x" not found' },
  ])('$call answers $error', async ({ call, body, error }) => {
    await expect(sandbox.call(call, body)).rejects.toThrow(error);
  });

  test('the server is bound to loopback', () => {
    expect(new URL(sandbox.url).hostname).toBe('127.0.0.1');
    expect(new URL(sandbox.kubeUrl).hostname).toBe('127.0.0.1');
  });

  test.each([{ origin: 'https://page.test' }, { host: 'page.test' }])(
    'a request with the header %j is refused',
    async (headers) => {
      for (const url of [`${sandbox.url}/state`, `${sandbox.kubeUrl}/api/v1/pods`]) {
        const [response] = (await once(get(url, { headers }), 'response')) as [IncomingMessage];
        expect(response.resume().statusCode).toBe(403);
      }
    },
  );
});
