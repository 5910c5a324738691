import { expect, test } from '@jest/globals';
import { PRIORITY_CLASSES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { countBy, KindsWorld } from './kindsWorld.ts';

function start(kinds: ConstructorParameters<typeof KindsWorld>[0]): Promise<KindsWorld> {
  const placeholders = { priorityClass: 'low', image: 'pause', maxPods: 100 };
  const world = new KindsWorld(kinds, { placeholders });
  world.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  return world.lead();
}

const termsOf = ({ spec }: Pod): string =>
  spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
    .map(({ matchExpressions }) =>
      matchExpressions
        ?.filter(({ key }) => key !== 'kubernetes.io/os')
        .map(({ key, operator, values }) => [key, operator, ...(values ?? [])].join(' '))
        .join(', '),
    )
    .join(' | ') || 'any';

async function expectAsking(world: KindsWorld, counts: Record<string, number>, seconds = 5) {
  await world.pass(seconds);
  expect(countBy(world.pods.filter(isPlaceholder), termsOf)).toEqual(counts);
}

const limit = (name: string, cpus: number) => ({ name, limits: { cpus: String(cpus) } });

test('placeholders ask only the first pool, and after its fallback time the others first', async () => {
  const world = await start({ spot: { fallbackSeconds: 20 }, dear: {} });
  world.service('shop', 'a', 2);
  await expectAsking(world, { 'kind In spot': 2 }, 18);
  await expectAsking(world, {
    'kind In dear | kind NotIn dear, kind NotIn spot | kind In spot': 2,
  });
  world.node('dear', 2);
  await expectAsking(world, {}, 8);
  expect(world.kindsOf('shop')).toEqual({ dear: 2 });
});

test('a Pool without an order or limit changes no placeholder', async () => {
  const world = await start({});
  world.service('shop', 'a', 2);
  await expectAsking(world, { any: 2 });
  const before = world.pods;
  world.pool('gpu', { byLabel: 'model' });
  await world.pass(5);
  expect(world.pods).toEqual(before);
});

test("the jobs of a role ask each pool only as far as that pool's limit allows", async () => {
  const world = await start({ x: {}, y: {} });
  world.quota('a', { pools: [limit('x', 2), limit('y', 4)] });
  world.service('shop', 'a', 3, { pools: ['x', 'y'] });
  await expectAsking(world, { 'kind In x | kind In y': 2, 'kind In y': 1 });
  world.service('cart', 'a', 9, { pools: ['x', 'y'] });
  await expectAsking(world, { 'kind In x | kind In y': 2, 'kind In y': 2 });
});

test('a forbidden value of byLabel is left out, and unknown values stay possible', async () => {
  const world = await start({});
  world.pool('gpu', { byLabel: 'model' });
  world.quota('a', { pools: [limit('gpu/h100', 0)] });
  world.service('shop', 'a', 1);
  await expectAsking(world, { 'model DoesNotExist | model Exists, model NotIn h100': 1 });
});

test('a placeholder avoids the nodes that an overlapping Pool would take', async () => {
  const world = await start({});
  world.pool('gpu', { byLabel: 'model' });
  world.pool('lab', { selector: { model: 't4', site: 'lab', rack: '1' } });
  world.service('shop', 'a', 1, { pools: ['gpu/t4', 'missing'] });
  await expectAsking(world, { 'model In t4, site NotIn lab | model In t4, rack NotIn 1': 1 });
});

test('a gang that fits only across pools asks one pool, and later the next', async () => {
  const world = await start({ x: { nodes: [1] }, y: { nodes: [1] } });
  world.service('train', 'a', 2, { spec: { gang: { minCount: 2 } } });
  await expectAsking(world, { 'kind In x': 2 });
  await expectAsking(world, { 'kind In y': 2 }, 300);
  world.node('y', 1);
  await expectAsking(world, {}, 10);
  expect(world.kindsOf('train')).toEqual({ y: 2 });
});
