import { expect, test } from '@jest/globals';
import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import { Deployment } from '../guests/controllers.ts';
import { onHost } from '../guests/guestPlan.ts';
import type { JobPlan } from '../model/changes.ts';
import { KindsWorld } from './kindsWorld.ts';

const start = (nodes: readonly number[] = []) =>
  new KindsWorld({ spot: { nodes, fallbackSeconds: 30 }, dear: { nodes: [4] } }).lead();

async function expectAfter(world: KindsWorld, seconds: number, kinds: Record<string, number>) {
  await world.pass(seconds);
  expect(world.kindsOf('shop')).toEqual(kinds);
}

test('a task waits for each pool without nodes in turn, and says for which and until when', async () => {
  const world = await new KindsWorld({
    own: { fallbackSeconds: 20 },
    spot: { fallbackSeconds: 20 },
    dear: { nodes: [4] },
  }).lead();
  world.service('shop', 'a', 1);
  await world.pass(10);
  const after = (seconds: number) =>
    isoTime(parseTime(world.serviceStatus('shop').pending?.since ?? '') + 1000 * seconds);
  expect(world.why('shop')).toBe(
    `the only node does not fit; 1 node is in a later pool, which the task may not use yet; it waits for pool own until ${after(20)} (fallbackSeconds) before it may use a later pool`,
  );
  await world.pass(13);
  expect(world.why('shop')).toContain(`pool spot until ${after(40)}`);
  await expectAfter(world, 15, {});
  await expectAfter(world, 4, { dear: 1 });
});

test('a task takes a node that comes in time, although an earlier new node was too small', async () => {
  const world = await start();
  world.service('shop', 'a', 1, { cpus: 2 });
  await world.pass(3);
  world.node('spot', 1);
  await expectAfter(world, 8, {});
  world.node('spot', 2);
  await expectAfter(world, 8, { spot: 1 });
});

test('a new leader continues the wait of jobs and guests', async () => {
  const world = await start();
  world.service('shop', 'a', 1);
  const guests = world.run(Deployment, 'a/cart', 1);
  await world.pass(16);
  expect(world.events(world.pods[0])).toContain('it waits for pool spot until');
  world.replaceLeader();
  await expectAfter(world, 12, {});
  expect(guests.running).toHaveLength(0);
  await expectAfter(world, 5, { dear: 1 });
  expect(guests.running).toHaveLength(1);
});

test.each<[string, Partial<JobPlan>]>([
  ['a production task', { tier: 'production' }],
  ['a gang', { tier: 'production', spec: { gang: { minCount: 2 } } }],
])('%s evicts nothing in a pool that is not open yet', async (_name, plan) => {
  const world = await start();
  world.service('crunch', 'b', 4, { pools: ['dear'] });
  await world.pass(3);
  world.service('shop', 'a', 2, plan);
  await expectAfter(world, 28, {});
  expect(world.kindsOf('crunch')).toEqual({ dear: 4 });
  expect(world.why('shop')).not.toContain('no node could run');
  await expectAfter(world, 12, { dear: 2 });
});

test.each<[string, readonly number[], Partial<JobPlan>]>([
  ['its selector excludes', [], { nodeSelector: { kind: 'dear' } }],
  ['its list puts last', [], { pools: ['dear', 'spot'] }],
  ['has only smaller nodes', [1], { cpus: 2 }],
  ['lacks the node that it names', [], onHost('dear-1')],
])('a task does not wait for a pool that %s', async (_name, nodes, plan) => {
  const world = await start(nodes);
  world.service('shop', 'a', 1, plan);
  await expectAfter(world, 3, { dear: 1 });
});

test('a perAgent job does not wait', async () => {
  const world = await start([1]);
  world.service('shop', 'a', 1, { spec: { perAgent: true } });
  await expectAfter(world, 4, { spot: 1, dear: 1 });
});

test("the tasks beyond a pool's limit do not wait for it", async () => {
  const world = await start([4]);
  world.quota('a', { pools: [{ name: 'spot', limits: { cpus: '2' } }] });
  await world.pass(1);
  world.service('shop', 'a', 3);
  await expectAfter(world, 3, { spot: 2, dear: 1 });
});

test('a role whose whole limit is reserved in a later pool does not wait', async () => {
  const world = await start();
  world.reserve('kept', { role: 'a', agent: 'dear-1', resources: { cpus: 4 } });
  world.quota('a', { limits: { cpus: '4' } });
  await world.pass(3);
  world.service('shop', 'a', 2);
  await expectAfter(world, 3, { dear: 2 });
});

test('the successor of an update starts in its held room at once', async () => {
  const world = await start();
  world.service('shop', 'a', 1);
  await expectAfter(world, 40, { dear: 1 });
  const [old] = world.runningTasks('shop');
  world.apply({ kind: 'restart', name: 'shop' });
  await expectAfter(world, 8, { dear: 1 });
  expect(world.runningTasks('shop')[0]?.metadata.uid).not.toBe(old?.metadata.uid);
});

test.each([2, 4])('a rollout of %i replicas uses the room of its old Pods', async (replicas) => {
  const world = await start([replicas]);
  const cart = await world.deploy('a/cart', replicas, { pools: ['spot', 'dear'], stopSeconds: 2 });
  cart.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  cart.rollOut();
  await world.pass(28);
  expect(cart.renewed.map(({ spec }) => spec.nodeName)).toEqual(Array(replicas).fill('spot-1'));
});

test('a rollout in a full later pool does not wait for the first pool', async () => {
  const world = await start();
  const cart = world.run(Deployment, 'a/cart', 2, { cpus: 2, stopSeconds: 2 });
  await world.until(() => cart.running.length === 2, 40);
  cart.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  cart.rollOut();
  await world.pass(28);
  expect(cart.renewed).toHaveLength(2);
});

test('a changed fallback time holds for the tasks that already wait', async () => {
  const world = await start();
  world.service('shop', 'a', 1);
  await expectAfter(world, 5, {});
  world.apply({ kind: 'edit', of: 'pool', name: 'spot', spec: { fallbackSeconds: 0 } });
  await expectAfter(world, 2, { dear: 1 });
});

test('a Pool with byLabel and no nodes is waited for', async () => {
  const world = await new KindsWorld({ dear: { nodes: [4] } }).lead();
  world.pool('gpu', { byLabel: 'model', order: -20, fallbackSeconds: 10 });
  await world.pass(1);
  world.service('shop', 'a', 1);
  await expectAfter(world, 8, {});
  await expectAfter(world, 4, { dear: 1 });
});
