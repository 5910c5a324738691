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
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare', minRunMs: 0 } as const;
  const world = await GuestWorld.start({
    nodes: [1, 1, 1, 1],
    roles: { shop: {}, data: {} },
    config: { sharing },
  });
  const [web, other] = ['web', 'other'].map((name) => {
    const service = world.run(Deployment, `shop/${name}`, 1);
    service.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    service.progressDeadlineSeconds = DEADLINE_SECONDS;
    return service;
  }) as [Deployment, Deployment];
  const job = await world.launch(BatchJob, 'data/etl', 2);
  await world.pass(5);
  return { world, web, other, job, old: web.running[0] as Pod };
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

async function takeTurn(world: GuestWorld, service: Deployment) {
  service.rollOut(guestTemplate(service.name, BROKEN));
  await world.until(() => startingPodOf(service) !== undefined, 70);
  await world.pass(5);
}

/** What has become of the broken Pod of `web`. */
const STATES = {
  'has had its turn': async ({ world, web }: Scene) => {
    await takeTurn(world, web);
    await world.pass(DEADLINE_SECONDS + 20);
    expect(summariesIn(world)).toContain('this template gets no second turn');
  },
  'has the turn': ({ world, web }: Scene) => takeTurn(world, web),
  'waits for its turn': async ({ world, web, other }: Scene) => {
    await takeTurn(world, other);
    web.rollOut(guestTemplate('web', BROKEN));
    await world.pass(10);
  },
};

function drain({ world, web, old }: Scene): void {
  world.cordon(old.spec.nodeName ?? '');
  web.evictPod(old);
}

describe.each(Object.entries(STATES))('a service whose broken Pod %s', (_state, reach) => {
  test('returns from a drain, and the other team gets its Pods back', async () => {
    const scene = await start();
    const { world, web, job, old } = scene;
    await reach(scene);
    drain(scene);
    await world.until(() => web.running.length === 1, 15);
    let fewest = 1;
    world.api.onCommit(() => {
      fewest = Math.min(fewest, web.running.length);
    });
    await world.pass(30);
    world.cordon(old.spec.nodeName ?? '', false);
    await world.pass(400);
    expect([fewest, job.running.length]).toEqual([1, 2]);
    // One Pod for the drain, and one for each of at most two turns.
    expect(job.created - 2).toBeLessThanOrEqual(3);
  });

  test('returns from a drain that also ends the leader', async () => {
    const scene = await start();
    await reach(scene);
    scene.world.replaceLeader();
    drain(scene);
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
});

test('the Pod that restores a service is not told to raise maxUnavailable', async () => {
  const scene = await start();
  const { world, web } = scene;
  await takeTurn(world, web);
  drain(scene);
  for (let second = 0; second < 15; second += 1) {
    await world.pass(1);
    if (second > 0 && web.running.length === 0)
      expect(summariesIn(world)).not.toContain('Pods of another revision still run');
  }
});

test('a service that a fair share has cut down to one Pod returns from a drain', async () => {
  const { world, web, old, ...rest } = await start();
  web.scale(4);
  await world.pass(10);
  await takeTurn(world, web);
  await world.pass(DEADLINE_SECONDS + 20);
  drain({ world, web, old, ...rest });
  await world.until(() => web.running.length === 1, 15);
  await world.pass(200);
  expect(web.running).toHaveLength(1);
});

describe('a healthy rollout', () => {
  test('ends if the old Pod is drained while the new one waits', async () => {
    const scene = await start();
    const { world, web } = scene;
    web.rollOut();
    await world.pass(5);
    drain(scene);
    await world.until(() => web.running.length === 1, 15);
    await world.until(() => web.renewed.length === 1 && web.pods.length === 1, 90);
  });

  test('ends if the old Pod is drained while the new one starts slowly', async () => {
    const scene = await start();
    const { world, web, job, old } = scene;
    await takeTurn(world, web);
    for (const { spec } of job.running) world.cordon(spec.nodeName ?? '');
    drain(scene);
    await world.until(() => web.running.length === 1, 15);
    world.cordon(old.spec.nodeName ?? '', false);
    await world.until(() => startingPodOf(web) !== undefined, 90);
    await world.pass(20);
    setReady(world, startingPodOf(web) as Pod, 'True');
    await world.until(() => web.pods.length === 1 && job.running.length === 2, 30);
    expect(web.renewed).toHaveLength(1);
  });

  test('corrects a template that served before the rollout, and has failed since', async () => {
    const scene = await start();
    const { world, web, old } = scene;
    setReady(world, old, 'False');
    await world.pass(5);
    web.rollOut();
    await world.pass(5);
    drain(scene);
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
    await world.pass(590);
    expect([web.running.length, web.created]).toEqual([0, 3]);
    await world.until(() => web.renewed.length === 1, 70);
  });

  test('goes on if the old Pod stops serving, and stays', async () => {
    const { world, web, old } = await start();
    web.rollOut();
    await world.pass(5);
    setReady(world, old, 'False');
    await world.until(() => web.renewed.length === 1, 60);
  });
});
