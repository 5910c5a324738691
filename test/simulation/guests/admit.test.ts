import { describe, expect, test } from '@jest/globals';
import { NODES, PERSISTENT_VOLUME_CLAIMS, PODS } from '../../../common/schema/kubeKinds.ts';
import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { allowErrors } from '../../support/failures/judgedLog.ts';
import { kubeError } from '../../support/fakeApi/errors.ts';
import type { Admission } from '../../support/fakeApiServer.ts';
import { makeVolume } from '../../support/pretendScheduler.ts';
import { keyOf } from '../jobs.ts';
import { placeOf } from '../podFacts.ts';
import { BatchJob, Buildbot, DaemonSet, Deployment } from './controllers.ts';
import { GATE, wasAdmitted } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';

const podWrites = ({ network }: GuestWorld): number =>
  network.writes.filter((what) => what.includes(' pods ')).length;
const occupy = (world: GuestWorld, node: string): void =>
  world.apply({ kind: 'foreignPod', name: 'intruder', cpus: 1, node });

describe('the two writes', () => {
  test.each([1, 2, 3, 4, 5])(
    'after a kill at write %i each Pod is released once, and keeps unknown fields',
    async (count) => {
      const world = await GuestWorld.start({ nodes: [2, 2], limits: { web: 3 } });
      const shop = world.run(Deployment, 'web/shop', 4, { podSpec: { futureField: { depth: 1 } } });
      await world.killAfter(({ object }) => object.kind === 'Pod', count);
      world.startOperator();
      await world.pass(25);
      expect([shop.running.length, shop.gated.length, shop.created]).toEqual([3, 1, 4]);
      expect(shop.gated[0]?.status?.nominatedNodeName).toBeUndefined();
      expect(shop.running[0]?.spec).toMatchObject({ futureField: { depth: 1 } });
    },
  );

  test('a new leader clears the nomination of a Pod that may no longer start', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    const shop = world.run(Deployment, 'web/shop', 1);
    await world.killAfter(({ object }) => object.kind === 'Pod');
    world.role('web', { tiers: ['production'] });
    world.startOperator();
    const sum = world.run(Deployment, 'batch/sum', 1);
    await world.until(() => sum.running.length === 1, 30);
    expect(shop.gated).toHaveLength(1);
  });

  test.each([
    { fault: 'requestLost', write: 1 },
    { fault: 'requestLost', write: 2 },
    { fault: 'replyLost', write: 1 },
    { fault: 'replyLost', write: 2 },
  ] as const)(
    '$fault in write $write neither loses nor doubles the room',
    async ({ fault, write }) => {
      const world = await GuestWorld.start({ nodes: [1] });
      world.network.faultOf = (what) =>
        what.startsWith('patch pods ') && podWrites(world) === write ? fault : undefined;
      const shop = world.run(Deployment, 'web/shop', 2);
      await world.pass(10);
      expect([shop.running.length, shop.gated.length]).toEqual([1, 1]);
    },
  );

  test('a Pod with a second gate holds nothing, names that gate, and is released once it is gone', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    const sliced = world.run(Deployment, 'web/sliced', 1, {
      podSpec: { schedulingGates: [{ name: 'example.com/slicer' }] },
    });
    await world.untilEvent(() => sliced.gated[0], /example\.com\/slicer/);
    (await world.deploy('web/shop', 1)).remove();
    await world.untilAllocated('web', 0);
    for (const pod of sliced.pods)
      world.patchPod(pod, { spec: { schedulingGates: [{ name: GATE }] } });
    await world.until(() => sliced.gated.length === 0, 1);
  });

  test.each([
    { refused: 'every update', neighbour: 'another owner' },
    { refused: 'the release', neighbour: 'another owner' },
    { refused: 'the release', neighbour: 'the same owner' },
  ])(
    'if a plug-in refuses $refused, a Pod of $neighbour gets the room, and retries slow down',
    async ({ refused, neighbour }) => {
      const world = await GuestWorld.start({ nodes: [1] });
      const triesMs: number[] = [];
      const plugin: Admission = (object, { ref, old, subresource }) => {
        if (ref.plural !== PODS.plural || old?.metadata.name !== 'build-0') return object;
        if (subresource === 'status' && refused === 'the release') return object;
        triesMs.push(world.clock.monotonicMs());
        throw kubeError('forbidden', 'unable to validate against any security context constraint');
      };
      world.api.admissions.add(plugin);
      const builds = world.run(Buildbot, 'web/build', 1);
      await world.untilEvent(() => builds.gated[0], /Warning .*any security context constraint/);
      const other =
        neighbour === 'the same owner'
          ? world.run(Buildbot, 'web/other', 1)
          : world.run(Deployment, 'web/other', 1);
      await world.until(() => other.running.length === 1, 13);
      other.remove();
      await world.pass(60);
      const pausesMs = triesMs.slice(1).map((atMs, index) => atMs - (triesMs[index] ?? 0));
      expect(pausesMs.at(-1)).toBeGreaterThanOrEqual(10_000);
      world.api.admissions.delete(plugin);
      await world.until(() => builds.running.length === 1, 15);
    },
  );
});

