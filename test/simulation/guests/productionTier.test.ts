import { describe, expect, test } from '@jest/globals';
import { BatchJob, StatefulSet } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';
import type { PodOwner } from './podOwner.ts';

const PRODUCTION = { tier: 'production' } as const;
const ROLES = { web: {}, batch: {}, other: {} };

const start = (nodes: readonly number[], reclaim: 'Never' | 'FairShare') =>
  GuestWorld.start({
    nodes,
    roles: ROLES,
    config: { sharing: { reclaim, afterMs: 2000, minRunMs: 0 } },
  });

const counts = (...owners: readonly PodOwner[]) => owners.map(({ running }) => running.length);

async function deployAll(world: GuestWorld, count: number, plan = {}) {
  const services: PodOwner[] = [];
  for (let at = 0; at < count; at++) services.push(await world.deploy(`web/app${at}`, 1, plan));
  return () => services.flatMap(({ running }) => running).length;
}

describe.each(['Never', 'FairShare'] as const)('under %s, the tier production', (reclaim) => {
  test('waits for essential Pods within their fair share, and names remedies that work', async () => {
    const world = await start([4], reclaim);
    const serving = await deployAll(world, 2);
    const job = world.run(BatchJob, 'batch/crunch', 4, PRODUCTION);
    await world.untilEvent(
      () => job.gated[0],
      /is within the fair share of role web; give role batch a guarantee, allow their eviction with the label mezzo.dev\/tier=preemptible on namespace web, or add capacity/,
      60,
    );
    await world.pass(120);
    expect([serving(), ...counts(job)]).toEqual([2, 2]);
    world.waive('web');
    await world.pass(30);
    expect([serving(), ...counts(job)]).toEqual([0, 4]);
  });

  test('takes spare Pods within the share, and essential ones down to the share', async () => {
    const world = await start([6], reclaim);
    const serving = await deployAll(world, 4);
    const workers = await world.launch(BatchJob, 'web/workers', 2);
    const job = world.run(BatchJob, 'batch/crunch', 6, PRODUCTION);
    await world.pass(120);
    expect([serving(), ...counts(workers, job)]).toEqual([3, 0, 3]);
  });

  test('does not shrink that share by running first', async () => {
    const world = await start([9], reclaim);
    const serving = await deployAll(world, 3);
    const job = await world.launch(BatchJob, 'batch/crunch', 6, PRODUCTION);
    world.run(BatchJob, 'other/backlog', 9);
    job.scale(9);
    await world.pass(120);
    expect([serving(), ...counts(job)]).toEqual([3, 6]);
  });

  test('leaves a drained service the room that is kept for it', async () => {
    const world = await start([1], reclaim);
    const api = await world.deploy('web/api', 1);
    world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
    const workers = await world.launch(BatchJob, 'web/workers', 1);
    const job = await world.launch(BatchJob, 'batch/crunch', 1, PRODUCTION);
    world.cordon('node-1');
    for (const pod of api.running) api.evictPod(pod);
    await world.until(() => workers.running.length === 0, 30);
    job.scale(3);
    await world.pass(120);
    expect(counts(api, job)).toEqual([1, 1]);
  });

  test('takes a Pod that waives its protection, and the last Pod of a ServiceJob', async () => {
    const world = await start([4], reclaim);
    const serving = await deployAll(world, 1, { tier: 'preemptible' });
    await world.serve('cart', 'web', 1);
    const job = world.run(BatchJob, 'batch/crunch', 4, PRODUCTION);
    await world.pass(60);
    expect([serving(), world.runningTasks('cart').length, ...counts(job)]).toEqual([0, 0, 4]);
  });

  test('takes an essential Pod of its own role', async () => {
    const world = await start([1], reclaim);
    const serving = await deployAll(world, 1);
    const job = world.run(BatchJob, 'web/crunch', 1, PRODUCTION);
    await world.pass(60);
    expect([serving(), ...counts(job)]).toEqual([0, 1]);
  });

  test('is held back in a ServiceJob too', async () => {
    const world = await start([4], reclaim);
    const serving = await deployAll(world, 2);
    world.service('crunch', 'batch', 4, PRODUCTION);
    await world.pass(120);
    expect([serving(), world.runningTasks('crunch').length]).toEqual([2, 2]);
  });
});

test('a guarantee lets production take an essential Pod', async () => {
  const world = await start([4], 'FairShare');
  const serving = await deployAll(world, 2);
  const job = world.run(BatchJob, 'batch/crunch', 4, PRODUCTION);
  await world.pass(60);
  expect(serving()).toBe(2);
  world.quota('batch', { guarantees: { cpus: 3 } });
  await world.pass(60);
  expect([serving(), ...counts(job)]).toEqual([1, 3]);
});

test('beyond the share, production takes services of one Pod before the members of a database', async () => {
  const world = await start([4], 'Never');
  const serving = await deployAll(world, 2);
  const containers = [{ name: 'main', image: 'etcd:3', resources: { requests: { cpu: '1' } } }];
  const database = await world.launch(StatefulSet, 'web/db', 2, { podSpec: { containers } });
  const job = world.run(BatchJob, 'batch/crunch', 4, PRODUCTION);
  await world.pass(120);
  expect([serving(), ...counts(database, job)]).toEqual([0, 2, 2]);
});

test('a role that waits behind production is told so, and not to waive the protection of a third', async () => {
  const world = await start([6], 'FairShare');
  await deployAll(world, 2);
  await world.launch(BatchJob, 'batch/crunch', 4, PRODUCTION);
  world.run(BatchJob, 'other/waits', 2);
  await world.pass(60);
  const summary = world.podSets('other')[0]?.pending?.summary;
  expect(summary).toMatch(/limit the tier production in spec.tierLimits/);
  expect(summary).not.toMatch(/role web borrows|tier=preemptible/);
});

describe('the last Pod of a ServiceJob', () => {
  const NAMES = ['cart', 'login', 'search'];
  const serving = (world: GuestWorld) => NAMES.map((name) => world.runningTasks(name).length);

  test('stays beside a fair share until its namespace consents, and the waiting Pod says so', async () => {
    const world = await start([4], 'FairShare');
    for (const name of NAMES) await world.serve(name, 'web', name === 'cart' ? 2 : 1);
    const job = world.run(BatchJob, 'batch/crunch', 4);
    await world.pass(120);
    expect([...serving(world), ...counts(job)]).toEqual([1, 1, 1, 1]);
    await world.untilEvent(
      () => job.gated[0],
      /are essential.*mezzo.dev\/tier=preemptible on namespace apps/,
    );
    world.waive('apps');
    await world.pass(30);
    expect([serving(world).filter(Boolean).length, ...counts(job)]).toEqual([2, 2]);
  });

  test('is all that stays of `sla.minAvailable`', async () => {
    const world = await start([4], 'FairShare');
    await world.serve('cart', 'web', 4, { spec: { sla: { minAvailable: 3 } } });
    const job = world.run(BatchJob, 'batch/crunch', 4);
    await world.pass(120);
    expect([world.runningTasks('cart').length, ...counts(job)]).toEqual([2, 2]);
  });

  test('yields to a database that is production by default', async () => {
    const world = await start([1], 'FairShare');
    await world.serve('cart', 'web', 1);
    world.protectStateful('batch');
    const database = world.run(StatefulSet, 'batch/db', 1);
    await world.pass(30);
    expect([world.runningTasks('cart').length, ...counts(database)]).toEqual([0, 1]);
  });
});
