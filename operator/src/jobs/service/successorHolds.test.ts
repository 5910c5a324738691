import { beforeEach, describe, expect, test } from '@jest/globals';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING } from '../../../../test/support/operatorWorld.ts';
import { REVOCABLE_CPU, taskViewOf } from '../../tasks/taskView.ts';

let clock: FakeClock;
let all: OperatorWorld;
let operator: ControllersByHand;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  for (const path of ['web', 'other']) all.make(ROLES, path, { path });
});

const node = (name: string, cpu: number, more = {}) =>
  all.node(name, { cpu: String(cpu), memory: '8Gi', pods: '20', ...more });
const template = (cpus: number, image = 'app:1') => ({
  image,
  resources: { cpus: String(cpus), mem: '64Mi' },
});
const livePods = (job: string): Pod[] =>
  ([...all.api.all(PODS)] as Pod[]).filter(
    (pod) => pod.metadata.labels?.['mezzo.dev/job'] === job && !taskViewOf(pod).terminal,
  );
const agentsOf = (job: string) => livePods(job).map((pod) => pod.spec.nodeName);

/** Reconciles the jobs, lets the allocator run, and marks every new Pod as running. */
async function run(...jobs: readonly string[]): Promise<void> {
  for (const name of jobs) await operator.reconcile('serviceJob', `apps/${name}`);
  operator.set.loop.trigger();
  await clock.advance(40);
  for (const pod of [...all.api.all(PODS)] as Pod[])
    if (pod.status?.phase === 'Pending') all.report(pod.metadata.name, RUNNING);
}

async function start(name: string, spec: object = {}): Promise<void> {
  all.make(SERVICE_JOBS, name, { role: 'web', instances: 1, template: template(2), ...spec });
  await run(name);
}

/** Changes the job `shop`, which stops its task. */
async function update(spec: object = { template: template(2, 'app:2') }): Promise<void> {
  await all.kube.patch(SERVICE_JOBS, { name: 'shop', namespace: 'apps' }, 'merge', { spec });
  await run('shop');
  expect(livePods('shop')[0]?.metadata.deletionTimestamp).toBeDefined();
}

const startFiller = (spec: object = {}) =>
  start('filler', { role: 'other', instances: 4, template: template(1), ...spec });

function reportOldTaskEnded(): void {
  const terminated = { exitCode: 143, finishedAt: isoTime(clock.nowMs()) };
  all.report(livePods('shop')[0]?.metadata.name ?? '', {
    phase: 'Failed',
    containerStatuses: [{ name: 'task', state: { terminated } }],
  });
}

/** Ends the old task, and lets both jobs react. */
async function endOldTask(): Promise<void> {
  reportOldTaskEnded();
  await run('shop', 'filler');
}

test.each([
  { name: 'a production service', cpus: 2, shop: { tier: 'production' }, fillers: 0 },
  { name: 'a service whose own role waits', cpus: 2, filler: { role: 'web' }, fillers: 0 },
  { name: 'a smaller successor, and frees the rest', cpus: 2, next: 1, fillers: 1 },
  { name: 'a larger successor', cpus: 3, next: 3, fillers: 0 },
])('an update keeps the room of $name', async ({ cpus, shop, filler, next = 2, fillers }) => {
  node('node-1', cpus);
  await start('shop', shop);
  await update({ template: template(next, 'app:2') });
  await startFiller(filler);
  await endOldTask();
  await run('shop');
  expect([agentsOf('shop').length, agentsOf('filler').length]).toEqual([1, fillers]);
});

test('an update keeps the revocable capacity of a revocable service', async () => {
  node('node-1', 4, { [REVOCABLE_CPU]: '2000' });
  const revocable = { cpuMillis: 2000, memoryBytes: 0, observedAt: isoTime(clock.nowMs()) };
  const agent = { ...all.make(AGENTS, 'node-1', {}), status: { revocable } };
  all.api.update(AGENTS, agent, { subresource: 'status' });
  await start('shop', { tier: 'revocable' });
  await update();
  await startFiller({ tier: 'revocable' });
  await endOldTask();
  await run('shop');
  expect([agentsOf('shop'), agentsOf('filler')]).toEqual([['node-1'], []]);
});

