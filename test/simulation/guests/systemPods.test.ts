import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, DaemonSet, Deployment } from './controllers.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

// The Pods of DaemonSets and of the `system-*` classes, in a role `web` with a limit.

const CRITICAL = { priorityClassName: 'system-node-critical', priority: 2_000_001_000 };
const REMEDY = /role `web` is at a limit .*raise the Quota, lower the DaemonSet's requests/;
const TOLERATIONS = ['unschedulable', 'not-ready'].map((key) => ({
  key: `node.kubernetes.io/${key}`,
  operator: 'Exists',
}));

/** Starts a DaemonSet's Pod for one node, with the affinity that the real controller gives it. */
function daemonOn(world: GuestWorld, node: string, plan: GuestPlan = {}, name = `logs-${node}`) {
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [node] }];
  const required = { nodeSelectorTerms: [{ matchFields }] };
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  const podSpec = { affinity, tolerations: TOLERATIONS, ...plan.podSpec };
  return world.run(DaemonSet, `web/${name}`, 1, { ...plan, podSpec });
}

/** A backlog of 10 holds `web` at its limit of 4. */
async function withBacklog(
  plan: GuestPlan = {},
  Owner = Deployment as typeof BatchJob | typeof Deployment,
) {
  const world = await GuestWorld.start({ nodes: [8], limits: { web: 4 } });
  const logs = daemonOn(world, 'node-1');
  await world.until(() => logs.running.length === 1);
  const backlog = world.run<BatchJob | Deployment>(Owner, 'web/backlog', 10, plan);
  await world.until(() => backlog.running.length === 3);
  return { world, logs, backlog };
}

const addNode = (world: GuestWorld, cpus = 4) =>
  world.apply({ kind: 'node', name: 'node-2', cpus });

