import { describe, expect, test } from '@jest/globals';
import { DEPLOYMENTS, DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, DaemonSet, Deployment } from './controllers.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

/** `web` is cut down to its share, which is half of the only node. Both roles have waiting Pods. */
async function cutDown(running: number, replicas: number) {
  const world = await GuestWorld.start({ nodes: [2 * running] });
  const rival = await world.deploy('batch/rival', running);
  const web = world.run(Deployment, 'web/web', replicas);
  web.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
  await world.until(() => web.running.length === running);
  rival.scale(running + 2);
  await world.pass(5);
  const seen = { fewest: running };
  world.api.onCommit(() => {
    seen.fewest = Math.min(seen.fewest, web.running.length);
  });
  const reasons = () =>
    world
      .podSets('web')
      .map(({ pending }) => pending?.summary)
      .join('\n');
  // Each eviction has a dry run.
  const evictions = () =>
    world.network.writes.filter((what) => what.startsWith('evict')).length / 2;
  return { world, rival, web, seen, reasons, evictions };
}

const runningOf = ({ running }: Deployment, template: number): number =>
  running.filter(({ metadata }) => metadata.labels?.['pod-template-hash'] === `7d9c${template}`)
    .length;

describe('the rollout of a Deployment that is cut down to its share', () => {
  test.each([
    { running: 4, replicas: 5, plan: {} },
    { running: 2, replicas: 6, plan: { memGi: 1 } },
    { running: 2, replicas: 20, plan: {} },
  ])(
    'replaces $running of $replicas Pods one by one, twice',
    async ({ running, replicas, plan }) => {
      const { world, web, seen, reasons, evictions } = await cutDown(running, replicas);
      for (const template of [2, 3]) {
        web.rollOut(guestTemplate('web', plan));
        await world.until(() => runningOf(web, template) === running, 150);
      }
      await world.pass(30);
      const hasOldPods = web.gated.some(({ metadata }) => !metadata.name.includes('7d9c3'));
      expect(reasons().includes(`scale the Deployment to ${running}`)).toBe(hasOldPods);
      expect([seen.fewest, evictions()]).toEqual([running - 1, 2 * running]);
    },
  );

  test.each([
    [4, 5],
    [2, 6],
    [3, 3],
  ])(
    'with %i of %i Pods loses one to a broken template, until the undo',
    async (running, replicas) => {
      const { world, web, seen } = await cutDown(running, replicas);
      web.rollOut(guestTemplate('web', { annotations: { [FAILS_TO_START]: 'true' } }));
      await world.pass(90);
      web.undo();
      await world.until(() => runningOf(web, 1) === running, 60);
      expect(seen.fewest).toBe(running - 1);
    },
  );

  test.each([
    { cpus: 2, maxUnavailable: '25%' },
    { cpus: 2, maxUnavailable: 0 },
    { cpus: 1, maxUnavailable: 0 },
  ])(
    'gives new room to its new Pods of $cpus CPUs, with maxUnavailable $maxUnavailable',
    async ({ cpus, maxUnavailable }) => {
      const { world, rival, web, seen } = await cutDown(2, 6);
      rival.scale(2);
      Object.assign(web.strategy, { maxUnavailable });
      web.rollOut(guestTemplate('web', { cpus }));
      await world.pass(20);
      world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
      await world.pass(30);
      expect([runningOf(web, 1), runningOf(web, 2), seen.fewest]).toEqual([2, 2 / cpus, 2]);
    },
  );

  test.each([
    { maxSurge: '25%', maxUnavailable: '25%' },
    { maxSurge: 0, maxUnavailable: 1 },
  ])('goes on while room is gathered for a new Pod, with %j', async (strategy) => {
    const tier = 'production';
    const world = await GuestWorld.start({ nodes: [2, 2, 2, 2, 2] });
    const small = await world.launch(BatchJob, 'web/small', 1, { tier });
    const web = world.run(Deployment, 'web/web', 12, { tier, cpus: 2 });
    web.strategy = strategy;
    await world.until(() => web.running.length === 4);
    world.budget('web/web', { minAvailable: 4 });
    web.rollOut(guestTemplate('web', { tier, cpus: 2 }));
    await world.pass(10);
    small.scale(2);
    await world.until(() => world.podSets('web').some(({ gathering }) => gathering), 90);
    world.edit(DISRUPTION_BUDGETS, 'web/web', { minAvailable: 2 });
    await world.until(() => runningOf(web, 2) === 4, 200);
    expect(web.running).toHaveLength(4);
  });

  test('stops if the room of an evicted Pod is lost', async () => {
    const { world, web, seen, reasons } = await cutDown(4, 5);
    web.rollOut();
    await world.until(() => web.running.length === 3, 20);
    world.scheduler.isPaused = true;
    await world.until(() => web.pods.filter(({ spec }) => spec.nodeName).length === 3, 40);
    world.run(DaemonSet, 'plain/logs', 1, { podSpec: { nodeName: 'node-1' } });
    await world.pass(1);
    world.scheduler.isPaused = false;
    await world.pass(700);
    expect(seen.fewest).toBe(3);
    expect(reasons()).toContain('no Pod serves in place of');
  });

  test('goes on at once if another new Pod takes the room of an evicted Pod', async () => {
    const { world, web, seen } = await cutDown(2, 6);
    // Another controller's gate decides when each new Pod begins to wait.
    const other = { name: 'example.com/other' };
    const open = (pod: Pod) => {
      const schedulingGates = pod.spec.schedulingGates?.filter(({ name }) => name !== other.name);
      world.patchPod(pod, { spec: { schedulingGates } });
    };
    web.rollOut(guestTemplate('web', { podSpec: { schedulingGates: [other] } }));
    await world.pass(2);
    const [older, younger] = web.gated.filter(({ metadata }) => metadata.name.includes('7d9c2'));
    open(younger as Pod);
    await world.until(() => web.running.length === 1, 20);
    open(older as Pod);
    await world.until(() => web.renewed.length === 1, 60);
    expect(web.renewed[0]?.metadata.name).toBe(older?.metadata.name);
    await world.until(() => web.renewed.length === 2, 60);
    expect(seen.fewest).toBe(1);
  });

  type Stage = Awaited<ReturnType<typeof cutDown>>;
  test.each<{ reason: string; running?: number; prepare?: (stage: Stage) => unknown }>([
    { reason: 'the last serving Pod', running: 1 },
    {
      reason: 'a higher maxUnavailable',
      prepare: ({ web }) => Object.assign(web.strategy, { maxUnavailable: 0 }),
    },
    {
      reason: 'is paused',
      prepare: ({ world }) => world.edit(DEPLOYMENTS, 'web/web', { paused: true }),
    },
    {
      reason: 'blocked by PodDisruptionBudget web/web',
      prepare: ({ world }) => world.budget('web/web', { minAvailable: 2 }),
    },
  ])('evicts nothing, and reports: $reason', async ({ reason, running = 2, prepare }) => {
    const stage = await cutDown(running, 6);
    prepare?.(stage);
    stage.web.rollOut();
    await stage.world.pass(60);
    expect(stage.seen.fewest).toBe(running);
    expect(stage.reasons()).toContain(reason);
  });
});
