import { describe, expect, test } from '@jest/globals';
import { BatchJob, Deployment } from './controllers.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const config = { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } } as const;

async function deploy(
  world: GuestWorld,
  replicas: number,
  maxUnavailable: number | string = '25%',
) {
  const web = await world.deploy('web/web', replicas);
  web.strategy = { maxSurge: '25%', maxUnavailable };
  return web;
}

function watchFewest({ api }: GuestWorld, count: () => number) {
  const seen = { fewest: count() };
  api.onCommit(() => {
    seen.fewest = Math.min(seen.fewest, count());
  });
  return seen;
}

describe('a rollout takes the room of a spare task of its role, and gives it back', () => {
  test.each([
    { of: 'one replica', running: 1 },
    { of: 'maxUnavailable 0', running: 2, maxUnavailable: 0 },
    { of: 'a spent budget', running: 2, minAvailable: 2 },
  ])('with $of', async ({ running, maxUnavailable, minAvailable }) => {
    const world = await GuestWorld.start({ nodes: [running + 2] });
    const web = await deploy(world, running, maxUnavailable);
    if (minAvailable) world.budget('web/web', { minAvailable });
    const batch = await world.launch(BatchJob, 'web/batch', 2);
    const seen = [web, batch].map((owner) => watchFewest(world, () => owner.running.length));
    web.rollOut();
    await world.until(() => web.renewed.length === running && batch.running.length === 2, 60);
    expect(seen).toEqual([{ fewest: running }, { fewest: 1 }]);
  });

  test('for a new Pod, although old replicas have waited longer', async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    const web = await deploy(world, 1);
    await world.launch(BatchJob, 'web/batch', 2);
    web.scale(3);
    await world.pass(5);
    web.rollOut();
    await world.until(() => web.running.length === 2, 20);
    expect(web.renewed).toHaveLength(1);
  });

  test('with a ServiceJob of one instance and a surge', async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    await world.serve('web', 'web', 1, { spec: { update: { maxSurge: 1, watchSeconds: 1 } } });
    const batch = await world.launch(BatchJob, 'web/batch', 2);
    const seen = watchFewest(world, () => world.runningTasks('web').length);
    world.apply({ kind: 'resize', name: 'web', cpus: 0.9 });
    await world.pass(60);
    expect([seen.fewest, batch.created, batch.running.length]).toEqual([1, 3, 2]);
  });
});

test('a rollout replaces all Pods that reclaim has left within a budget', async () => {
  const world = await GuestWorld.start({ nodes: [6], config });
  const web = await deploy(world, 6);
  world.budget('web/web', { minAvailable: 3 });
  await world.pass(2);
  world.run(BatchJob, 'batch/batch', 6);
  await world.pass(15);
  web.rollOut();
  await world.until(() => web.renewed.length === 4, 100);
  expect(web.running).toHaveLength(4);
});

test.each(['held capacity', 'new Pod'])(
  'a rollout goes on after reclaim has taken its %s',
  async (what) => {
    const world = await GuestWorld.start({ nodes: [5], config, roles: { web: {}, batch: {} } });
    const web = await world.deploy('web/web', 5, { stopSeconds: 5 });
    web.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    web.scale(7);
    await world.pass(2);
    web.rollOut();
    await world.until(() => web.running.length === 4, 20);
    if (what === 'new Pod')
      await world.until(
        () =>
          web.pods.some(({ metadata, spec }) => metadata.name.includes('7d9c2') && spec.nodeName),
        20,
      );
    const other = world.run(Deployment, 'batch/other', 1);
    await world.until(() => web.renewed.length === 4, 100);
    expect(other.running).toHaveLength(1);
  },
);

test('a larger Pod starts in the room of two old Pods that the Deployment has stopped', async () => {
  const world = await GuestWorld.start({ nodes: [8] });
  const web = await deploy(world, 8);
  const rival = world.run(BatchJob, 'batch/rival', 2);
  web.rollOut(guestTemplate('web', { cpus: 2 }));
  await world.until(() => web.renewed.length === 1, 40);
  expect([web.running.length, rival.running.length]).toEqual([7, 0]);
});

test('production takes the room that a blocked rollout cannot use, instead of a running replica', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const web = await deploy(world, 4);
  web.rollOut(guestTemplate('web', { cpus: 3 }));
  await world.pass(30);
  await world.serve('urgent', 'batch', 1, { tier: 'production' });
  expect(world.network.writes.filter((what) => what.startsWith('evict'))).toEqual([]);
});

describe('a rollout to larger Pods', () => {
  const larger = (name = 'web') => guestTemplate(name, { cpus: 2 });
  const evictions = ({ network }: GuestWorld) =>
    network.writes.filter((what) => what.startsWith('evict')).length;

  describe.each([
    { where: 'on a full cluster', plan: { nodes: [9] } },
    { where: 'at its limit', plan: { nodes: [20], limits: { web: 9 } } },
    { where: 'at its fair share', plan: { nodes: [18], config }, rivals: 12 },
  ])('takes the room of spare tasks of its role $where', ({ plan, rivals }) => {
    async function fill(world: GuestWorld) {
      const batch = await world.launch(BatchJob, 'web/batch', 6);
      if (rivals) world.run(BatchJob, 'batch/rival', rivals);
      await world.pass(5);
      return batch;
    }

    test('in a Deployment', async () => {
      const world = await GuestWorld.start(plan);
      const web = await deploy(world, 3);
      const batch = await fill(world);
      const seen = watchFewest(world, () => web.running.length);
      web.rollOut(larger());
      await world.until(() => web.renewed.length === 3 && batch.running.length === 3, 90);
      expect([seen.fewest, batch.created]).toEqual([3, 10]);
    });

    test.each([0, 1])('in a ServiceJob with maxSurge %i', async (maxSurge) => {
      const world = await GuestWorld.start(plan);
      await world.serve('web', 'web', 3, { spec: { update: { maxSurge, watchSeconds: 1 } } });
      const batch = await fill(world);
      world.apply({ kind: 'resize', name: 'web', cpus: 2 });
      await world.pass(90);
      expect([world.runningTasks('web').length, batch.running.length, batch.created]).toEqual([
        3, 3, 9,
      ]);
    });
  });

  test('takes nothing from another rollout', async () => {
    const world = await GuestWorld.start({ nodes: [8] });
    const [web, other] = [await deploy(world, 3), await world.deploy('web/other', 5)];
    other.strategy = { maxSurge: 1, maxUnavailable: '1%' };
    other.rollOut(guestTemplate('other', { cpus: 7 }));
    await world.pass(2);
    web.rollOut(larger());
    await world.pass(60);
    expect(evictions(world)).toBe(0);
  });

  test('is not exempt from a fair share', async () => {
    const world = await GuestWorld.start({ nodes: [6], config });
    const web = await deploy(world, 6, '1%');
    web.rollOut(larger());
    await world.pass(5);
    const rival = world.run(BatchJob, 'batch/rival', 6);
    await world.until(() => rival.running.length === 3, 30);
  });

  test('does not win back the replicas that its Deployment had no room for', async () => {
    const world = await GuestWorld.start({ nodes: [9] });
    const web = await deploy(world, 3);
    const batch = await world.launch(BatchJob, 'web/batch', 6);
    web.scale(9);
    await world.pass(2);
    web.rollOut(larger());
    await world.pass(60);
    expect(batch.running).toHaveLength(6);
  });
});