describe('a DaemonSet', () => {
  test('misses nodes at its limit, says why, keeps nothing from others, and follows a raised Quota', async () => {
    const world = await GuestWorld.start({ nodes: [3, 3], limits: { web: 3 } });
    const daemons = ['node-1', 'node-2'].map((node) => daemonOn(world, node, { cpus: 2 }));
    await world.untilEvent(() => daemons[1]?.gated[0], REMEDY);
    expect(world.podSets('web')[0]?.pending?.summary).toMatch(REMEDY);
    await world.deploy('web/shop', 1);
    const other = await world.deploy('batch/other', 3);
    other.remove();
    world.quota('web', { limits: { cpus: 5 } });
    await world.until(() => daemons.every(({ running }) => running.length === 1), 15);
  });

  test.each([
    ['hostNetwork', { hostNetwork: true }],
    ['a hostPath', { volumes: [{ name: 'logs', hostPath: { path: '/var/log' } }] }],
  ])('with %s is counted, but neither gated nor stopped', async (_name, podSpec) => {
    const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 } });
    const plugin = daemonOn(world, 'node-1', { cpus: 3, podSpec });
    await world.untilAllocated('web', 3);
    world.replaceLeader();
    await world.pass(30);
    expect([plugin.running.length, plugin.created]).toEqual([1, 1]);
  });

  test.each<[string, (world: GuestWorld) => unknown]>([
    ['new', () => undefined],
    ['cordoned', (world) => world.cordon('node-2')],
    ['drained', (world) => world.drain(['node-2'])],
    [
      'not ready',
      (world) => {
        const taints = [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }];
        world.edit(NODES, 'node-2', { taints });
        const conditions = [{ type: 'Ready', status: 'False' }];
        world.setStatus(NODES, { name: 'node-2' }, { conditions });
      },
    ],
  ])('gets onto a %s node, for one spare Pod of a backlog at the limit', async (_name, change) => {
    const { world, backlog } = await withBacklog();
    const before = backlog.running;
    addNode(world);
    change(world);
    const logs = daemonOn(world, 'node-2');
    await world.until(() => logs.pods[0]?.spec.nodeName === 'node-2', 15);
    await world.pass(30);
    expect([backlog.running.length, backlog.created, logs.created]).toEqual([2, 11, 1]);
    expect(before.map((pod) => world.events(pod)).join()).toMatch(
      /OverLimit: .*DaemonSet on node node-2 goes first; raise the Quota/,
    );
  });

  test("keeps its room on a new node from another role's backlog while its victim stops", async () => {
    const { world } = await withBacklog({ stopSeconds: 20 });
    const other = world.run(Deployment, 'batch/other', 20);
    await world.until(() => other.running.length === 4);
    addNode(world);
    world.cordon('node-2');
    const logs = daemonOn(world, 'node-2', { cpus: 2 });
    await world.pass(1);
    world.cordon('node-2', false);
    await world.until(() => logs.running.length === 1, 40);
  });

  test("takes the quota of a task of Mezzo's own job too", async () => {
    const world = await GuestWorld.start({ nodes: [8], limits: { web: 3 } });
    world.service('api', 'web', 5);
    await world.until(() => world.runningTasks('api').length === 3);
    const logs = daemonOn(world, 'node-1');
    await world.until(() => logs.running.length === 1, 40);
    expect(world.runningTasks('api')).toHaveLength(2);
  });

  test('gets the next quota of a production backlog, and evicts none of it', async () => {
    const { world, backlog } = await withBacklog({ tier: 'production', runSeconds: 30 }, BatchJob);
    addNode(world);
    const logs = daemonOn(world, 'node-2');
    await world.untilEvent(() => logs.gated[0], REMEDY);
    await world.until(() => logs.running.length === 1, 35);
    expect(backlog.succeeded).toBeGreaterThan(0);
    expect(backlog.created).toBeLessThanOrEqual(10 + backlog.succeeded);
  });

  test("takes neither a service's only Pod nor the quota of its replacement", async () => {
    const world = await GuestWorld.start({ nodes: [8], limits: { web: 2 } });
    const shop = await world.deploy('web/shop', 1, { cpus: 2 });
    const logs = daemonOn(world, 'node-1');
    await world.pass(30);
    expect(shop.created).toBe(1);
    for (const pod of shop.pods) shop.evictPod(pod);
    await world.until(() => shop.created === 2 && shop.running.length === 1, 40);
    expect(world.events(logs.gated[0])).toMatch(REMEDY);
  });

  test.each(['preemptible', 'production'])(
    'is updated at the limit without losing its quota to a %s backlog',
    async (tier) => {
      const { world, logs, backlog } = await withBacklog({ tier });
      logs.scale(0);
      await world.until(() => logs.pods.length === 0, 60);
      await world.pass(3);
      logs.scale(1);
      await world.until(() => logs.running.length === 1, 3);
      expect([backlog.running.length, backlog.created]).toEqual([3, 10]);
    },
  );

  test('keeps its quota across a change of leader while it waits for room on its node', async () => {
    const world = await GuestWorld.start({ nodes: [1], limits: { web: 1 } });
    const other = await world.deploy('batch/other', 1);
    const logs = daemonOn(world, 'node-1');
    await world.pass(2);
    world.replaceLeader();
    const shop = world.run(Deployment, 'web/shop', 1);
    addNode(world);
    await world.pass(30);
    expect([logs.gated.length, logs.running.length, shop.gated.length]).toEqual([0, 0, 1]);
    other.remove();
    await world.until(() => logs.running.length === 1, 15);
  });

  test('gives nothing to a Pod that it has only adopted, which waits for room like any other', async () => {
    const world = await GuestWorld.start({ nodes: [1] });
    await world.deploy('batch/other', 1, { tier: 'production' });
    const adopted = world.run(DaemonSet, 'web/adopted', 1);
    await world.pass(30);
    expect(adopted.gated).toHaveLength(1);
  });

  test('that is deleted leaves its quota to the backlog', async () => {
    const { world, logs, backlog } = await withBacklog();
    logs.remove();
    await world.until(() => backlog.running.length === 4, 15);
  });

  test('is no victim, not even of its own role and with the label of a lower tier', async () => {
    const world = await GuestWorld.start({
      nodes: [1],
      roles: { web: { tiers: ['preemptible'] } },
    });
    const logs = daemonOn(world, 'node-1', { tier: 'revocable' });
    await world.until(() => logs.running.length === 1);
    world.run(Deployment, 'web/high', 1, { priority: 9 });
    await world.pass(30);
    expect([logs.running.length, logs.created]).toEqual([1, 1]);
  });

  test("counts in the limit of its node's pool only", async () => {
    const world = await GuestWorld.start({ nodes: [4, 4] });
    world.labelNode('node-2', { disk: 'ssd' });
    world.make(POOLS, 'ssd', { selector: { disk: 'ssd' } });
    world.quota('web', { pools: [{ name: 'default', limits: { cpus: 0 } }] });
    await world.pass(2);
    const daemons = ['node-1', 'node-2'].map((node) => daemonOn(world, node));
    await world.pass(15);
    expect(daemons.map(({ running, created }) => [running.length, created])).toEqual([
      [0, 1],
      [1, 1],
    ]);
  });
});

const HIGH = { priorityClassName: 'high', priority: 1000 };
const dns = (world: GuestWorld, plan: GuestPlan) => world.run(Deployment, 'web/dns', 1, plan);
const logsOnNode = (world: GuestWorld, plan: GuestPlan) => daemonOn(world, 'node-1', plan);

