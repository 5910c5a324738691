import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { keyOf } from '../jobs.ts';
import { installOwnerCrds, JobSet } from '../training/gangOwners.ts';
import { BatchJob, Deployment, StatefulSet } from './controllers.ts';
import { isRunning } from './guestFacts.ts';
import { onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const GANG = { annotations: { 'mezzo.dev/gang-size': '3' } };
const ON_SPOT = { ...onHost('node-3'), tolerates: ['spot'] };
const FINISHED = {
  phase: 'Succeeded',
  containerStatuses: [{ name: 'task', restartCount: 0, state: { terminated: { exitCode: 0 } } }],
};
const withBackOff = (job: BatchJob) => Object.assign(job, { backOffMs: 10_000 });
const adhoc = (spec = {}) => ({ isAdhoc: true, spec });

/** Each starts the workload `work` with three Pods in the role `web`. */
const WORKLOADS = {
  Deployment: (world) => world.run(Deployment, 'web/work', 3),
  'ordered StatefulSet': (world) => world.run(StatefulSet, 'web/work', 3),
  Job: (world) => withBackOff(world.run(BatchJob, 'web/work', 3)),
  'gang Job': (world) => withBackOff(world.run(BatchJob, 'web/work', 3, GANG)),
  JobSet: (world) => world.run(JobSet, 'web/work', 3),
  ServiceJob: (world) => world.service('work', 'web', 3),
  'gang ServiceJob': (world) =>
    world.service('work', 'web', 3, { spec: { gang: { minCount: 3 } } }),
  AdhocJob: (world) => world.service('work', 'web', 3, adhoc()),
  'gang AdhocJob': (world) => world.service('work', 'web', 3, adhoc({ gang: { minCount: 3 } })),
} satisfies Record<string, (world: GuestWorld) => unknown>;

/** The workload uses the whole limit of its role, and an older Job of the role waits. */
async function atLimit(start: (world: GuestWorld) => unknown) {
  const world = new GuestWorld({
    nodes: [2, 1],
    limits: { web: 3 },
    config: { gangsOf: ['JobSet'] },
  });
  installOwnerCrds(world.api);
  world.startOperator();
  const backlog = world.run(BatchJob, 'web/backlog', 3, ON_SPOT);
  await world.pass(2);
  start(world);
  const running = () =>
    world.pods.filter((pod) => pod.metadata.labels?.['app'] === 'work' && isRunning(pod));
  await world.until(() => running().length === 3, 30);
  const drain = (node: string) => {
    world.cordon(node);
    for (const pod of running().filter(({ spec }) => spec.nodeName === node))
      evictPod(world.api, keyOf(pod), { by: 'drain' });
  };
  const addNode = () => world.apply({ kind: 'node', name: 'node-3', cpus: 4 });
  return { world, backlog, running, drain, addNode };
}

describe.each(Object.entries(WORKLOADS))('at its limit, a drained %s', (_kind, start) => {
  test.each(['node-1', 'node-2'])('moves from %s to an empty node', async (node) => {
    const { world, backlog, running, drain, addNode } = await atLimit(start);
    addNode();
    await world.pass(2);
    const others = running().filter(({ spec }) => spec.nodeName !== node);
    drain(node);
    await world.pass(90);
    expect([running().length, backlog.running.length]).toEqual([3, 0]);
    expect(running().map(({ metadata }) => metadata.uid)).toEqual(
      expect.arrayContaining(others.map(({ metadata }) => metadata.uid)),
    );
  });

  test('gets its nodes back, after all of them were drained', async () => {
    const nodes = ['node-1', 'node-2'];
    const { world, backlog, running, drain } = await atLimit(start);
    backlog.remove();
    const rival = world.run(BatchJob, 'web/rival', 3);
    await world.pass(2);
    for (const node of nodes) drain(node);
    await world.pass(50);
    for (const node of nodes) world.cordon(node, false);
    await world.pass(90);
    expect([running().length, rival.running.length]).toEqual([3, 0]);
  });

  test.each(['the same leader', 'a standby', 'a restarted operator'])(
    'gets a node that joins later, under %s',
    async (leader) => {
      const { world, backlog, running, drain, addNode } = await atLimit(start);
      if (leader === 'a standby') world.startOperator();
      await world.pass(2);
      drain('node-1');
      await world.pass(5);
      if (leader === 'a standby') world.leader.clock.kill();
      await world.pass(45);
      if (leader === 'a restarted operator') world.replaceLeader();
      addNode();
      await world.pass(90);
      expect([running().length, backlog.running.length]).toEqual([3, 0]);
    },
  );
});

describe.each(['Job', 'AdhocJob'] as const)('while a drained %s fits on no node', (kind) => {
  /** Only the backlog can use the node that joins. */
  async function stranded() {
    const scene = await atLimit(WORKLOADS[kind]);
    scene.drain('node-1');
    await scene.world.pass(30);
    scene.world.apply({ kind: 'node', name: 'node-3', cpus: 4, taint: 'spot' });
    await scene.world.pass(60);
    return scene;
  }

  test('the backlog of its role is told so, and gets the quota after ten minutes', async () => {
    const { world, backlog } = await stranded();
    expect(backlog.running).toHaveLength(0);
    expect(world.events(backlog.gated[0])).toMatch(
      /role web is at its limit: .* raise the Quota .* 2 cpus reserved for other waiting tasks/,
    );
    await world.pass(600);
    expect(backlog.running).toHaveLength(2);
  });

  test('a higher priority of its role gets the quota at once', async () => {
    const { world } = await stranded();
    await world.launch(BatchJob, 'web/urgent', 2, { ...ON_SPOT, priority: 1 });
  });
});

describe.each([SERVICE_JOBS, ADHOC_JOBS])('after a restart of all operators, a $kind', (ref) => {
  const key = { namespace: 'apps', name: 'work' };

  /** The operator dies as soon as a drained Pod is gone. Only the backlog can use the node that joins. */
  async function restarted(meanwhile = (_world: GuestWorld): unknown => undefined) {
    const scene = await atLimit(WORKLOADS[ref.kind as 'ServiceJob' | 'AdhocJob']);
    const { world } = scene;
    await world.pass(90);
    scene.drain('node-1');
    await world.until(() => world.podsOf('work').length === 1, 60);
    world.replaceLeader();
    meanwhile(world);
    world.apply({ kind: 'node', name: 'node-3', cpus: 4, taint: 'spot' });
    await world.pass(60);
    return scene;
  }

  test('keeps the quota of its drained tasks for ten minutes, and not after a further restart', async () => {
    const { world, backlog } = await restarted();
    expect(world.get(ref, 'work')).toMatchObject({
      status: {
        drainedQuota: [{ instances: expect.stringMatching(/^\d[-,]\d$/), agent: 'node-1' }],
      },
    });
    await world.pass(480);
    expect(backlog.running).toHaveLength(0);
    await world.pass(150);
    expect(backlog.running).toHaveLength(2);
    expect(world.get(ref, 'work')).not.toHaveProperty('status.drainedQuota');
    backlog.remove();
    world.replaceLeader();
    await world.pass(30);
    await world.launch(BatchJob, 'web/next', 2, ON_SPOT);
  });

  test('keeps no quota once it is deleted', async () => {
    const { world, backlog } = await restarted();
    world.api.delete(ref, key);
    await world.until(() => backlog.running.length === 3, 30);
  });

  if (ref === ADHOC_JOBS) {
    test('keeps no quota for a replacement that has finished meanwhile', async () => {
      const { world, backlog, drain } = await atLimit(WORKLOADS.AdhocJob);
      drain('node-2');
      await world.pass(30);
      world.cordon('node-2', false);
      await world.killAfter(({ object }) => object.metadata.name.startsWith('work-'));
      await world.pass(10);
      for (const pod of world.podsOf('work').filter(({ spec }) => spec.nodeName === 'node-2'))
        world.setStatus(PODS, keyOf(pod), FINISHED);
      expect(world.get(ref, 'work')).toHaveProperty('status.drainedQuota');
      world.cordon('node-2');
      world.apply({ kind: 'node', name: 'node-3', cpus: 4, taint: 'spot' });
      world.startOperator();
      await world.until(() => backlog.running.length === 1, 60);
    });
    return;
  }

  test('keeps no quota if it was scaled down meanwhile', async () => {
    const { backlog } = await restarted((world) => world.editService('work', { instances: 0 }));
    expect(backlog.running).toHaveLength(3);
  });

  test('keeps only what its tasks had if it was enlarged meanwhile', async () => {
    const { backlog } = await restarted((world) => {
      world.apply({ kind: 'resize', name: 'work', cpus: 2 });
      world.quota('web', { limits: { cpus: 4 } });
    });
    expect(backlog.running).toHaveLength(1);
  });
});
