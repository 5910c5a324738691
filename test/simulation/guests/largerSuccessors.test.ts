import { describe, expect, test } from '@jest/globals';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { isGated } from './guestFacts.ts';
import { guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import type { OwnerOptions, PodOwner } from './podOwner.ts';

const config = { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } } as const;
const OLD = { cpus: 3, stopSeconds: 5 };
const LARGER = guestTemplate('front', { ...OLD, cpus: 4 });

/** Each of three nodes has one replica and two Pods of `web/pad`. A role with a backlog fills a fourth. */
async function fill<Owner extends PodOwner>(Controller: new (options: OwnerOptions) => Owner) {
  const world = await GuestWorld.start({ nodes: [5, 5, 5], config });
  const front = await world.launch(Controller, 'web/front', 3, OLD);
  const pad = await world.launch(BatchJob, 'web/pad', 6, { stopSeconds: 5 });
  world.quota('web', { guarantees: { cpus: 15 } });
  world.apply({ kind: 'node', name: 'node-4', cpus: 3 });
  const backlog = world.run(BatchJob, 'batch/backlog', 5);
  await world.until(() => backlog.running.length === 3);
  const sizes = () => front.running.map(({ spec }) => spec.containers[0]?.resources?.requests);
  const larger = () => sizes().filter((size) => String(size?.['cpu']).startsWith('4')).length;
  return { world, front, pad, backlog, larger };
}

describe('a larger Pod adds the room of a spare task of its role to that of its predecessor', () => {
  test.each([
    { of: 'a Deployment', Controller: Deployment, maxSurge: 1 },
    { of: 'a Deployment without a surge', Controller: Deployment, maxSurge: 0 },
    { of: 'a StatefulSet', Controller: StatefulSet, maxSurge: 0 },
  ])('up to the last replica of $of', async ({ Controller, maxSurge }) => {
    const { world, front, pad, backlog, larger } = await fill<Deployment | StatefulSet>(Controller);
    if (front instanceof Deployment) front.strategy = { maxSurge, maxUnavailable: 1 };
    front.rollOut(LARGER);
    await world.until(() => larger() === 3, 40);
    expect([pad.running.length, pad.created, backlog.created]).toEqual([3, 9, 5]);
  });

  test('also under a new leader, long after the last old Pod has ended', async () => {
    const { world, front, pad, larger } = await fill(Deployment);
    front.rollOut(LARGER);
    await world.until(() => larger() === 1, 20);
    await world.pass(3);
    world.role('web', { preemption: { enabled: false } });
    await world.pass(60);
    world.replaceLeader();
    await world.pass(20);
    expect(larger()).toBe(2);
    world.role('web', { preemption: { enabled: true } });
    await world.until(() => larger() === 3, 30);
    expect(pad.running).toHaveLength(3);
  });

  test('only once for each old Pod, although the Deployment wants more replicas', async () => {
    const world = await GuestWorld.start({ nodes: [14] });
    const front = await world.deploy('web/front', 2, OLD);
    const pad = await world.launch(BatchJob, 'web/pad', 8);
    front.strategy = { maxSurge: 0, maxUnavailable: '100%' };
    front.scale(3);
    await world.pass(2);
    front.rollOut(LARGER);
    await world.until(() => front.renewed.length === 2, 30);
    await world.pass(30);
    expect([front.renewed.length, pad.running.length]).toEqual([2, 6]);
  });

  test('but not that of the only Pod of another service', async () => {
    const world = await GuestWorld.start({ nodes: [4, 4] });
    const front = await world.deploy('web/front', 2, OLD);
    const spare = await world.launch(BatchJob, 'web/pad', 1, { podSpec: onHost('node-1') });
    const search = await world.deploy('web/search', 1);
    front.strategy = { maxSurge: 0, maxUnavailable: 2 };
    front.rollOut(LARGER);
    await world.pass(60);
    expect([front.renewed.length, spare.running.length, search.created]).toEqual([1, 0, 1]);
  });
});

test('a larger Pod adds up the room of two old Pods that were the last ones', async () => {
  const world = await GuestWorld.start({ nodes: [6] });
  const front = await world.deploy('web/front', 2, OLD);
  front.strategy = { maxSurge: 0, maxUnavailable: '100%' };
  front.rollOut(LARGER);
  await world.until(() => front.renewed.length === 1, 40);
});

test('a rollout that would need both an old Pod and a spare task evicts neither, and says so', async () => {
  const { world, front, pad, larger } = await fill(Deployment);
  front.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  front.rollOut(LARGER);
  await world.pass(30);
  expect([front.running.length, larger(), pad.created]).toEqual([3, 0, 6]);
  expect(world.events(front.pods.find(isGated))).toMatch(
    /the rollout evicts no old Pod, because the larger .* add capacity/,
  );
  front.strategy = { maxSurge: '25%', maxUnavailable: 1 };
  front.scale(3);
  await world.until(() => larger() === 3, 40);
});
