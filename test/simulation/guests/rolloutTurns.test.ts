import { describe, expect, test } from '@jest/globals';
import { DEFAULT_SHARING } from '../../../common/model/sharing.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { keyOf } from '../jobs.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { isActive, isGated } from './guestFacts.ts';
import { type GuestPlan, guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

interface Plan {
  readonly services: number;
  readonly deadline?: number | undefined;
  readonly minRunMs?: number;
  /** The CPUs of each service's Pod. The default is 1, as for each Pod of the Job. */
  readonly sizes?: readonly number[];
}

/** Two equal teams fill a cluster: `shop` with services of one Pod, and `data` with a Job. */
async function start({ services: length, deadline, minRunMs = 0, sizes }: Plan) {
  const count = sizes?.reduce((sum, size) => sum + size) ?? length;
  const sharing = { ...DEFAULT_SHARING, reclaim: 'FairShare', minRunMs } as const;
  const world = await GuestWorld.start({
    nodes: [count, count],
    roles: { shop: {}, data: {} },
    config: { sharing },
  });
  const services = Array.from({ length }, (_, at) => {
    const service = world.run(Deployment, `shop/web${at}`, 1, { cpus: sizes?.[at] ?? 1 });
    service.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    service.progressDeadlineSeconds = deadline;
    return service;
  });
  const job = await world.launch(BatchJob, 'data/etl', count);
  await world.pass(5 + minRunMs / 1000);
  // What `data` loses: the most Pods at a time, and the sum of their waits.
  const loss = { most: 0, seconds: 0, evictions: 0 };
  let [missing, sinceMs, fewestServing] = [0, 0, 1];
  world.api.onCommit(() => {
    loss.seconds += (missing * (world.clock.nowMs() - sinceMs)) / 1000;
    [missing, sinceMs] = [job.gated.length, world.clock.nowMs()];
    loss.most = Math.max(loss.most, missing);
    loss.evictions = job.created - count;
    fewestServing = Math.min(fewestServing, ...services.map(({ running }) => running.length));
  });
  const [first, second] = services as [Deployment, Deployment];
  return { world, services, first, second, job, loss, fewestServing: () => fewestServing };
}

const breakIt = (service: Deployment, { annotations }: GuestPlan = {}) =>
  service.rollOut(
    guestTemplate(service.name, { annotations: { ...annotations, [FAILS_TO_START]: 'true' } }),
  );

const extraPodOf = ({ pods }: Deployment) =>
  pods.slice(1).find((pod) => isActive(pod) && !isGated(pod));

describe('the other team', () => {
  test('loses one Pod to broken rollouts, for half of the time, and once to each', async () => {
    const { world, services, job, loss, fewestServing } = await start({
      services: 3,
      deadline: 100,
    });
    // The passes must keep to the turns before the owners are read.
    world.network.webhook = { calls: /^get deployments/, delayMs: 1500, fails: false };
    for (const service of services) breakIt(service);
    await world.pass(900);
    expect([job.running.length, fewestServing()]).toEqual([3, 1]);
    expect(loss).toMatchObject({ most: 1, evictions: 3 });
    expect(loss.seconds).toBeLessThan(3 * 110);
  });

  test.each([
    { when: 'the preemption ends after the start of its Pod', patchMs: 2500 },
    { when: 'the stalled Pod is ready, but replaces no old Pod', isReady: true },
    { when: 'minRunSeconds is longer than a turn and its pause', minRunMs: 150_000 },
  ])('has its room back between two turns if $when', async ({ patchMs, isReady, minRunMs = 0 }) => {
    // The second rollout needs the room of the stalled Pod and one more CPU.
    const plan = { services: 2, deadline: 60, minRunMs, sizes: [1, 2] };
    const { world, first, second, job } = await start(plan);
    if (patchMs) world.network.webhook = { calls: /^patch pods /, delayMs: patchMs, fails: false };
    breakIt(first);
    await world.until(() => extraPodOf(first)?.spec.nodeName !== undefined, 70);
    await world.pass(2);
    const lastTransitionTime = isoTime(world.clock.nowMs());
    const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime }];
    if (isReady) world.setStatus(PODS, keyOf(extraPodOf(first) as never), { conditions });
    second.rollOut();
    await world.pass(70);
    expect([job.running.length, second.renewed.length]).toEqual([3, 0]);
    await world.pass(35);
    expect([job.running.length, second.renewed.length]).toEqual([3, 0]);
    await world.until(() => second.renewed.length === 1, 200);
  });

  test('loses no second Pod while the release of an extra Pod is slow', async () => {
    const { world, services, loss } = await start({ services: 2, deadline: 100 });
    world.network.webhook = { calls: /^patch pods /, delayMs: 2500, fails: false };
    for (const service of services) breakIt(service);
    await world.pass(90);
    expect(loss.evictions).toBe(1);
  });

  test('reads that a rollout holds its room, and for how long', async () => {
    const { world, first, job } = await start({ services: 2, deadline: 100 });
    breakIt(first);
    await world.until(() => extraPodOf(first) !== undefined, 70);
    await world.pass(60);
    const events = world.events(job.gated[0]).split('\n');
    expect(events.at(-1)).toMatch(/blocked by the rollout of Deployment\/shop\/web0, .* 600 s/);
    for (const event of events) expect(event).toMatch(/rollout.* 600 s/);
  });

  test('waits at most 600 s, whatever the deadline is', async () => {
    const { world, first, job, loss } = await start({
      services: 1,
      deadline: 3600,
      minRunMs: 300_000,
    });
    breakIt(first);
    await world.pass(680);
    expect(job.running).toHaveLength(1);
    expect(Math.round(loss.seconds / 20)).toBe(30);
  });

  test.each(['budget', 'annotation', 'flapping'])('gets its Pod back despite %s', async (kind) => {
    const { world, first, job, loss } = await start({ services: 1, deadline: 60 });
    if (kind === 'budget') world.budget('shop/web0', { minAvailable: 1 });
    breakIt(
      first,
      kind === 'annotation' ? { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } } : {},
    );
    for (let step = 0; step < 30; step += 1) {
      await world.pass(10);
      const pod = kind === 'flapping' ? extraPodOf(first) : undefined;
      const lastTransitionTime = isoTime(world.clock.nowMs());
      const conditions = [
        { type: 'Ready', status: step % 2 ? 'True' : 'False', lastTransitionTime },
      ];
      if (pod) world.setStatus(PODS, keyOf(pod), { conditions });
    }
    expect([job.running.length, first.running.length, loss.evictions]).toEqual([1, 1, 1]);
    expect(loss.seconds).toBeLessThan(70);
  });

  test('loses one Pod to a template whose Pods end again and again', async () => {
    const { world, first, job, loss } = await start({ services: 1 });
    breakIt(first);
    await world.until(() => extraPodOf(first) !== undefined, 70);
    await world.pass(5);
    first.deletePod(extraPodOf(first) as never);
    await world.pass(200);
    expect([job.running.length, loss.evictions]).toEqual([1, 1]);
  });

  test('keeps its Pod half of the time if one broken template follows another', async () => {
    const { world, first, loss } = await start({ services: 1 });
    for (let count = 0; count < 6; count += 1) {
      breakIt(first);
      await world.pass(150);
    }
    expect(loss.most).toBe(1);
    expect(loss.seconds).toBeLessThan(900 * 0.6);
  });

  test('loses no more if the operator is killed in each phase', async () => {
    const { world, services, job, loss } = await start({ services: 2, deadline: 100 });
    for (const service of services) breakIt(service);
    for (let count = 0; count < 10; count += 1) {
      await world.pass(70);
      world.replaceLeader();
    }
    await world.pass(60);
    expect(job.running).toHaveLength(2);
    expect(loss).toMatchObject({ most: 1, evictions: 2 });
    expect(loss.seconds).toBeLessThan(2 * 140);
  });
});

