import { expect, test } from '@jest/globals';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const STOPPING = /being stopped to free capacity/;

/** The role `batch` holds the whole cluster with Pods that stop slowly. */
async function fullOf(count: number) {
  const world = await GuestWorld.start({
    nodes: [count],
    config: { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } },
  });
  const old = await world.launch(BatchJob, 'batch/old', count, { stopSeconds: 40 });
  return { world, old };
}

test('of four waiting Pods, only the one that will start is told that room is being made', async () => {
  const { world } = await fullOf(2);
  const job = world.run(BatchJob, 'web/new', 4);
  await world.pass(35);
  const told = job.pods.filter((pod) => STOPPING.test(world.events(pod)));
  const others = job.pods.filter((pod) => !told.includes(pod));
  for (const pod of others) expect(world.events(pod)).toMatch(/too little cpus free/);
  await world.pass(30);
  expect(job.running.map(({ metadata }) => metadata.name)).toEqual(
    told.map(({ metadata }) => metadata.name),
  );
  expect(told).toHaveLength(1);
});

test('a job says for how many of its waiting instances room is being made', async () => {
  const { world } = await fullOf(2);
  world.service('new', 'web', 4);
  await world.pass(25);
  expect(world.why('new')).toMatch(STOPPING);
  expect(world.why('new')).toMatch(/freeing capacity for only 1 of the 4 waiting instances/);
  await world.pass(40);
  expect(world.runningTasks('new')).toHaveLength(1);
});

test('a refused limit costs its role no Pod, and the advice to force it says that it then can', async () => {
  const { world, old } = await fullOf(4);
  const job = world.run(BatchJob, 'web/new', 4);
  await world.until(() => job.running.length === 2, 60);
  world.quota('batch', { limits: { cpus: 1 } });
  await world.pass(60);
  expect(old.running).toHaveLength(2);
  expect(world.conditionOf(QUOTAS, 'batch')?.message).toMatch(
    /set spec.force to true, which lets Mezzo evict the excess/,
  );
  world.quota('batch', { limits: { cpus: 1 }, force: true });
  await world.until(() => job.running.length === 3, 60);
});

test('a Quota that cannot be read costs its role no Pod', async () => {
  const { world, old } = await fullOf(4);
  world.quota('batch', {});
  world.api.forceSpec(QUOTAS, { name: 'batch' }, { role: 'batch', limits: 'lots' });
  world.replaceLeader();
  const job = world.run(BatchJob, 'web/new', 4);
  await world.pass(90);
  expect([old.running.length, job.running.length]).toEqual([2, 2]);
  expect(world.events(old.gated[0])).toMatch(/Quota `batch` cannot be read/);
});

test.each([1, 3])(
  'a sibling reclaims %i CPUs of a shared limit, and none for the room that a large Pod gathers',
  async (count) => {
    const sharing = { reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 0 };
    const roles = { a: { sharing }, 'a/x': {}, 'a/y': {} };
    const world = await GuestWorld.start({ nodes: [11], limits: { a: 9 }, roles });
    await world.serve('old', 'a/x', 9, {
      isAdhoc: true,
      runSeconds: 200,
      spec: { maxRunSeconds: 220 },
    });
    const large = world.run(BatchJob, 'a-x/large', 1, { cpus: 2 });
    await world.untilEvent(() => large.gated[0], /capacity is being reserved/, 90);
    await world.launch(BatchJob, 'a-y/sibling', count);
    await world.pass(30);
    expect(world.runningTasks('old')).toHaveLength(9 - count);
    await world.until(() => large.running.length === 1, 200);
  },
);
