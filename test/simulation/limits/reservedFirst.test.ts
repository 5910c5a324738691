import { expect, test } from '@jest/globals';
import { MAINTENANCE_WINDOWS } from '../../../common/schema/mezzoKinds.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { placeOf } from '../podFacts.ts';
import { livePods } from '../training/moveFixtures.ts';
import { untilCpus } from './limitFixtures.ts';

/** Reserves half of each of the last two nodes, which are the worst by name and by best fit. */
async function reserve(world: GuestWorld, last: number): Promise<string[]> {
  const agents = [`node-${last - 1}`, `node-${last}`];
  for (const agent of agents) {
    const spec = { role: 'web', agent, resources: { cpus: 2 } };
    world.apply({ kind: 'create', of: 'reservation', name: agent, spec });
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
  world.service('app', 'web', 2, gang({ topologyKey: 'hostname' }));
  await untilCpus(world, 'app', 2);
  expect(nodesOf(world)).toEqual(['node-2', 'node-2']);
});

test('a drained task starts again in reserved room', async () => {
  const world = await GuestWorld.start({ nodes: [2, 3, 4, 4] });
  world.service('app', 'web', 1);
  await untilCpus(world, 'app', 1);
  await reserve(world, 4);
  const start = new Date(world.clock.nowMs()).toISOString();
  const spec = { agents: ['node-1'], start, durationSeconds: 600, mode: 'Drain' };
  const window = { metadata: { name: 'repair' }, spec };
  world.api.create(MAINTENANCE_WINDOWS, window);
  await world.until(() => nodesOf(world).join() === 'node-3', 60);
});