describe.each<[string, object, (world: GuestWorld, plan: GuestPlan) => DaemonSet | Deployment]>([
  ['a critical DaemonSet', CRITICAL, logsOnNode],
  ['a DaemonSet of a high class', HIGH, logsOnNode],
  ['a critical Deployment', CRITICAL, dns],
])("%s, beside a node that is full of another team's production", (_name, podSpec, run) => {
  async function start(cpus: number) {
    const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 } });
    const other = await world.deploy('batch/other', 4, { tier: 'production' });
    return { world, other, high: run(world, { cpus, podSpec }) };
  }

  test('evicts nothing, does not blame its limit, and gets the capacity that becomes free', async () => {
    const { world, other, high } = await start(2);
    await world.pass(60);
    expect([other.running.length, other.created, high.gated.length]).toEqual([4, 4, 1]);
    expect(world.events(high.gated[0])).toMatch(/node/);
    expect(world.events(high.gated[0])).not.toMatch(/limit/);
    other.scale(2);
    await world.until(() => high.running.length === 1, 45);
    expect(other.created).toBe(4);
  });

  test('evicts nothing above its limit, and says why it waits', async () => {
    const { world, other, high } = await start(3);
    await world.pass(60);
    expect([other.running.length, other.created, high.created]).toEqual([4, 4, 1]);
    expect(world.events(high.gated[0])).toMatch(/limit of role `web` is 2.*raise the Quota/);
  });
});

describe('a critical DaemonSet', () => {
  test("gets its node bit by bit from another role's backlog, also under a new leader", async () => {
    const world = await GuestWorld.start({ nodes: [3] });
    const backlog = world.run(BatchJob, 'batch/backlog', 20);
    await world.until(() => backlog.running.length === 3);
    const logs = logsOnNode(world, { cpus: 2, podSpec: CRITICAL });
    await world.pass(2);
    for (const count of [2, 1]) {
      for (const pod of backlog.running.slice(0, 1)) backlog.deletePod(pod);
      await world.pass(10);
      expect(backlog.running).toHaveLength(count);
      world.replaceLeader();
    }
    await world.until(() => logs.running.length === 1, 30);
    expect(world.scheduler.victims).toEqual([]);
  });

  test('and a second one do not both count on the last free CPU', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    await world.deploy('batch/other', 1);
    const both = ['a', 'b'].map((name) => daemonOn(world, 'node-1', { podSpec: CRITICAL }, name));
    await world.pass(30);
    expect([both.flatMap(({ running }) => running).length, world.scheduler.victims]).toEqual([
      1,
      [],
    ]);
  });

  test("does not take the host port of another role's Pod", async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const ports = [{ containerPort: 80, hostPort: 80 }];
    const containers = [{ name: 'a', image: 'a', ports, resources: { requests: { cpu: '1' } } }];
    const other = await world.deploy('batch/other', 1, { podSpec: { containers } });
    const logs = logsOnNode(world, { podSpec: { ...CRITICAL, containers } });
    await world.pass(30);
    expect([other.created, logs.gated.length]).toEqual([1, 1]);
    other.remove();
    await world.until(() => logs.running.length === 1, 15);
  });

  test('still takes the capacity of a Pod of its own role that ranks below all others', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    const other = await world.deploy('batch/other', 1, { podSpec: HIGH });
    await world.deploy('web/shop', 1);
    const logs = logsOnNode(world, { podSpec: CRITICAL });
    await world.until(() => logs.running.length === 1, 45);
    expect(other.created).toBe(1);
  });
});

describe('a Deployment with a class', () => {
  test('empties no node on which it would fit only without the DaemonSets', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const logs = logsOnNode(world, {});
    const other = await world.deploy('batch/other', 3, { tier: 'production' });
    dns(world, { cpus: 4, podSpec: HIGH });
    await world.pass(60);
    expect([other.created, logs.created]).toEqual([3, 1]);
  });

  test("preempts no other role's Pod, although the class makes it production", async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const other = await world.deploy('batch/other', 4);
    const critical = dns(world, { podSpec: CRITICAL });
    await world.pass(60);
    expect([other.created, critical.running.length]).toEqual([4, 0]);
  });

  test('reclaims the fair share of its role like any other', async () => {
    const config = { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } } as const;
    const world = await GuestWorld.start({ nodes: [4], config });
    const other = await world.deploy('batch/other', 4);
    const critical = dns(world, { podSpec: CRITICAL });
    await world.until(() => critical.running.length === 1, 45);
    expect([other.running.length, world.scheduler.victims]).toEqual([3, []]);
  });

  test("preempts another role's spare Pods if it names the tier production", async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const other = await world.deploy('batch/other', 4);
    const critical = dns(world, { podSpec: CRITICAL, tier: 'production' });
    await world.until(() => critical.running.length === 1, 45);
    expect([other.running.length, world.scheduler.victims]).toEqual([3, []]);
  });

  test('is preempted like any other if its Role forbids production', async () => {
    const roles = { web: { tiers: ['preemptible' as const] }, batch: {} };
    const world = await GuestWorld.start({ nodes: [4], roles });
    const critical = await world.deploy('web/workers', 4, { podSpec: CRITICAL });
    const other = world.run(Deployment, 'batch/other', 1, { tier: 'production' });
    await world.until(() => other.running.length === 1, 45);
    expect(critical.running).toHaveLength(3);
  });
});
