import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { POOLS, RESERVATIONS, type ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import { waitFor } from '../../support/waitFor.ts';
import { podWith, QueueWorld, taskOf } from '../queueWorld.ts';
import { guaranteeIn, limitIn, peakOn, startTwoPools } from './quotaFixtures.ts';

const twoPools = (quotas: Record<string, object>) =>
  startTwoPools('8', { a: {}, 'a/x': {}, 'a/y': {}, b: {} }, quotas);
const onlyIn = (...pools: string[]) => ({ ...taskOf(), pools });

const tasksOf = (world: QueueWorld, job: string) =>
  ['fast', 'slow'].map((pool) => world.agentsOf(job, pool).length);

/** Creates a job, and returns how many tasks it then runs in `fast` and in `slow`. */
async function run(world: QueueWorld, ...job: Parameters<QueueWorld['batch']>) {
  world.batch(...job);
  await world.clock.advance(15_000);
  return tasksOf(world, job[0]);
}

const isStopping = (world: QueueWorld): boolean =>
  world.pods.some(({ metadata }) => metadata.deletionTimestamp !== undefined);

const untilEviction = (world: QueueWorld) => waitFor(world.clock, () => isStopping(world), 120_000);

describe('limits', () => {
  test('a job fills the limit of its first pool and then that of the cluster, and both are named', async () => {
    const world = await twoPools({ a: { limits: { cpus: '10' }, pools: [limitIn('fast', '4')] } });
    expect(await run(world, 'train', 'a', 20, onlyIn('fast', 'slow'))).toEqual([4, 6]);
    expect(world.pendingOf('train')?.summary).toMatch(
      /^role a is at its limit: cpus limit 10, consumed 10,.*; role a is at its limit in pool fast: cpus limit 4, consumed 4,/,
    );
  });

  test('the limits of a parent and of its child both hold', async () => {
    const world = await twoPools({
      a: { pools: [limitIn('fast', '5')] },
      'a/x': { pools: [limitIn('fast', '2')] },
    });
    expect(await run(world, 'x', 'a/x', 4, onlyIn('fast'))).toEqual([2, 0]);
    expect(await run(world, 'y', 'a/y', 12)).toEqual([3, 8]);
    expect(world.pendingOf('x')?.summary).toMatch(
      /^role a\/x is at its limit in pool fast: .*; role a is at its limit in pool fast: /,
    );
    const { summary, heldBack } = world.pendingOf('y') ?? {};
    expect(summary).toMatch(/^none of 2 nodes fits; .*role a is at its limit in pool fast/);
    expect(heldBack?.map(({ check }) => check)).toEqual(['Insufficient:cpus', 'PoolLimit:fast']);
  });

  test('a limit for the default pool holds in a cluster without Pools', async () => {
    const world = new QueueWorld({ a: {} }).nodes('fast', 1);
    world.quota('a', { pools: [limitIn('default', '1')] });
    expect(await run(await world.start(), 'train', 'a', 2)).toEqual([1, 0]);
    expect(world.pendingOf('train')?.summary).toMatch(/^role a is at its limit in pool default/);
  });

  test("a task at a pool's limit preempts a task of its role there, and delays no task elsewhere", async () => {
    const world = await twoPools({ a: { pools: [limitIn('fast', '2')] } });
    const peak = peakOn(world, 'fast-1');
    world.stopMs.set('low', 5_000);
    await run(world, 'low', 'a', 4, onlyIn('fast'));
    await run(world, 'other', 'a', 2, onlyIn('slow'));
    world.batch('urgent', 'a', 1, { ...onlyIn('fast'), tier: 'production' });
    await untilEviction(world);
    world.batch('late', 'a', 1);
    await world.untilStarts(6, 20_000);
    expect(world.starts.slice(4)).toEqual(['late', 'urgent']);
    expect(peak()).toEqual(2);
    expect(tasksOf(world, 'other')).toEqual([0, 2]);
  });

  test('no task starts in held room whose node has just joined a pool with a limit of 0', async () => {
    const world = await twoPools({ a: { pools: [limitIn('slow', '0')] } });
    world.stopMs.set('low', 3_500);
    await run(world, 'low', 'b', 8, onlyIn('fast'));
    world.batch('urgent', 'a', 1, { ...taskOf(), tier: 'production' });
    await untilEviction(world);
    await world.clock.advance(3_300);
    expect(isStopping(world)).toBe(true);
    world.labelNode('fast-1', { kind: 'slow' });
    await world.clock.advance(15_000);
    expect(world.starts).not.toContain('urgent');
  });
});

describe('guarantees', () => {
  test('use in another pool does not count towards the guarantee in a tainted pool', async () => {
    const world = await twoPools({ b: { pools: [guaranteeIn('fast', '3')] } });
    const taints = [{ key: 'fast', effect: 'NoSchedule' }];
    world.edit(NODES, 'fast-1', { taints });
    const tolerations = [{ key: 'fast', operator: 'Exists' }];
    const tolerant = { ...podWith({ tolerations }), pools: ['fast'] };
    expect(await run(world, 'plain', 'b', 8)).toEqual([0, 8]);
    expect(await run(world, 'rival', 'a', 8, tolerant)).toEqual([5, 0]);
    expect(world.pendingOf('rival')?.summary).toContain('guaranteed to role b in pool fast');
    expect(await run(world, 'owed', 'b', 3, tolerant)).toEqual([3, 0]);
  });

  test("another role's guarantee in the cluster does not block a claim in a pool", async () => {
    const world = await twoPools({ b: { pools: [guaranteeIn('fast', '3')] } });
    world.quota('a', { guarantees: { cpus: '16' }, force: true });
    await world.clock.advance(3_000);
    expect(await run(world, 'owed', 'b', 3, { ...taskOf(), gang: { minCount: 3 } })).toEqual([
      3, 0,
    ]);
    expect(await run(world, 'more', 'b', 1)).toEqual([0, 0]);
  });
});

test('the report names the listed pools that do not exist or have no nodes', async () => {
  const world = await twoPools({});
  world.nodes('arm', 1);
  world.make(POOLS, 'spot', { selector: { kind: 'spot' } });
  world.make(POOLS, 'other', { byLabel: 'kind' });
  world.labelNode('arm-1', { kind: 'arm' });
  await run(world, 'train', 'a', 1, onlyIn('fsat', 'spot', 'other/amr'));
  expect(world.pendingOf('train')?.summary?.split('; ').slice(1, 5)).toEqual([
    '3 nodes are outside the pools that the job lists (fsat, spot, other/amr)',
    'pool fsat does not exist: create the Pool fsat, or correct the name (nearest: fast, spot, slow)',
    'pool spot has no nodes',
    'pool other/amr has no nodes (the nearest name is other/arm)',
  ]);
});

describe('Reservations', () => {
  const statusOf = (world: QueueWorld, name: string) =>
    (world.get(RESERVATIONS, name) as ReservationObject).status;
  const messageOf = (world: QueueWorld, name: string) =>
    statusOf(world, name)?.conditions?.[0]?.message;
  const THREE_CPUS = { role: 'a/x', agent: 'fast-1', resources: { cpus: '3' } };

  test.each([
    ['exceed the cpus limit of role a in pool fast', { a: { pools: [limitIn('fast', '4')] } }],
    ['take cpus guaranteed to role b in pool fast', { b: { pools: [guaranteeIn('fast', '4')] } }],
  ])('a second or a larger one is not bound if it would %s', async (why, quotas) => {
    const world = await twoPools(quotas);
    for (const name of ['first', 'second']) world.reserve(name, THREE_CPUS);
    await world.clock.advance(6_000);
    expect(statusOf(world, 'second')?.agents).toEqual([]);
    expect(messageOf(world, 'second')).toContain(why);
    world.edit(RESERVATIONS, 'first', { resources: { cpus: '5' } });
    expect(await run(world, 'train', 'a/x', 8, onlyIn('fast'))).toEqual([4, 0]);
    expect(statusOf(world, 'first')).toMatchObject({
      agents: ['fast-1'],
      resources: { cpus: '3' },
    });
  });

  test('a bound one stays when its node joins a pool with a lower limit, and can be refined', async () => {
    const world = await twoPools({ a: { pools: [limitIn('slow', '1')] } });
    world.reserve('first', { ...THREE_CPUS, role: 'a' });
    await world.clock.advance(2_000);
    world.labelNode('fast-1', { kind: 'slow' });
    world.reserve('finer', { ...THREE_CPUS, parent: 'first' });
    await world.clock.advance(20_000);
    expect(messageOf(world, 'finer')).toMatch(
      /^bound on fast-1; .* in pool slow .*above its limit/,
    );
  });
});
