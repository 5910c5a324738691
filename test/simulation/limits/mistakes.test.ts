import { describe, expect, test } from '@jest/globals';
import { QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { Deployment } from '../guests/controllers.ts';
import { isRunning } from '../guests/guestFacts.ts';
import { GuestWorld } from '../guests/guestWorld.ts';

const AT_LIMIT = /role team is at its limit.*raise the Quota/;

/** Work that names no role, and wants six Pods of one CPU. */
interface Kind {
  readonly name: string;
  readonly namespace: string;
  /** Returns what to call after a change of leader, and why the work waits, if it has a status. */
  readonly run: (
    world: GuestWorld,
  ) => Promise<{ reconnect?: () => Promise<unknown>; why?: () => string }>;
}

const JOB: Kind = {
  name: 'a job',
  namespace: 'apps',
  async run(world) {
    world.service('web', '*', 6);
    return { why: () => world.why('web') };
  },
};
const DEPLOYMENT: Kind = {
  name: 'a Deployment',
  namespace: 'shop',
  async run(world) {
    const web = world.run(Deployment, 'shop/web', 6);
    return { why: () => web.gated.map((pod) => world.events(pod)).join() };
  },
};
const FRAMEWORK: Kind = {
  name: 'a framework',
  namespace: WHOLE_CONFIG.frameworks.defaultNamespace,
  async run(world) {
    const framework = new PretendFramework(world.clock, '*');
    framework.wanted = 6;
    const reconnect = () =>
      Promise.all([framework.subscribe(world.leader.operator), world.pass(5)]);
    await reconnect();
    return { reconnect };
  },
};

/** A Role lists the namespace, and the work is at a limit of 2 CPUs. */
async function atLimit({ namespace, run }: Kind, path = 'team') {
  const world = await GuestWorld.start({ nodes: [16], roles: {}, limits: { team: 2 } });
  world.namespace(namespace, undefined, 'admitted');
  world.role(path, { namespaces: [namespace] });
  await world.pass(1);
  const { reconnect, why } = await run(world);
  const running = () => world.pods.filter((pod) => isRunning(pod));
  await world.until(() => running().length === 2, 20);
  return {
    world,
    why,
    running,
    names: () => running().map(({ metadata }) => metadata.uid),
    deleteRole: () => world.api.delete(ROLES, { name: path.replace('/', '-') }),
    deleteQuota: () => world.api.delete(QUOTAS, { name: 'team' }),
    ready: () => world.conditionOf(QUOTAS, 'team', 'Ready'),
    metrics: () => createMetrics().render(world.leader.operator.views),
    async changeLeader() {
      world.replaceLeader();
      await world.pass(15);
      await reconnect?.();
      await world.pass(15);
    },
  };
}

describe.each([JOB, DEPLOYMENT, FRAMEWORK])('$name', (kind) => {
  test('stays at the limit of its deleted Role, also under a new leader, until the Quota is deleted', async () => {
    const { world, why, names, ready, metrics, ...cluster } = await atLimit(kind);
    const before = names();
    cluster.deleteRole();
    await world.pass(15);
    await cluster.changeLeader();
    expect(names()).toEqual(before);
    if (why) expect(why()).toMatch(AT_LIMIT);
    expect(ready()?.message).toMatch(/`team` is missing.*another role, or delete this Quota/);
    expect(await metrics()).toContain(
      'mezzo_unready_quota_objects{quota="team",reason="RoleNotFound"} 1',
    );
    world.quota('team', { limits: { cpus: 3 } });
    await world.until(() => names().length === 3, 20);
    cluster.deleteQuota();
    await world.until(() => names().length === 6, 20);
  });

  test('leaves the limit of its deleted Role when the namespace gets another role', async () => {
    const { world, names, deleteRole } = await atLimit(kind);
    deleteRole();
    await world.pass(10);
    expect(names()).toHaveLength(2);
    world.role('zoo', { namespaces: [kind.namespace] });
    await world.until(() => names().length === 6, 20);
    await world.pass(6);
    expect(world.get(QUOTAS, 'team')).not.toHaveProperty('status.roles');
  });

  test('keeps its Pods, and starts no more, under a new Quota that is refused', async () => {
    const { world, why, names, ready, metrics, ...cluster } = await atLimit(kind);
    const before = names();
    cluster.deleteQuota();
    world.quota('team', { limits: { cpus: 1 } });
    await world.pass(15);
    await cluster.changeLeader();
    expect(names()).toEqual(before);
    if (why) expect(why()).toMatch(AT_LIMIT);
    expect(ready()?.message).toMatch(/set spec.force.*no new Pod starts above its limits/);
    expect(await metrics()).toContain('{quota="team",reason="LimitBelowConsumption"} 1');
    world.quota('team', { limits: { cpus: 3 } });
    await world.until(() => names().length === 3, 20);
    expect(ready()?.reason).toBe('InEffect');
  });
});

test("a deleted sub-role stays under its parent's limit, and replaces a Pod within it", async () => {
  const { world, running, names, ready, deleteRole } = await atLimit(DEPLOYMENT, 'team/web');
  deleteRole();
  const [first] = names();
  for (const pod of running().slice(0, 1)) world.deletePod(pod);
  await world.pass(45);
  expect(names()).toHaveLength(2);
  expect(names()).not.toContain(first);
  expect(ready()?.message).toContain('`team/web` is missing');
  world.role('team/web', { namespaces: ['shop'] });
  await world.until(() => ready()?.reason === 'InEffect', 1);
});

test('a deleted Role still forbids its tiers in a namespace that names it', async () => {
  const roles = { team: { tiers: ['preemptible'] } };
  const world = await GuestWorld.start({ nodes: [16], roles, limits: { team: 2 } });
  world.api.delete(ROLES, { name: 'team' });
  const web = world.run(Deployment, 'team/web', 1, { tier: 'production' });
  await world.untilEvent(() => web.gated[0], /TierNotAllowed/);
  const batch = world.run(Deployment, 'team/batch', 6);
  await world.pass(15);
  expect([web.running.length, batch.running.length]).toEqual([0, 2]);
});

test.each([
  ['limit', { limits: { cpus: 2 } }],
  ['tier limit', { tierLimits: [{ tier: 'preemptible', limits: { cpus: 2 } }] }],
  ['limit in a pool', { pools: [{ name: 'default', limits: { cpus: 2 } }] }],
])('no Pod is evicted for the %s of a refused Quota, until that is forced', async (_name, spec) => {
  const world = await GuestWorld.start({ nodes: [16] });
  await world.serve('low', 'web', 4);
  world.quota('web', spec);
  await world.pass(2);
  world.service('high', 'web', 1, { priority: 9 });
  await world.pass(30);
  expect(world.runningTasks('low')).toHaveLength(4);
  expect(world.why('high')).toMatch(/the Quota of web was refused.*correct it/);
  world.quota('web', { ...spec, force: true });
  await world.until(() => world.runningTasks('high').length === 1, 30);
});

test('a refused edit keeps the accepted limit, so a Pod is replaced', async () => {
  const { world, running, names, ready } = await atLimit(DEPLOYMENT);
  world.quota('team', { limits: { cpus: 0 } });
  await world.pass(2);
  for (const pod of running().slice(0, 1)) world.deletePod(pod);
  await world.pass(45);
  expect([names().length, ready()?.reason]).toEqual([2, 'LimitBelowConsumption']);
});
