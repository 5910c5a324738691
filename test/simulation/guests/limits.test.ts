import { describe, expect, test } from '@jest/globals';
import { Buildbot, DaemonSet, Deployment } from './controllers.ts';
import { isActive, overLimitPolicy } from './guestFacts.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import { resize } from './resize.ts';

const ON_NODE = { podSpec: { nodeName: 'node-1' } };
const CRITICAL = { podSpec: { priorityClassName: 'system-cluster-critical' } };
const TWO_CPUS = { limits: { cpus: 2 } };
const ROLES = { apps: {}, eng: {}, 'eng/web': {} };

/** Starts a cluster whose role `apps` has a limit. */
async function limited(quota: object = TWO_CPUS, role = 'apps'): Promise<GuestWorld> {
  const world = await GuestWorld.start({ nodes: [16], roles: ROLES });
  world.api.admissions.add(overLimitPolicy(world.api));
  world.quota(role, quota);
  await world.pass(1);
  return world;
}

const protect = (world: GuestWorld) => world.budget('x', { minAvailable: 100 });

async function replaceLeader(world: GuestWorld): Promise<void> {
  world.replaceLeader();
  await world.pass(30);
}

describe('a Deployment with a nodeName', () => {
  test('runs up to the limit in spite of a budget, makes no loop, and gets the rest once that fits', async () => {
    const world = await limited();
    protect(world);
    const x = world.run(Deployment, 'apps/x', 3, ON_NODE);
    await world.untilEvent(
      () => x.pods[2],
      /Warning OverLimit: the Pod is evicted, because it did not pass Mezzo's gate and takes role `apps` to cpus 3, above its limit of 2/,
    );
    await world.pass(300);
    expect([x.running.length, x.pods.length, x.created]).toEqual([2, 2, 3]);
    expect(world.podSets('apps')).toMatchObject([{ conditions: [{ reason: 'QuotaExceeded' }] }]);
    world.quota('apps', { limits: { cpus: 3 } });
    await world.until(() => x.running.length === 3, 15);
    expect([x.created, world.podSets('apps')]).toEqual([4, []]);
  });
});

describe.each<[string, GuestPlan]>([
  ['a nodeName', ON_NODE],
  ['a system priority class', CRITICAL],
])('a Deployment with %s', (_name, plan) => {
  test('is stopped by no lowered Quota, no new label of its namespace, and no new leader', async () => {
    const world = await limited({ limits: { cpus: 3 } });
    const within = await world.deploy('apps/within', 3, plan);
    world.namespace('data', 'apps', 'counted');
    const older = await world.deploy('data/older', 2, plan);
    world.quota('apps', { limits: { cpus: 1 }, force: true });
    world.namespace('data', 'apps', 'admitted');
    await world.pass(30);
    await replaceLeader(world);
    expect([within.created, older.created, world.pods.filter(isActive).length]).toEqual([3, 2, 5]);
  });
});

