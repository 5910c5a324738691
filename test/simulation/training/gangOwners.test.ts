import { expect, test } from '@jest/globals';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';
import { NAMESPACES, PODS, STATEFUL_SETS } from '../../../common/schema/kubeKinds.ts';
import { GuestSizing } from '../../../operator/src/jobs/sizing/guestSizing.ts';
import { customKind } from '../../../operator/src/tasks/gangKinds/gangKind.ts';
import { taskViewOf } from '../../../operator/src/tasks/taskView.ts';
import { jobSet, objectOf } from '../../support/trainingManifests.ts';
import { BatchJob, Deployment, StatefulSet } from '../guests/controllers.ts';
import { onHost } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import type { PodOwner } from '../guests/podOwner.ts';
import { cordon } from '../model/changes.ts';
import {
  inKueueGroup,
  installOwnerCrds,
  JobSet,
  LeaderWorkerSet,
  RayCluster,
  RayService,
} from './gangOwners.ts';

async function start(nodes: readonly number[], gangsOf: readonly string[] = GANG_OWNER_KINDS) {
  const world = await GuestWorld.start({ nodes, config: { gangsOf } });
  installOwnerCrds(world.api);
  return world;
}

const running = (...owners: readonly PodOwner[]) => owners.map((owner) => owner.running.length);

test.each([
  { gangsOf: ['JobSet'], runs: 0 },
  { gangsOf: ['MPIJob'], runs: 3 },
])(
  'with gangs of $gangsOf, $runs Pods of a JobSet that does not fit start',
  async ({ gangsOf, runs }) => {
    const world = await start([3], gangsOf);
    const set = world.run(JobSet, 'batch/a', 4);
    await world.pass(10);
    expect(running(set)).toEqual([runs]);
  },
);

test("Kueue's groups start whole, and Mezzo's own size wins over Kueue's and the owner's", async () => {
  const world = await start([3, 3]);
  const groups = ['web', 'batch'].map((name) =>
    world.run(BatchJob, `${name}/a`, 4, inKueueGroup('a', 4)),
  );
  await world.pass(10);
  expect(running(...groups).sort((left, right) => left - right)).toEqual([0, 4]);
  for (const group of groups) group.remove();
  const { labels, annotations } = inKueueGroup('b', 8);
  const own = world.run(JobSet, 'batch/b', 8, {
    annotations,
    labels: { ...labels, 'mezzo.dev/gang-size': '2' },
  });
  await world.until(() => own.running.length === 6, 60);
});

test.each([
  { Owner: JobSet, replicas: 4, isKilled: false },
  { Owner: JobSet, replicas: 4, isKilled: true },
  { Owner: LeaderWorkerSet, replicas: 1, isKilled: false },
  { Owner: LeaderWorkerSet, replicas: 1, isKilled: true },
])(
  'a restart of a $Owner.name keeps its room (operator killed: $isKilled)',
  async ({ Owner, replicas, isKilled }) => {
    const world = await start([2, 2]);
    const set = world.run<JobSet | LeaderWorkerSet>(Owner, 'batch/a', replicas);
    await world.until(() => set.running.length === 4, 20);
    const rival = world.run(Deployment, 'web/rival', 4);
    await world.pass(5);
    set.restart();
    if (isKilled) {
      await world.killAfter(() => world.podSets('batch')[0]?.successors?.length === 4);
      world.startOperator();
    }
    await world.until(() => set.created === 8 && set.running.length === 4, 40);
    expect(running(rival)).toEqual([0]);
  },
);

test.each([
  { Owner: JobSet, replicas: 4, isDrain: false },
  { Owner: LeaderWorkerSet, replicas: 1, isDrain: false },
  { Owner: LeaderWorkerSet, replicas: 1, isDrain: true },
  { Owner: RayService, replicas: 3, isDrain: true },
])(
  'an evicted member of a $Owner.name keeps its quota (drain: $isDrain)',
  async ({ Owner, replicas, isDrain }) => {
    const world = await start([4]);
    world.quota('batch', { limits: { cpus: 4 } });
    const set = world.run<JobSet | LeaderWorkerSet | RayService>(Owner, 'batch/a', replicas);
    await world.until(() => set.running.length === 4, 20);
    world.apply({ kind: 'node', name: 'node-2', cpus: 4 });
    const backlog = world.run(BatchJob, 'batch/backlog', 2);
    await world.pass(5);
    world.apply(cordon('node-1', isDrain));
    for (const pod of set.running.slice(-1)) set.evictPod(pod);
    await world.pass(40);
    expect([set.created, backlog.created, ...running(set, backlog)]).toEqual([5, 2, 4, 0]);
  },
);