test('an update keeps its part of a tier limit', async () => {
  const tierLimits = [{ tier: 'preemptible', limits: { cpus: '2' } }];
  node('node-1', 8);
  all.make(QUOTAS, 'web', { role: 'web', tierLimits });
  await start('shop');
  await startFiller({ role: 'web' });
  await update();
  await endOldTask();
  await run('shop');
  expect([agentsOf('shop'), agentsOf('filler')]).toEqual([['node-1'], []]);
});

describe.each([
  { name: 'a limit', quota: { role: 'web', limits: { cpus: '2' } }, moves: false },
  {
    name: 'a limit if the successor moves',
    quota: { role: 'web', limits: { cpus: '2' } },
    moves: true,
  },
  { name: 'a guarantee', quota: { role: 'other', guarantees: { cpus: '12' } }, moves: false },
])('waiting work keeps to $name', ({ quota, moves }) => {
  // Each cycle visits the agents in another order.
  test.each([
    [0, 1],
    [1, 2],
    [2, 3],
    [3, 1],
    [4, 3],
  ])('although the old task ends %i cycles later, after step %i', async (cycles, step) => {
    operator.kill();
    operator = new ControllersByHand(all, clock, { config: { sliceMs: 0 } });
    node('node-1', 2);
    await start('shop');
    for (let at = 2; at <= 7; at += 1) node(`node-${at}`, 2);
    all.make(QUOTAS, quota.role, quota);
    await operator.reconcile('quota', quota.role);
    await startFiller({ role: 'web' });
    await clock.advance(2_000);
    const elsewhere = { attribute: 'hostname', operator: 'NotIn', values: ['node-1'] };
    await update({ template: template(2, 'app:2'), ...(moves && { constraints: [elsewhere] }) });
    for (let at = 0; at < cycles; at += 1) await run('filler');
    // The next cycle reads the old task's agent last.
    for (const name of ['node-3', 'node-1'])
      await all.kube.patch(
        NODES,
        { name },
        'merge',
        { status: { allocatable: { memory: '9Gi' } } },
        { subresource: 'status' },
      );
    operator.set.loop.trigger();
    const fired = clock.firedCount + step;
    await clock.runUntil(() => clock.firedCount === fired);
    await endOldTask();
    await run('shop');
    expect([agentsOf('shop').length, agentsOf('filler').length]).toEqual([1, 0]);
  });
});

test('an update keeps room on the agent to which the successor must move', async () => {
  node('node-1', 2);
  await start('shop');
  node('node-2', 3);
  await clock.advance(2_000);
  await update({ template: template(3) });
  await startFiller();
  await endOldTask();
  await run('shop');
  expect([agentsOf('shop'), agentsOf('filler')]).toEqual([['node-2'], ['node-1', 'node-1']]);
});

test('the allocator rests while the place of a larger successor is partly free', async () => {
  node('node-1', 3);
  await start('shop');
  await start('large', { template: template(4) });
  await update({ template: template(3) });
  const cycles = operator.set.loop.state.cycles();
  await clock.advance(10_000);
  expect(operator.set.loop.state.cycles() - cycles).toBeLessThan(30);
});

test('a successor starts at once while requests for offers are paused', async () => {
  node('node-1', 2);
  for (let at = 0; at < 300; at++) node(`small-${at}`, 1);
  await start('shop');
  await update();
  await start('large', { template: template(4) });
  await endOldTask();
  await run('shop');
  expect(agentsOf('shop')).toEqual(['node-1']);
});

test('a new leader holds the room of a task that is stopping', async () => {
  node('node-1', 2);
  await start('shop');
  await startFiller();
  await update();
  operator.kill();
  operator = new ControllersByHand(all, clock);
  await endOldTask();
  await run('shop');
  expect([agentsOf('shop'), agentsOf('filler')]).toEqual([['node-1'], []]);
});

