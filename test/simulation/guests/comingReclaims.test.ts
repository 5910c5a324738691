import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING, type Sharing } from '../../../common/model/sharing.ts';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob } from './controllers.ts';
import { isRunning } from './guestFacts.ts';
import { guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const AFTER_SECONDS = 12;
const MIN_RUN_SECONDS = 40;

async function start(nodes: readonly number[], policy: Partial<Sharing> = {}) {
  const delays = { afterMs: 1000 * AFTER_SECONDS, minRunMs: 1000 * MIN_RUN_SECONDS };
  return await GuestWorld.start({
    nodes,
    roles: { ml: {}, data: {} },
    config: { sharing: { ...DEFAULT_SHARING, reclaim: 'FairShare', ...delays, ...policy } },
  });
}

const borrowersIn = ({ live }: GuestWorld): number =>
  live.filter((pod) => isRunning(pod) && pod.metadata.namespace !== 'ml').length;

const BACKLOGS = {
  'a Job': (world: GuestWorld) => void world.run(BatchJob, 'data/etl', 20),
  'an AdhocJob': (world: GuestWorld) => world.service('etl', 'data', 20, { isAdhoc: true }),
  'a framework': async (world: GuestWorld) => {
    const framework = Object.assign(new PretendFramework(world.clock, 'data'), {
      filters: { refuse_seconds: 1 },
    });
    await Promise.all([framework.subscribe(world.leader.operator), world.pass(1)]);
    for (const { metadata } of world.api.all(FRAMEWORKS))
      world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { tier: 'preemptible' } });
    await world.pass(1);
    framework.wanted = 20;
  },
};

describe.each(Object.entries(BACKLOGS))('beside the backlog of %s', (_name, addBacklog) => {
  test('a freed CPU stays free for the Pod that will reclaim the rest', async () => {
    const world = await start([8]);
    const short = await world.launch(BatchJob, 'ml/short', 1);
    await addBacklog(world);
    await world.pass(MIN_RUN_SECONDS + 2);
    const train = world.run(BatchJob, 'ml/train', 1, { cpus: 3 });
    await world.pass(2);
    short.remove();
    await world.pass(AFTER_SECONDS - 4);
    expect(borrowersIn(world)).toBe(7);
    await world.until(() => train.running.length === 1, 45);
    expect(borrowersIn(world)).toBe(5);
  });

  test('a Pod that a rollout has evicted gets its capacity back, although its Job backs off', async () => {
    const world = await start([6]);
    world.quota('ml', { guarantees: { cpus: 3 } });
    const inference = await world.deploy('ml/inference', 1);
    inference.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    const train = await world.launch(BatchJob, 'ml/train', 1, { cpus: 2 });
    train.backOffMs = 10_000;
    await addBacklog(world);
    await world.until(() => borrowersIn(world) === 3, 20);
    inference.rollOut();
    await world.until(() => train.running.length === 0 && inference.renewed.length === 1);
    await world.until(() => train.running.length === 1, 15);
    expect(borrowersIn(world)).toBe(3);
  });
});

describe('a freed CPU goes to the borrower', () => {
  /** `ml` runs 1 CPU, and `data` runs the other 5 from a backlog. */
  async function shared(policy: Partial<Sharing> = {}) {
    const world = await start([6], policy);
    const short = await world.launch(BatchJob, 'ml/short', 1);
    const etl = world.run(BatchJob, 'data/etl', 20);
    await world.pass(MIN_RUN_SECONDS + 2);
    return { world, short, etl };
  }

  test.each([
    { when: 'reclaim is off', policy: { reclaim: 'Never' } as const },
    { when: "the waiting Pod is beyond its role's share", plan: { cpus: 4 } },
    { when: 'the waiting Pod cannot run there', plan: { cpus: 2, ...onHost('node-9') } },
    { when: "the waiting Pod's role may not preempt", role: { preemption: { enabled: false } } },
    { when: 'the other borrowers are too young', policy: { minRunMs: 3_600_000 } },
  ])('at once if $when', async ({ policy, plan = { cpus: 2 }, role }) => {
    const { world, short, etl } = await shared(policy);
    if (role) world.role('ml', role);
    world.run(BatchJob, 'ml/train', 1, plan);
    await world.pass(2);
    short.remove();
    await world.until(() => etl.running.length === 6, 5);
  });

  test("within reclaim's delay, although new Pods keep arriving", async () => {
    const { world, short, etl } = await shared();
    const waiting = [world.run(BatchJob, 'ml/train-0', 1, { cpus: 2 })];
    await world.pass(2);
    short.remove();
    const running: number[] = [];
    for (let at = 1; at <= 4; at++) {
      waiting.push(world.run(BatchJob, `ml/train-${at}`, 1, { cpus: 2 }));
      await world.pass(2);
      waiting.shift()?.remove();
      await world.pass(2);
      running.push(etl.running.length);
    }
    expect(running).toEqual([5, 5, 6, 6]);
  });
});

describe.each(['Deployment', 'ServiceJob'])(
  'once reclaim has taken the broken Pod of a %s',
  (kind) => {
    async function stuck(jobs: number) {
      const world = await start([4]);
      world.role('ml', { weight: 3 });
      world.admitPods((pod) =>
        JSON.stringify(pod.spec.containers).includes('broken')
          ? {
              ...pod,
              metadata: {
                ...pod.metadata,
                annotations: { ...pod.metadata.annotations, [FAILS_TO_START]: 'true' },
              },
            }
          : pod,
      );
      const web = kind === 'Deployment' ? await world.deploy('data/web', 1) : undefined;
      if (web) web.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
      else await world.serve('web', 'data', 2);
      const rollOut = (image: string) => {
        const { metadata = {}, spec } = guestTemplate('web', {});
        const containers = spec.containers.map((each) => ({ ...each, image }));
        if (web) web.rollOut({ metadata, spec: { ...spec, containers } });
        else world.editService('web', { template: { image } });
      };
      await world.launch(BatchJob, 'ml/long', 2);
      rollOut('broken:2');
      await world.pass(MIN_RUN_SECONDS + 2);
      const short = world.run(BatchJob, 'ml/short', 3, { runSeconds: 3 });
      short.completions = jobs;
      await world.until(() => short.succeeded === 1, AFTER_SECONDS + 15);
      return { world, short, rollOut };
    }

    test('the capacity stays with the role that is below its share', async () => {
      const { world, short } = await stuck(4);
      await world.until(() => short.succeeded === 4, 25);
    });

    test('the service keeps the Pod that serves', async () => {
      const { world } = await stuck(10);
      await world.pass(45);
      expect(
        world.live.filter((pod) => isRunning(pod) && pod.metadata.labels?.['app'] === 'web'),
      ).toHaveLength(1);
    });

    test('a corrected template is served first again', async () => {
      const { world, rollOut } = await stuck(1_000);
      rollOut('mended:3');
      const isMended = (pod: (typeof world.live)[number]) =>
        isRunning(pod) && JSON.stringify(pod.spec.containers).includes('mended');
      await world.until(() => world.live.some(isMended), 20);
    });
  },
);
