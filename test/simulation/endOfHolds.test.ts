import { expect, test } from '@jest/globals';
import { GANG_OWNER_KINDS } from '../../common/schema/gangOwner.ts';
import { NAMESPACES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { StoryFramework } from './everything/framework.ts';
import { StatefulSet } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { onNode } from './jobs.ts';
import { untilCpus } from './limits/limitFixtures.ts';
import { installOwnerCrds, JobSet, LeaderWorkerSet } from './training/gangOwners.ts';
import { heldRoom, recordsOf, startWithMoves, untilRuns } from './training/moveFixtures.ts';

async function startGang<Owner extends JobSet | LeaderWorkerSet>(
  run: (world: GuestWorld) => Owner,
) {
  const sharing = { reclaim: 'Guarantee', afterMs: 5_000, minRunMs: 0 } as const;
  const config = { gangsOf: GANG_OWNER_KINDS, sharing };
  const world = await GuestWorld.start({ nodes: [1, 1, 1, 1], config });
  installOwnerCrds(world.api);
  const set = run(world);
  await world.until(() => set.running.length === 4, 20);
  return { world, set };
}

test.each([
  { Owner: JobSet, replicas: 4 },
  { Owner: LeaderWorkerSet, replicas: 1 },
])('a $Owner.name that no longer fits the cluster holds nothing', async ({ Owner, replicas }) => {
  const { world, set } = await startGang((cluster) =>
    cluster.run<JobSet | LeaderWorkerSet>(Owner, 'batch/a', replicas),
  );
  world.apply({ kind: 'nodeLeaves', name: set.running[1]?.spec.nodeName ?? '' });
  set.restart();
  await world.pass(20);
  expect(heldRoom(world)).toEqual([]);
  world.service('equal', 'web', 3, { tier: 'preemptible' });
  await untilRuns(world, 'equal', 3, 10);
});

/** The new leader of a group loads its model, and three empty nodes are held for its workers. */
async function startLoading() {
  const { world, set } = await startGang((cluster) => cluster.run(LeaderWorkerSet, 'batch/a', 1));
  const node = set.running[1]?.spec.nodeName;
  set.hasLoaded = false;
  set.restart();
  await world.pass(15);
  expect(heldRoom(world)).toHaveLength(3);
  const spec = { constraints: [{ attribute: 'hostname', operator: 'In', values: [node] }] };
  return { world, set, spec };
}

test.each([
  { name: 'yields to production', tier: 'production', guarantee: 0, starts: 1 },
  { name: 'yields to a guarantee', tier: 'preemptible', guarantee: 1, starts: 1 },
  { name: 'does not yield to an equal', tier: 'preemptible', guarantee: 0, starts: 0 },
] as const)('the hold of a missing worker $name', async ({ tier, guarantee, starts }) => {
  const { world, spec } = await startLoading();
  if (guarantee > 0) world.quota('web', { guarantees: { cpus: guarantee } });
  world.service('rival', 'web', 1, { tier, spec });
  await world.pass(20);
  expect(world.runningTasks('rival')).toHaveLength(starts);
  expect(heldRoom(world)).toHaveLength(3 - starts);
});

test('the hold of a missing worker yields to an update', async () => {
  const { world, spec } = await startLoading();
  world.apply({ kind: 'node', name: 'spare', cpus: 0.5 });
  await world.serve('rival', 'web', 1, { tier: 'production', cpus: 0.5 });
  expect(heldRoom(world)).toHaveLength(3);
  world.editService('rival', { ...spec, template: { resources: { cpus: 1 } } });
  await untilCpus(world, 'rival', 1);
  expect(heldRoom(world)).toHaveLength(2);
});

test('what-if counts on a hold that would yield', async () => {
  const { world, spec } = await startLoading();
  world.service('rival', 'web', 0, { tier: 'production', spec });
  const stored = [...world.api.all(SERVICE_JOBS)][0] as ServiceJobObject;
  const job = { ...stored, spec: { ...stored.spec, instances: 1 } };
  const answer = world.leader.operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true });
  await world.pass(1);
  expect((await answer).preempts?.inAll).toEqual({ instances: 1, victims: 0 });
  expect(heldRoom(world)).toHaveLength(3);
});

test('the hold of a missing worker yields to the guarantee of a framework', async () => {
  const { world } = await startLoading();
  const matchLabels = { 'leaderworkerset.sigs.k8s.io/worker-index': '0' };
  world.budget('batch/leader', { minAvailable: 1 }, matchLabels);
  world.quota('web', { guarantees: { cpus: 1 } });
  const plan = { name: 'web', role: 'web', instances: 1, cpus: 1 };
  const habits = { sendsNoRequest: true, statesSize: true };
  const framework = new StoryFramework(world.api, { ...plan, framework: habits });
  for (let second = 0; second < 40; second += 1) {
    framework.poll(world.leader.operator);
    await world.pass(1);
  }
  const placed = world.pods.filter((pod) => pod.spec.nodeName);
  expect(placed.filter(({ metadata }) => metadata.namespace !== 'batch')).toHaveLength(1);
  expect(heldRoom(world)).toHaveLength(2);
});