describe('the role that rolls out', () => {
  test('ends nineteen healthy rollouts behind a broken one', async () => {
    const { world, services, first, job, loss, fewestServing } = await start({
      services: 20,
      deadline: 60,
    });
    breakIt(first);
    await world.until(() => extraPodOf(first) !== undefined, 70);
    const healthy = services.slice(1);
    for (const service of healthy) service.rollOut();
    await world.until(() => healthy.every(({ renewed }) => renewed.length === 1), 300);
    await world.until(() => job.running.length === 20, 60);
    expect([first.renewed.length, fewestServing(), loss.most]).toEqual([0, 1, 1]);
    expect(loss.seconds).toBeLessThan(200);
  });

  test('reads why each rollout waits, and goes on with a corrected template', async () => {
    const { world, first, second } = await start({ services: 2, deadline: 100 });
    breakIt(first);
    await world.until(() => extraPodOf(first) !== undefined, 70);
    const { name } = extraPodOf(first)?.metadata ?? {};
    second.rollOut();
    const summaries = () =>
      world
        .podSets('shop')
        .map(({ pending }) => pending?.summary)
        .join('\n');
    await world.pass(60);
    expect(summaries()).toContain(
      'only one rollout at a time may exceed the fair share of role shop, and Deployment/shop/web0 has the turn',
    );
    await world.pass(100);
    const cause = `because Pod ${name} got room by preemption and replaced no old Pod`;
    expect(summaries()).toMatch(new RegExp(`of role shop until \\S+, ${cause}`));
    expect(summaries()).toContain(`gets no second turn for an extra Pod, ${cause}`);
    await world.until(() => second.renewed.length === 1, 90);
    first.rollOut(guestTemplate('web0', {}));
    await world.until(() => first.renewed.length === 1, 90);
  });

  test('is advised to accept downtime only if waiting brings no room', async () => {
    const { world, first, second } = await start({ services: 2, deadline: 100 });
    breakIt(first);
    await world.pass(10);
    const waiting = first.gated[0];
    expect(world.events(waiting)).toContain('the rollout needs no action');
    await world.until(() => extraPodOf(first) !== undefined, 70);
    second.rollOut();
    await world.pass(150);
    expect(world.events(waiting) + world.events(second.gated[0])).not.toContain('maxUnavailable');
    expect(world.events(first.gated[0])).toMatch(/no second turn.*maxUnavailable/);
  });

  test('is promised no room if it may not preempt', async () => {
    const { world, first } = await start({ services: 1 });
    world.edit(ROLES, 'shop', { preemption: { enabled: false } });
    await world.pass(2);
    first.rollOut();
    await world.pass(10);
    expect(world.events(first.gated[0])).toContain('a higher maxUnavailable');
    expect(world.events(first.gated[0])).not.toContain('needs no action');
  });

  test('gets its turn again if other work evicts the Pod before the deadline', async () => {
    const { world, first } = await start({ services: 1 });
    breakIt(first);
    await world.until(() => extraPodOf(first) !== undefined, 70);
    await world.pass(5);
    const node = extraPodOf(first)?.spec.nodeName;
    const urgent = await world.deploy('data/urgent', 1, {
      tier: 'production',
      podSpec: onHost(node ?? ''),
    });
    expect(extraPodOf(first)).toBeUndefined();
    urgent.remove();
    await world.pass(100);
    expect(extraPodOf(first)).toBeDefined();
  });

  test('keeps a slow Pod until the deadline, however long it has queued', async () => {
    const { world, first, second, loss } = await start({ services: 2, deadline: 100 });
    for (const service of [first, second]) breakIt(service);
    for (let count = 0; count < 2; count += 1) {
      const starting = () =>
        [first, second].map(extraPodOf).find((pod) => pod?.status?.phase === 'Pending');
      await world.until(() => starting() !== undefined, 90);
      await world.pass(90);
      const conditions = [
        { type: 'Ready', status: 'True', lastTransitionTime: isoTime(world.clock.nowMs()) },
      ];
      world.setStatus(PODS, keyOf(starting() as never), { phase: 'Running', conditions });
    }
    await world.pass(5);
    expect([first.renewed.length, second.renewed.length, loss.most]).toEqual([1, 1, 1]);
  });
});