test('a gang whose members were all evicted does not start in a part of its room', async () => {
  const world = await start([2, 2]);
  const set = await world.launch(JobSet, 'batch/a', 4);
  world.apply(cordon('node-1'));
  for (const pod of set.running) set.evictPod(pod);
  await world.pass(20);
  expect([set.created, set.gated.length]).toEqual([8, 4]);
});

test('an updated group keeps its room while its leader takes minutes to become ready', async () => {
  const world = await start([2, 2]);
  const set = world.run(LeaderWorkerSet, 'batch/a', 1);
  await world.until(() => set.running.length === 4, 20);
  const rival = world.run(Deployment, 'web/rival', 4);
  set.template = { ...set.template, metadata: { labels: { 'controller-revision-hash': 'new' } } };
  set.hasLoaded = false;
  set.restart();
  await world.pass(130);
  expect(running(set, rival)).toEqual([1, 0]);
  set.hasLoaded = true;
  set.scale(1);
  await world.until(() => set.running.length === 4);
});

test('a gang that starts again does not wait for the Pods of a Job that has succeeded', async () => {
  const world = await start([3]);
  const set = await world.launch(JobSet, 'batch/a', 3);
  const key = { name: 'a-train-0-0', namespace: 'batch' };
  world.setStatus(PODS, key, { phase: 'Succeeded' });
  await world.pass(5);
  for (const pod of set.running) set.evictPod(pod);
  await world.until(() => set.created === 5 && set.running.length === 2, 40);
});

test('a restart keeps its room in a pool and a domain', async () => {
  const world = await start([]);
  for (const name of ['x', 'y']) {
    world.apply({ kind: 'node', name, cpus: 4, labels: { rack: name } });
    world.apply({ kind: 'create', of: 'pool', name, spec: { selector: { rack: name } } });
  }
  const annotations = { 'kueue.x-k8s.io/podset-required-topology': 'rack' };
  const set = world.run(LeaderWorkerSet, 'batch/a', 1, { annotations });
  await world.until(() => set.running.length === 4, 20);
  world.run(Deployment, 'web/rival', 8);
  await world.pass(5);
  set.restart();
  await world.until(() => set.created === 8 && set.running.length === 4, 40);
});

test('a gang whose workers are protected keeps its head, and its room in a restart', async () => {
  const world = await start([3]);
  world.protectStateful('batch');
  const containers = [{ name: 'main', image: 'redis', resources: { requests: { cpu: '1' } } }];
  const ray = world.run(RayCluster, 'batch/a', 2, { podSpec: { containers } });
  await world.until(() => ray.running.length === 3);
  const urgent = world.run(Deployment, 'web/urgent', 1, { tier: 'production' });
  await world.pass(60);
  expect(running(ray, urgent)).toEqual([3, 0]);
  urgent.remove();
  world.run(Deployment, 'web/rival', 3);
  ray.restart();
  await world.until(() => ray.created === 6 && ray.running.length === 3, 40);
});

test('a leader starts only with room for its workers, and a scale-down frees that room', async () => {
  const world = await start([5, 5]);
  const set = world.run(LeaderWorkerSet, 'batch/a', 3);
  await world.pass(20);
  expect([set.running.length, set.gated.length]).toEqual([8, 1]);
  set.scale(1);
  const rival = world.run(Deployment, 'web/rival', 6);
  await world.until(() => running(set, rival).join() === '4,6', 30);
});

test('a RayCluster starts with its minimum, and loses its elastic workers first', async () => {
  const world = await start([4, 5]);
  const ray = world.run(RayCluster, 'batch/a', 10, { cpus: 2 });
  await world.until(() => ray.running.length === 5, 20);
  const urgent = world.run(Deployment, 'web/urgent', 4, { tier: 'production' });
  await world.until(() => urgent.running.length === 4, 90);
  expect(ray.running.length).toEqual(3);
  expect(ray.running[0]?.metadata.name).toEqual('a-head');
  expect(ray.created).toEqual(13);
});