test.each([
  { protection: 'none', holder: 'ServiceJob' },
  { protection: 'waived', holder: 'ServiceJob' },
  { protection: 'share', holder: 'PodSet' },
  { protection: 'label', holder: 'PodSet' },
  { protection: 'budget', holder: 'PodSet' },
])(
  'with protection $protection, the room of a stopping database is held for a $holder',
  async ({ protection, holder }) => {
    const roles = { web: { namespaces: ['web', 'apps'] }, apps: { tiers: ['preemptible'] } };
    const world = await GuestWorld.start({ nodes: [1], roles });
    // A second CPU makes the database's fair share large enough for it.
    if (protection === 'share' || protection === 'waived') {
      await world.serve('first', 'web', 1, { tier: 'production' });
      world.apply({ kind: 'node', name: 'node-2', cpus: 1 });
    }
    const labels = { 'mezzo.dev/protect-stateful': String(protection === 'label') };
    world.api.patch(NAMESPACES, { name: 'apps' }, 'merge', { metadata: { labels } });
    if (protection === 'waived') world.waive('apps');
    if (protection === 'budget') world.budget('db', { minAvailable: 1 });
    const db = await world.launch(StatefulSet, 'apps/db', 1, { stopSeconds: 20 });
    world.deletePod(db.running[0]);
    world.service('urgent', 'web', 1, { tier: 'production' });
    await world.pass(10);
    expect(heldRoom(world).map(({ jobKey }) => jobKey.split('/')[0])).toEqual([holder]);
  },
);

test('holds stay the same objects until they change', async () => {
  const { world, spec } = await startLoading();
  const { holds } = world.leader.operator.parts().controllers;
  const lists = () => [holds.list(), holds.requests(), holds.allRequests()];
  const before = lists();
  world.apply({ kind: 'node', name: 'spare', cpus: 1 });
  await world.deploy('web/bystander', 1);
  await world.pass(5);
  expect(lists().map((list, at) => list === before[at])).toEqual([true, true, true]);
  await world.serve('rival', 'web', 1, { tier: 'production', spec });
  const former = new Set<object>(before[0]);
  expect(holds.list().map((hold) => former.has(hold))).toEqual([true, true]);
});

test('the holds of a move do not return after their tasks have ended', async () => {
  const world = await startWithMoves();
  const web = await world.deploy('web/a', 3, { tier: 'production', stopSeconds: 10 });
  const old = new Set(web.running.map(({ metadata }) => metadata.uid));
  const moved = () => web.running.find(({ metadata }) => !old.has(metadata.uid));
  world.service('big', 'batch', 1, { cpus: 4, tier: 'preemptible' });
  await world.until(() => moved() !== undefined, 60);
  world.deletePod(moved(), { gracePeriodSeconds: 2 });
  await untilRuns(world, 'big', 1, 30);
  world.service('urgent', 'web', 1, { cpus: 4, tier: 'production' });
  await untilRuns(world, 'urgent', 1, 10);
  await world.pass(2);
  expect(recordsOf(world)).toEqual(['Move Completed']);
  expect(recordsOf(world, 'urgent')).toEqual(['TierAboveVictims Completed']);
});

test('the tasks of a Reservation leave its closed node, and stay when it opens again', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  world.reserve('kept', { role: 'web', count: 1, resources: { cpus: 4 } });
  world.quota('web', { limits: { cpus: 4 } });
  await world.pass(3);
  await world.serve('shop', 'web', 2, { cpus: 2, tier: 'production' });
  const nodes = () => world.runningTasks('shop').map(({ spec }) => spec.nodeName);
  const [name = ''] = nodes();
  world.apply({ kind: 'node', name: 'spare', cpus: 8 });
  world.cordon(name);
  for (const pod of world.runningTasks('shop')) world.deletePod(pod);
  await world.pass(20);
  expect(nodes()).toEqual(['spare', 'spare']);
  world.cordon(name, false);
  await world.pass(20);
  expect(nodes()).toEqual(['spare', 'spare']);
});

async function replaceLeader(world: GuestWorld): Promise<void> {
  world.leader.clock.kill();
  await world.pass(8);
  world.startOperator();
  await world.pass(10);
}

