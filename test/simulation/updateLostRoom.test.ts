import { expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { watchFewest } from './training/moveFixtures.ts';

/** Updates three instances that each fill a node. The first one's node is cordoned as it stops. */
async function loseRoom(maxSurge: number, minAvailable: number) {
  const world = await GuestWorld.start({ nodes: Array.from({ length: 3 + maxSurge }, () => 1) });
  const spec = { update: { maxSurge, watchSeconds: 1 } };
  world.service('shop', 'web', 3, { minAvailable, stopSeconds: 3, spec });
  await world.pass(10);
  world.editService('shop', { template: { image: 'app:2' } });
  const stopping = () => world.pods.find(({ metadata }) => metadata.deletionTimestamp);
  await world.until(() => stopping() !== undefined, 20);
  const name = stopping()?.spec.nodeName ?? '';
  world.cordon(name);
  await world.pass(20);
  const status = () => world.serviceStatus('shop');
  const serving = () => world.runningTasks('shop');
  const fewest = watchFewest(world.api, 'shop');
  return {
    world,
    status,
    ready: () => status().conditions?.find(({ type }) => type === 'Ready')?.message,
    outcome: () => ({
      fewest: fewest(),
      updated: serving().filter((pod) => pod.spec.containers[0]?.image === 'app:2').length,
      state: status().update?.state,
    }),
  };
}

test('an update goes on while its extra instance serves for one that has lost its room', async () => {
  const { world, outcome } = await loseRoom(1, 1);
  await world.pass(120);
  expect(outcome()).toEqual({ fewest: 2, updated: 3, state: 'ROLLED_FORWARD' });
});

test('an update that may stop no further instance says why the successor waits', async () => {
  const { world, ready, outcome } = await loseRoom(1, 3);
  await world.pass(60);
  expect(ready()).toMatch(/^3 of 3 instances run, .*1 waits: .*1 node is cordoned/);
  expect(outcome()).toEqual({ fewest: 3, updated: 1, state: 'ROLLING_FORWARD' });
});

test('the wait of a successor does not restart when its old Pod is removed', async () => {
  const { world, status, outcome } = await loseRoom(0, 1);
  const times = () => [status().pending?.since, status().update?.stalledAt];
  const before = times();
  await world.until(() => world.pods.length === 2, 300);
  await world.pass(20);
  expect(before).not.toContain(undefined);
  expect([times(), outcome().fewest]).toEqual([before, 2]);
});

const lend = (world: GuestWorld, cpuMillis: number) => world.lend('node-1', cpuMillis);

async function resize(world: GuestWorld, cpuMillis: number): Promise<void> {
  world.setStatus(NODES, { name: 'node-1' }, { allocatable: { cpu: `${cpuMillis}m` } });
  await world.pass(3);
}

test.each([
  { what: 'lends', tier: 'revocable', provide: lend },
  { what: 'has', tier: 'production', provide: resize },
] as const)(
  'an update waits while its node $what less than its tasks use',
  async ({ tier, provide }) => {
    const world = await GuestWorld.start({ nodes: [2] });
    const images = () => world.runningTasks('shop').map(({ spec }) => spec.containers[0]?.image);
    await provide(world, 1000);
    world.service('shop', 'web', 2, { cpus: 0.5, spec: { tier, update: { watchSeconds: 1 } } });
    await world.pass(20);
    await provide(world, 700);
    world.editService('shop', { template: { image: 'app:2' } });
    await world.pass(20);
    expect(images()).toEqual(['app:1', 'app:1']);
    await provide(world, 1000);
    await world.pass(20);
    expect(images()).toEqual(['app:2', 'app:2']);
  },
);
