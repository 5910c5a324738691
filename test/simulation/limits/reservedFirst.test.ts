import { expect, test } from '@jest/globals';
import { GuestWorld } from '../guests/guestWorld.ts';
import { placeOf } from '../podFacts.ts';
import { livePods } from '../training/moveFixtures.ts';
import { untilCpus } from './limitFixtures.ts';

/** Reserves half of each of the last two nodes, which are the worst by name and by best fit. */
async function reserve(world: GuestWorld, last: number): Promise<string[]> {
  const agents = [`node-${last - 1}`, `node-${last}`];
  for (const agent of agents) {
    world.reserve(agent, { role: 'web', agent, resources: { cpus: 2 } });
  }
  await world.pass(2);
  return agents;
}

const nodesOf = ({ api }: GuestWorld) => livePods(api, 'app').map(placeOf).sort();
const gang = (more = {}) => ({ isAdhoc: true, spec: { gang: { minCount: 2, ...more } } });

test.each([
  ['a job', 4, { isAdhoc: true }],
  ['a service in more nodes than a sample has', 250, {}],
  ['a gang', 4, gang()],
  ['a Deployment', 4, undefined],
])('%s uses reserved room first', async (_name, count, plan) => {
  const world = await GuestWorld.start({ nodes: [...Array<number>(count - 2).fill(3), 4, 4] });
  const agents = await reserve(world, count);
  if (plan) world.service('app', 'web', 2, { ...plan, cpus: 2 });
  else await world.deploy('web/app', 2, { cpus: 2 });
  await untilCpus(world, 'app', 4);
  expect(nodesOf(world)).toEqual(agents);
});

test('a gang takes the domain that has reserved room', async () => {
  const world = await GuestWorld.start({ nodes: [3, 4, 4] });
  await reserve(world, 3);
  await world.serve('app', 'web', 2, gang({ topologyKey: 'hostname' }));
  expect(nodesOf(world)).toEqual(['node-2', 'node-2']);
});

test('a drained task starts again in reserved room', async () => {
  const world = await GuestWorld.start({ nodes: [2, 3, 4, 4] });
  await world.serve('app', 'web', 1);
  await reserve(world, 4);
  world.drain(['node-1']);
  await world.until(() => nodesOf(world).join() === 'node-3', 60);
});
