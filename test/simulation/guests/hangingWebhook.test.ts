import { expect, test } from '@jest/globals';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { taskOf } from '../queueWorld.ts';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const HANGING = { calls: /^(create|patch) pods hung/, delayMs: 25_000, fails: true };

test.each([30, 520])('%i hanging releases hold up no other namespace', async (count) => {
  const world = await GuestWorld.start({ nodes: [8, 8, 8, 8, 8, 8] });
  world.network.webhook = HANGING;
  world.run(Deployment, 'batch/hung', count, { cpus: 0.01, memGi: 0.01, tier: 'production' });
  await world.pass(3);
  const web = world.run(Deployment, 'web/web', 2);
  world.service('shop', 'web', 2);
  await world.pass(4);
  expect([web.running.length, world.runningTasks('shop').length]).toEqual([2, 2]);
});

test('the hanging dry runs of many jobs hold up no other namespace, and end with the fault', async () => {
  const world = await GuestWorld.start({ nodes: [32] });
  world.network.webhook = HANGING;
  for (let at = 0; at < 20; at++)
    world.make(SERVICE_JOBS, `batch/hung${at}`, { role: 'batch', instances: 1, ...taskOf() });
  await world.pass(1);
  world.service('shop', 'web', 1);
  await world.pass(4);
  expect(world.pods).toHaveLength(1);
  world.network.webhook = undefined;
  await world.until(() => world.pods.length === 21, 60);
});

test('the hanging dry runs of preemptors hold up no preemption of another namespace', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  await world.deploy('batch/victim', 4);
  world.network.webhook = HANGING;
  for (const at of [1, 2, 3]) world.run(Deployment, `batch/hung${at}`, 1, { tier: 'production' });
  await world.pass(5);
  const web = world.run(Deployment, 'web/web', 1, { tier: 'production' });
  await world.pass(10);
  expect(web.running).toHaveLength(1);
});

test('a Pod preempts although its webhook is slow', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  await world.deploy('batch/victim', 1);
  world.network.webhook = { ...HANGING, delayMs: 4_000, fails: false };
  const web = world.run(Deployment, 'web/hung', 1, { tier: 'production' });
  await world.pass(30);
  expect(web.running).toHaveLength(1);
});
