import { describe, expect, test } from '@jest/globals';
import { DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { watchFewest } from '../training/moveFixtures.ts';
import { BatchJob, DaemonSet, Deployment, StatefulSet } from './controllers.ts';
import { wasAdmitted } from './guestFacts.ts';
import { type GuestPlan, guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const DEFAULT_STRATEGY = { maxSurge: '25%', maxUnavailable: '25%' };
const GANG = { annotations: { 'mezzo.dev/gang-size': '4' } };

/** Rolls `web` out, and returns the lowest number of Pods that ran until all were new. */
async function rollOut(world: GuestWorld, web: Deployment, plan?: GuestPlan): Promise<number> {
  let fewest = web.running.length;
  web.rollOut(plan && guestTemplate('web', plan));
  await world.until(() => {
    fewest = Math.min(fewest, web.running.length);
    return web.renewed.length === web.replicas && web.pods.length === web.replicas;
  }, 90);
  return fewest;
}

/** `web` fills the only node, and production Pods of another role wait. */
async function onFullNode(replicas: number, plan: GuestPlan = {}) {
  const world = await GuestWorld.start({ nodes: [replicas] });
  const web = await world.deploy('web/web', replicas, { tier: 'production', ...plan });
  web.strategy = DEFAULT_STRATEGY;
  const rival = world.run(BatchJob, 'batch/rival', 2, { tier: 'production' });
  await world.pass(5);
  return { world, web, rival };
}

describe('the rollout of a Deployment on a full cluster', () => {
  test.each([
    { what: 'four replicas', replicas: 4, plan: {} },
    { what: 'a gang', replicas: 4, plan: GANG },
    { what: 'Pods that stop slowly', replicas: 4, plan: { stopSeconds: 12 } },
    { what: 'three replicas, of which none may be missing', replicas: 3, plan: {} },
    { what: 'two replicas', replicas: 2, plan: {} },
  ])('keeps the room of $what', async ({ replicas, plan }) => {
    const { world, web, rival } = await onFullNode(replicas, plan);
    expect(await rollOut(world, web)).toBe(replicas - 1);
    expect(rival.gated).toHaveLength(2);
  });

  test.each(['cordoned', 'no longer selected'])('preempts if the old node is %s', async (how) => {
    const { world, web, rival } = await onFullNode(2);
    rival.remove();
    world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
    await world.deploy('batch/filler', 2, { tier: 'preemptible' });
    const unschedulable = how === 'cordoned';
    world.cordon('node-1', unschedulable);
    const podSpec = unschedulable ? {} : onHost('node-2');
    expect(await rollOut(world, web, { tier: 'production', podSpec })).toBe(2);
  });

  test('does not read the Deployment again after its own report', async () => {
    const { world, web } = await onFullNode(7, { stopSeconds: 2 });
    const calls: string[] = [];
    world.network.faultOf = (what) => void calls.push(what);
    await rollOut(world, web);
    const reads = calls.filter((what) => /^get deployment/i.test(what)).length;
    expect(reads).toBeGreaterThan(0);
    expect(reads).toBeLessThanOrEqual(9 * 7);
  });

  test('goes on after the request for an eviction was lost', async () => {
    const { world, web, rival } = await onFullNode(3);
    let evictions = 0;
    // The first request is a dry run.
    world.network.faultOf = (what) =>
      what.startsWith('evict') && ++evictions === 2 ? 'requestLost' : undefined;
    expect(await rollOut(world, web)).toBe(2);
    expect(rival.gated).toHaveLength(2);
  });

  test('gives the room of an old Pod to a new Pod that has lost other room', async () => {
    const world = await GuestWorld.start({ nodes: [2, 1] });
    const web = await world.deploy('web/web', 2, onHost('node-1'));
    web.strategy = DEFAULT_STRATEGY;
    world.scheduler.isPaused = true;
    web.rollOut(guestTemplate('web', {}));
    await world.until(() => web.pods.filter(wasAdmitted).length === 3);
    world.run(DaemonSet, 'plain/logs', 1, { podSpec: { nodeName: 'node-2' } });
    world.scheduler.isPaused = false;
    await world.until(() => web.renewed.length === 2, 60);
    expect(web.pods.filter(wasAdmitted)).toHaveLength(2);
  });

  test('does not evict again and again for a Pod that does not take the room', async () => {
    const { world, web, rival } = await onFullNode(2);
    rival.remove();
    world.network.faultOf = (what) =>
      what.startsWith('patch pods web-7d9c2') ? 'forbidden' : undefined;
    web.rollOut();
    await world.pass(200);
    expect(world.network.writes.filter((what) => what.startsWith('evict'))).toHaveLength(2);
  });

  test.each([0, 1])('evicts nothing if a scale-down has just taken replica %i', async (index) => {
    const { world, web } = await onFullNode(2);
    const taken = web.running[index] as Pod;
    // The user scales down while the operator tries the eviction in a dry run.
    world.network.delayMs = 100;
    world.network.faultOf = (what) => {
      if (!what.startsWith('evict') || web.replicas === 1) return undefined;
      web.deletePod(taken);
      web.scale(1);
      return undefined;
    };
    const kept = web.running[1 - index];
    web.rollOut();
    await world.until(() => web.replicas === 1, 15);
    await world.pass(1);
    expect(web.running.map(({ metadata }) => metadata.name)).toEqual([kept?.metadata.name]);
  });

  describe.each([{ cpus: 0.9 }, { memGi: 1 }, { role: 'batch' }])('to %j', (plan) => {
    test.each([3, 4])('keeps the room of %i replicas', async (count) => {
      const { world, web, rival } = await onFullNode(count);
      world.role('batch', { namespaces: ['batch', 'web'] });
      expect(await rollOut(world, web, { tier: 'production', ...plan })).toBe(count - 1);
      expect(rival.gated).toHaveLength(2);
    });
  });

  test.each([
    { what: 'no node accepts', plan: { podSpec: { nodeSelector: { a: 'b' } } } },
    { what: 'is too large', plan: { cpus: 3 } },
    { what: 'has an unknown role', plan: { role: 'wep' } },
    { what: 'has an unknown scheduler', plan: { podSpec: { schedulerName: 'vulcano' } } },
  ])('keeps the room for an undo if the new Pod $what', async ({ plan }) => {
    const { world, web, rival } = await onFullNode(4);
    web.rollOut(guestTemplate('web', { tier: 'production', ...plan }));
    await world.pass(120);
    expect(web.running).toHaveLength(3);
    expect(world.events(web.gated[0])).not.toContain('maxUnavailable');
    web.deletePod(web.running[0] as Pod);
    await world.pass(20);
    expect(web.running).toHaveLength(3);
    web.undo();
    await world.until(() => web.running.length === 4, 20);
    expect(rival.gated).toHaveLength(2);
  });

  test.each([
    { replicas: 1, fewest: 1, renews: 0 },
    { replicas: 3, fewest: 2, renews: 3 },
  ])(
    'to a higher tier preempts none of its $replicas old Pods',
    async ({ replicas, fewest, renews }) => {
      const world = await GuestWorld.start({ nodes: [replicas] });
      const web = await world.deploy('web/web', replicas);
      web.strategy = DEFAULT_STRATEGY;
      web.rollOut(guestTemplate('web', { tier: 'production' }));
      const fewestSeen = watchFewest(world.api, 'web');
      await world.pass(60);
      expect([fewestSeen(), web.renewed.length]).toEqual([fewest, renews]);
    },
  );

  test('gives up the room of a stuck rollout after ten minutes', async () => {
    const { world, web, rival } = await onFullNode(4);
    web.rollOut(guestTemplate('web', { tier: 'production', cpus: 3 }));
    await world.pass(590);
    expect(rival.running).toEqual([]);
    await world.until(() => rival.running.length === 1, 30);
  });

  test('keeps the room of Pods that ran before their namespace was admitted', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    world.namespace('web', 'web', 'counted');
    const web = await world.deploy('web/web', 4);
    web.strategy = DEFAULT_STRATEGY;
    world.namespace('web', 'web', 'admitted');
    const rival = world.run(BatchJob, 'batch/rival', 2);
    await world.pass(5);
    await rollOut(world, web);
    expect(rival.gated).toHaveLength(2);
  });

  test.each([3, 4])('keeps the room of %i replicas across a change of leader', async (replicas) => {
    const { world, web, rival } = await onFullNode(replicas, { stopSeconds: 5 });
    web.rollOut();
    await world.until(() => web.running.length < replicas);
    await world.pass(2);
    world.replaceLeader();
    await world.until(() => web.renewed.length === replicas, 90);
    expect(rival.gated).toHaveLength(2);
  });

  test.each([{}, { memGi: 1 }])(
    'keeps the room if the leader dies as it evicts a Pod (%j)',
    async (plan) => {
      const { world, web, rival } = await onFullNode(3, { stopSeconds: 20 });
      web.rollOut(guestTemplate('web', { tier: 'production', ...plan }));
      await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
      world.startOperator();
      await world.until(() => web.renewed.length === 3, 100);
      expect(rival.gated).toHaveLength(2);
    },
  );

  test.each([
    { what: 'a rollout begins', act: (web: Deployment) => web.rollOut() },
    { what: 'a replica is deleted', act: (web: Deployment) => web.deletePod(web.pods[0] as Pod) },
  ])('keeps the room if $what while no operator runs', async ({ act }) => {
    const { world, web, rival } = await onFullNode(4);
    world.leader.clock.kill();
    act(web);
    await world.pass(20);
    world.startOperator();
    await world.pass(60);
    expect([web.running.length, web.gated.length, rival.gated.length]).toEqual([4, 0, 2]);
  });

  test.each([3, 4])('of %i production replicas preempts nothing', async (replicas) => {
    const world = await GuestWorld.start({ nodes: [replicas + 2] });
    const web = await world.deploy('web/web', replicas, { tier: 'production' });
    const batch = await world.deploy('batch/batch', 2);
    web.strategy = DEFAULT_STRATEGY;
    await rollOut(world, web);
    expect(batch.created).toBe(2);
  });
});

describe("the rollout of a Deployment at its role's limit", () => {
  async function atLimit(replicas: number, limit = replicas) {
    const world = await GuestWorld.start({ nodes: [8] });
    const web = await world.deploy('web/web', replicas);
    web.strategy = DEFAULT_STRATEGY;
    world.quota('web', { limits: { cpus: limit }, force: true });
    await world.pass(5);
    return { world, web };
  }

  test.each([3, 2])('of %i CPUs ends, and lacks one of three replicas at most', async (limit) => {
    const { world, web } = await atLimit(3, limit);
    expect(await rollOut(world, web)).toBe(2);
  });

  test('takes no quota into another role', async () => {
    const { world, web } = await atLimit(4);
    world.role('batch', { namespaces: ['batch', 'web'] });
    world.quota('batch', { limits: { cpus: 2 } });
    await world.pass(2);
    web.rollOut(guestTemplate('web', { role: 'batch' }));
    await world.pass(90);
    expect(web.renewed.length).toBe(2);
  });

  test('moves its Pods to other nodes', async () => {
    const { world, web } = await atLimit(4);
    world.apply({ kind: 'node', name: 'node-2', cpus: 8 });
    expect(await rollOut(world, web, onHost('node-2'))).toBe(3);
  });

  test('uses the extra Pod if the limit allows it', async () => {
    const { world, web } = await atLimit(3, 4);
    expect(await rollOut(world, web)).toBe(3);
  });

  test.each([
    { what: 'its only replica', replicas: 1 },
    { what: 'a Pod with maxUnavailable 0', strategy: { maxSurge: 1, maxUnavailable: 0 } },
    { what: 'a Pod for a larger one', plan: { cpus: 1.5 } },
    { what: 'a Pod for one that no node accepts', plan: { podSpec: { nodeSelector: { a: 'b' } } } },
  ])('does not evict $what', async ({ replicas = 3, strategy = DEFAULT_STRATEGY, plan = {} }) => {
    const { world, web } = await atLimit(replicas);
    web.strategy = strategy;
    web.rollOut(guestTemplate('web', plan));
    await world.pass(90);
    expect([web.running.length, web.created]).toEqual([replicas, replicas + 1]);
  });

  test('respects a disruption budget, names it, and goes on once it is gone', async () => {
    const { world, web } = await atLimit(3);
    const key = { name: 'web', namespace: 'web' };
    world.budget('web/web', { maxUnavailable: 0 });
    web.rollOut();
    await world.untilEvent(
      () => web.gated[0],
      /RolloutBlocked: .*PodDisruptionBudget web\/web/,
      15,
    );
    expect(web.running).toHaveLength(3);
    world.api.delete(DISRUPTION_BUDGETS, key);
    await world.until(() => web.renewed.length === 3, 60);
  });
});

test.each([
  { kind: 'Deployment', Owner: Deployment },
  { kind: 'StatefulSet', Owner: StatefulSet },
])('a $kind that is scaled down keeps no room, so nothing is preempted', async ({ Owner }) => {
  const world = await GuestWorld.start({ nodes: [3] });
  const db = world.run<Deployment | StatefulSet>(Owner, 'web/db', 2, { tier: 'production' });
  await world.until(() => db.running.length === 2);
  const batch = await world.deploy('batch/batch', 1);
  db.scale(0);
  await world.until(() => db.pods.length === 0);
  await world.deploy('web/urgent', 2, { tier: 'production' });
  expect(batch.created).toBe(1);
});

test('a standby keeps no room for the Deployments that it saw being deleted', async () => {
  const world = await GuestWorld.start({ nodes: [2] });
  world.startOperator();
  const gone = await world.deploy('web/gone', 2);
  await world.pass(5);
  gone.remove();
  await world.pass(5);
  world.leader.clock.kill();
  const next = world.run(Deployment, 'batch/next', 2);
  await world.until(() => next.running.length === 2, 25);
});
