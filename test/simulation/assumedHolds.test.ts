import { describe, expect, test } from '@jest/globals';
import { PretendFramework } from '../support/pretendFramework.ts';
import { Deployment } from './guests/controllers.ts';
import { isBlockingPod } from './guests/guestFacts.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { editService } from './model/changes.ts';
import { ALLOWS_EXTRA, heldRoom, recordsOf, startWithMoves } from './training/moveFixtures.ts';

/** A plan holds its room from its decision on, while the API server is still asked and written to. */

const PRODUCTION = { tier: 'production' } as const;
const EVICTIONS = /evict/;

/** Delays the matching calls, and creates the job `late` while the first of them waits. */
async function arriveDuring(world: GuestWorld, calls: RegExp, instances = 2): Promise<void> {
  let isWaiting = false;
  const isSlow = (what: string): boolean => (calls.test(what) ? (isWaiting = true) : false);
  world.network.webhook = { calls: { test: isSlow } as RegExp, delayMs: 1_000, fails: false };
  await world.until(() => isWaiting, 30);
  world.service('late', 'batch', instances);
  await world.pass(0.8);
}

const victimsOf = (world: GuestWorld, job: string) => world.serviceStatus(job).preempted ?? [];

describe('a job that arrives during the dry runs does not start in the room', () => {
  test.each([
    { of: 'a task', nodes: [4], plan: {}, instances: 1 },
    { of: 'a gang', nodes: [4, 4], plan: { spec: { gang: { minCount: 2 } } }, instances: 2 },
  ])('of $of', async ({ nodes, plan, instances }) => {
    const world = await GuestWorld.start({ nodes });
    await world.serve('old', 'batch', 2);
    world.service('big', 'web', instances, { ...PRODUCTION, cpus: 4, ...plan });
    await arriveDuring(world, EVICTIONS);
    expect(world.podsOf('late')).toEqual([]);
    await world.until(() => world.runningTasks('big').length === instances, 60);
    expect([victimsOf(world, 'old').length, victimsOf(world, 'late')]).toEqual([2, []]);
    expect(recordsOf(world)).not.toContainEqual(expect.stringContaining('Abandoned'));
  });

  test('of a guest', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.serve('old', 'batch', 2);
    const big = world.run(Deployment, 'web/big', 1, { ...PRODUCTION, cpus: 4 });
    await arriveDuring(world, EVICTIONS);
    await world.until(() => big.running.length === 1, 60);
    expect([victimsOf(world, 'old').length, victimsOf(world, 'late')]).toEqual([2, []]);
  });

  const largerTask = (cpus: string) =>
    editService('big', { template: { resources: { cpus } }, update: { watchSeconds: 0 } });

  test('of a successor that preempts', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.serve('big', 'web', 1, PRODUCTION);
    await world.serve('old', 'batch', 1);
    world.apply(largerTask('4'));
    await arriveDuring(world, EVICTIONS);
    await world.pass(60);
    expect([victimsOf(world, 'old').length, victimsOf(world, 'late')]).toEqual([1, []]);
    expect(recordsOf(world)).toEqual(['TierAboveVictims Completed']);
  });

  test('of a successor whose old task is being stopped', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.serve('big', 'web', 1);
    world.apply(largerTask('4'));
    await arriveDuring(world, /^patch pods big/);
    await world.pass(60);
    expect(world.podsOf('late')).toEqual([]);
    expect(world.serviceStatus('big').update?.state).toBe('ROLLED_FORWARD');
  });

  test('to which a task moves', async () => {
    const world = await startWithMoves([4, 2, 2]);
    await world.serve('web', 'web', 3, { spec: ALLOWS_EXTRA });
    await world.pass(15);
    world.service('big', 'batch', 1, { cpus: 4 });
    await arriveDuring(world, EVICTIONS, 5);
    await world.until(() => world.runningTasks('big').length === 1, 120);
    expect(recordsOf(world)).toEqual(['Move Completed']);
  });
});

