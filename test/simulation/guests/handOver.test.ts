import { expect, test } from '@jest/globals';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { DaemonSet, Deployment, StatefulSet } from './controllers.ts';
import { isBlockingPod, wasAdmitted } from './guestFacts.ts';
import { guestTemplate } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

/** A protected database of two CPUs and an app fill the node, and a Pod outside Mezzo waits for room. */
async function contested(cpus = 2) {
  const world = await GuestWorld.start({ nodes: [cpus] });
  world.protectStateful('web');
  const db = await world.launch(StatefulSet, 'web/db', 2, { stopSeconds: 3 });
  await world.deploy('web/app', cpus - 2);
  world.run(Deployment, 'plain/backlog', 1);
  await world.pass(3);
  return { world, db };
}

type Stage = Awaited<ReturnType<typeof contested>>;

async function recreate({ world, db }: Stage, withinSeconds = 5): Promise<void> {
  const created = db.created + 1;
  db.deletePod(db.running[1] as Pod);
  await world.until(() => db.created === created, 60);
  await world.until(() => db.running.length === 2, withinSeconds);
}

test('a database that is deleted twice in a row does not wait for its namesake', async () => {
  const stage = await contested();
  await recreate(stage);
  await recreate(stage);
  expect(stage.world.pods.filter(isBlockingPod)).toEqual([]);
});

test.each([0, 50, 300])(
  'a database returns after its role lost its tier (writes take %d ms)',
  async (delayMs) => {
    const stage = await contested();
    stage.world.role('web', { tiers: ['preemptible'] });
    stage.world.network.delayMs = delayMs;
    await stage.world.pass(3);
    await recreate(stage, 10);
    expect(stage.world.pods.filter(isBlockingPod)).toEqual([]);
  },
);

test.each(
  [{ cpus: 0.75 }, { priority: 3 }, { tier: 'preemptible' }].flatMap((plan) =>
    [0, 50, 300].map((delayMs) => ({ plan, delayMs })),
  ),
)('a database keeps its room in a rollout: %j', async ({ plan, delayMs }) => {
  const { world, db } = await contested();
  world.network.delayMs = delayMs;
  db.rollOut(guestTemplate('db', plan));
  await world.until(() => db.created === 4 && db.running.length === 2, 60);
  expect(world.pods.filter(isBlockingPod)).toEqual([]);
});

test('two Pods do not wait for each other when their node loses room', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  const app = await world.deploy('web/app', 3, { stopSeconds: 3 });
  world.run(Deployment, 'plain/backlog', 1);
  await world.pass(3);
  world.scheduler.isPaused = true;
  for (const pod of app.pods) app.deletePod(pod);
  await world.until(() => app.pods.length === 3 && app.gated.length === 2, 60);
  await world.pass(3);
  world.run(DaemonSet, 'plain/logs', 1, { cpus: 2, podSpec: { nodeName: 'node-1' } });
  world.scheduler.isPaused = false;
  await world.until(() => !world.pods.some(isBlockingPod), 60);
  await world.until(() => app.running.length > 0, 60);
});

test('a database returns if its tier changes while it waits for the hand-over', async () => {
  const { world, db } = await contested(3);
  const app = world.pods.find(({ metadata }) => metadata.name.startsWith('app')) as Pod;
  world.scheduler.isPaused = true;
  world.deletePod(app);
  await world.until(() => world.pods.some((pod) => wasAdmitted(pod) && !pod.spec.nodeName), 60);
  db.deletePod(db.running[1] as Pod);
  await world.until(() => db.created === 3);
  await world.pass(2);
  expect(db.gated).toHaveLength(1);
  world.role('web', { tiers: ['preemptible'] });
  await world.pass(2);
  world.scheduler.isPaused = false;
  await world.until(() => db.running.length === 2, 20);
});