test.each([
  { rival: 'batch/peer', workers: 2, gangsOf: ['RayCluster'], runs: [3, 0] },
  { rival: 'web/rival', workers: 2, gangsOf: ['RayCluster'], runs: [3, 0] },
  { rival: 'web/rival', workers: 4, gangsOf: ['RayCluster'], runs: [3, 2] },
  { rival: 'web/rival', workers: 2, gangsOf: [], runs: [1, 2] },
])(
  'a RayService with $workers workers keeps its head and its minimum from $rival (gangs: $gangsOf)',
  async ({ rival, workers, gangsOf, runs }) => {
    const sharing = { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } as const;
    const world = await GuestWorld.start({ nodes: [workers + 1], config: { gangsOf, sharing } });
    installOwnerCrds(world.api);
    world.apply({ kind: 'edit', of: 'role', name: 'web', spec: { weight: 9 } });
    const ray = world.run(RayService, 'batch/a', workers);
    await world.until(() => ray.running.length === workers + 1, 20);
    const [head] = ray.running.map(({ metadata }) => metadata.uid);
    const other = world.run(Deployment, rival, 4);
    await world.pass(40);
    expect([running(ray, other), ray.running[0]?.metadata.uid]).toEqual([runs, head]);
  },
);

test('a RayService without a Pod takes the room of a Job of its role', async () => {
  const world = await start([3]);
  const job = await world.launch(BatchJob, 'batch/job', 3);
  const ray = world.run(RayService, 'batch/a', 2);
  await world.pass(40);
  expect(running(ray, job)).toEqual([3, 0]);
});

test('a new leader releases no member before it has read the owner', async () => {
  const world = await start([3]);
  const set = world.run(JobSet, 'batch/a', 4);
  await world.pass(5);
  world.leader.clock.kill();
  world.network.faultOf = (call) => (call.startsWith('get jobsets') ? 'forbidden' : undefined);
  world.startOperator();
  await world.untilEvent(() => set.pods[0], /JobSet a: the operator may not read it/, 40);
  await world.pass(60);
  expect(running(set)).toEqual([0]);
  await world.untilEvent(() => set.running[0], /OwnerUnreadable.*guests.gangsOf/, 120);
});

test('the replacement of a Pod that started outside a gang does not wait for one', async () => {
  const world = await start([4]);
  world.namespace('batch', 'batch', 'counted');
  const set = await world.launch(JobSet, 'batch/a', 4);
  world.namespace('batch', 'batch', 'admitted');
  for (const pod of set.pods.slice(0, 1)) set.deletePod(pod);
  await world.until(() => set.created === 5 && set.running.length === 4, 40);
});

test("the owner's queue label chooses the role", async () => {
  const world = await start([4]);
  world.role('web', { namespaces: ['web', 'batch'] });
  const annotations = { 'mezzo.dev/queues': 'fast=web' };
  world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { annotations } });
  const [manifest, labels] = [jobSet([]), { 'kueue.x-k8s.io/queue-name': 'fast' }];
  world.api.create(manifest.ref, objectOf(manifest, { name: 'a', namespace: 'batch', labels }));
  world.run(JobSet, 'batch/a', 2);
  await world.untilAllocated('web', 2);
});

test.each([
  ['web', undefined],
  ['batch', 'forbidden'],
] as const)(
  "a TrainJob's Pods run in role %s if the error of its read is %s",
  async (role, fault) => {
    const world = await start([4]);
    world.role('web', { namespaces: ['web', 'batch'] });
    const annotations = { 'mezzo.dev/queues': 'fast=web' };
    world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { annotations } });
    const ref = customKind('trainer.kubeflow.org', 'v1alpha1', 'TrainJob');
    world.api.register({ ref });
    world.network.faultOf = (call) => (call.startsWith('get trainjobs') ? fault : undefined);
    const [key, labels] = [
      { name: 'a', namespace: 'batch' },
      { 'kueue.x-k8s.io/queue-name': 'fast' },
    ];
    const { apiVersion = '', metadata } = world.api.create(
      ref,
      objectOf({ ref, spec: {} }, { ...key, labels }),
    );
    const ownerReferences = [
      { apiVersion, kind: ref.kind, name: 'a', uid: metadata.uid ?? '', controller: true },
    ];
    world.api.create(jobSet([]).ref, objectOf(jobSet([]), { ...key, ownerReferences }));
    world.run(JobSet, 'batch/a', 2);
    await world.untilAllocated(role, 2);
  },
);