describe('a Pod that avoids the gate', () => {
  test.each<[string, string, object]>([
    ['of a role above its own', 'eng', TWO_CPUS],
    ['of its tier', 'eng/web', { tierLimits: [{ tier: 'production', ...TWO_CPUS }] }],
  ])('is evicted if it passes the limit %s', async (_name, role, quota) => {
    const world = await limited(quota, role);
    const first = await world.deploy('eng-web/first', 1, { tier: 'production' });
    const x = world.run(Buildbot, 'eng-web/x', 4, ON_NODE);
    await world.pass(40);
    expect([first.running.length, first.created]).toEqual([1, 1]);
    expect(x.pods.map(({ metadata }) => metadata.name)).toEqual(['x-0']);
  });

  test('that fits stays, while a larger one before it gets no longer to stop than it has run', async () => {
    const world = await limited();
    const podSpec = { ...ON_NODE.podSpec, terminationGracePeriodSeconds: 86_400 };
    const x = world.run(Buildbot, 'apps/x', 1, { cpus: 3, podSpec });
    await world.until(() => x.pods[0]?.metadata.deletionGracePeriodSeconds === 1);
    const small = world.run(Buildbot, 'apps/small', 2, ON_NODE);
    await world.pass(40);
    expect([x.pods.length, small.running.length]).toEqual([0, 2]);
  });

  test('gets at most 30 s to stop, however long it has run', async () => {
    const world = await limited();
    const podSpec = { ...ON_NODE.podSpec, terminationGracePeriodSeconds: 86_400 };
    const x = await world.launch(Buildbot, 'apps/x', 1, { podSpec });
    await world.pass(100);
    resize(world.api, x.running[0], '3');
    await world.until(() => x.pods[0]?.metadata.deletionGracePeriodSeconds === 30);
  });

  test('stays above the limit if it is a plugin of its node, or an administrator allows it', async () => {
    const world = await limited();
    const annotations = { 'mezzo.dev/above-limit': 'true' };
    world.run(DaemonSet, 'apps/logs', 3, { podSpec: { ...ON_NODE.podSpec, hostNetwork: true } });
    world.run(Buildbot, 'apps/debug', 1, { ...ON_NODE, annotations });
    await world.pass(30);
    await world.untilAllocated('apps', 4);
  });

  test('is evicted although a DaemonSet owns it', async () => {
    const world = await limited();
    const logs = world.run(DaemonSet, 'apps/logs', 1, { ...ON_NODE, cpus: 3 });
    await world.pass(60);
    expect([logs.pods.length, logs.created]).toEqual([0, 1]);
  });

  test('is evicted if a new label moves it to a role that is at its limit', async () => {
    const world = await limited();
    world.role('eng', { namespaces: ['eng', 'apps'] });
    await world.deploy('apps/full', 2);
    const x = await world.launch(Buildbot, 'apps/x', 1, { ...ON_NODE, role: 'eng' });
    for (const pod of x.pods)
      world.patchPod(pod, { metadata: { labels: { 'mezzo.dev/role': null } } });
    await world.untilEvent(() => x.pods[0], /OverLimit: .*was relabelled and takes role `apps`/);
  });

  test('is evicted if it drops its owner for a tier that is at its limit, also under a later leader', async () => {
    const world = await limited({ tierLimits: [{ tier: 'production', limits: { cpus: 1 } }] });
    const x = await world.deploy('apps/x', 1, { ...ON_NODE, cpus: 2 });
    await replaceLeader(world);
    const [pod] = x.pods;
    if (pod) world.patchPod(pod, { metadata: { ownerReferences: null } });
    await world.untilEvent(() => pod, /OverLimit: .*was relabelled and takes tier production/);
  });

  test('is evicted by the next leader if it has not started yet', async () => {
    const world = await limited();
    world.leader.clock.kill();
    world.kubelets.cutOff('node-1');
    const x = world.run(Buildbot, 'apps/x', 3, ON_NODE);
    await world.pass(1);
    world.startOperator();
    await world.until(() => x.pods.filter(isActive).length === 2, 30);
  });

  test("is replaced once a minute if the chart's policy is missing", async () => {
    const world = await GuestWorld.start({ nodes: [16], roles: ROLES });
    world.quota('apps', TWO_CPUS);
    const x = world.run(Deployment, 'apps/x', 3, ON_NODE);
    await world.pass(10);
    const before = x.created;
    await world.pass(180);
    expect(x.created - before).toBeGreaterThanOrEqual(2);
    expect(x.created - before).toBeLessThanOrEqual(3);
  });
});

describe('a resize in place', () => {
  test('of a guest stays within the limit, and is taken back beyond it', async () => {
    const world = await limited({ limits: { cpus: 3 } });
    const x = await world.deploy('apps/x', 2);
    const [first, second] = x.pods;
    resize(world.api, first, '2');
    resize(world.api, second, '2');
    await world.untilEvent(
      () => second,
      /OverLimit: .*was resized and takes role `apps` to cpus 4/,
    );
    await world.until(() => x.running.length === 2 && x.pods.length === 2, 40);
    expect([x.pods[0]?.metadata.uid, x.created]).toEqual([first?.metadata.uid, 3]);
  });

  test('of a task is taken back in spite of a budget, and the job gets a new task', async () => {
    const world = await limited();
    protect(world);
    await world.serve('x', 'apps', 2);
    const [task] = world.runningTasks('x');
    resize(world.api, task, '4');
    await world.untilEvent(
      () => task,
      /OverLimit: the task is stopped, because its Pod was resized/,
    );
    await world.until(() => world.runningTasks('x').length === 2, 40);
    expect(world.runningTasks('x').map(({ metadata }) => metadata.uid)).not.toContain(
      task?.metadata.uid,
    );
  });

  test('that shrinks a Pod stops nothing, even above the limit', async () => {
    const world = await limited({ limits: { cpus: 3 } });
    const shop = await world.deploy('apps/shop', 3);
    world.quota('apps', { limits: { cpus: 1 }, force: true });
    await world.pass(1);
    resize(world.api, shop.pods[0], '500m');
    await world.pass(30);
    expect([shop.running.length, shop.created]).toEqual([3, 3]);
  });

  test('of a guest is taken back in spite of a budget', async () => {
    const world = await limited();
    protect(world);
    const x = await world.deploy('apps/x', 1);
    const [pod] = x.pods;
    resize(world.api, pod, '4');
    await world.untilEvent(
      () => pod,
      /OverLimit: the Pod is deleted in spite of its PodDisruptionBudget, because it was resized .*; raise the Quota/,
    );
    await world.until(() => x.created === 2 && x.running.length === 1 && x.pods.length === 1, 40);
  });
});

test('a gate that is removed by hand leaves one event, and the Pod runs above the limit under every leader', async () => {
  const world = await limited();
  const shop = world.run(Deployment, 'apps/shop', 3);
  await world.until(() => shop.running.length === 2);
  for (const pod of shop.gated) world.patchPod(pod, { spec: { schedulingGates: null } });
  await world.pass(30);
  expect(
    shop.running.map((pod) => world.events(pod).match(/Warning GateRemoved/g)?.length ?? 0),
  ).toEqual([0, 0, 1]);
  await replaceLeader(world);
  expect([shop.running.length, shop.created]).toEqual([3, 3]);
});