test('a new leader does not hold the new place of a move again', async () => {
  const world = await startWithMoves();
  const web = await world.deploy('web/a', 3, { tier: 'production', stopSeconds: 29 });
  const old = new Set(web.running.map(({ metadata }) => metadata.uid));
  const moved = () => web.running.find(({ metadata }) => !old.has(metadata.uid));
  world.service('big', 'batch', 1, { cpus: 4, tier: 'preemptible' });
  await world.until(() => moved() !== undefined, 60);
  const { metadata } = moved() as Pod;
  web.scale(2);
  world.api.delete(PODS, metadata, { gracePeriodSeconds: 0, by: 'user' });
  await world.pass(2);
  await replaceLeader(world);
  expect(recordsOf(world)).toEqual(['Move Evicting']);
  expect(heldRoom(world).map(({ purpose }) => purpose.source)).toEqual(['preemption']);
});

test('a new leader knows that a Pod has used its hold, even if it never started', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  await world.deploy('batch/a', 1, { tier: 'preemptible' });
  world.service('urgent', 'web', 1, { tier: 'production' });
  const isCreated = ({ metadata }: { metadata: Pod['metadata'] }) =>
    /^urgent-.*-0-0$/.test(metadata.name);
  await world.killAfter(({ object }) => isCreated(object));
  const { metadata } = world.pods.find(isCreated) as Pod;
  world.api.delete(PODS, metadata, { by: 'user' });
  world.cordon('node-1');
  world.startOperator();
  await world.pass(15);
  expect(recordsOf(world, 'urgent')).toEqual(['TierAboveVictims Completed']);
});

test.each([
  { protection: 'none', runs: 1 },
  { protection: 'budget', runs: 0 },
  { protection: 'budget of others', runs: 1 },
])(
  'with protection $protection, a new leader gives the hold of a missing worker to $runs tasks',
  async ({ protection, runs }) => {
    const { world, spec } = await startLoading();
    const matchLabels = { app: protection === 'budget' ? 'a' : 'other' };
    if (protection !== 'none') world.budget('batch/all', { minAvailable: 4 }, matchLabels);
    await world.pass(10);
    await replaceLeader(world);
    world.service('rival', 'web', 1, { tier: 'production', spec });
    await world.pass(10);
    expect(world.runningTasks('rival')).toHaveLength(runs);
    expect(heldRoom(world)).toHaveLength(3 - runs);
  },
);

test('a hold yields before a task is evicted that outranks it', async () => {
  const { world, spec } = await startLoading();
  world.apply({ kind: 'node', name: 'spare', cpus: 1 });
  await world.serve('high', 'batch', 1, {
    tier: 'preemptible',
    spec: { priority: 5, ...onNode('spare') },
  });
  const held = spec.constraints[0]?.values[0] ?? '';
  world.service('rival', 'web', 1, { tier: 'production', spec: onNode('spare', held) });
  await untilRuns(world, 'rival', 1, 20);
  expect(world.runningTasks('rival').map((pod) => pod.spec.nodeName)).toEqual([held]);
  expect(recordsOf(world, 'rival')).toEqual([]);
});

test.each([
  { name: 'yields to production', tier: 'production', rivals: 1, members: 0 },
  { name: 'does not yield to an equal', tier: 'preemptible', rivals: 0, members: 2 },
] as const)('a gang that waits for its victim $name', async ({ tier, rivals, members }) => {
  const world = await GuestWorld.start({ nodes: [1] });
  await world.deploy('batch/low', 1, { tier: 'preemptible', stopSeconds: 25 });
  world.apply({ kind: 'node', name: 'free', cpus: 1 });
  world.service('gang', 'batch', 2, {
    tier: 'preemptible',
    spec: { priority: 5, gang: { minCount: 2 } },
  });
  await world.until(() => heldRoom(world).length === 2);
  world.service('rival', 'web', 1, { tier, spec: onNode('free') });
  await world.pass(8);
  expect(world.runningTasks('rival')).toHaveLength(rivals);
  await world.pass(30);
  expect(world.runningTasks('gang')).toHaveLength(members);
  expect(world.serviceStatus('gang').preempted ?? []).toEqual([]);
});

test.each([
  { limit: 3, cpus: 2, instances: 1, consumed: '2' },
  { limit: 2, cpus: 1, instances: 2, consumed: '2' },
])(
  'a Quota does not count a victim beside the room of $instances preemptors on another node',
  async ({ limit, cpus, instances, consumed }) => {
    const world = await GuestWorld.start({ nodes: [2], limits: { web: limit } });
    await world.deploy('web/low', 1, { cpus: 2, tier: 'preemptible', stopSeconds: 25 });
    world.apply({ kind: 'node', name: 'free', cpus: 2 });
    world.service('urgent', 'web', instances, { cpus, tier: 'production', spec: onNode('free') });
    await world.pass(15);
    expect(heldRoom(world)).toHaveLength(instances);
    const { status } = world.get(QUOTAS, 'web') as QuotaObject;
    expect(status?.consumed?.['cpus']).toBe(consumed);
    expect(status?.conditions?.find(({ type }) => type === 'OverCommitted')?.status).toBe('False');
    const role = world.get(ROLES, 'web') as RoleObject;
    expect(role.status?.consumed?.['cpus']).toBe(consumed);
  },
);
