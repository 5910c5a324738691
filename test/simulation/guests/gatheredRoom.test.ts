import { expect, test } from '@jest/globals';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const sharing = (cpus: number): Promise<GuestWorld> =>
  GuestWorld.start({
    nodes: [cpus],
    roles: {
      team: { sharing: { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 0 } },
      'team/a': {},
      'team/b': {},
    },
  });

const gathers = (world: GuestWorld, namespace: string): boolean =>
  world.podSets(namespace).some(({ gathering }) => gathering);

test('room is gathered for a reclaimed replica only while nobody would reclaim it again', async () => {
  const world = await sharing(11);
  await world.deploy('team-a/api', 3, { cpus: 3 });
  const batch = world.run(BatchJob, 'team-b/batch', 6, { cpus: 2 });
  await world.until(() => batch.running.length === 2, 60);
  await world.pass(40);
  const first = await world.launch(BatchJob, 'team-a/first', 1);
  await world.pass(20);
  expect(gathers(world, 'team-a')).toBe(false);
  batch.scale(2);
  await world.until(() => gathers(world, 'team-a'), 30);
  first.remove();
  batch.scale(6);
  const second = world.run(BatchJob, 'team-a/second', 1);
  await world.until(() => second.running.length === 1, 60);
});