describe('between release and binding', () => {
  async function admitOne(world: GuestWorld, podSpec: object = {}) {
    world.scheduler.isPaused = true;
    const builds = world.run(Buildbot, 'web/build', 1, { podSpec });
    await world.until(() => builds.pods.some(wasAdmitted));
    world.scheduler.isPaused = false;
    return { builds, node: builds.pods.map(placeOf).join() };
  }
  const fill = (world: GuestWorld, nodeName: string) =>
    world.run(DaemonSet, 'plain/logs', 1, { podSpec: { nodeName } });

  test.each<{ name: string; disturb: (world: GuestWorld, node: string) => unknown }>([
    { name: 'is filled', disturb: fill },
    { name: 'dies', disturb: (world, name) => world.apply({ kind: 'nodeDies', name }) },
    { name: 'is deleted', disturb: ({ api }, name) => api.delete(NODES, { name }) },
  ])(
    'if the nominated node $name, the same Pod runs elsewhere and is charged there',
    async ({ disturb }) => {
      const world = await GuestWorld.start({ nodes: [1, 1] });
      const { builds, node } = await admitOne(world);
      disturb(world, node);
      await world.until(() => builds.running.length === 1);
      expect(builds.running[0]?.spec.nodeName).not.toBe(node);
      const shop = world.run(Deployment, 'web/shop', 1);
      await world.untilEvent(() => shop.gated[0], /Pending/);
      await world.untilAllocated('web', 1);
    },
  );

  test('a Pod whose only node is lost keeps its quota, loses its nomination, and runs on a new node', async () => {
    const world = await GuestWorld.start({ nodes: [1], limits: { web: 1 } });
    const { builds, node } = await admitOne(world, { preemptionPolicy: 'Never' });
    world.apply({ kind: 'delete', of: 'node', name: node });
    const shop = world.run(Deployment, 'web/shop', 1);
    await world.until(() => builds.pods[0]?.status?.nominatedNodeName === undefined);
    await world.pass(0.3);
    world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
    await world.pass(10);
    expect([builds.running.length, shop.gated.length]).toEqual([1, 1]);
  });

  test('a released Pod is not evicted while kube-scheduler is away', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    world.scheduler.isPaused = true;
    const sum = world.run(BatchJob, 'batch/sum', 1);
    await world.until(() => sum.pods.some(wasAdmitted));
    world.service('api', 'web', 1, { tier: 'production' });
    await world.pass(400);
    expect(sum.created).toBe(1);
    world.scheduler.isPaused = false;
    await world.until(() => world.runningTasks('api').length === 1, 20);
  });

  test('a Pod waits for the node of its volume', async () => {
    const world = await GuestWorld.start({ nodes: [4, 1] });
    const claim = world.make(PERSISTENT_VOLUME_CLAIMS, 'web/data', {
      accessModes: ['ReadWriteOnce'],
    });
    makeVolume(world.api, keyOf(claim), 'node-2');
    occupy(world, 'node-2');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const db = world.run(Deployment, 'web/db', 1, { podSpec: { volumes } });
    await world.untilEvent(() => db.gated[0], /cannot mount PersistentVolumeClaim data/);
    world.apply({ kind: 'delete', of: 'pod', name: 'intruder' });
    await world.until(() => db.running.length === 1);
    expect(db.running[0]?.metadata.annotations?.['mezzo.dev/agent']).toBe('node-2');
  });

  test('under churn kube-scheduler preempts nothing for released Pods of a high priority', async () => {
    const world = await GuestWorld.start({ nodes: [2, 3] });
    const high = world.run(BatchJob, 'web/high', 30, {
      runSeconds: 2,
      podSpec: { priority: 1000 },
    });
    const low = world.run(BatchJob, 'batch/low', 30, { runSeconds: 3, cpus: 0.5 });
    world.service('sum', 'batch', 15, { isAdhoc: true, runSeconds: 2 });
    await world.until(() => high.succeeded + low.succeeded === 60, 120);
    expect(world.scheduler.victims).toEqual([]);
  });

  test('a preemption by kube-scheduler for a released Pod is counted, and recorded with both Pods', async () => {
    const metrics = createMetrics();
    const world = await GuestWorld.start({ nodes: [2], metrics });
    const low = await world.deploy('batch/low', 1);
    const pod = `batch/${low.pods[0]?.metadata.name}`;
    const { builds, node } = await admitOne(world, { priority: 1000 });
    world.run(DaemonSet, 'plain/logs', 1, { podSpec: { nodeName: node, priority: 2000 } });
    await world.until(() => builds.running.length === 1);
    await world.pass(5);
    expect(await metrics.render(world.leader.operator.views)).toMatch(
      /^mezzo_kube_scheduler_preemptions_total\S* 1$/m,
    );
    expect(world.podSets('batch')[0]?.preempted).toMatchObject([
      { pod, message: expect.stringContaining('web/build-0') },
    ]);
  });
});

