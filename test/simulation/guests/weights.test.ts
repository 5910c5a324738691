import { expect, test } from '@jest/globals';
import { Buildbot, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

test('production roles divide the room of terminating Pods by weight, while other work waits too', async () => {
  const world = await GuestWorld.start({ nodes: [4, 4], roles: { web: { weight: 3 }, batch: {} } });
  const batch = world.run(Buildbot, 'batch/build', 30, {});
  await world.until(() => batch.running.length === 8, 30);
  const web = world.run(Buildbot, 'web/build', 30, {});
  world.run(Deployment, 'batch/lower', 3);
  world.run(Buildbot, 'web/hopeless', 1, { cpus: 5 });
  await world.pass(5);
  for (let round = 0; round < 3; round += 1) {
    for (const pod of [...batch.running, ...web.running]) web.deletePod(pod);
    await world.pass(40);
    expect([web.running.length, batch.running.length]).toEqual([6, 2]);
  }
});
