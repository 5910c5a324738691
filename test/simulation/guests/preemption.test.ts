import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podKey } from '../podFacts.ts';
import { Buildbot, DaemonSet, Deployment } from './controllers.ts';
import { isActive, isEvicted } from './guestFacts.ts';
import { onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;

/** Starts instances in a role, either way, and returns readers of their Pods and their records. */
const KINDS = {
  job: (world: GuestWorld, role: string, count: number, tier: 'production' | 'preemptible') => {
    world.service(role, role, count, { tier });
    return { running: () => world.runningTasks(role), status: () => world.serviceStatus(role) };
  },
  Deployment: (world: GuestWorld, role: string, count: number, tier: string) => {
    const owner = world.run(Deployment, `${role}/${role}`, count, { tier });
    return { running: () => owner.running, status: () => world.podSets(role)[0] };
  },
};

describe.each([
  ['job', 'Deployment'],
  ['Deployment', 'job'],
  ['Deployment', 'Deployment'],
] as const)('a %s takes room from a %s', (takerKind, giverKind) => {
  test.each([
    { right: 'tier', rule: /tier|production/i, wanted: 1 },
    { right: 'guarantee', rule: /ReclaimGuarantee/, wanted: 2 },
    { right: 'fair share', rule: /ReclaimFairShare/, wanted: 2 },
  ])('by its $right, and both have the record', async ({ right, rule, wanted }) => {
    const world = await GuestWorld.start({ nodes: [2], config: { sharing } });
    if (right === 'guarantee') world.quota('web', { guarantees: { cpus: 1 } });
    const giver = KINDS[giverKind](world, 'batch', 2, 'preemptible');
    await world.until(() => giver.running().length === 2);
    const before = giver.running().map(podKey);
    const taker = KINDS[takerKind](
      world,
      'web',
      wanted,
      right === 'tier' ? 'production' : 'preemptible',
    );
    await world.pass(30);
    const [pod, ...more] = before.filter((key) => !giver.running().map(podKey).includes(key));
    expect([taker.running().length, more.length]).toEqual([1, 0]);
    const records = taker.status()?.preemptions;
    expect(records).toMatchObject([
      { phase: 'Completed', rule: expect.stringMatching(rule), victims: [{ pod, role: 'batch' }] },
    ]);
    expect(giver.status()?.preempted).toMatchObject([
      { id: records?.[0]?.id, pod, by: records?.[0]?.preemptor },
    ]);
  });
});

test('a higher priority preempts within the role, and the victim has an event', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  const [victim] = (await world.deploy('web/low', 1, { priority: 1 })).pods;
  await world.deploy('web/high', 1, { priority: 2 });
  expect(world.events(victim)).toMatch(/Preempted: .*high/);
});

test('bare, counted and system Pods are never evicted, until a label allows it', async () => {
  const world = await GuestWorld.start({ nodes: [4], config: { sharing } });
  world.namespace('data', 'batch', 'counted');
  const owners = [
    world.run(Buildbot, 'batch/build', 1),
    world.run(DaemonSet, 'batch/logs', 1, { tier: 'preemptible' }),
    world.run(Deployment, 'batch/dns', 1, {
      podSpec: { priorityClassName: 'system-cluster-critical' },
    }),
    world.run(Deployment, 'data/shop', 1, { tier: 'preemptible' }),
  ];
  await world.pass(5);
  world.service('urgent', 'batch', 2, { tier: 'production', priority: 9 });
  world.run(Deployment, 'web/fair', 2);
  await world.pass(30);
  expect(owners.map(({ running }) => running.length)).toEqual([1, 1, 1, 1]);
  expect(world.serviceStatus('urgent').preemptions ?? []).toEqual([]);
  world.namespace('data', 'batch', 'admitted');
  await world.until(() => world.runningTasks('urgent').length === 1, 20);
  expect(owners.map(({ running }) => running.length)).toEqual([1, 1, 1, 0]);
});

test('a bare Pod that names the tier preemptible is evicted', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  const builds = await world.launch(Buildbot, 'batch/build', 1, { tier: 'preemptible' });
  await world.deploy('web/shop', 1, { tier: 'production' });
  expect(builds.pods).toEqual([]);
});

test('a disruption budget protects guests, and the waiting Pod names it', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  world.namespace('apps', 'batch', 'admitted');
  world.budget('cache', { minAvailable: 1 });
  await world.deploy('apps/cache', 1);
  const shop = world.run(Deployment, 'apps/shop', 1, { tier: 'production' });
  await world.untilEvent(() => shop.gated[0], /blocked by PodDisruptionBudget apps\/cache/, 40);
  world.apply({ kind: 'delete', of: 'budget', name: 'cache' });
  await world.until(() => shop.running.length === 1, 20);
});

test("after a kill at the eviction the preemptor gets the room, not the victim's replacement", async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  const sum = await world.deploy('batch/sum', 2, { tier: 'preemptible' });
  const shop = world.run(Deployment, 'web/shop', 1, { tier: 'production', cpus: 2 });
  await world.killAfter(({ object }) => isEvicted(object as Pod));
  world.startOperator();
  await world.until(() => shop.running.length === 1, 30);
  expect(sum.created).toBe(4);
});

test('if the preemptor is deleted, its room is free again', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  const sum = await world.deploy('batch/sum', 1);
  const shop = world.run(Deployment, 'web/shop', 1, { tier: 'production' });
  await world.until(() => sum.running.length === 0);
  shop.remove();
  await world.until(() => sum.running.length === 1);
});

const ROLES = { eng: {}, 'eng/web': {}, 'eng/batch': {}, ops: {} };

test.each(['eng', 'eng-web'])(
  "a hold in a parent's Reservation does not meet the guarantee of its role while a victim of %s stops",
  async (namespace) => {
    const world = await GuestWorld.start({ nodes: [2, 2], roles: ROLES });
    world.reserve('eng', { role: 'eng', resources: { cpus: 2, mem: '1Gi' }, agent: 'node-1' });
    world.quota('eng/batch', { guarantees: { cpus: 2 }, force: true });
    await world.pass(3);
    const plan = { cpus: 2, ...onHost('node-1') };
    const victims = await world.deploy(`${namespace}/victim`, 1, plan);
    const outsider = world.run(Deployment, 'ops/outsider', 1);
    world.kubelets.cutOff('node-1');
    world.run(Deployment, 'eng-batch/urgent', 1, { ...plan, tier: 'production' });
    await world.until(() => !victims.pods.every(isActive));
    await world.pass(10);
    expect(outsider.gated.length).toBe(1);
  },
);