test("the Pods of a parent's StatefulSet get the room that is held for its children", async () => {
  const world = await start([2]);
  const { pods } = await world.deploy('batch/leader', 1, { labels: { 'mezzo.dev/children': '1' } });
  const ownerReferences = pods.map(({ metadata: { name, uid = '' } }) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    name,
    uid,
  }));
  world.api.create(STATEFUL_SETS, {
    metadata: { name: 'worker', namespace: 'batch', ownerReferences },
  });
  await world.launch(StatefulSet, 'batch/worker', 1);
});

test('Pods whose gang has no clear size start, and get a warning', async () => {
  const world = await start([8]);
  const sized = (name: string, size: string) =>
    world.run(BatchJob, `batch/${name}`, 1, {
      labels: { 'mezzo.dev/gang': 'a', 'mezzo.dev/gang-size': size },
    });
  const [two] = [sized('a', '2'), sized('b', '3')];
  const unsized = world.run(BatchJob, 'batch/c', 1, { labels: inKueueGroup('c', 1).labels });
  const sound = world.run(BatchJob, 'batch/d', 2, inKueueGroup('d', 2));
  await world.untilEvent(() => two.running[0], /GangSizeUnclear.*sizes \(2, 3\)/, 20);
  await world.untilEvent(() => unsized.running[0], /GangSizeUnclear.*total-count/);
  await world.until(() => sound.running.length === 2);
  expect(world.events(sound.running[0])).not.toContain('GangSizeUnclear');
});

test('a preemption spares the last group of a LeaderWorkerSet', async () => {
  const world = await start([4, 4]);
  const older = world.run(LeaderWorkerSet, 'batch/a', 2);
  await world.until(() => older.running.length === 8, 30);
  await world.pass(5);
  world.apply({ kind: 'node', name: 'node-3', cpus: 4 });
  const single = world.run(LeaderWorkerSet, 'batch/b', 1);
  await world.until(() => single.running.length === 4, 30);
  world.service('urgent', 'web', 1, { tier: 'production' });
  await world.until(() => world.runningTasks('urgent').length === 1, 90);
  expect([single.created, ...running(single)]).toEqual([4, 4]);
});

test.each([
  { Owner: JobSet, replicas: 4, instances: 4 },
  { Owner: LeaderWorkerSet, replicas: 1, instances: 3 },
])('the largest part of a $Owner.name is sized', async ({ Owner, replicas, instances }) => {
  const world = await start([4]);
  const set = world.run<JobSet | LeaderWorkerSet>(Owner, 'batch/a', replicas);
  await world.until(() => set.running.length === 4, 20);
  await world.pass(2);
  const [{ clock }, { pods }] = [world, world.leader.operator.parts().world];
  const pace = { periodMs: 60_000, startMs: 0, maxGapMs: 60_000 };
  const sizing = new GuestSizing({
    pods,
    clock,
    pace,
    contextOf: () => ({ ...pace, targets: [] }),
  });
  for (const task of pods.list().map(taskViewOf)) {
    const used = { uid: '', cpuMillis: task.key === 'batch/a-0' ? 900 : 200, memoryBytes: 0 };
    sizing.record({ task, used, reading: { isSample: true, isFull: false }, nowMs: clock.nowMs() });
  }
  expect(sizing.of(`${Owner.name}/batch/a`)).toMatchObject({ instances, peak: { cpus: 200 } });
});

/** Like the real controller, it restarts only when all old Pods are gone. */
class PatientJobSet extends JobSet {
  protected override sync(): void {
    if (!this.pods.some(({ metadata }) => metadata.deletionTimestamp)) super.sync();
  }
}

test.each([
  { Owner: PatientJobSet, hasSpareNode: false, runs: 2 },
  { Owner: JobSet, hasSpareNode: false, runs: 2 },
  { Owner: PatientJobSet, hasSpareNode: true, runs: 0 },
])(
  'a $Owner.name that awaits lost Pods keeps its room only if it still fits (spare node: $hasSpareNode)',
  async ({ Owner, hasSpareNode, runs }) => {
    const world = await start([2, 2]);
    const set = await world.launch(Owner, 'batch/a', 4, { stopSeconds: 1 });
    const rival = world.run(Deployment, 'web/rival', 2, { podSpec: onHost('node-1') });
    if (hasSpareNode) world.apply({ kind: 'node', name: 'node-3', cpus: 2 });
    world.apply({ kind: 'nodeDies', name: 'node-2' });
    set.restart();
    await world.pass(70);
    expect(running(rival)).toEqual([runs]);
  },
);
