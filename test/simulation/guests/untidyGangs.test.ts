import { expect, test } from '@jest/globals';
import { ROLES, type RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { isGuestAdmission } from './guestFacts.ts';
import { GuestWorld } from './guestWorld.ts';

const memberOf = (size: number) => ({
  annotations: { 'mezzo.dev/gang': 'train', 'mezzo.dev/gang-size': String(size) },
});

test('an incomplete gang loses no member while a budget protects one', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  world.namespace('apps', 'batch', 'admitted');
  world.budget('train', { minAvailable: 1 });
  const train = await world.deploy('apps/train', 4, memberOf(4));
  world.quota('batch', { limits: { cpus: 3 }, force: true });
  await world.pass(2);
  for (const pod of train.running.slice(0, 1)) train.deletePod(pod);
  world.run(Deployment, 'web/rival', 1, { cpus: 2 });
  await world.pass(200);
  expect([train.created, train.running.length]).toEqual([5, 3]);
  expect(world.events(train.gated[0])).toMatch(/GangIncomplete: .*not evicted/);
});

test('a production member is not evicted together with a preemptible one', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const head = world.run(Deployment, 'batch/head', 1, { ...memberOf(2), tier: 'production' });
  const worker = world.run(Deployment, 'batch/worker', 1, memberOf(2));
  await world.until(() => head.running.length + worker.running.length === 2, 15);
  const shop = world.run(Deployment, 'web/shop', 1, { tier: 'production' });
  await world.pass(30);
  expect([head.created, worker.created, shop.gated.length]).toEqual([1, 1, 1]);
});

test('a gang gives up its room while a released member finds no node, and runs once it does', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  world.scheduler.isPaused = true;
  const annotations = { ...memberOf(3).annotations, 'mezzo.dev/gang-timeout-seconds': '60' };
  const train = world.run(Deployment, 'batch/train', 3, { annotations });
  await world.until(() => train.pods.length === 3 && train.gated.length === 0, 15);
  const intruder = await world.deploy('web/intruder', 1, { podSpec: { nodeName: 'node-1' } });
  world.scheduler.isPaused = false;
  await world.until(() => train.created >= 5, 75);
  intruder.remove();
  await world.until(() => train.running.length === 3, 60);
  expect(train.created).toBeLessThanOrEqual(6);
});

test('production takes the room that a preemptible parent holds for children, and equals do not', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  const runner = await world.deploy('batch/runner', 1, {
    annotations: { 'mezzo.dev/children': '2' },
  });
  const rival = world.run(Deployment, 'web/rival', 1);
  await world.pass(45);
  expect(world.podSets('batch')).toMatchObject([{ conditions: [{ reason: 'ExpectingMembers' }] }]);
  await world.deploy('web/shop', 1, { tier: 'production', cpus: 2 });
  expect([runner.created, rival.created, rival.gated.length]).toEqual([1, 1, 1]);
});

test.each([
  {
    name: 'a gang',
    count: 2,
    plan: memberOf(2),
    event: /QuotaExceeded: mezzo.dev\/gang-size: 2 Pods/,
  },
  {
    name: 'one Pod',
    count: 1,
    plan: { cpus: 2 },
    event: /QuotaExceeded: the Pod alone needs cpus 2/,
  },
])(
  '$name above the whole limit is told so, and starts when it is raised',
  async ({ count, plan, event }) => {
    const world = await GuestWorld.start({ nodes: [3], limits: { batch: 1 } });
    const train = world.run(BatchJob, 'batch/train', count, plan);
    await world.untilEvent(() => train.gated[0], event, 10);
    await world.pass(20);
    const role = world.get(ROLES, 'batch') as RoleObject;
    expect(parseResources(role.status?.entitlement)).toEqual({});
    world.quota('batch', { limits: { cpus: 2 } });
    await world.until(() => train.running.length === count, 15);
  },
);

test('a gang whose members need more nodes than exist is told so, and a smaller one runs', async () => {
  const world = await GuestWorld.start({ nodes: [4, 4] });
  const term = {
    labelSelector: { matchLabels: { app: 'train' } },
    topologyKey: 'kubernetes.io/hostname',
  };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const plan = (size: number) => ({
    ...memberOf(size),
    podSpec: { affinity: { podAntiAffinity } },
  });
  const large = world.run(Deployment, 'batch/train', 3, plan(3));
  await world.untilEvent(() => large.gated[0], /GangTooLarge: .* at most 2 /, 10);
  await world.deploy('web/train', 2, plan(2));
  expect(large.gated).toHaveLength(3);
});

test.each([
  { quota: ['web', { guarantees: { cpus: 1 } }], running: 3 },
  { quota: ['batch', { limits: { cpus: 2 }, force: true }], running: 2 },
] as const)(
  'a new leader runs $running of 3 members of a half-released gang under the new Quota $quota',
  async ({ quota: [role, spec], running }) => {
    const world = await GuestWorld.start({ nodes: [3] });
    const train = world.run(Deployment, 'batch/train', 3, { ...memberOf(3), tier: 'production' });
    await world.killAfter(isGuestAdmission);
    expect(train.gated).toHaveLength(2);
    world.quota(role, spec);
    world.startOperator();
    await world.pass(25);
    expect([train.created, train.running.length]).toEqual([3, running]);
  },
);
