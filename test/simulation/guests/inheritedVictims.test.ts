import { expect, test } from '@jest/globals';
import { setNodeReady } from '../fleet.ts';
import { GuestWorld } from './guestWorld.ts';

const spec = { taints: [{ key: 'repair', effect: 'NoSchedule' }] };

test.each<[string, number, (world: GuestWorld) => void]>([
  ['open', 2, () => undefined],
  ['cordoned', 1, (world) => world.cordon('node-1')],
  ['tainted', 1, (world) => world.apply({ kind: 'edit', of: 'node', name: 'node-1', spec })],
  ['dead', 1, ({ api, clock }) => setNodeReady(api, 'node-1', 'Unknown', clock.nowMs())],
])('if a new leader finds the node %s, %i of 2 victims are evicted', async (_, count, change) => {
  const world = await GuestWorld.start({ nodes: [2], roles: { web: {} } });
  const fill = await world.deploy('web/fill', 2);
  world.service('api', 'web', 1, { tier: 'production', cpus: 2 });
  await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
  await world.pass(50);
  change(world);
  world.startOperator();
  await world.pass(25);
  expect(fill.created - 2).toBe(count);
});
