import { expect, test } from '@jest/globals';
import { guestTemplate } from '../guests/guestPlan.ts';
import { ModelWorld } from './modelWorld.ts';

const edit = (world: ModelWorld, spec: object) => world.editService('shop', spec);
const NEW_TEMPLATE = { podTemplate: { metadata: { labels: { version: '2' } } } };

test.each([
  ['a service', {}, 't4 t4'],
  ['a gang', { gang: { minCount: 2 } }, 't4 t4'],
  ['a job with perAgent', { perAgent: true, instances: undefined }, 'h100 h100 t4 t4'],
])(
  'a new list stops no task of %s, and holds for an update and its rollback',
  async (_name, spec, between) => {
    const world = await ModelWorld.of({ t4: [2, 2], h100: [2, 2] });
    world.service('shop', 'web', 2, { pools: ['t4'], nodeSelector: {}, spec });
    await world.untilOn('shop', 't4 t4');
    edit(world, { pools: ['h100'] });
    await world.pass(20);
    expect(world.models('shop')).toBe(between);
    edit(world, NEW_TEMPLATE);
    await world.untilOn('shop', 'h100 h100', 120);
    edit(world, { update: { revision: 1 } });
    const restored = () =>
      world.running('shop', 'h100').filter(({ metadata }) => !metadata.labels?.['version']);
    await world.until(() => restored().length === 2, 120);
  },
);

test('a gang that a new Pool has split can be updated', async () => {
  const world = await ModelWorld.of({ t4: [2], h100: [1] }, { hasPools: false });
  world.service('shop', 'web', 3, { nodeSelector: {}, spec: { gang: { minCount: 3 } } });
  await world.untilOn('shop', 'h100 t4 t4');
  world.pool('h100');
  await world.pass(2);
  edit(world, { ...NEW_TEMPLATE, update: { batchSize: 3 } });
  await world.until(
    () => world.running('shop').filter(({ metadata }) => metadata.labels?.['version']).length === 3,
    120,
  );
});

test('a job reports a missing pool, then a limit below one instance, and then starts', async () => {
  const world = await ModelWorld.of({ h100: [2] }, { hasPools: false });
  await world.limit('h100', 0);
  world.service('shop', 'web', 1, { pools: ['h100'] });
  await world.pass(3);
  expect(world.why('shop')).toContain('pool h100 does not exist');
  world.pool('h100');
  await world.pass(3);
  expect(world.reportOf('shop')).toMatch(/^QuotaExceeded: .*is 0 in pool h100;/);
  await world.limit('h100', 1);
  await world.untilOn('shop', 'h100');
});

test('a task that kube-scheduler binds stays out of a pool in which its limit is 0', async () => {
  const world = await ModelWorld.of({ t4: [1], h100: [8] });
  world.scheduler.ignoresNomination = () => true;
  await world.limit('h100', 0);
  const podSpec = { volumes: [{ name: 'data', gcePersistentDisk: { pdName: 'data' } }] };
  const podTemplate = guestTemplate('shop', { podSpec });
  world.service('shop', 'web', 1, { nodeSelector: {}, spec: { podTemplate } });
  await world.untilOn('shop', 't4');
  expect(JSON.stringify(world.running('shop')[0]?.spec.affinity)).toContain('NotIn');
});
