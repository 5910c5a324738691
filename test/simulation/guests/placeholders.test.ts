import { expect, test } from '@jest/globals';
import { PRIORITY_CLASSES, RESOURCE_QUOTAS } from '../../../common/schema/kubeKinds.ts';
import { POD_SETS } from '../../../common/schema/mezzoKinds.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

/** Under the chart's default values, a node autoscaler sees what it would see without the gate. */

async function start(nodes: readonly number[]): Promise<GuestWorld> {
  const placeholders = { priorityClass: 'low', image: 'pause', maxPods: 100, isManagedOnly: true };
  const world = await GuestWorld.start({ nodes, config: { placeholders } });
  world.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  return world;
}

/** Returns the Pods that an autoscaler acts on. */
const seen = ({ pods }: GuestWorld) =>
  pods.filter(
    ({ spec, status }) =>
      !spec.nodeName && status?.conditions?.some(({ reason }) => reason === 'Unschedulable'),
  );

test('the replicas that wait are seen, as far as the limit allows, and start on the new node', async () => {
  const world = await start([2]);
  world.quota('web', { limits: { cpus: '5' } });
  const shop = world.run(Deployment, 'web/shop', 9);
  await world.pass(6);
  expect(seen(world)).toHaveLength(3);
  world.apply({ kind: 'node', name: 'new', cpus: 4 });
  await world.until(() => shop.running.length === 5);
  expect(seen(world)).toEqual([]);
});

test("Mezzo's jobs, frameworks and idle guarantees bring no node", async () => {
  const world = await start([3]);
  world.quota('web', { guarantees: { cpus: '3' } });
  world.service('crunch', 'batch', 2, { tier: 'production' });
  const framework = new PretendFramework(world.clock, 'batch');
  await Promise.all([framework.subscribe(world.leader.operator), world.pass(1)]);
  const resources = [{ name: 'cpus', type: 'SCALAR', scalar: { value: 4 } }];
  framework.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
  world.run(Deployment, 'batch/etl', 1, { tier: 'production' });
  await world.pass(6);
  expect(seen(world)).toHaveLength(1);
});

test.each([
  { reason: 'GangTooLarge', more: {} },
  { reason: 'TopologyKeyNotFound', more: { 'mezzo.dev/topology-key': 'rack' } },
])('a gang says $reason and keeps no room, but asks for its nodes', async ({ reason, more }) => {
  const world = await start([2]);
  const annotations = { 'mezzo.dev/gang-size': '4', ...more };
  const train = world.run(BatchJob, 'batch/train', 4, { annotations });
  await world.untilEvent(() => train.gated[0], new RegExp(reason), 10);
  await world.pass(120);
  expect(seen(world)).toHaveLength(4);
  await world.deploy('web/shop', 2);
  world.apply({ kind: 'node', name: 'new', cpus: 4, labels: { rack: 'a' } });
  await world.until(() => train.running.length === 4, 20);
  expect(seen(world)).toEqual([]);
});

test('a gang above its limit asks for no node', async () => {
  const world = await start([2]);
  world.quota('batch', { limits: { cpus: '3' } });
  world.run(BatchJob, 'batch/train', 4, { annotations: { 'mezzo.dev/gang-size': '4' } });
  await world.pass(10);
  expect(seen(world)).toEqual([]);
});

test("a gang of Mezzo's jobs still says GangTooLarge", async () => {
  const world = await start([2]);
  world.service('ring', 'web', 4, { spec: { gang: { minCount: 4 } } });
  await world.pass(6);
  expect(JSON.stringify(world.serviceStatus('ring').conditions)).toContain('GangTooLarge');
});

test('each Pod that suits no node is seen once, also beyond the ten that lose their gates', async () => {
  const world = await start([1]);
  const owners = Array.from({ length: 12 }, (_, at) =>
    world.run(Deployment, `web/large${at}`, 1, { cpus: 2 }),
  );
  let most = 0;
  world.api.onCommit(() => {
    most = Math.max(most, seen(world).length);
  });
  await world.pass(15);
  expect(owners.flatMap(({ gated }) => gated)).toHaveLength(2);
  expect([seen(world).length, most]).toEqual([12, 12]);
});

test("placeholders leave half of a ResourceQuota in Mezzo's namespace to Mezzo's Pods", async () => {
  const world = await start([1]);
  const statusWith = (pods: number) => ({ hard: { pods: '20' }, used: { pods: `${pods}` } });
  const { metadata } = world.make(
    RESOURCE_QUOTAS,
    'mezzo-system/few',
    {},
    { status: statusWith(4) },
  );
  world.run(Deployment, 'web/shop', 30);
  await world.until(() => seen(world).length > 0);
  world.api.patch(RESOURCE_QUOTAS, metadata, 'merge', {
    status: statusWith(4 + seen(world).length),
  });
  await world.pass(30);
  expect(world.pods.filter(isPlaceholder)).toHaveLength(6);
  const notes = [...world.api.all(POD_SETS)].map((set) => world.events(set)).join();
  expect(notes).toMatch(/PlaceholderFailed.*raise that ResourceQuota/);
});

test('a policy that refuses every placeholder is asked only a few times a second', async () => {
  const world = await start([1]);
  let tries = 0;
  world.network.faultOf = (what) =>
    what.startsWith('create pods placeholder') && ++tries ? 'forbidden' : undefined;
  for (let at = 0; at < 100; at++) world.run(Deployment, `web/shop${at}`, 1);
  await world.pass(20);
  tries = 0;
  await world.pass(40);
  expect(tries).toBeGreaterThan(0);
  expect(tries / 40).toBeLessThan(7);
});
