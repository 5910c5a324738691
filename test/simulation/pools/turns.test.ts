import { expect, test } from '@jest/globals';
import { KindsWorld } from './kindsWorld.ts';
import { limitIn } from './quotaFixtures.ts';

const start = () => new KindsWorld({ t4: { nodes: [8] }, h100: { nodes: [4] } }).lead();

/** Adds the nodes only once the jobs wait, so that no job is first. */
async function open(world: KindsWorld, nodes: Record<string, number>): Promise<void> {
  await world.pass(2);
  for (const [kind, cpus] of Object.entries(nodes)) world.node(kind, cpus);
  await world.pass(10);
}

test('work for any node starts in the first pool, and leaves the later one to work that needs it', async () => {
  const world = await start();
  world.service('any', 'a', 4);
  await world.pass(3);
  world.service('dear', 'b', 4, { nodeSelector: { kind: 'h100' } });
  await world.pass(3);
  expect([world.kindsOf('any'), world.kindsOf('dear')]).toEqual([{ t4: 4 }, { h100: 4 }]);
});

test('a line that fills its first pool gets half of the next', async () => {
  const world = await new KindsWorld({ t4: {}, h100: {} }).lead();
  world.service('any', 'a', 30);
  world.service('dear', 'b', 8, { pools: ['h100'] });
  await open(world, { h100: 8, t4: 20 });
  expect([world.kindsOf('any'), world.kindsOf('dear')]).toEqual([{ t4: 20, h100: 4 }, { h100: 4 }]);
});

test('lists in opposite orders each get their first pool', async () => {
  const world = await new KindsWorld({ x: {}, y: {} }).lead();
  world.service('left', 'a', 12, { pools: ['x', 'y'] });
  world.service('right', 'b', 12, { pools: ['y', 'x'] });
  await open(world, { x: 6, y: 6 });
  expect([world.kindsOf('left'), world.kindsOf('right')]).toEqual([{ x: 6 }, { y: 6 }]);
});

test('a later pool has turns while a backlog fills whole rounds in the first', async () => {
  const world = await new KindsWorld({ t4: {}, h100: {} }).lead();
  world.service('any', 'a', 70);
  world.service('dear', 'b', 1, { pools: ['h100'] });
  const created: string[] = [];
  world.api.onCommit(({ change }) => void created.push(change.object.metadata.name));
  await open(world, { t4: 70, h100: 1 });
  const pods = [...new Set(created)].filter((name) =>
    world.pods.some((pod) => pod.metadata.name === name),
  );
  expect(pods.slice(0, 32).filter((name) => name.startsWith('dear'))).toHaveLength(1);
});

test('without reclaim, a role that holds all of one pool gets half of another as tasks end', async () => {
  const world = await start();
  world.service('cheap', 'a', 8, { pools: ['t4'] });
  world.service('queue', 'b', 40, { pools: ['h100'], isAdhoc: true, runSeconds: 10 });
  await world.pass(3);
  world.service('dear', 'a', 2, { nodeSelector: { kind: 'h100' } });
  await world.pass(14);
  expect([world.kindsOf('dear'), world.kindsOf('queue')]).toEqual([{ h100: 2 }, { h100: 2 }]);
});

test('a service spreads over pools of equal order, and batch work fills the first', async () => {
  const world = await new KindsWorld({
    x: { nodes: [9], order: 0 },
    y: { nodes: [5], order: 0 },
  }).lead();
  world.service('shop', 'a', 4);
  world.service('crunch', 'b', 3, { isAdhoc: true });
  await world.pass(3);
  expect([world.kindsOf('shop'), world.kindsOf('crunch')]).toEqual([{ x: 2, y: 2 }, { x: 3 }]);
});

test('a hard spread rule takes only the tasks that it needs to a later pool', async () => {
  const world = await start();
  const rule = { topologyKey: 'kind', maxSkew: 2, whenUnsatisfiable: 'DoNotSchedule' } as const;
  world.service('shop', 'a', 6, {
    spreads: [{ ...rule, labelSelector: { matchLabels: { app: 'shop' } } }],
  });
  await world.pass(3);
  expect(world.kindsOf('shop')).toEqual({ t4: 4, h100: 2 });
});

test.each<[string, (world: KindsWorld) => unknown]>([
  [
    'a task ends elsewhere',
    (world) => world.apply({ kind: 'delete', of: 'service', name: 'first' }),
  ],
  ['the limit rises', (world) => world.quota('a', { pools: [limitIn('x', '3')] })],
  ['the Pool is deleted', (world) => world.apply({ kind: 'delete', of: 'pool', name: 'x' })],
  ['a used node leaves the pool', (world) => world.labelNode('x-1', { kind: 'z' })],
  ['a free node leaves the pool', (world) => world.labelNode('x-2', { kind: 'z' })],
])("a task at a pool's limit starts when %s", async (_name, change) => {
  const world = await new KindsWorld({ x: { nodes: [1, 4] }, y: { nodes: [1] } }).lead();
  world.quota('a', { pools: [{ name: 'x', limits: { cpus: '2' } }] });
  world.service('first', 'a', 1);
  await world.pass(2);
  world.service('second', 'a', 1, { cpus: 2 });
  await world.pass(4);
  expect(world.kindsOf('second')).toEqual({});
  change(world);
  await world.until(() => world.runningTasks('second').length === 1, 6);
});
