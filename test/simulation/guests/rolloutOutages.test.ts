import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { keyOf } from '../jobs.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { isActive, isGated } from './guestFacts.ts';
import { type GuestPlan, guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const BROKEN: GuestPlan = { annotations: { [FAILS_TO_START]: 'true' } };
const DEADLINE_SECONDS = 60;

/** Two equal teams fill four nodes of one CPU: `shop` with two services, and `data` with a Job. */
async function start() {
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare' } as const;
  const world = await GuestWorld.start({
    nodes: [1, 1, 1, 1],
    roles: { shop: {}, data: {} },
    config: { sharing },
  });
  const [web] = ['web', 'other'].map((name) => {
    const service = world.run(Deployment, `shop/${name}`, 1);
    service.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    service.progressDeadlineSeconds = DEADLINE_SECONDS;
    return service;
  }) as [Deployment];
  const job = await world.launch(BatchJob, 'data/etl', 2);
  await world.pass(5);
  return { world, web, job, old: web.running[0] as Pod };
}

type Scene = Awaited<ReturnType<typeof start>>;

const startingPodOf = ({ pods, running }: Deployment) =>
  pods.find((pod) => isActive(pod) && !isGated(pod) && !running.includes(pod));

const summariesIn = (world: GuestWorld) =>
  world
    .podSets('shop')
    .map(({ pending }) => pending?.summary)
    .join('\n');

function setReady(world: GuestWorld, pod: Pod, status: 'True' | 'False'): void {
  const conditions = [{ type: 'Ready', status, lastTransitionTime: isoTime(world.clock.nowMs()) }];
  world.setStatus(PODS, keyOf(pod), { phase: 'Running', conditions });
}

/** Adds a node that only `shop` wants. */
function addRoom(world: GuestWorld): void {
  world.apply({ kind: 'node', name: 'node-5', cpus: 1 });
}

async function startBrokenPod({ world, web }: Scene) {
  web.rollOut(guestTemplate('web', BROKEN));
  addRoom(world);
  await world.until(() => startingPodOf(web) !== undefined, 70);
  await world.pass(5);
}

/** What has become of the broken Pod of `web`, and what brings room for the old template. */
const STATES = {
  'has missed its deadline': {
    async reach(scene: Scene) {
      await startBrokenPod(scene);
      await scene.world.pass(DEADLINE_SECONDS);
    },
  },
  'cannot pull its image': {
    async reach(scene: Scene) {
      await startBrokenPod(scene);
      const state = { waiting: { reason: 'ImagePullBackOff' } };
      const containerStatuses = [{ name: 'main', ready: false, restartCount: 0, state }];
      scene.world.setStatus(PODS, keyOf(startingPodOf(scene.web) as Pod), { containerStatuses });
    },
  },
  waits: {
    async reach({ world, web }: Scene) {
      web.rollOut(guestTemplate('web', BROKEN));
      await world.pass(10);
    },
    free: addRoom,
  },
} as Record<string, { reach: (scene: Scene) => Promise<void>; free?: (world: GuestWorld) => void }>;

function drain({ world, web, old }: Scene): void {
  world.cordon(old.spec.nodeName ?? '');
  web.evictPod(old);
}

describe.each(Object.entries(STATES))(
  'a service whose broken Pod %s',
  (_state, { reach, free }) => {
    test('returns from a drain, and the other team loses nothing', async () => {
      const scene = await start();
      const { world, web, job, old } = scene;
      await reach(scene);
      drain(scene);
      await world.pass(2);
      free?.(world);
      await world.until(() => web.running.length === 1, 15);
      let fewest = 1;
      world.api.onCommit(() => {
        fewest = Math.min(fewest, web.running.length);
      });
      await world.pass(30);
      world.cordon(old.spec.nodeName ?? '', false);
      await world.pass(100);
      expect([fewest, job.running.length, job.created]).toEqual([1, 2, 2]);
    });

    test('returns from a drain that also ends the leader', async () => {
      const scene = await start();
      await reach(scene);
      scene.world.replaceLeader();
      drain(scene);
      await scene.world.pass(2);
      free?.(scene.world);
      await scene.world.until(() => scene.web.running.length === 1, 90);
    });

    test('gets the room of its deleted Pod back', async () => {
      const scene = await start();
      const { world, web, old } = scene;
      await reach(scene);
      web.deletePod(old);
      await world.until(() => web.running.length === 1, 15);
    });

    test('returns after a preemption', async () => {
      const scene = await start();
      const { world, web, old } = scene;
      await reach(scene);
      const podSpec = onHost(old.spec.nodeName ?? '');
      const urgent = await world.deploy('shop/urgent', 1, { tier: 'production', podSpec });
      urgent.remove();
      await world.until(() => web.running.length === 1, 60);
    });
  },
);

test('a service that is down waits for its starting Pod until the deadline, and reads that', async () => {
  const scene = await start();
  const { world, web } = scene;
  await startBrokenPod(scene);
  drain(scene);
  await world.pass(DEADLINE_SECONDS - 15);
  expect(web.running).toEqual([]);
  expect(summariesIn(world)).toMatch(/waits until \S+ for its new Pod to become ready; undo/);
  expect(summariesIn(world)).not.toContain('Pods of another revision still run');
  await world.until(() => web.running.length === 1, 30);
});

describe('a healthy rollout', () => {
  test('ends if the old Pod is drained while the new one waits', async () => {
    const scene = await start();
    const { world, web } = scene;
    web.rollOut();
    await world.pass(5);
    drain(scene);
    await world.pass(2);
    addRoom(world);
    await world.until(() => web.running.length === 1, 15);
    world.cordon(scene.old.spec.nodeName ?? '', false);
    await world.until(() => web.renewed.length === 1 && web.pods.length === 1, 90);
  });

  test('ends if the old Pod is drained while the new one starts slowly', async () => {
    const scene = await start();
    const { world, web } = scene;
    await startBrokenPod(scene);
    const slow = startingPodOf(web) as Pod;
    drain(scene);
    await world.pass(20);
    setReady(world, slow, 'True');
    await world.until(() => web.pods.length === 1, 30);
    expect(web.renewed.map(({ metadata }) => metadata.uid)).toEqual([slow.metadata.uid]);
  });

  test('corrects a template that served before the rollout, and has failed since', async () => {
    const scene = await start();
    const { world, web, old } = scene;
    setReady(world, old, 'False');
    await world.pass(5);
    web.rollOut();
    await world.pass(5);
    drain(scene);
    await world.pass(2);
    addRoom(world);
    await world.until(() => web.renewed.length === 1, 15);
    expect(web.created).toBe(3);
  });

  test('goes on after 600 s if the old template serves no more', async () => {
    const scene = await start();
    const { world, web } = scene;
    const { metadata } = web.template;
    web.rollOut(guestTemplate('web', {}));
    await world.pass(5);
    // The image of the old template can no longer be pulled.
    Object.assign(metadata ?? {}, BROKEN);
    drain(scene);
    await world.pass(2);
    addRoom(world);
    await world.pass(590);
    expect([web.running.length, web.created]).toEqual([0, 3]);
    await world.pass(20);
    world.cordon(scene.old.spec.nodeName ?? '', false);
    await world.until(() => web.renewed.length === 1, 70);
  });

  test('goes on if the old Pod stops serving, and stays', async () => {
    const { world, web, old } = await start();
    web.rollOut();
    await world.pass(5);
    setReady(world, old, 'False');
    addRoom(world);
    await world.until(() => web.renewed.length === 1, 60);
  });
});
