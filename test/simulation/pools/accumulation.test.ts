import { expect, test } from '@jest/globals';
import { onHost } from '../guests/guestPlan.ts';
import { ModelWorld } from './modelWorld.ts';

/** Fills a pool of 2 CPUs with an endless series of tasks that never end together. */
async function keepBusy(world: ModelWorld, model: string): Promise<void> {
  for (const lane of ['x', 'y']) {
    const plan = { isAdhoc: true, pools: [model], runSeconds: 20, spec: { parallelism: 1 } };
    world.service(`${model}-${lane}`, 'batch', 100, plan);
    await world.pass(7);
  }
}

const placesOf = (world: ModelWorld, job: string) =>
  JSON.stringify(world.serviceStatus(job).gathering?.places);

test.each([
  ['a large task', 1, { cpus: 2 }],
  ['a gang', 2, { spec: { gang: { minCount: 2 } } }],
])(
  '%s gathers in its second pool while another gathers in the first',
  async (_name, count, plan) => {
    const world = await ModelWorld.of({ t4: [2], h100: [2] });
    world.service('long', 'batch', 1, {
      isAdhoc: true,
      pools: ['t4'],
      spec: { maxRunSeconds: 900 },
    });
    await keepBusy(world, 'h100');
    world.service('first', 'web', count, { ...plan, pools: ['t4'] });
    await world.pass(2);
    world.service('second', 'web', count, plan);
    await world.until(() => world.running('second', 'h100').length === count, 90);
    expect(placesOf(world, 'first')).toContain('t4-1');
  },
);

test('a gang gathers in one pool, and in none whose limit it would pass', async () => {
  const world = await ModelWorld.of({ l4: [1], t4: [2], h100: [2] });
  await world.limit('t4', 1);
  await keepBusy(world, 'h100');
  world.service('ring', 'web', 2, { spec: { gang: { minCount: 2 } } });
  await world.untilOn('ring', 'h100 h100', 90);
});

test('a guarantee for the pool may use the room that another role gathers there', async () => {
  const world = await ModelWorld.of({ t4: [1], h100: [2, 1] });
  world.role('lab');
  // The second node keeps the guarantee free, so that the guarantee does not end the accumulation.
  const inH100 = onHost('h100-1');
  world.service('long', 'batch', 1, { ...inH100, isAdhoc: true, spec: { maxRunSeconds: 900 } });
  await world.pass(2);
  world.service('large', 'web', 1, { ...inH100, cpus: 2 });
  await world.until(() => placesOf(world, 'large') !== undefined, 45);
  world.service('small', 'lab', 1, inH100);
  await world.pass(5);
  expect(world.models('small')).toBe('');
  world.quota('lab', { pools: [{ name: 'h100', guarantees: { cpus: '1' } }] });
  await world.untilOn('small', 'h100');
});