describe('faults', () => {
  test('a Pod that is too big for any node says so, delays no other, and runs on a larger node', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    const big = world.run(Buildbot, 'web/big', 1, { cpus: 64 });
    await world.untilEvent(() => big.gated[0], /no node has 64 cpus even when empty/);
    const small = await world.launch(Buildbot, 'web/small', 2);
    expect(world.events(small.pods[0])).not.toMatch(/64 cpus/);
    world.apply({ kind: 'node', name: 'node-2', cpus: 64 });
    await world.until(() => big.running.length === 1);
  });

  test('a gate that is left over after the namespace lost its label is removed', async () => {
    const world = new GuestWorld({ nodes: [2] });
    const shop = world.run(Deployment, 'web/shop', 2);
    await world.until(() => shop.gated.length === 2);
    world.namespace('web', undefined, 'counted');
    world.startOperator();
    await world.until(() => shop.running.length === 2);
  });

  test('of two operators only the leader releases, also when a paused leader returns', async () => {
    const world = await GuestWorld.start({ nodes: [4, 4] });
    world.startOperator();
    world.quota('web', { limits: { cpus: 4 } });
    const shop = await world.deploy('web/shop', 2);
    const { clock } = world.leader;
    allowErrors(clock, 'leadership lost');
    clock.pause();
    shop.scale(8);
    await world.until(() => shop.running.length === 4, 30);
    clock.resume();
    await world.pass(15);
    expect([shop.gated.length, podWrites(world)]).toEqual([4, 8]);
  });

  test.each([3, 60])(
    'Pods are released after the API server was away for %i s in mid-release',
    async (seconds) => {
      const world = await GuestWorld.start({ nodes: [2, 2] });
      allowErrors(world.clock, 'leadership lost');
      world.network.faultOf = (what) => {
        if (what.startsWith('patch pods ') && podWrites(world) === 2) world.network.disconnect();
        return undefined;
      };
      const shop = world.run(Deployment, 'web/shop', 3);
      await world.pass(seconds);
      shop.scale(5);
      world.network.reconnect();
      await world.until(() => shop.running.length === 4, 60);
      await world.untilEvent(() => shop.gated[0], /too little cpus free/, 15);
      expect(shop.created).toBe(5);
    },
  );
});
