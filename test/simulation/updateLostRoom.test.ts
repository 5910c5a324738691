import { expect, test } from '@jest/globals';
import { GuestWorld } from './guests/guestWorld.ts';

/** Updates three instances that each fill a node. The first one's node is cordoned as it stops. */
async function loseRoom(maxSurge: number, minAvailable: number) {
  const world = await GuestWorld.start({ nodes: Array.from({ length: 3 + maxSurge }, () => 1) });
  const spec = { update: { maxSurge, watchSeconds: 1 } };
  world.service('shop', 'web', 3, { minAvailable, stopSeconds: 3, spec });
  await world.pass(10);
  world.apply({
    kind: 'edit',
    of: 'service',
    name: 'shop',
    spec: { template: { image: 'app:2' } },
  });
  const stopping = () => world.pods.find(({ metadata }) => metadata.deletionTimestamp);
  await world.until(() => stopping() !== undefined, 20);
  const name = stopping()?.spec.nodeName ?? '';
  world.apply({ kind: 'edit', of: 'node', name, spec: { unschedulable: true } });
  await world.pass(20);
  const status = () => world.serviceStatus('shop');
  const serving = () => world.runningTasks('shop').filter((pod) => !pod.metadata.deletionTimestamp);
  let fewest = serving().length;
  world.api.onCommit(() => {
    fewest = Math.min(fewest, serving().length);
  });
  return {
    world,
    status,
    ready: () => status().conditions?.find(({ type }) => type === 'Ready')?.message,
    outcome: () => ({
      fewest,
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
  expect(ready()).toMatch(/^3 of 3 instances run, .*1 wait: .*1 agent is cordoned/);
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
