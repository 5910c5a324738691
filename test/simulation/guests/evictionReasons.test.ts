import { describe, expect, test } from '@jest/globals';
import { KUEUE_LABEL, QUEUE_LABEL } from '../../../common/model/queues.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { DISRUPTION_BUDGETS, EVENTS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { taskViewOf } from '../../../operator/src/tasks/taskView.ts';
import { keyOf } from '../jobs.ts';
import { Buildbot, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';
import { resize } from './resize.ts';

const SLOW = { stopSeconds: 25 };
const DRAIN = 'its Pod was evicted, for example by kubectl drain';

/** Two Pods of `web/shop` run at their role's limit, on a node of four CPUs. */
async function start() {
  const entries: JournalEntry[] = [];
  const journal = {
    record: (entry: JournalEntry) => void entries.push(entry),
    flush: () => Promise.resolve(),
    unwritten: () => undefined,
    unconfirmed: () => [],
    behindMs: () => 0,
    sinceLossMs: () => undefined,
  };
  const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 }, journal });
  const shop = await world.deploy('web/shop', 2, SLOW);
  await world.pass(5);
  const stopping = () => world.pods.find(({ metadata }) => metadata.deletionTimestamp);
  /** Waits until the journal has the Pod's end, and returns the reasons in its status and there. */
  async function reasonsOf({ metadata }: Pod) {
    const cached = world.leader.operator.parts().world.pods.get(metadata) as Pod;
    const leader = `operator-${world.leader.operator.term()?.epoch}`;
    const end = () =>
      entries.find(
        ({ id, scheduler }) => id === `task/${metadata.uid}/KILLED` && scheduler === leader,
      );
    await world.until(() => end() !== undefined, 40);
    return [taskViewOf(cached).state.reason, end()?.details['reason']];
  }
  async function victim(): Promise<Pod> {
    await world.until(() => stopping() !== undefined, 90);
    await world.pass(1);
    return stopping() as Pod;
  }
  return { world, shop, victim, reasonsOf };
}

type Scene = Awaited<ReturnType<typeof start>>;

const preempt = ({ world }: Scene) =>
  world.run(Deployment, 'web/urgent', 1, { tier: 'production' });

/** Runs a Pod without an owner, whose label allows it five seconds. */
function runBuild({ world }: Scene): Buildbot {
  const annotations = { 'mezzo.dev/queues': 'main=batch' };
  world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { annotations } });
  const labels = { [QUEUE_LABEL]: 'main', [KUEUE_LABEL.maxRunSeconds]: '5' };
  return world.run(Buildbot, 'batch/build', 1, { ...SLOW, labels });
}

const CAUSES: readonly { name: string; act: (scene: Scene) => unknown; why: RegExp }[] = [
  { name: 'a preemption', act: preempt, why: /preempted by Deployment.web.urgent.*higher tier/ },
  {
    name: 'a rollout',
    act: ({ shop }) => {
      shop.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
      shop.rollOut();
    },
    why: /the rollout of its Deployment has no other capacity for Pod \S+$/,
  },
  {
    name: 'a limit',
    act: ({ world, shop }) => resize(world.api, shop.pods[0], '2'),
    why: /it was resized and takes role `web` to cpus 3, above its limit of 2/,
  },
];

async function replaceLeader(world: GuestWorld): Promise<void> {
  world.replaceLeader();
  await world.pass(12);
}

describe.each([
  { leader: 'the same leader', meanwhile: () => Promise.resolve() },
  { leader: 'a new leader', meanwhile: replaceLeader },
])('under $leader', ({ meanwhile }) => {
  test.each(CAUSES)(
    'a Pod that is evicted for $name has that reason in its event, its status and the journal',
    async ({ act, why }) => {
      const scene = await start();
      act(scene);
      const pod = await scene.victim();
      await meanwhile(scene.world);
      const [status, journal] = await scene.reasonsOf(pod);
      expect(status).toMatch(why);
      expect(journal).toBe(status);
      expect(scene.world.events(pod)).toContain(status);
    },
  );

  test('a drain is called so, also after a budget has refused an eviction by Mezzo', async () => {
    const scene = await start();
    const { world } = scene;
    world.budget('batch/build', { minAvailable: 1 });
    const build = runBuild(scene);
    await world.untilEvent(() => build.pods[0], /RunLimitIgnored: .*disruption budget/, 15);
    world.api.delete(DISRUPTION_BUDGETS, { namespace: 'batch', name: 'build' });
    build.evictPod(build.pods[0] as Pod);
    const pod = await scene.victim();
    await meanwhile(world);
    expect(await scene.reasonsOf(pod)).toEqual([DRAIN, DRAIN]);
  });
});

test('a new leader names the preemptor even if the event was lost', async () => {
  const scene = await start();
  preempt(scene);
  const pod = await scene.victim();
  const { api } = scene.world;
  for (const event of api.list(EVENTS, {}).items) api.delete(EVENTS, keyOf(event));
  await replaceLeader(scene.world);
  expect((await scene.reasonsOf(pod))[1]).toMatch(/^preempted by PodSet.web.deployment-urgent/);
});

test('a Pod without an owner is evicted at the limit of its run time, and told why', async () => {
  const scene = await start();
  const { world } = scene;
  const build = runBuild(scene);
  // The judge of evictions knows no limit on the run time of a single Pod.
  await world.clock.advance(15_000);
  const [pod] = build.pods as [Pod];
  const why = `it ran longer than its label ${KUEUE_LABEL.maxRunSeconds} allows (5)`;
  expect(world.events(pod)).toContain(`Warning RanTooLong: the Pod is evicted, because ${why}`);
  const cached = world.leader.operator.parts().world.pods.get(pod.metadata) as Pod;
  expect(taskViewOf(cached).state).toMatchObject({ state: 'KILLING', reason: why });
});