test('a later plan does not take a victim whose Pod is still being created', async () => {
  const world = await GuestWorld.start({ nodes: [4, 4] });
  await world.serve('old', 'batch', 1, { cpus: 4, priority: 1 });
  let isCreating = false;
  const isSlow = (call: string): boolean =>
    /^create pods new.*-0-0/.test(call) ? (isCreating = true) : EVICTIONS.test(call);
  world.network.webhook = { calls: { test: isSlow } as RegExp, delayMs: 1_900, fails: false };
  world.service('new', 'batch', 1, { cpus: 4 });
  await world.until(() => isCreating);
  const jobs = ['first', 'second'];
  for (const job of jobs) world.service(job, 'web', 1, { ...PRODUCTION, cpus: 4 });
  await world.until(() => jobs.every((job) => world.runningTasks(job).length === 1), 90);
  await world.pass(3);
  const phasesOf = (job: string) => world.serviceStatus(job).preemptions?.map(({ phase }) => phase);
  expect(jobs.map(phasesOf)).toEqual([['Completed'], ['Completed']]);
});

test('a task of another job that starts beside the hold delays no eviction', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  await world.serve('old', 'batch', 1, { cpus: 2 });
  world.service('big', 'web', 1, { ...PRODUCTION, cpus: 3 });
  await arriveDuring(world, EVICTIONS, 1);
  world.network.webhook = undefined;
  await world.pass(0.5);
  expect([world.podsOf('late').length, victimsOf(world, 'old').length]).toEqual([1, 1]);
});

test('a preemption that needs no victims any more keeps the room that has come free', async () => {
  const roles = { web: {}, batch: {}, rival: { preemption: { enabled: false } } };
  const world = await GuestWorld.start({ nodes: [6], roles });
  await world.serve('own', 'web', 1, PRODUCTION);
  await world.serve('old', 'batch', 1, { cpus: 2 });
  const outside = await world.deploy('plain/outside', 1, { cpus: 2 });
  world.service('big', 'web', 1, { ...PRODUCTION, cpus: 3 });
  const isStored = () => recordsOf(world).length > 0;
  world.network.faultOf = (what) =>
    isStored() && EVICTIONS.test(what) ? 'requestLost' : undefined;
  await world.until(isStored);
  world.service('rival', 'rival', 1, { ...PRODUCTION, cpus: 3 });
  await world.pass(4);
  const [ending] = outside.pods;
  outside.scale(0);
  world.deletePod(ending, { gracePeriodSeconds: 0 });
  await world.until(() => world.runningTasks('big').length === 1, 60);
  expect([recordsOf(world), world.podsOf('rival')]).toEqual([['TierAboveVictims Abandoned'], []]);
});

describe('a plan whose write fails again and again', () => {
  /** `big` needs both victims and the two free CPUs. Each write of its status hangs, and then fails. */
  async function failing(before: (world: GuestWorld) => unknown = () => undefined) {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.serve('old', 'batch', 2);
    await before(world);
    world.network.webhook = { calls: /servicejobs.* big/, delayMs: 2_400, fails: true };
    world.service('big', 'web', 1, { ...PRODUCTION, cpus: 4 });
    await world.until(() => heldRoom(world).length > 0, 30);
    return world;
  }

  test('delays other work only until its attempt ends', async () => {
    const world = await failing();
    world.service('late', 'batch', 2);
    await world.pass(2);
    expect(world.podsOf('late')).toEqual([]);
    await world.pass(0.6);
    expect([world.podsOf('late').length, victimsOf(world, 'old')]).toEqual([2, []]);
  });

  test('gets no stand-in', async () => {
    const world = await failing((each) => each.run(Deployment, 'plain/backlog', 1, { cpus: 3 }));
    let blockingPods = 0;
    world.api.onCommit(() => (blockingPods += world.pods.filter(isBlockingPod).length));
    await world.pass(30);
    expect(blockingPods).toBe(0);
  });

  test('rescinds no offer', async () => {
    let framework: PretendFramework | undefined;
    const world = await failing(async (each) => {
      framework = Object.assign(new PretendFramework(each.clock, 'batch'), { isSilent: true });
      await framework.subscribe(each.leader.operator);
      await each.pass(1);
    });
    await world.pass(20);
    expect(framework?.types()).toContain('OFFERS');
    expect(framework?.types()).not.toContain('RESCIND');
  });
});
