import { expect, test } from '@jest/globals';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

/** The role's limit is all reserved on node-1, and kube-scheduler prefers node-2. There is no Pool. */
async function start(): Promise<GuestWorld> {
  const world = await GuestWorld.start({ nodes: [2, 8], roles: { web: {} } });
  world.quota('web', { limits: { cpus: 1 } });
  world.reserve('kept', { role: 'web', resources: { cpus: 1 }, agent: 'node-1' });
  world.scheduler.ignoresNomination = () => true;
  await world.pass(3);
  return world;
}

test('guests that are bound outside their reserved room are evicted twice, and then wait', async () => {
  const world = await start();
  const shop = world.run(Deployment, 'web/shop', 1);
  await world.untilEvent(() => shop.gated[0], /passed over by kube-scheduler/, 20);
  expect([shop.running.length, shop.created]).toEqual([0, 3]);
  world.scheduler.ignoresNomination = () => false;
  await world.until(() => shop.running.length === 1, 610);
});

test('such a guest is evicted although a task has taken its reserved room since', async () => {
  const world = await start();
  world.network.faultOf = (what) => (what.startsWith('evict') ? 'forbidden' : undefined);
  const shop = await world.deploy('web/shop', 1);
  await world.serve('api', 'web', 1);
  world.network.faultOf = () => undefined;
  await world.pass(15);
  expect([shop.running.length, shop.created]).toEqual([0, 2]);
});
