import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob, DaemonSet, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const component = (name: string) => ({ labels: { 'app.kubernetes.io/component': name } });

/** One node has a single replica, which is the youngest Pod, and three Pods of a backlog. */
async function fullCluster() {
  const world = await GuestWorld.start({ nodes: [4] });
  const backlog = await world.launch(BatchJob, 'batch/backlog', 3);
  await world.pass(5);
  const shop = await world.deploy('web/shop', 1);
  backlog.scale(6);
  await world.pass(5);
  return { world, backlog, shop };
}

test.each([
  { when: 'on a full cluster', prepare: () => undefined },
  {
    when: 'whatever the quotas are',
    prepare: (world: GuestWorld) => {
      world.quota('batch', { guarantees: { cpus: 2 } });
      world.quota('web', { guarantees: { cpus: 2 } });
    },
  },
])("Mezzo's own Pod takes the room of spare Pods $when", async ({ prepare }) => {
  const { world, backlog, shop } = await fullCluster();
  prepare(world);
  const own = world.run(Deployment, 'mezzo-system/own', 1, { ...component('operator'), cpus: 2 });
  await world.until(() => own.running.length === 1, 60);
  await world.pass(30);
  expect([backlog.running.length, backlog.created, shop.created]).toEqual([1, 8, 1]);
});

function runAgent(world: GuestWorld, node: string): DaemonSet {
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [node] }];
  const required = { nodeSelectorTerms: [{ matchFields }] };
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  return world.run(DaemonSet, 'mezzo-system/agent', 1, {
    ...component('agent'),
    podSpec: { affinity },
  });
}

test('the node agent takes the room of a spare Pod on its node', async () => {
  const world = await GuestWorld.start({ nodes: [2, 2] });
  const backlog = world.run(Deployment, 'batch/backlog', 6);
  await world.until(() => backlog.running.length === 4);
  const agent = runAgent(world, 'node-2');
  await world.pass(60);
  expect([agent.running.length, backlog.running.length, backlog.created]).toEqual([1, 3, 7]);
});

test('while a node agent waits for the room of a stuck task, no stand-in comes and goes', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  await world.serve('shop', 'web', 1, { neverStops: true });
  await world.deploy('batch/kept', 3);
  world.budget('batch/kept', { maxUnavailable: 0 });
  world.apply({ kind: 'restart', name: 'shop' });
  await world.pass(5);
  const blockingPods = new Set<string | undefined>();
  world.api.onCommit(({ change: { object } }) => {
    if (object.metadata.name.startsWith('stand-in-')) blockingPods.add(object.metadata.uid);
  });
  const agent = runAgent(world, 'node-1');
  await world.pass(30);
  expect(agent.running).toEqual([]);
  expect(blockingPods.size).toBeLessThanOrEqual(1);
});

test('a replaced operator takes the room of its predecessor, and evicts nothing', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  const own = await world.deploy('mezzo-system/own', 1, component('operator'));
  const backlog = world.run(Deployment, 'batch/backlog', 6);
  await world.pass(5);
  for (const pod of own.running) own.deletePod(pod);
  await world.pass(60);
  expect([own.running.length, backlog.running.length, backlog.created]).toEqual([1, 2, 6]);
});

test.each([
  { pod: 'in another namespace', path: 'plain/own', plan: {} },
  { pod: 'that fits on no node', path: 'mezzo-system/own', plan: { cpus: 5 } },
  {
    pod: 'that selects no node',
    path: 'mezzo-system/own',
    plan: { podSpec: { nodeSelector: { disk: 'ssd' } } },
  },
])('nothing is evicted for an operator $pod', async ({ path, plan }) => {
  const { world, backlog, shop } = await fullCluster();
  world.run(Deployment, path, 1, { ...component('operator'), ...plan });
  await world.pass(60);
  expect([backlog.running.length, backlog.created, shop.created]).toEqual([3, 6, 1]);
});

