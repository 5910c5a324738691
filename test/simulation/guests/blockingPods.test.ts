import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import {
  BatchJob,
  Buildbot,
  DaemonSet,
  Deployment,
  SparkApplication,
  StatefulSet,
} from './controllers.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

describe('the pretend kube-scheduler', () => {
  test.each([
    { preemptionPolicy: 'PreemptLowerPriority', nomination: undefined },
    { preemptionPolicy: 'Never', nomination: 'node-1' },
  ])(
    'tries the nominated node, then others, then waits ($preemptionPolicy)',
    async ({ preemptionPolicy, nomination }) => {
      const world = new GuestWorld({ nodes: [1, 1.5] });
      const shop = world.run(Deployment, 'web/shop', 3, { podSpec: { preemptionPolicy } });
      await world.pass(1);
      expect(shop.gated[0]?.status?.conditions).toMatchObject([{ reason: 'SchedulingGated' }]);
      for (const pod of shop.gated) {
        world.setStatus(PODS, pod.metadata, { nominatedNodeName: 'node-1' });
        world.patchPod(pod, { spec: { schedulingGates: null } });
        await world.pass(1);
      }
      expect(shop.pods.map(({ spec }) => spec.nodeName)).toEqual(['node-1', 'node-2', undefined]);
      expect(shop.pods.map(({ status }) => status?.nominatedNodeName)).toEqual([
        undefined,
        undefined,
        nomination,
      ]);
      expect(shop.pods[2]?.status?.conditions).toMatchObject([
        { reason: 'Unschedulable', message: '0/2 nodes are available: 2 Insufficient cpu.' },
      ]);
      world.apply({ kind: 'node', name: 'node-3', cpus: 1 });
      await world.until(() => shop.running.length === 3);
    },
  );

  test('preempts as few Pods of lower priority as needed', async () => {
    const world = new GuestWorld({ nodes: [2] });
    await world.deploy('plain/low', 2);
    await world.launch(DaemonSet, 'plain/high', 1, { podSpec: { priority: 10 } });
    expect(world.scheduler.victims).toHaveLength(1);
  });
});

test('the pretend controllers create, replace and finish their Pods', async () => {
  const world = new GuestWorld({ nodes: [16] });
  const rolling = [world.run(Deployment, 'plain/shop', 2), world.run(StatefulSet, 'plain/db', 2)];
  const owners = [
    ...rolling,
    world.run(SparkApplication, 'plain/pi', 2),
    world.run(BatchJob, 'plain/sum', 2, { runSeconds: 5 }),
    world.run(Buildbot, 'plain/build', 2, { runSeconds: 5 }),
  ];
  await world.pass(20);
  for (const owner of rolling) owner.rollOut();
  await world.pass(20);
  expect(owners.map(({ created }) => created)).toEqual([4, 4, 3, 2, 2]);
  expect(owners.map(({ running }) => running.length)).toEqual([2, 2, 3, 0, 0]);
  expect(owners.map(({ succeeded }) => succeeded)).toEqual([0, 0, 0, 2, 2]);
});

describe('a pretend Deployment whose new Pods cannot start', () => {
  async function stuck() {
    const world = new GuestWorld({ nodes: [32] });
    const shop = world.run(Deployment, 'plain/shop', 10);
    shop.strategy = { maxSurge: 3, maxUnavailable: 2 };
    await world.until(() => shop.running.length === 10);
    shop.rollOut(guestTemplate('shop', { cpus: 64 }));
    await world.pass(60);
    expect([shop.running.length, shop.pods.length]).toEqual([8, 13]);
    return { world, shop };
  }

  // Source: Kubernetes documentation, "Deployments", section "Proportional scaling".
  test('scales both ReplicaSets in proportion', async () => {
    const { world, shop } = await stuck();
    shop.scale(15);
    await world.pass(60);
    expect([shop.running.length, shop.pods.length]).toEqual([11, 18]);
  });

  test('keeps its old Pods after an undo', async () => {
    const { world, shop } = await stuck();
    shop.undo();
    await world.pass(60);
    expect([shop.running.length, shop.pods.length, shop.created]).toEqual([10, 10, 17]);
  });
});
