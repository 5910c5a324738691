import { describe, expect, test } from '@jest/globals';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { POD_SETS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, Deployment } from './controllers.ts';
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

const accumulates = (world: GuestWorld, namespace: string): boolean =>
  world.podSets(namespace).some(({ gathering }) => gathering);

test('room is gathered for a reclaimed replica only while nobody would reclaim it again', async () => {
  const world = await sharing(11);
  await world.deploy('team-a/api', 3, { cpus: 3 });
  const batch = world.run(BatchJob, 'team-b/batch', 6, { cpus: 2 });
  await world.until(() => batch.running.length === 2, 60);
  await world.pass(40);
  const first = await world.launch(BatchJob, 'team-a/first', 1);
  await world.pass(20);
  expect(accumulates(world, 'team-a')).toBe(false);
  batch.scale(2);
  await world.until(() => accumulates(world, 'team-a'), 30);
  first.remove();
  batch.scale(6);
  const second = world.run(BatchJob, 'team-a/second', 1);
  await world.until(() => second.running.length === 1, 60);
});

// Production is not evicted for an equal priority, so only accumulated room can help here.
const tier = 'production';

test('a service takes room that its role gathers for a Job, but only for its essential Pod', async () => {
  const world = await GuestWorld.start({ nodes: [6] });
  const small = await world.launch(BatchJob, 'batch/small', 1, { tier });
  world.run(BatchJob, 'batch/large', 1, { tier, cpus: 6 });
  await world.pass(5);
  small.scale(2);
  await world.until(() => accumulates(world, 'batch'), 60);
  await world.pass(5);
  const api = world.run(Deployment, 'batch/api', 3, { tier });
  await world.until(() => api.gated.length < api.pods.length, 20);
  expect(api.gated).toHaveLength(2);
});

test('a service without a Pod gathers instead of an older Job of its role', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  const small = await world.launch(BatchJob, 'batch/small', 1, { tier });
  const large = world.run(BatchJob, 'batch/large', 1, { tier, cpus: 4 });
  await world.pass(15);
  const api = world.run(Deployment, 'batch/api', 1, { tier, cpus: 4 });
  await world.pass(5);
  small.scale(2);
  await world.pass(60);
  const sets = world.api.list(POD_SETS, { namespace: 'batch' }).items as PodSetObject[];
  expect(sets.flatMap(({ spec, status }) => (status?.gathering ? spec.owner.name : []))).toEqual([
    'api',
  ]);
  small.remove();
  await world.until(() => api.running.length === 1, 20);
  expect(large.created).toBe(1);
});

describe('a production Job that gathers beside the room of an expected child', () => {
  const inGang = { 'mezzo.dev/gang': 'build' };

  /** Of 6 CPUs, two small Jobs have 2, the parent has 1, and 1 is held for its child. `large` needs 5. */
  async function start() {
    const world = await GuestWorld.start({ nodes: [6] });
    const small = await world.launch(BatchJob, 'web/small', 1, { tier, cpus: 1.5 });
    const annotations = { ...inGang, 'mezzo.dev/children': '1' };
    const parent = await world.launch(BatchJob, 'batch/parent', 1, { annotations });
    const large = world.run(BatchJob, 'web/large', 1, { tier, cpus: 5 });
    await world.pass(5);
    const late = await world.launch(BatchJob, 'web/late', 1, { tier, cpus: 0.5 });
    await world.until(() => accumulates(world, 'web'), 60);
    await world.pass(5);
    const endSmallJobs = () => [small, late].map((job) => job.remove());
    const createChild = () => world.run(BatchJob, 'batch/child', 1, { annotations: inGang });
    return { world, parent, large, endSmallJobs, createChild };
  }

  test('leaves that room to the child while it cannot start itself', async () => {
    const { world, large, endSmallJobs, createChild } = await start();
    const child = createChild();
    await world.until(() => child.running.length === 1, 10);
    expect(accumulates(world, 'web')).toBe(true);
    endSmallJobs();
    await world.until(() => large.running.length === 1, 20);
  });

  test('takes that room as soon as it is all that it lacks', async () => {
    const { world, parent, large, endSmallJobs } = await start();
    endSmallJobs();
    await world.until(() => large.running.length === 1, 20);
    expect(parent.created).toBe(1);
  });
});
