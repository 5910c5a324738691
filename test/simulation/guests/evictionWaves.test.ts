import { expect, test } from '@jest/globals';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

test('a gang whose victims go in two waves says how many are being stopped, and how many follow', async () => {
  const world = await GuestWorld.start({ nodes: [5], roles: { web: {}, batch: {}, ml: {} } });
  world.quota('ml', { guarantees: { cpus: 1 } });
  const slow = { stopSeconds: 20 };
  const first = await world.launch(BatchJob, 'ml/sweep', 2, slow);
  const second = await world.launch(BatchJob, 'batch/fill', 3, slow);
  world.apply({ kind: 'node', name: 'small', cpus: 1 });
  await world.launch(BatchJob, 'batch/more', 1, slow);
  world.service('gang', 'web', 2, {
    cpus: 2.5,
    tier: 'production',
    spec: { gang: { minCount: 2 } },
  });
  await world.pass(10);
  expect([first.running.length, second.running.length]).toEqual([0, 3]);
  expect(world.why('apps/gang')).toMatch(
    /2 tasks are being stopped to free capacity on node-1, and 4 more later/,
  );
  await world.pass(20);
  expect(world.why('apps/gang')).toMatch(/4 tasks are being stopped to free capacity on node-1 \(/);
});
