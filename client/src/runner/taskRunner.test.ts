import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { API_VERSION, FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { until } from '../../../test/support/apiHarness.ts';
import { RIVAL as GUIDE_RIVAL, URGENT } from '../../../test/support/frameworkGuide.ts';
import { ReplicatedOperator } from '../../../test/support/replicatedOperator.ts';
import { startTestSandbox } from '../../../test/support/testSandbox.ts';
import { jsonCodec, protobufCodec, TaskRunner, type TaskRunnerOptions } from '../../index.ts';
import { machineClock } from '../clientClock.ts';
import { createMemoryIdStore } from '../idStore.ts';

const SHORT = { resources: { cpus: 1, mem: 32 }, command: 'short' };
const LONG = { ...SHORT, command: 'long' };

let mezzo: ReplicatedOperator;
const runners: TaskRunner[] = [];
beforeEach(async () => {
  mezzo = await ReplicatedOperator.start({
    stepsOf: ({ spec }) =>
      JSON.stringify(spec).includes('"short"') ? [{ afterMs: 50, exitCode: 0 }] : [],
  });
});
afterEach(async () => {
  for (const runner of runners.splice(0)) runner.stop();
  await mezzo.stop();
});

function start(options: Partial<TaskRunnerOptions> = {}) {
  const ends: string[] = [];
  const faults: unknown[] = [];
  const runner = new TaskRunner({
    url: mezzo.url,
    framework: { name: 'runner' },
    // Ticks and retries are quick, and time-outs keep their length.
    clock: { setTimer: (ms, fire) => machineClock.setTimer(ms > 1_000 ? ms : ms / 10, fire) },
    onDisconnected: () => {},
    onFault: (error) => faults.push(error),
    ...options,
    async onEnd(end) {
      await options.onEnd?.(end);
      ends.push(`${end.id}.${end.attempt} ${end.state}`);
    },
  });
  runners.push(runner);
  void runner.run();
  const ended = async (count: number) => {
    await until(`${count} ends`, () => ends.length >= count);
    return ends.toSorted();
  };
  return { runner, ended, faults };
}

test.each([
  ['JSON', {}],
  ['protobuf', { codec: protobufCodec }],
])('runs an id once, and again if onEnd wants it (%s)', async (_name, options) => {
  const { runner, ended, faults } = start({
    ...options,
    onUpdate: ({ id, state }): unknown => state === 'TASK_RUNNING' && runner.want(id, SHORT),
    onEnd: ({ id, attempt }): unknown => attempt === 1 && runner.want(id, SHORT),
  });
  runner.want('a.b', SHORT);
  expect(await ended(2)).toEqual(['a.b.1 TASK_FINISHED', 'a.b.2 TASK_FINISHED']);
  expect([mezzo.started.length, runner.size, faults]).toEqual([2, 0, []]);
});

test('refuses capabilities that are strings, and shows their form', () => {
  const framework = { name: 'runner', capabilities: ['GPU_RESOURCES' as never] };
  expect(() => start({ framework })).toThrow('write { type: "GPU_RESOURCES" }');
});

test('adds the capabilities that its tasks need, also after it has subscribed', async () => {
  const sandbox = await startTestSandbox({
    manifests: [GUIDE_RIVAL],
  });
  try {
    const ends: string[] = [];
    const { runner, faults } = start({
      url: sandbox.url,
      onUpdate: ({ id, state }) => ends.push(`${id} ${state}`),
    });
    runner.want('plain', LONG);
    await until('the first task', () => ends.includes('plain TASK_RUNNING'));
    runner.want('gpu', { ...LONG, resources: { cpus: 1, gpus: 1 } });
    await until('the task with a GPU', () => ends.includes('gpu TASK_RUNNING'));
    expect(faults).toEqual([]);
  } finally {
    await sandbox.stop();
  }
});

test('requests what waits, also from a new leader, and suppresses when nothing waits', async () => {
  const { runner } = start();
  runner.want('large', { resources: { cpus: 64 } });
  const isRequested = () => mezzo.callsOf('REQUEST').some((call) => call.includes('"value":64'));
  await until('the request', isRequested);
  mezzo.calls.length = 0;
  await mezzo.killLeader();
  await until('the second request', () => {
    const at = mezzo.calls.findLastIndex((call) => call.includes('"SUBSCRIBE"'));
    return at >= 0 && mezzo.calls.slice(at).some((call) => call.includes('"value":64'));
  });
  // It would have to decline offers, also of held room, until it has reconciled.
  expect(mezzo.callsOf('SUBSCRIBE').at(-1)).toContain('"suppressed_roles":["*"]');
  mezzo.calls.length = 0;
  runner.cancel('large');
  await until('SUPPRESS', () => mezzo.callsOf('SUPPRESS').length > 0);
  expect(mezzo.callsOf('REQUEST').at(-1)).toContain('"requests":[]');
});

test.each(['lost', 'unanswered', 'delayed'] as const)(
  'runs a task once although its ACCEPT is %s',
  async (fate) => {
    mezzo.failNext('ACCEPT', fate);
    const { runner, ended } = start();
    runner.want('a', SHORT);
    await ended(1);
    await mezzo.deliverDelayed();
    runner.want('b', SHORT);
    expect(await ended(2)).toEqual(['a.1 TASK_FINISHED', 'b.1 TASK_FINISHED']);
    expect(mezzo.started).toHaveLength(2);
  },
);

test('a restarted program adopts its running task, and gets the end that it failed to store', async () => {
  const idStore = createMemoryIdStore();
  let isRunning = false;
  const first = start({
    idStore,
    onUpdate: ({ id, state }) => (isRunning ||= id === 'a' && state === 'TASK_RUNNING'),
    onEnd: () => Promise.reject(new Error('the disk is full')),
  });
  first.runner.want('a', LONG);
  await until('RUNNING', () => isRunning);
  first.runner.want('b', SHORT);
  await until('onEnd is repeated', () => first.faults.length > 1);
  first.runner.stop();
  const { runner, ended } = start({ idStore });
  for (const id of ['a', 'b', 'c']) runner.want(id, SHORT);
  expect(await ended(2)).toEqual(['b.1 TASK_FINISHED', 'c.1 TASK_FINISHED']);
  expect([mezzo.started.length, runner.size]).toEqual([3, 1]);
});

test('an id that is cancelled and wanted again starts after its task has ended, although a KILL is lost', async () => {
  const startedAtEnds: number[] = [];
  const { runner, ended } = start({ onEnd: () => startedAtEnds.push(mezzo.started.length) });
  runner.want('a', LONG);
  await until('the start', () => mezzo.started.length > 0);
  mezzo.failNext('KILL', 'lost');
  runner.cancel('a');
  runner.want('a', SHORT);
  expect(await ended(2)).toEqual(['a.1 TASK_KILLED', 'a.2 TASK_FINISHED']);
  expect(startedAtEnds).toEqual([1, 2]);
});

test('a task is named after its id, unless its spec names it', async () => {
  const { runner, ended } = start();
  runner.want('a', SHORT);
  runner.want('b', { ...SHORT, info: { name: 'other' } });
  await ended(2);
  const names = mezzo.started.map(({ metadata }) => metadata.annotations?.['mezzo.dev/task-name']);
  expect(new Set(names)).toEqual(new Set(['a', 'other']));
});

test('a task that makes its ACCEPT invalid ends with an error, and the others run', async () => {
  const { runner, ended } = start();
  runner.want('bad', { ...SHORT, info: { health_check: { delay_seconds: 'soon' } } });
  runner.want('good', SHORT);
  expect(await ended(2)).toEqual(['bad.1 TASK_ERROR', 'good.1 TASK_FINISHED']);
});

test('a task runs its template, and waits without an end if the template excludes its agent', async () => {
  const podTemplate = {
    spec: {
      nodeSelector: { 'kubernetes.io/hostname': 'node-2' },
      containers: [{ name: 'task', image: 'worker:1', command: ['short'] }],
    },
  };
  const applied = {
    apiVersion: API_VERSION,
    kind: 'Framework',
    metadata: { name: 'runner', namespace: 'tenants' },
    spec: { principal: 'author', templates: [{ name: 'worker', podTemplate }] },
  };
  mezzo.api.create(FRAMEWORKS, applied);
  const { runner, ended, faults } = start();
  const task = { resources: SHORT.resources, template: 'worker' };
  runner.want('excluded', { ...task, agent: 'node-1' });
  await until('the drop', () => faults.length > 0);
  expect(String(faults[0])).toContain('avoids node-1 for 5 s');
  runner.want('a', task);
  expect(await ended(1)).toEqual(['a.1 TASK_FINISHED']);
  expect(mezzo.started).toMatchObject([
    { spec: { nodeName: 'node-2', containers: [{ image: 'worker:1' }] } },
  ]);
});

test.each([
  [{ onend() {} }, /no field 'onend'.* onEnd/],
  [{ onEnd: undefined }, "needs 'onEnd' of type function"],
  [{ framework: { name: 'a', roles: ['b'] } }, "framework has no field 'roles'"],
  [{ url: undefined }, "needs 'url'"],
  [{ url: 'localhost:1' }, "url must be like 'http://HOST:PORT'"],
])('refuses the options %p', (wrong, message) => {
  const options = { url: mezzo.url, framework: { name: 'a' }, onEnd() {}, ...wrong };
  expect(() => new TaskRunner(options as TaskRunnerOptions)).toThrow(message);
});

test.each([
  ['delivered', false],
  ['delivered', true],
  ['lost', false],
  ['unanswered', false],
] as const)(
  'teardown connects, and ends leftover tasks (call %s, beside run: %s)',
  async (fate, runs) => {
    const idStore = createMemoryIdStore();
    const first = start({ idStore }).runner;
    first.want('a', LONG);
    await until('the start', () => mezzo.started.length > 0);
    first.stop();
    await until('the stop', () => !first.isSubscribed);
    await expect(first.teardown()).rejects.toThrow('stopped before its teardown');
    mezzo.failNext('TEARDOWN', fate);
    const runner = new TaskRunner({
      url: mezzo.url,
      framework: { name: 'runner' },
      idStore,
      onEnd() {},
      onDisconnected() {},
    });
    runners.push(runner);
    await Promise.all([runs && runner.run(), runner.teardown()]);
    expect(await idStore.load()).toBeUndefined();
    await until('no Pod', () => mezzo.pods().every((pod) => pod.metadata.deletionTimestamp));
  },
);

test('teardown outside a handler reports no lost connection', async () => {
  const reasons: unknown[] = [];
  const { runner } = start({
    idStore: { ...createMemoryIdStore(), clear: () => sleep(100) },
    onDisconnected: (reason) => reasons.push(reason),
  });
  await until('the subscription', () => runner.isSubscribed);
  await runner.teardown();
  expect(reasons).toEqual([]);
});

test('size counts cancelled tasks until their ends, and a lost teardown in onEnd is repeated', async () => {
  const { runner, ended } = start({ onEnd: (): unknown => runner.size === 0 && runner.teardown() });
  for (const id of ['a', 'b']) runner.want(id, LONG);
  await until('the starts', () => mezzo.started.length === 2);
  mezzo.failNext('TEARDOWN', 'lost');
  for (const id of ['a', 'b']) runner.cancel(id);
  expect(runner.size).toBe(2);
  await runner.run();
  expect(await ended(2)).toEqual(['a.1 TASK_KILLED', 'b.1 TASK_KILLED']);
});

test('no REQUEST overtakes a slow ACCEPT', async () => {
  let isAccept = false;
  let overtaking: readonly string[] | undefined;
  const { runner, ended } = start({
    codec: {
      ...jsonCodec,
      encodeCall(call) {
        isAccept = 'accept' in call;
        return jsonCodec.encodeCall(call);
      },
    },
    credentials: {
      kind: 'bearer',
      async token() {
        if (isAccept) {
          await sleep(400);
          overtaking = mezzo.callsOf('REQUEST').filter((call) => call.includes('"requests":[]'));
        }
        return 'author';
      },
    },
  });
  runner.want('a', SHORT);
  await ended(1);
  expect(overtaking).toEqual([]);
});

test("the sandbox's recipe preempts a task", async () => {
  const box = await startTestSandbox({
    manifests: [
      `{ apiVersion: ${API_VERSION}, kind: Framework, metadata: { name: runner }, spec: { principal: me, tier: preemptible } }`,
    ],
  });
  try {
    const { runner, ended } = start({ url: box.url });
    runner.want('a', LONG);
    await box.call('GET tasks?state=TASK_RUNNING&atLeast=1');
    await box.call('POST apply', URGENT);
    await box.call('POST end?role=urgent&atLeast=3');
    expect(await ended(1)).toEqual(['a.1 TASK_GONE']);
  } finally {
    await box.stop();
  }
});

const RIVAL = `
{ apiVersion: ${API_VERSION}, kind: Role, metadata: { name: rival }, spec: { path: rival } }
---
apiVersion: ${API_VERSION}
kind: AdhocJob
metadata: { name: rival }
spec:
  role: rival
  tier: preemptible
  instances: 12
  template: { image: busybox, resources: { cpus: 1, mem: 64Mi } }
`;

test('on a full cluster, three waiting tasks cost three victims', async () => {
  const box = await startTestSandbox({ manifests: [RIVAL] });
  try {
    const rivals = 'GET tasks?role=rival&state=TASK_RUNNING';
    const before = new Set((await box.call(`${rivals}&atLeast=12`)).map(({ pod }) => pod));
    const { runner } = start({ url: box.url });
    runner.want('pinned', { ...LONG, agent: 'node-3' });
    for (const id of ['a', 'b']) runner.want(id, LONG);
    await box.call('GET tasks?role=*&state=TASK_RUNNING&atLeast=3');
    expect((await box.call(rivals)).filter(({ pod }) => before.has(pod))).toHaveLength(9);
  } finally {
    await box.stop();
  }
});

test('a task with `where` finds a full agent that was never offered, at the cost of one victim', async () => {
  const box = await startTestSandbox({
    nodes: 1,
    manifests: [
      RIVAL.replace('12', '4').replace('64Mi', '2Gi'),
      `{ apiVersion: ${API_VERSION}, kind: Framework, metadata: { name: runner }, spec: { principal: me, tier: production } }`,
    ],
  });
  try {
    const rivals = 'GET tasks?role=rival&state=TASK_RUNNING&agent=node-1';
    await box.call(`${rivals}&atLeast=4`);
    await box.call('POST apply', '{ apiVersion: v1, kind: Node, metadata: { name: empty } }');
    const { runner, faults } = start({ url: box.url });
    runner.want('a', { ...LONG, where: ({ id }) => id === 'node-1' });
    await box.call('GET tasks?role=*&state=TASK_RUNNING&atLeast=1');
    expect(await box.call(rivals)).toHaveLength(3);
    runner.want('b', { ...LONG, agent: 'empty' });
    await box.call('GET tasks?role=*&state=TASK_RUNNING&atLeast=2');
    expect(faults).toEqual([]);
  } finally {
    await box.stop();
  }
});
