/** What a replacement inherits in a role that is above a limit, and what it does not. */

import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { BatchJob, Deployment, StatefulSet } from '../guests/controllers.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { keyOf } from '../jobs.ts';

const PLAN = { tier: 'preemptible', stopSeconds: 2 } as const;
const LIMITS = {
  role: (cpus: number) => ({ limits: { cpus } }),
  tier: (cpus: number) => ({ tierLimits: [{ tier: PLAN.tier, limits: { cpus } }] }),
};
type Scope = keyof typeof LIMITS;
const OWNERS = { Deployment, StatefulSet };
type Kind = keyof typeof OWNERS | 'ServiceJob';

/** Runs a service of 1 CPU for each replica in the role `web`. */
async function serve(kind: Kind, replicas: number) {
  const world = await GuestWorld.start({ nodes: [8, 8] });
  const owner =
    kind === 'ServiceJob'
      ? undefined
      : await world.launch<Deployment | StatefulSet>(OWNERS[kind], 'web/web', replicas, PLAN);
  if (!owner) await world.serve('web', 'web', replicas, PLAN);
  const running = () => owner?.running ?? world.runningTasks('web');
  const first = new Set(running().map(({ metadata }) => metadata.uid));
  return {
    world,
    owner,
    running,
    renewed: () => running().filter(({ metadata }) => !first.has(metadata.uid)),
    force: (scope: Scope, cpus: number) =>
      world.quota('web', { ...LIMITS[scope](cpus), force: true }),
    rollOut: (cpus = 1) =>
      owner
        ? owner.rollOut(guestTemplate('web', { ...PLAN, cpus }))
        : world.editService('web', {
            template: { image: 'app:2', resources: { cpus } },
            update: { watchSeconds: 1 },
          }),
  };
}

function drain({ api }: GuestWorld, pod: Pod): void {
  api.patch(NODES, { name: pod.spec.nodeName ?? '' }, 'merge', { spec: { unschedulable: true } });
  evictPod(api, keyOf(pod), { by: 'drain' });
}

describe.each(['Deployment', 'StatefulSet', 'ServiceJob'] as const)('a %s', (kind) => {
  test.each(['role', 'tier'] as const)('is rolled out under a %s limit of 0', async (scope) => {
    const { world, renewed, force, rollOut } = await serve(kind, 2);
    force(scope, 0);
    await world.pass(3);
    rollOut();
    await world.until(() => renewed().length === 2, 40);
    expect(world.live.length).toBe(2);
  });

  test('starts no larger Pod under a limit of 0', async () => {
    const { world, renewed, force, rollOut } = await serve(kind, 1);
    force('role', 0);
    await world.pass(3);
    rollOut(2);
    await world.pass(15);
    expect(renewed()).toEqual([]);
  });

  test.each([
    ['role', 'deleted'],
    ['tier', 'deleted'],
    ['tier', 'drained'],
  ] as const)('sinks to a %s limit when a Pod is %s', async (scope, how) => {
    const { world, running, force } = await serve(kind, 3);
    force(scope, 2);
    await world.pass(3);
    if (how === 'deleted') world.deletePod(running()[0]);
    else drain(world, running()[0] as Pod);
    await world.pass(20);
    expect(running().length).toBe(2);
  });

  test('sinks to a limit that is forced while a deleted Pod stops', async () => {
    const { world, running, force } = await serve(kind, 3);
    force('role', 3);
    await world.pass(3);
    world.deletePod(running()[0]);
    await world.pass(1.9);
    force('role', 2);
    await world.pass(20);
    expect(running().length).toBe(2);
  });

  test("keeps its quota in a drain although its role's guarantee exceeds the cluster", async () => {
    const { world, running } = await serve(kind, 2);
    world.quota('web', { limits: { cpus: 2 }, guarantees: { mem: '9Ti' }, force: true });
    const backlog = world.run(BatchJob, 'web/backlog', 1);
    await world.pass(5);
    drain(world, running()[0] as Pod);
    await world.pass(15);
    expect([running().length, backlog.running.length]).toEqual([2, 0]);
  });

  test('ends its rollout under a limit of 0 if the leader dies between two Pods', async () => {
    const { world, renewed, force, rollOut } = await serve(kind, 2);
    force('role', 0);
    await world.pass(3);
    rollOut();
    await world.until(() => world.live.some(({ metadata }) => metadata.deletionTimestamp));
    await world.pass(1.5);
    world.leader.clock.kill();
    await world.pass(3);
    world.startOperator();
    await world.until(() => renewed().length === 2, 60);
    expect(world.live.length).toBe(2);
  });
});

test('a Deployment that stops no Pod first is rolled out under a limit of 0', async () => {
  const { world, owner, running, renewed, force, rollOut } = await serve('Deployment', 2);
  (owner as Deployment).strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  force('role', 0);
  await world.pass(3);
  rollOut();
  await world.until(() => renewed().length === 2, 60);
  expect(running().length).toBe(2);
});

test('an undo brings back the Pod whose larger replacement never started', async () => {
  const { world, owner, running, force, rollOut } = await serve('Deployment', 1);
  force('role', 0);
  await world.pass(3);
  rollOut(2);
  await world.pass(20);
  expect(running()).toEqual([]);
  (owner as Deployment).undo();
  await world.pass(10);
  expect(running().length).toBe(1);
});

test('a gang of a Deployment that stops all its Pods is rolled out under a limit of 0', async () => {
  const world = await GuestWorld.start({ nodes: [8] });
  const web = await world.deploy('web/web', 2, {
    ...PLAN,
    annotations: { 'mezzo.dev/gang-size': '2' },
  });
  web.strategy = { maxSurge: 0, maxUnavailable: 2 };
  world.quota('web', { ...LIMITS.role(0), force: true });
  await world.pass(3);
  web.rollOut();
  await world.until(() => web.renewed.length === 2, 60);
  expect(web.running.length).toBe(2);
});

test('a gang of a ServiceJob is updated under a limit of 0', async () => {
  const world = await GuestWorld.start({ nodes: [8] });
  await world.serve('web', 'web', 2, { ...PLAN, spec: { gang: { minCount: 2 } } });
  const first = world.runningTasks('web').map(({ metadata }) => metadata.uid);
  world.quota('web', { ...LIMITS.role(0), force: true });
  await world.pass(3);
  world.editService('web', { template: { image: 'app:2' }, update: { watchSeconds: 1 } });
  const renewed = () =>
    world.runningTasks('web').filter(({ metadata }) => !first.includes(metadata.uid));
  await world.until(() => renewed().length === 2, 60);
  expect(world.live.length).toBe(2);
});
