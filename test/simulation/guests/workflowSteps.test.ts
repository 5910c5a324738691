import { describe, expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob, CustomOwner, StatefulSet } from './controllers.ts';
import type { GuestPlan } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';
import type { OwnerOptions } from './podOwner.ts';

const config = { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } } as const;

class Workflow extends CustomOwner {
  constructor(options: OwnerOptions) {
    super(options, 'Workflow');
  }
}

/** Rewrites the record of an admission as releases up to 0.5.0 wrote it. */
function backdate(world: GuestWorld, pod: Pod): void {
  const key = 'mezzo.dev/admitted-as';
  const record = JSON.parse(pod.metadata.annotations?.[key] ?? '') as object;
  const annotations = { [key]: JSON.stringify({ ...record, isStep: undefined }) };
  world.patchPod(pod, { metadata: { annotations } });
}

describe('with two of four CPUs guaranteed to another role', () => {
  async function start(): Promise<GuestWorld> {
    const world = await GuestWorld.start({ nodes: [4], config });
    world.quota('web', { guarantees: { cpus: 2 } });
    await world.pass(2);
    return world;
  }

  test('steps leave the guarantee free, say why, and survive the return of its owner', async () => {
    const world = await start();
    const steps = world.run(Workflow, 'batch/steps', 4);
    await world.pass(10);
    expect(steps.running).toHaveLength(2);
    expect(world.events(steps.gated[0])).toContain('no controller is known to repeat these');
    await world.deploy('web/shop', 2);
    expect(steps.running).toHaveLength(2);
  });

  test('steps that name a tier borrow it', async () => {
    await (await start()).launch(Workflow, 'batch/steps', 4, { tier: 'preemptible' });
  });

  test.each([
    { release: 'this', starts: 0 },
    { release: 'an earlier', starts: 2 },
  ])('the room of steps of $release release backs it for $starts Pods', async (given) => {
    const world = await start();
    const steps = await world.launch(Workflow, 'batch/steps', 2);
    if (given.release !== 'this') for (const pod of steps.running) backdate(world, pod);
    await world.pass(2);
    const other = world.run(BatchJob, 'batch/other', 2, {
      tier: 'production',
      podSpec: { preemptionPolicy: 'Never' },
    });
    await world.pass(10);
    expect([steps.running.length, other.running.length]).toEqual([2, given.starts]);
  });
});

describe('under protect-stateful, a step that writes to a claim', () => {
  const volumes = [{ name: 'source', persistentVolumeClaim: { claimName: 'source' } }];

  async function start(role: object = {}): Promise<GuestWorld> {
    const world = await GuestWorld.start({ nodes: [1], roles: { web: {}, batch: role } });
    world.protectStateful('batch');
    world.api.create(PERSISTENT_VOLUMES, {
      metadata: { name: 'source' },
      spec: { accessModes: ['ReadWriteMany'] },
    } as KubeObject);
    world.api.create(PERSISTENT_VOLUME_CLAIMS, {
      metadata: { name: 'source', namespace: 'batch' },
      spec: { volumeName: 'source', accessModes: ['ReadWriteMany'] },
      status: { phase: 'Bound' },
    } as KubeObject);
    return world;
  }

  test("waits for another team's work, and does not evict it", async () => {
    const world = await start();
    const other = await world.launch(BatchJob, 'web/other', 1);
    const build = world.run(Workflow, 'batch/build', 1, { podSpec: { volumes } });
    await world.pass(30);
    expect([other.created, other.running.length, build.running.length]).toEqual([1, 1, 0]);
    other.remove();
    await world.until(() => build.running.length === 1, 40);
  });

  test.each([
    { release: 'this', stays: 0 },
    { release: 'an earlier', stays: 1 },
  ])('of $release release withstands production work $stays times', async ({ release, stays }) => {
    const world = await start({ tiers: ['preemptible'] });
    const build = await world.launch(Workflow, 'batch/build', 1, { podSpec: { volumes } });
    if (release !== 'this') for (const pod of build.running) backdate(world, pod);
    world.run(BatchJob, 'web/urgent', 1, { tier: 'production' });
    await world.pass(30);
    expect(build.running).toHaveLength(stays);
  });
});

describe("Tekton's affinity assistant", () => {
  const labels = { 'app.kubernetes.io/component': 'affinity-assistant' };
  const near = { app: 'first', per: 'host' } as const;

  test.each<[string, GuestPlan]>([
    ['leaves capacity for the tasks that must join it', { labels }],
    ['is placed like the first of Pods that must share a node', { near }],
  ])('%s', async (_name, plan) => {
    const world = await GuestWorld.start({ nodes: [4, 4] });
    await world.launch(BatchJob, 'web/filler', 1, { cpus: 3.5 });
    await world.launch(StatefulSet, 'batch/first', 1, { cpus: 0.05, ...plan });
    const task = world.run(Workflow, 'batch/task', 1, { near });
    await world.pass(10);
    expect(task.running).toHaveLength(1);
  });
});
