import { describe, expect, jest, test } from '@jest/globals';
import { BatchJob } from './controllers.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const FAIR = { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } } as const;

/** Creates Jobs of one Pod. Their names ascend, so that is their order in the queue. */
const queue = (world: GuestWorld, path: string, length: number, plan: GuestPlan = {}) =>
  Array.from({ length }, (_, at) => world.run(BatchJob, `${path}-${100 + at}`, 1, plan));

const started = (jobs: readonly BatchJob[]) =>
  jobs.flatMap(({ running }, at) => (running.length > 0 ? at : []));
const first = (length: number) => Array.from({ length }, (_, at) => at);
const reports = (world: GuestWorld) =>
  world.podSets('batch').flatMap(({ pending }) => pending ?? []);
const countSaying = (world: GuestWorld, words: string) =>
  reports(world).filter(({ summary }) => summary.includes(words)).length;
const controllersOf = (world: GuestWorld) => world.leader.operator.parts().controllers;

async function fullCluster(
  cpus = 2,
  config: Parameters<typeof GuestWorld.start>[0]['config'] = {},
) {
  const world = await GuestWorld.start({ nodes: [cpus], config });
  await world.launch(BatchJob, 'web/filler', cpus);
  return world;
}

describe('a backlog of equal Jobs', () => {
  test('costs the same reconciles, searches and writes at any length', async () => {
    const workWith = async (length: number) => {
      const world = await fullCluster();
      queue(world, 'batch/job', length);
      // Until then the cluster is busy with the arrivals, and writes statuses late.
      await world.pass(45);
      const { scheduler, preemption } = controllersOf(world);
      const spies = [
        jest.spyOn(scheduler, 'sync'),
        jest.spyOn(preemption.obstacles, 'whyHopeless'),
        jest.spyOn(preemption.obstacles, 'obstacleOf'),
      ];
      let writes = 0;
      world.api.onCommit(({ change }) => void (writes += Number(change.object.kind === 'PodSet')));
      world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
      await world.pass(12);
      return [writes, ...spies.map(({ mock }) => mock.calls.length)];
    };
    expect(await workWith(60)).toEqual(await workWith(20));
  });

  test('starts in order, and fills new room at once', async () => {
    const world = await fullCluster();
    const jobs = queue(world, 'batch/job', 40);
    await world.pass(5);
    world.apply({ kind: 'node', name: 'node-2', cpus: 25 });
    await world.pass(10);
    expect(started(jobs)).toEqual(first(25));
    expect([countSaying(world, 'none of 2 nodes'), countSaying(world, 'equal jobs')]).toEqual([
      10, 5,
    ]);
  });

  test('shares new room equally with one large Job', async () => {
    const world = await fullCluster();
    const jobs = queue(world, 'batch/job', 40);
    world.run(BatchJob, 'web/large', 40);
    await world.pass(5);
    world.apply({ kind: 'node', name: 'node-2', cpus: 46 });
    await world.pass(10);
    expect(started(jobs)).toEqual(first(24));
  });

  test('counts as a whole in the entitlement, and reclaims in order', async () => {
    const world = await fullCluster(30, FAIR);
    const jobs = queue(world, 'batch/job', 30);
    await world.pass(180);
    expect(started(jobs)).toEqual(first(15));
    const waiting = controllersOf(world).preemption.shares().waitingIn();
    expect(waiting.find(({ role }) => role === 'batch')?.count).toBe(15);
  });

  test('preempts for more than its front in one pass', async () => {
    const world = await fullCluster(25);
    const jobs = queue(world, 'batch/job', 30, { tier: 'production' });
    const planned = () => world.podSets('batch').filter(({ preemptions }) => preemptions).length;
    await world.until(() => planned() > 0, 30);
    await world.pass(0.5);
    expect(planned()).toBe(25);
    await world.pass(40);
    expect(started(jobs)).toEqual(first(25));
  });

  test('does not hold up the only Job that an anti-affinity allows', async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    const filler = await world.deploy('web/filler', 1, { cpus: 2 });
    const jobs = queue(world, 'batch/job', 25, { cpus: 2 });
    await world.pass(5);
    const labelSelector = {
      matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['job-124'] }],
    };
    const term = { topologyKey: 'kubernetes.io/hostname', namespaces: ['batch'], labelSelector };
    const affinity = {
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] },
    };
    await world.launch(BatchJob, 'plain/picky', 1, { podSpec: { affinity } });
    filler.scale(0);
    await world.pass(10);
    expect(started(jobs)).toEqual([24]);
  });

  test('keeps a Job behind its front from reaching its deadline', async () => {
    const world = await fullCluster();
    const jobs = queue(world, 'batch/job', 12);
    const last = jobs.at(-1) as BatchJob;
    for (const job of jobs) job.activeDeadlineSeconds = 60;
    await world.pass(400);
    expect([last.gated.length, countSaying(world, 'equal jobs')]).toEqual([1, 2]);
  });

  test('reports a new obstacle and a later position to each Job behind its front', async () => {
    const world = await fullCluster();
    world.apply({ kind: 'node', name: 'node-2', cpus: 1 });
    queue(world, 'batch/job', 31);
    await world.pass(45);
    expect(countSaying(world, 'ahead of it, and wait for free capacity;')).toBe(20);
    world.quota('batch', { limits: { cpus: 1 } });
    await world.pass(11);
    expect(countSaying(world, 'wait for quota under a limit, or for free capacity;')).toBe(20);
    await world.pass(310);
    expect(countSaying(world, 'wait for quota under a limit;')).toBe(20);
    queue(world, 'batch/urgent', 85, {
      tier: 'production',
      podSpec: { preemptionPolicy: 'Never' },
    });
    await world.pass(75);
    expect(reports(world).filter(({ position }) => position === 1000)).toHaveLength(15);
  });
});

test('the report of a Pod that may not preempt plans no preemption', async () => {
  const world = await fullCluster();
  const propose = jest.spyOn(controllersOf(world).preemption, 'propose');
  queue(world, 'batch/job', 1, { tier: 'production', podSpec: { preemptionPolicy: 'Never' } });
  await world.pass(15);
  expect([countSaying(world, 'preemptionPolicy Never'), propose.mock.calls.length]).toEqual([1, 0]);
});
