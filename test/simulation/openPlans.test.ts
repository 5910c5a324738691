import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { OpenPlans } from '../../operator/src/scheduler/passes/openPlans.ts';
import { Deployment } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { editService } from './model/changes.ts';
import { ALLOWS_EXTRA, heldRoom, recordsOf, startWithMoves } from './training/moveFixtures.ts';

/** What holds while a plan is decided but not yet stored, and if its write fails. */

const PRODUCTION = { tier: 'production' } as const;

afterEach(() => void jest.restoreAllMocks());

const terminating = (world: GuestWorld) =>
  world.pods.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);

test('a workload behind the front of a backlog has one open plan at a time', async () => {
  const roles = { web: {}, shop: {}, batch: {} };
  const world = await GuestWorld.start({ nodes: [4, 22], roles });
  const on = (node: number) => ({ nodeSelector: { 'kubernetes.io/hostname': `node-${node}` } });
  const slowly = { ...PRODUCTION, cpus: 2, stopSeconds: 25 };
  for (const node of [1, 2]) await world.serve(`old-${node}`, 'batch', 1, { cpus: 2, ...on(node) });
  await world.serve('ending', 'batch', 11, slowly);
  // The plans on node-1 count on a write that fails after 3 s, and those on node-2 on one that hangs.
  const failsAtMs = world.clock.nowMs() + 3_002;
  for (const node of [1, 2]) {
    const [delayMs, fails] = node === 1 ? [3_000, true] : [9_000, false];
    world.network.webhook = { calls: /^update servicejobs.* slow/, delayMs, fails };
    world.service(`slow-${node}`, 'web', 1, { ...PRODUCTION, cpus: 2, ...on(node) });
    await world.pass(0.2);
  }
  for (let at = 0; at < 14; at++)
    world.service(`web-${at}`, 'web', 1, { ...PRODUCTION, isAdhoc: true });
  world.service('shop', 'shop', 1, { ...PRODUCTION, cpus: 21 });
  // The room is divided so shortly before the failure that no allocation cycle runs in between.
  await world.clock.advance(failsAtMs - world.clock.nowMs() - 0.5);
  const track = Reflect.get(OpenPlans.prototype, 'track');
  const { preemption } = world.leader.operator.parts().controllers;
  const [planned, twice] = [new Set<string>(), [] as string[]];
  jest.spyOn(OpenPlans.prototype, 'track').mockImplementation(async function (
    this: OpenPlans,
    ...args
  ) {
    const key = args[1][0]?.jobKey ?? '';
    if (this.has(key)) twice.push(key);
    if (key.includes('/web-')) planned.add(key);
    const committed = await track.apply(this, args);
    // A pass comes before the next allocation cycle, as when the cycles rest under load.
    if (committed.isOutdated && key.endsWith('/web-0'))
      void preemption.consider(new Set(['web', 'shop']));
    return committed;
  });
  world.apply(editService('ending', { instances: 0 }));
  await world.until(() => terminating(world).length === 11);
  void preemption.consider();
  await world.pass(0.1);
  expect([planned.size, twice]).toEqual([14, []]);
});

describe('the pace of reclaim', () => {
  /** The role `web` is owed 11 of 12 CPUs, and may reclaim 10 tasks in a minute. */
  async function borrowed() {
    const roles = { web: { weight: 11 }, batch: {} };
    const sharing = { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } as const;
    const world = await GuestWorld.start({ nodes: [12], roles, config: { sharing } });
    await world.serve('old', 'batch', 12);
    const evicted = new Set<string | undefined>();
    world.api.onCommit(({ change: { object } }) => {
      if (object.kind === 'Pod' && object.metadata.deletionTimestamp)
        evicted.add(object.metadata.uid);
    });
    return { world, evicted };
  }

  test.each([
    ['a job', (world: GuestWorld) => world.service('new', 'web', 11)],
    ['managed Pods', (world: GuestWorld) => world.run(Deployment, 'web/new', 11, { cpus: 1 })],
  ])('counts a plan for %s that is stored although its reply is lost', async (_, arrive) => {
    const { world, evicted } = await borrowed();
    let isStored = false;
    world.api.onCommit(({ change: { object } }) => {
      isStored ||= JSON.stringify(object).includes('"Intended"');
    });
    let replies = 0;
    world.network.losesReply = () => isStored && replies++ === 0;
    arrive(world);
    await world.pass(55);
    expect(evicted.size).toBe(10);
    await world.until(() => evicted.size === 11, 15);
  });

  test('does not count plans whose writes never arrive', async () => {
    const { world, evicted } = await borrowed();
    world.network.faultOf = (what) => (/servicejobs.* lost/.test(what) ? 'requestLost' : undefined);
    world.service('lost', 'web', 1);
    await world.pass(3);
    world.service('new', 'web', 10);
    await world.pass(5);
    expect(evicted.size).toBe(10);
  });
});

describe('while the write of a move hangs', () => {
  /** Each of four nodes runs one task of `web`. The job `big` needs a whole node. */
  async function hang() {
    const world = await startWithMoves([4, 4, 4, 4]);
    await world.serve('web', 'web', 4, { ...PRODUCTION, spec: ALLOWS_EXTRA });
    world.apply({ kind: 'node', name: 'node-5', cpus: 3.5 });
    await world.serve('old', 'batch', 1, { cpus: 3.5 });
    await world.pass(15);
    world.service('big', 'batch', 1, { cpus: 4 });
    await world.pass(3);
    world.network.webhook = { calls: /servicejobs.* big/, delayMs: 9_000, fails: false };
    await world.until(() => heldRoom(world).length > 0);
    return world;
  }

  test('a preemption on another node goes ahead', async () => {
    const world = await hang();
    world.service('fast', 'web', 1, { ...PRODUCTION, cpus: 3.5 });
    await world.until(() => terminating(world).length === 1, 0.1);
    expect(recordsOf(world)).toEqual([]);
  });

  test('no second move takes a task of the same job', async () => {
    const world = await hang();
    world.service('second', 'batch', 1, { cpus: 4 });
    await world.pass(12);
    expect([recordsOf(world), recordsOf(world, 'second')]).toEqual([['Move Intended'], []]);
  });
});

test('a move that has counted on a failed plan is decided again, and nothing is preempted', async () => {
  const world = await startWithMoves([4, 4, 4]);
  await world.serve('web', 'web', 3, { spec: ALLOWS_EXTRA });
  world.apply({ kind: 'node', name: 'node-4', cpus: 3.5 });
  await world.serve('old', 'batch', 1, { cpus: 3.5 });
  await world.pass(15);
  world.network.webhook = { calls: /^update servicejobs.* slow/, delayMs: 2_000, fails: true };
  const nodeSelector = { 'kubernetes.io/hostname': 'node-4' };
  world.service('slow', 'web', 1, { ...PRODUCTION, cpus: 3.5, nodeSelector });
  await world.pass(0.2);
  world.network.webhook = undefined;
  world.service('big', 'web', 1, { ...PRODUCTION, cpus: 4 });
  await world.pass(1);
  expect(recordsOf(world)).toEqual([]);
  await world.pass(2);
  expect(recordsOf(world)).toEqual(['Move Intended']);
});
