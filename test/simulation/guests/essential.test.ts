import { describe, expect, test } from '@jest/globals';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { BatchJob, Deployment, SparkApplication, StatefulSet } from './controllers.ts';
import { onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { PodOwner } from './podOwner.ts';
import { resize } from './resize.ts';

const start = (nodes: readonly number[], minRunMs = 0) =>
  GuestWorld.start({
    nodes,
    config: { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs } },
  });

const counts = (...owners: readonly PodOwner[]) => owners.map(({ running }) => running.length);

/** A controller that Mezzo does not know. It repeats no Pod. */
class Pipeline extends PodOwner {
  protected sync(): void {
    const ref = {
      group: 'example.com',
      version: 'v1',
      kind: 'Pipeline',
      plural: 'pipelines',
      namespaced: true,
    };
    if (this.created === 0) this.api.register({ ref });
    while (this.created < this.replicas)
      this.createPod(`${this.name}-${this.created}`, this.ownerObject(ref, this.name));
  }
}

describe('a fair share', () => {
  test.each([
    ['the only replica', Deployment, {}],
    ['the only replica with a named tier', Deployment, { tier: 'preemptible' }],
    ['a step that nobody repeats', Pipeline, {}],
    [
      'a Pod that forbids disruption',
      BatchJob,
      { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
    ],
  ])(
    'takes a large spare task, and not %s, which is small and young',
    async (_name, Owner, plan) => {
      const world = await start([9]);
      const workers = await world.launch(BatchJob, 'web/workers', 4, { cpus: 2 });
      const small = await world.launch<PodOwner>(Owner, 'web/small', 1, plan);
      const other = world.run(BatchJob, 'batch/other', 1);
      await world.pass(30);
      expect([small.created, ...counts(small, workers, other)]).toEqual([1, 1, 3, 1]);
    },
  );

  test('takes executors, and not their driver', async () => {
    const world = await start([4]);
    const spark = world.run(SparkApplication, 'web/sum', 3, { tier: 'preemptible' });
    await world.until(() => spark.running.length === 4);
    const other = world.run(BatchJob, 'batch/other', 4);
    await world.pass(30);
    expect(counts(spark, other)).toEqual([2, 2]);
  });

  test('takes no Pod of a Job while it owns another Pod', async () => {
    const world = await start([2]);
    const drivers = await world.launch(BatchJob, 'web/driver', 2);
    const children = await world.launch(BatchJob, 'web/child', 2, {
      podSpec: { containers: [{ name: 'main', image: 'app:1' }] },
    });
    for (const [at, child] of children.pods.entries()) {
      const { name, uid } = drivers.pods[at]?.metadata ?? {};
      const parent = { apiVersion: 'v1', kind: 'Pod', name, uid };
      world.patchPod(child, {
        metadata: { ownerReferences: [...(child.metadata.ownerReferences ?? []), parent] },
      });
    }
    const other = world.run(BatchJob, 'batch/other', 1);
    await world.untilEvent(() => other.gated[0], /web\/driver-\d, which owns other Pods/, 60);
    children.remove();
    await world.until(() => other.running.length === 1, 30);
  });

  test('takes spare tasks in place of an essential one that is larger than the share', async () => {
    const world = await start([8]);
    const api = await world.deploy('web/api', 1, { cpus: 5 });
    const workers = await world.launch(BatchJob, 'web/workers', 3);
    const other = world.run(BatchJob, 'batch/other', 8);
    await world.pass(60);
    expect(counts(api, workers, other)).toEqual([1, 0, 3]);
  });

  test('takes whichever replica is in the way', async () => {
    for (const node of ['node-1', 'node-2']) {
      const world = await start([1, 1]);
      const api = await world.deploy('web/api', 2);
      const other = world.run(BatchJob, 'batch/other', 1, { podSpec: onHost(node) });
      await world.pass(30);
      expect(counts(api, other)).toEqual([1, 1]);
    }
  });

  test('takes an essential Pod only with the consent of its namespace, and says so', async () => {
    const world = await start([2]);
    const services = [await world.deploy('web/one', 1), await world.deploy('web/two', 1)];
    const other = world.run(BatchJob, 'batch/other', 2);
    await world.untilEvent(
      () => other.gated[0],
      /are essential.*mezzo.dev\/tier=preemptible on namespace web/,
      60,
    );
    expect(counts(...services, other)).toEqual([1, 1, 0]);
    const labels = { 'mezzo.dev/tier': 'preemptible' };
    world.api.patch(NAMESPACES, { name: 'web' }, 'merge', { metadata: { labels } });
    await world.pass(30);
    expect(counts(...services, other)).toEqual([1, 0, 1]);
  });

  test.each([{}, { tier: 'preemptible' }])(
    'leaves a budget one disruption, with %j',
    async (plan) => {
      const world = await start([6]);
      const api = await world.deploy('web/api', 6, plan);
      world.budget('web/api', { minAvailable: 3 });
      const other = world.run(BatchJob, 'batch/other', 6);
      await world.pass(90);
      expect(counts(api, other)).toEqual([4, 2]);
      expect(world.podSets('batch')[0]?.pending?.summary).toMatch(
        /web\/api to allow one disruption/,
      );
    },
  );

  test('leaves the rest of a service spread', async () => {
    const world = await start([4]);
    const api = await world.deploy('web/api', 4);
    await world.pass(5);
    world.apply({ kind: 'node', name: 'node-2', cpus: 4 });
    api.scale(8);
    await world.until(() => api.running.length === 8);
    world.run(BatchJob, 'batch/other', 4);
    await world.pass(60);
    expect(api.running.map(({ spec }) => spec.nodeName).join()).toBe('node-1,node-1,node-2,node-2');
  });
});

test('a guarantee waits for a young spare task, and takes an essential one only after it', async () => {
  const world = await start([2], 60_000);
  const api = await world.deploy('web/api', 1);
  await world.pass(70);
  const worker = await world.launch(BatchJob, 'web/worker', 1);
  world.quota('batch', { guarantees: { cpus: 2 } });
  const other = world.run(BatchJob, 'batch/other', 1);
  await world.pass(90);
  expect([api.created, ...counts(api, worker, other)]).toEqual([1, 1, 0, 1]);
  other.scale(2);
  await world.pass(30);
  expect(counts(api, other)).toEqual([0, 2]);
});

test('a database that is production by default takes an essential Pod only for a guarantee', async () => {
  const world = await start([1]);
  const api = await world.deploy('web/api', 1);
  world.protectStateful('batch');
  const database = world.run(StatefulSet, 'batch/db', 1);
  await world.untilEvent(() => database.gated[0], /are essential/, 60);
  world.quota('batch', { guarantees: { cpus: 1 } });
  await world.pass(30);
  expect(counts(api, database)).toEqual([0, 1]);
});

describe.each([
  ['a full cluster', { nodes: [4] }],
  ['a limit', { nodes: [8], limits: { web: 4 } }],
])('at %s, a service without a Pod', (_name, plan) => {
  test('takes the room of one spare task of its role, as a Deployment or as a job', async () => {
    const world = await GuestWorld.start(plan);
    const workers = await world.launch(BatchJob, 'web/workers', 4);
    const api = world.run(Deployment, 'web/api', 3);
    world.service('shop', 'web', 3);
    await world.pass(120);
    expect([...counts(workers, api), world.runningTasks('shop').length]).toEqual([2, 1, 1]);
    expect(workers.created).toBe(6);
  });

  test('starts before the backlog of its role, and evicts no production', async () => {
    const world = await GuestWorld.start(plan);
    const tier = 'production';
    const first = await world.launch(BatchJob, 'web/first', 4, { tier });
    const backlog = world.run(BatchJob, 'web/backlog', 4, { tier });
    await world.pass(5);
    const api = world.run(Deployment, 'web/api', 3, { tier });
    await world.pass(20);
    expect(counts(first, api)).toEqual([4, 0]);
    first.remove();
    await world.pass(20);
    expect(counts(backlog, api)).toEqual([3, 1]);
  });
});

test('spare Pods make up for a protected database that has grown past the limit', async () => {
  const world = await GuestWorld.start({ nodes: [8], limits: { web: 5 } });
  world.protectStateful('web');
  const database = await world.launch(StatefulSet, 'web/db', 1);
  const workers = await world.launch(BatchJob, 'web/workers', 2);
  await world.pass(5);
  const api = await world.deploy('web/api', 2);
  resize(world.api, database.pods[0], '3');
  await world.pass(60);
  expect([api.created, ...counts(database, workers, api)]).toEqual([3, 1, 1, 1]);
});

test('a service reclaims nothing while small spare Pods of its role hold its share', async () => {
  const world = await start([1, 1, 4]);
  const other = await world.launch(BatchJob, 'batch/other', 2, { cpus: 2 });
  const workers = await world.launch(BatchJob, 'web/workers', 2);
  const api = world.run(Deployment, 'web/api', 1, { cpus: 2 });
  await world.pass(120);
  expect([api.created, ...counts(api, workers, other)]).toEqual([1, 0, 2, 2]);
  workers.remove();
  await world.until(() => api.running.length === 1, 60);
});

test('a drained service returns after a long maintenance, although another role gets its node first', async () => {
  const world = await start([1, 1]);
  const services = [await world.deploy('web/one', 1), await world.deploy('web/two', 1)];
  const other = world.run(BatchJob, 'batch/other', 2);
  world.cordon('node-2');
  for (const owner of services)
    for (const pod of owner.running) if (pod.spec.nodeName === 'node-2') owner.evictPod(pod);
  await world.pass(900);
  world.cordon('node-2', false);
  await world.pass(30);
  expect(counts(...services, other)).toEqual([1, 1, 0]);
});

test('all Pods that the budget of a new service needs start before the backlog of its role', async () => {
  const world = await GuestWorld.start({ nodes: [] });
  const backlog = world.run(BatchJob, 'web/backlog', 4);
  await world.pass(5);
  world.budget('web/api', { minAvailable: 2 });
  const api = world.run(Deployment, 'web/api', 4);
  await world.pass(5);
  world.apply({ kind: 'node', name: 'node-1', cpus: 4 });
  await world.pass(30);
  expect([backlog.created, ...counts(backlog, api)]).toEqual([4, 1, 3]);
});

test('production takes no spare task whose replacement would preempt an essential one', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const low = await world.deploy('web/low', 1);
  const high = await world.deploy('web/high', 3, { priority: 10 });
  await world.deploy('batch/urgent', 1, { tier: 'production' });
  await world.pass(30);
  expect([high.created, ...counts(low, high)]).toEqual([3, 0, 3]);
});

test('a new service waits for no borrowed task that has started after it became due', async () => {
  const world = await start([4], 60_000);
  const workers = await world.deploy('batch/workers', 4);
  world.apply({ kind: 'node', name: 'node-2', cpus: 0.5 });
  world.apply({ kind: 'node', name: 'node-3', cpus: 0.5 });
  // The scattered room entitles three workers, so the service needs its last resort.
  const api = world.run(Deployment, 'web/api', 1, { cpus: 2 });
  await world.pass(50);
  for (const pod of workers.running.slice(0, 1)) workers.deletePod(pod);
  await world.pass(25);
  expect(counts(api, workers)).toEqual([1, 2]);
});
