import { describe, expect, test } from '@jest/globals';
import { BatchJob, Deployment, SparkApplication } from '../guests/controllers.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import type { PodPlan } from '../model/changes.ts';
import { ModelWorld } from './modelWorld.ts';

const on = (model: string) => ({ nodeSelector: { model } });

interface Gang extends Partial<PodPlan> {
  readonly size: number;
  readonly instances?: number;
  readonly tier?: 'production';
}

/** Each starts the gang `ring`, and returns a function that says why it waits. */
const KINDS = {
  job(world: ModelWorld, { size, instances = size, ...plan }: Gang) {
    world.service('ring', 'web', instances, { ...plan, spec: { gang: { minCount: size } } });
    return () => `${world.reportOf('ring')} ${world.why('ring')}`;
  },
  guests(world: ModelWorld, { size, instances = size, ...plan }: Gang) {
    const annotations = { 'mezzo.dev/gang-size': String(size) };
    const ring = world.run(Deployment, 'web/ring', instances, { ...plan, annotations });
    return () => world.events(ring.gated[0]);
  },
};

describe.each(Object.entries(KINDS))('a gang (%s)', (_kind, start) => {
  test('waits and says so if it fits only across pools, and starts once they are one', async () => {
    const world = await ModelWorld.of({ t4: [2], h100: [2] });
    const why = start(world, { size: 3 });
    await world.pass(10);
    expect(why()).toMatch(/GangTooLarge: .*fit only across pools, but a gang stays in one pool/);
    for (const name of ['t4', 'h100']) world.apply({ kind: 'delete', of: 'pool', name });
    await world.until(() => world.running('ring').length === 3);
  });

  test.each([
    [{}, 't4 t4'],
    [{ pools: ['h100', 't4'] }, 'h100 h100'],
  ])('with %j takes the first pool with room for all', async (plan, models) => {
    const world = await ModelWorld.of({ l4: [1], t4: [4], h100: [2] });
    start(world, { size: 2, ...plan });
    await world.untilOn('ring', models);
  });

  test.each([
    [2, 'h100 h100', 2],
    [1, 't4 t4', 0],
  ])('evicts only if no pool has free room (%i CPUs in the last)', async (cpus, models, left) => {
    const world = await ModelWorld.of({ t4: [2], h100: [cpus] });
    const filler = await world.deploy('batch/filler', 2, on('t4'));
    world.waive('batch');
    start(world, { size: 2, tier: 'production' });
    await world.untilOn('ring', models);
    expect(filler.running).toHaveLength(left);
  });

  test('names the pool whose limit is in its way', async () => {
    const world = await ModelWorld.of({ t4: [1], h100: [4] });
    await world.limit('h100', 1);
    const why = start(world, { size: 2 });
    await world.pass(15);
    expect(why()).toContain(
      'within one pool, and the Quota of role web leaves too little cpus in pool h100',
    );
  });

  test('gets further members and replacements in its pool', async () => {
    const world = await ModelWorld.of({ t4: [1], h100: [3] });
    start(world, { size: 2, instances: 4 });
    await world.untilOn('ring', 'h100 h100 h100');
    await world.deleteOne('ring', 'h100');
    await world.untilOn('ring', 'h100 h100 h100', 60);
  });

  test('that a new Pool splits runs on, and replaces its only member in a pool', async () => {
    const world = await ModelWorld.of({ t4: [2], h100: [1] }, { hasPools: false });
    start(world, { size: 3 });
    await world.untilOn('ring', 'h100 t4 t4');
    const others = world.running('ring', 't4').map(({ metadata }) => metadata.uid);
    world.pool('h100');
    await world.pass(5);
    await world.deleteOne('ring', 'h100');
    await world.untilOn('ring', 'h100 t4 t4');
    expect(world.running('ring', 't4').map(({ metadata }) => metadata.uid)).toEqual(others);
  });

  test('spans pools if its spread rule needs that', async () => {
    const world = await ModelWorld.of({ t4: [4], h100: [4] });
    const spread = {
      topologyKey: 'model',
      maxSkew: 1,
      labelSelector: { matchLabels: { app: 'ring' } },
    };
    start(world, { size: 2, spreads: [{ ...spread, whenUnsatisfiable: 'DoNotSchedule' }] });
    await world.untilOn('ring', 'h100 t4');
  });
});

test.each([on('cpu'), { pools: ['cpu'] }])(
  'a launcher with %j starts outside the pool of its workers, within its limit',
  async (plan) => {
    const world = await ModelWorld.of({ cpu: [1], h100: [2, 2, 2] });
    await world.limit('cpu', 1);
    const other = await world.deploy('web/other', 1, { cpus: 0.5, ...on('cpu') });
    const annotations = { 'mezzo.dev/gang': 'mpi', 'mezzo.dev/gang-size': '3' };
    world.run(BatchJob, 'web/launcher', 1, { annotations, ...plan });
    const workers = world.run(BatchJob, 'web/workers', 2, { annotations, cpus: 2, ...on('h100') });
    await world.untilEvent(
      () => workers.gated[0],
      /Quota of role web leaves too little cpus in pool cpu/,
      15,
    );
    other.remove();
    await world.untilOn('workers', 'h100 h100');
    await world.untilOn('launcher', 'cpu');
  },
);

test('a gang that starts again in another pool does not return to the pool of its old Pods', async () => {
  const world = await ModelWorld.of({ t4: [2], h100: [2] });
  const annotations = { 'mezzo.dev/gang-size': '2' };
  const ring = await world.deploy('web/ring', 2, { annotations, stopSeconds: 20 });
  world.waive('web');
  const urgent = world.run(Deployment, 'batch/urgent', 2, { ...on('t4'), tier: 'production' });
  await world.untilOn('ring', 'h100 h100');
  urgent.remove();
  ring.scale(3);
  await world.pass(40);
  expect(world.models('ring')).toBe('h100 h100');
});

test('a driver starts in its own pool, and its larger executors in theirs', async () => {
  const world = await ModelWorld.of({ cpu: [1], h100: [2, 2, 2] });
  const spark = world.run(SparkApplication, 'web/spark', 2, { cpus: 2, pools: ['h100'] });
  const annotations = { 'mezzo.dev/children': '2', 'mezzo.dev/child-requests': 'cpu=2,memory=1Gi' };
  spark.driverTemplate = guestTemplate('spark', { pools: ['cpu'], annotations });
  await world.untilOn('spark', 'cpu h100 h100');
});
