import { expect, test } from '@jest/globals';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { Deployment } from '../guests/controllers.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { installOwnerCrds, LeaderWorkerSet, RayCluster } from './gangOwners.ts';

const PREEMPTIBLE = { tier: 'preemptible' };

/** Starts a cluster with fair shares. With `hasPools`, each node is a pool. */
async function start(cpus: readonly number[], hasPools = false): Promise<GuestWorld> {
  const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
  const world = await GuestWorld.start({
    nodes: [],
    config: { gangsOf: GANG_OWNER_KINDS, sharing },
  });
  installOwnerCrds(world.api);
  for (const [order, size] of cpus.entries()) {
    const [name, selector] = [`m${order}`, { model: `m${order}` }];
    world.apply({ kind: 'node', name, cpus: size, labels: selector });
    if (hasPools) world.apply({ kind: 'create', of: 'pool', name, spec: { selector, order } });
  }
  return world;
}

test.each([8, 10])(
  'two roles with groups of four share two pools of %i CPUs evenly, and come to rest',
  async (cpus) => {
    const world = await start([cpus, cpus], true);
    const first = world.run(LeaderWorkerSet, 'batch/a', 4, PREEMPTIBLE);
    await world.until(() => first.running.length === 16, 30);
    const second = world.run(LeaderWorkerSet, 'web/b', 4, PREEMPTIBLE);
    await world.until(() => second.running.length === 8, 60);
    await world.pass(20);
    expect([first.running.length, second.running.length, second.created]).toEqual([8, 8, 10]);
  },
);

test('reclaim takes the elastic workers of a RayCluster, and leaves its minimum', async () => {
  const world = await start([10]);
  const ray = world.run(RayCluster, 'batch/a', 4, { cpus: 2 });
  await world.until(() => ray.running.length === 5, 20);
  const rival = world.run(Deployment, 'web/rival', 10, PREEMPTIBLE);
  await world.until(() => rival.running.length === 5, 60);
  await world.pass(20);
  expect([ray.running.length, ray.created]).toEqual([3, 7]);
});

test('a task that needs the room of the head stops the elastic workers too', async () => {
  const world = await start([1, 6]);
  const ray = world.run(RayCluster, 'batch/a', 3, { cpus: 2 });
  await world.until(() => ray.running.length === 4, 20);
  world.run(Deployment, 'web/urgent', 1, { tier: 'production', nodeSelector: { model: 'm0' } });
  await world.until(() => ray.created === 8 && ray.running.length === 3, 30);
});

test('the room of a lost head goes to its replacement, and not to an elastic worker', async () => {
  const world = await start([3]);
  const ray = world.run(RayCluster, 'batch/a', 4);
  await world.until(() => ray.running.length === 3, 20);
  const head = () => ray.running.find(({ metadata }) => metadata.name === 'a-head');
  ray.deletePod(head() as Pod);
  await world.until(() => ray.created === 6 && head() !== undefined, 20);
});

test('the room of later workers outlasts a slow leader and a new operator', async () => {
  const world = await start([2, 2]);
  const set = world.run(LeaderWorkerSet, 'batch/a', 1, PREEMPTIBLE);
  set.hasLoaded = false;
  await world.until(() => set.running.length === 1, 20);
  world.run(Deployment, 'batch/rival', 1, PREEMPTIBLE);
  world.replaceLeader();
  await world.pass(80);
  set.hasLoaded = true;
  set.scale(1);
  await world.until(() => set.running.length === 4);
  expect(set.created).toBe(4);
});