test("no production Pod is evicted for Mezzo's own", async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const shop = await world.deploy('web/shop', 2, { tier: 'production' });
  world.run(Deployment, 'mezzo-system/own', 1, component('operator'));
  await world.pass(60);
  expect([shop.running.length, shop.created]).toEqual([2, 2]);
});

test('room that is being gathered for a large Pod costs no further victim', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const backlog = await world.launch(BatchJob, 'batch/backlog', 4, { stopSeconds: 10 });
  backlog.scale(8);
  world.run(BatchJob, 'web/large', 1, { cpus: 2 });
  await world.pass(35);
  for (const pod of backlog.running.slice(0, 1)) backlog.deletePod(pod);
  await world.until(() => world.podSets('web').some(({ gathering }) => gathering), 60);
  await world.pass(15);
  const before = backlog.created;
  const free = 4 - backlog.running.length;
  const own = world.run(Deployment, 'mezzo-system/own', 1, { ...component('operator'), cpus: 2 });
  await world.pass(60);
  expect([own.running.length, backlog.created - before]).toEqual([1, 2 - free]);
});

/** Two operators, a console and two Pods of a backlog fill one node. */
async function beforeRollout() {
  const world = await GuestWorld.start({ nodes: [7] });
  const operator = await world.deploy('mezzo-system/own', 2, { ...component('operator'), cpus: 2 });
  const web = await world.deploy('mezzo-system/web', 1, {
    ...component('console'),
    stopSeconds: 10,
  });
  const backlog = world.run(Deployment, 'batch/backlog', 6);
  await world.until(() => backlog.running.length === 2);
  for (const own of [operator, web]) {
    own.strategy = { maxSurge: 1, maxUnavailable: 0 };
    own.watchReplicaSets();
  }
  const change = (spec: Partial<Pod['spec']>) =>
    operator.rollOut({ ...operator.template, spec: { ...operator.template.spec, ...spec } });
  return { world, operator, web, backlog, change };
}

const requesting = (cpu: string) => ({
  containers: [{ name: 'main', image: 'mezzo', resources: { requests: { cpu } } }],
});

test('the extra Pods of a rollout take the room of the old ones, the operators last', async () => {
  const { world, operator, web, backlog } = await beforeRollout();
  for (const own of [operator, web]) own.rollOut();
  await world.until(() => operator.running.length < 2, 60);
  expect(web.pods).toHaveLength(1);
  await world.pass(60);
  expect([operator.renewed.length, web.renewed.length, backlog.created]).toEqual([2, 1, 6]);
});

test.each([
  { that: 'is too large', spec: requesting('8') },
  { that: 'selects no node', spec: { nodeSelector: { disk: 'ssd' } } },
])('no operator stops for a new one that $that', async ({ spec }) => {
  const { world, operator, backlog, change } = await beforeRollout();
  change(spec);
  await world.pass(60);
  expect([operator.running.length, backlog.created]).toEqual([2, 6]);
});

test('a rollout without an extra Pod keeps one operator running', async () => {
  const { world, operator } = await beforeRollout();
  operator.strategy = { maxSurge: 0, maxUnavailable: 1 };
  operator.rollOut();
  await world.until(() => operator.renewed.length === 2 || operator.running.length === 0, 90);
  expect(operator.renewed).toHaveLength(2);
});

test('a rollout waits, and stops nothing, while a Pod outside Mezzo could take the room', async () => {
  const { world, operator, backlog } = await beforeRollout();
  const rival = world.run(Deployment, 'plain/rival', 1);
  world.run(Deployment, 'plain/too-large', 1, { cpus: 8 });
  await world.pass(5);
  operator.rollOut();
  await world.pass(60);
  expect([operator.running.length, operator.renewed.length, backlog.created]).toEqual([2, 0, 6]);
  rival.remove();
  await world.pass(60);
  expect([operator.renewed.length, backlog.created]).toEqual([2, 6]);
});
