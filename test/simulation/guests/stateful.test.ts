import { expect, test } from '@jest/globals';
import { DISRUPTION_BUDGETS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { Deployment, StatefulSet } from './controllers.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { resize } from './resize.ts';

const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
const uidsOf = ({ running }: StatefulSet) => running.map(({ metadata }) => metadata.uid);
const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/protect-stateful': 'true' };
const protect = ({ api }: GuestWorld) =>
  api.patch(NAMESPACES, { name: 'web' }, 'merge', { metadata: { labels } });

interface Case {
  /** Whether the database starts before Mezzo admits its namespace, after that, or once it is protected. */
  readonly starts: 'counted' | 'admitted' | 'protected';
  readonly role?: object;
  readonly plan?: GuestPlan;
}

/** Role `web` fills four CPUs: three with a database, which is above its share, and one with an app. */
async function fullCluster({ starts, role = {}, plan }: Case) {
  const world = await GuestWorld.start({
    nodes: [4],
    roles: { web: role, batch: {} },
    config: { sharing },
  });
  if (starts === 'protected') protect(world);
  else world.namespace('web', 'web', starts);
  const app = await world.deploy('web/app', 1, { tier: 'preemptible' });
  const db = world.run(StatefulSet, 'web/db', 3, plan);
  await world.until(() => db.running.length === 3, 60);
  protect(world);
  return { world, app, db };
}

test.each<Case>([
  { starts: 'counted' },
  { starts: 'admitted' },
  { starts: 'protected' },
  { starts: 'protected', role: { tiers: ['preemptible'] } },
])('a protected database stays, and gets its room back when it is recreated: %j', async (given) => {
  const { world, app, db } = await fullCluster(given);
  const before = uidsOf(db);
  const rival = world.run(Deployment, 'batch/rival', 4);
  await world.pass(60);
  expect([uidsOf(db), app.running.length, rival.running.length]).toEqual([before, 0, 1]);

  world.deletePod(db.running[2]);
  await world.until(() => db.running.length === 3 && !uidsOf(db).includes(before[2]), 60);
  const recreated = uidsOf(db);
  world.run(Deployment, 'web/urgent', 4, { tier: 'production', priority: 9 });
  await world.pass(60);
  expect(uidsOf(db)).toEqual(recreated);
});

test('a StatefulSet that names the tier preemptible is reclaimed', async () => {
  const { world } = await fullCluster({ starts: 'counted', plan: { tier: 'preemptible' } });
  const rival = world.run(Deployment, 'batch/rival', 4);
  await world.pass(60);
  expect(rival.running).toHaveLength(2);
});

test('without the tier production, a database takes no more than its share from others', async () => {
  const { world } = await fullCluster({ starts: 'protected', role: { tiers: ['preemptible'] } });
  const rival = world.run(Deployment, 'batch/rival', 1);
  await world.until(() => rival.running.length === 1, 60);
  const second = world.run(StatefulSet, 'web/second', 1);
  await world.pass(60);
  expect([second.running.length, rival.running.length]).toEqual([0, 1]);
});

/** The database fills `node-1`. `node-2` is full of an app of its role and of a rival that wants more. */
async function besideFullNode(given: { role?: object; apps?: number; plan?: GuestPlan }) {
  const { role = {}, apps = 0, plan } = given;
  const world = await GuestWorld.start({ nodes: [1], roles: { web: role, batch: {} } });
  protect(world);
  const db = await world.launch(StatefulSet, 'web/db', 1, plan);
  world.apply({ kind: 'node', name: 'node-2', cpus: 3 });
  const app = await world.deploy('web/app', apps);
  const rival = world.run(Deployment, 'batch/rival', 5);
  await world.until(() => rival.running.length === 3 - apps, 30);
  const running = () => [db, app, rival].map((owner) => owner.running.length);
  return { world, db, running };
}

const noProduction = { tiers: ['preemptible'] };
const tierLimits = [{ tier: 'production', limits: { cpus: '500m' } }];

test.each([
  { does: 'preempts another role', running: [1, 0, 2] },
  {
    does: 'preempts its own role at a limit',
    apps: 2,
    quota: { limits: { cpus: 2 } },
    running: [1, 1, 1],
  },
  { does: 'waits at a tier limit', quota: { tierLimits }, running: [0, 0, 3] },
  {
    does: 'obeys its PriorityClass',
    plan: { podSpec: { preemptionPolicy: 'Never' } },
    running: [0, 0, 3],
  },
  {
    does: 'preempts its own role without production',
    role: noProduction,
    apps: 2,
    running: [1, 1, 1],
  },
  { does: 'spares other roles without production', role: noProduction, running: [0, 0, 3] },
])('after a drain on a full cluster, a database $does', async (row) => {
  const { world, db, running } = await besideFullNode(row);
  if (row.quota) world.quota('web', { ...row.quota, force: true });
  world.cordon('node-1');
  await world.pass(5);
  db.evictPod(db.running[0] as Pod);
  await world.pass(60);
  expect(running()).toEqual(row.running);
});

test('a database returns on a full cluster after its node has died', async () => {
  const { world, db, running } = await besideFullNode({});
  world.apply({ kind: 'nodeDies', name: 'node-1' });
  await world.pass(60);
  // Kubernetes replaces the Pod of a StatefulSet only when the old one is gone.
  world.deletePod(db.pods[0], { gracePeriodSeconds: 0 });
  await world.until(() => db.running[0]?.spec.nodeName === 'node-2', 120);
  expect(running()).toEqual([1, 0, 2]);
});

test('an evicted database returns although its role is above its share', async () => {
  const { world, db } = await fullCluster({ starts: 'counted' });
  const rival = world.run(Deployment, 'batch/rival', 4);
  await world.pass(60);
  db.evictPod(db.running[2] as Pod);
  await world.pass(60);
  expect([db.created, db.running.length, rival.running.length]).toEqual([4, 3, 1]);
});

test('a database borrows no guarantee, because it would never give it back', async () => {
  const roles = { web: noProduction, batch: {} };
  const world = await GuestWorld.start({ nodes: [4], roles, config: { sharing } });
  protect(world);
  world.quota('batch', { guarantees: { cpus: 3 } });
  await world.pass(5);
  const db = world.run(StatefulSet, 'web/db', 3);
  await world.pass(60);
  expect(world.events(db.gated[0])).toContain('protect-stateful of their namespace protects');
  const owner = world.run(Deployment, 'batch/owner', 3);
  await world.pass(60);
  expect([db.running.length, owner.running.length]).toEqual([1, 3]);
});

/** Role `web` runs a database and three Pods of an app, each of one CPU, and then gets a limit. */
async function limitedTo(cpus: number, plans: { db?: GuestPlan; app?: GuestPlan } = {}) {
  const world = await GuestWorld.start({ nodes: [16] });
  world.namespace('web', 'web', 'counted');
  const db = await world.launch(StatefulSet, 'web/db', 1, plans.db);
  protect(world);
  const app = await world.deploy('web/app', 3, plans.app);
  const other = await world.deploy('batch/other', 1);
  world.quota('web', { limits: { cpus }, force: true });
  await world.pass(10);
  return { world, db, app, other };
}

test.each([
  { when: 'it fits', limit: 6, left: 3 },
  { when: 'half of it fits', limit: 5, left: 2 },
  { when: 'the role is at its limit', limit: 4, left: 1 },
  { when: 'the role was above its limit before', limit: 2, left: 1 },
  { when: 'it names its node', limit: 4, left: 1, db: { podSpec: { nodeName: 'node-1' } } },
  { when: 'the others are production', limit: 4, left: 3, app: { tier: 'production' } },
])('a database grows by two CPUs and stays; $left other Pods stay if $when', async (row) => {
  const { world, db, app, other } = await limitedTo(row.limit, row);
  resize(world.api, db.running[0], '3');
  await world.pass(120);
  expect([db.running.length, db.created, other.created]).toEqual([1, 1, 1]);
  expect([app.running.length, app.created]).toEqual([row.left, 6 - row.left]);
});

test('a budget delays the return of the room, and the database says so', async () => {
  const { world, db, app } = await limitedTo(4);
  world.budget('web/app', { minAvailable: 3 });
  await world.pass(5);
  resize(world.api, db.running[0], '2');
  await world.pass(60);
  expect(world.events(db.running[0])).toMatch(/OverLimit: .* to cpus 5, .* is protected/);
  expect(app.running).toHaveLength(3);
  world.api.delete(DISRUPTION_BUDGETS, { name: 'app', namespace: 'web' });
  await world.pass(60);
  expect([db.created, app.running.length]).toEqual([1, 2]);
});

test.each([
  { when: 'at its limit', limit: 4 },
  { when: 'above its limit before', limit: 2 },
])('a new leader evicts what a role that was $when still owes, and no more', async ({ limit }) => {
  const { world, db, app } = await limitedTo(limit);
  world.budget('web/app', { minAvailable: 2 });
  await world.pass(5);
  resize(world.api, db.running[0], '3');
  await world.pass(30);
  expect(app.running).toHaveLength(2);
  world.leader.clock.kill();
  world.api.delete(DISRUPTION_BUDGETS, { name: 'app', namespace: 'web' });
  world.startOperator();
  await world.pass(60);
  expect([db.created, app.running.length]).toEqual([1, 1]);
});

test('other Pods make up for a database that was pending before the label, and is bound past the limit', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  world.namespace('web', 'web', 'counted');
  const app = await world.deploy('web/app', 2);
  const db = world.run(StatefulSet, 'web/db', 1, { cpus: 3 });
  world.quota('web', { limits: { cpus: 4 } });
  await world.pass(10);
  protect(world);
  await world.pass(10);
  world.apply({ kind: 'node', name: 'node-2', cpus: 4 });
  await world.pass(120);
  expect([db.running.length, db.created, app.running.length]).toEqual([1, 1, 1]);
});