test('a new leader holds the room of a task that had ended under the former leader', async () => {
  node('node-1', 2);
  await start('shop');
  await startFiller();
  await update();
  reportOldTaskEnded();
  await operator.reconcile('serviceJob', 'apps/shop');
  operator.kill();
  operator = new ControllersByHand(all, clock);
  await run('filler');
  await run('shop');
  expect([agentsOf('shop'), agentsOf('filler')]).toEqual([['node-1'], []]);
});

test('a larger successor keeps its quota while it has no hold for its extra room', async () => {
  node('node-1', 2);
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '4' } });
  await start('shop');
  node('node-2', 6);
  await clock.advance(2_000);
  await update({ template: template(4, 'app:2') });
  // The hold pauses after the old task has been stopping for a minute.
  await clock.advance(66_000);
  await startFiller({ role: 'web', instances: 1, template: template(2) });
  await endOldTask();
  await operator.set.preemption.consider();
  await run('shop');
  const cpus = (job: string) => livePods(job).map((pod) => taskViewOf(pod).resources['cpus']);
  expect([cpus('shop'), cpus('filler')]).toEqual([[4_000], []]);
});

test('the room is free again if no successor comes within 15 s', async () => {
  node('node-1', 2);
  await start('shop');
  await startFiller();
  await update();
  reportOldTaskEnded();
  await run('filler');
  await clock.advance(9_000);
  expect(agentsOf('filler')).toEqual([]);
  await clock.advance(6_000);
  expect(agentsOf('filler')).toHaveLength(2);
});

test.each([
  { name: 'cordoned', spec: { unschedulable: true } },
  { name: 'forbidden by a newer template', spec: {}, attribute: 'hostname' },
])('a successor at its limit moves at once if its agent is $name', async ({ spec, attribute }) => {
  node('node-1', 2);
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
  await start('shop');
  await update();
  node('node-2', 2);
  await all.kube.patch(NODES, { name: 'node-1' }, 'merge', { spec });
  if (attribute !== undefined)
    await update({ constraints: [{ attribute, operator: 'NotIn', values: ['node-1'] }] });
  await endOldTask();
  await run('shop');
  await run('shop');
  expect(agentsOf('shop')).toEqual(['node-2']);
});

describe('an update to a larger size on a full node', () => {
  const shop = () =>
    all.api.get(SERVICE_JOBS, { name: 'shop', namespace: 'apps' }) as ServiceJobObject;
  const grow = async (): Promise<void> => {
    await all.kube.patch(SERVICE_JOBS, shop().metadata, 'merge', {
      spec: { template: template(3) },
    });
    await run('shop');
  };
  const isStopping = (): boolean => livePods('shop')[0]?.metadata.deletionTimestamp !== undefined;
  beforeEach(async () => {
    node('node-1', 4);
    await start('shop', { tier: 'production' });
    await startFiller();
    await clock.advance(1_000);
  });

  test('keeps the old room, and preempts only for the difference', async () => {
    await grow();
    await run('shop', 'filler');
    await operator.set.preemption.consider();
    expect(livePods('filler')).toHaveLength(2);
    expect(shop().status?.preemptions?.map(({ victims }) => victims.length)).toEqual([1]);
  });

  test('stops no instance while a budget protects the victims', async () => {
    const selector = { matchLabels: { 'mezzo.dev/job': 'filler' } };
    all.api.create(DISRUPTION_BUDGETS, {
      metadata: { name: 'keep', namespace: 'apps' },
      spec: { selector },
    } as never);
    await grow();
    expect(isStopping()).toBe(false);
    expect(JSON.stringify(shop().status)).toContain('PodDisruptionBudget apps/keep');
  });

  test("waits for the role's delay before it preempts", async () => {
    all.api.patch(ROLES, { name: 'web' }, 'merge', { spec: { preemption: { delaySeconds: 40 } } });
    await grow();
    await operator.set.preemption.consider();
    expect([isStopping(), shop().status?.preemptions]).toEqual([false, undefined]);
    await clock.advance(40_000);
    await run('shop');
    await operator.set.preemption.consider();
    expect(shop().status?.preemptions).toHaveLength(1);
  });
});

test.each([
  { waitsFor: 'preemption', tier: 'production' },
  { waitsFor: 'reclaim', tier: 'preemptible' },
])(
  'the successor of a task on a cordoned agent does not wait twice for $waitsFor',
  async ({ tier }) => {
    all.make(ROLES, 'org', { path: 'org', sharing: { reclaim: 'FairShare' } });
    const delay = tier === 'production' && { preemption: { delaySeconds: 40 } };
    all.make(ROLES, 'org.web', { path: 'org/web', ...delay });
    all.make(ROLES, 'org.other', { path: 'org/other' });
    node('node-1', 2);
    await start('shop', { role: 'org/web', tier });
    node('node-2', 8);
    await startFiller({ role: 'org/other', instances: 8 });
    all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
    await clock.advance(400_000);
    const key = { name: 'shop', namespace: 'apps' };
    all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { template: template(2, 'app:2') } });
    await run('shop');
    expect(livePods('shop')[0]?.metadata.deletionTimestamp).toBeUndefined();
    await clock.advance(40_000);
    await run('shop');
    await clock.advance(2_000);
    await operator.set.preemption.consider();
    const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
    expect(status?.preemptions).toMatchObject([{ agent: 'node-2' }]);
  },
);

describe.each([
  { waiting: 'an extra instance', instances: 4, maxSurge: 1 },
  { waiting: 'an instance of its own', instances: 5, maxSurge: 0 },
])(
  'the last batch of a job with $waiting that has long found no room',
  ({ instances, maxSurge }) => {
    const key = { name: 'shop', namespace: 'apps' };
    const stateAfter = async (ms: number) => {
      await clock.advance(ms);
      await run('shop');
      return (all.api.get(SERVICE_JOBS, key) as ServiceJobObject).status?.update?.state;
    };
    const endStoppedTask = () => {
      const pod = livePods('shop').find(({ metadata }) => metadata.deletionTimestamp);
      all.report(pod?.metadata.name ?? '', ended(143, isoTime(clock.nowMs())));
    };
    /** Ends the two old tasks of a batch in turn, without an allocation cycle between them. */
    const endBatch = async () => {
      endStoppedTask();
      await operator.reconcile('serviceJob', 'apps/shop');
      endStoppedTask();
    };

    beforeEach(async () => {
      node('node-1', 8);
      await start('shop', { instances, update: { maxSurge, batchSize: 2, watchSeconds: 25 } });
      all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { template: template(2, 'app:2') } });
      for (const ms of [0, 5_000, 30_000]) await stateAfter(ms);
      await endBatch();
      for (const ms of [0, 0, 1_000, 0, 31_000]) await stateAfter(ms);
      await endBatch();
    });

    test('is watched like the others', async () => {
      for (const ms of [0, 0, 1_000, 0]) expect(await stateAfter(ms)).toBe('ROLLING_FORWARD');
      expect(await stateAfter(25_000)).toBe('ROLLED_FORWARD');
    });

    test('is waited for until it has itself found no room for 30 s', async () => {
      all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
      for (const ms of [0, 0, 29_000]) expect(await stateAfter(ms)).toBe('ROLLING_FORWARD');
      expect(await stateAfter(1_000)).toBe('ROLLED_FORWARD');
    });
  },
);

test('a job is Updating while an old task stops and only its extra instance lacks room', async () => {
  const key = { name: 'shop', namespace: 'apps' };
  node('node-1', 4);
  await start('shop', { instances: 2, update: { maxSurge: 1 } });
  all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { template: template(2, 'app:2') } });
  for (const ms of [0, 5_000, 30_000, 11_000]) {
    await clock.advance(ms);
    await run('shop');
  }
  const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
  expect(status?.counts).toMatchObject({ running: 1, pending: 1 });
  expect(status?.conditions?.find(({ type }) => type === 'Ready')?.reason).toBe('Updating');
});
