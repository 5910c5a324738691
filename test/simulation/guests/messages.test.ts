import { describe, expect, test } from '@jest/globals';
import { EVENTS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob, Buildbot, Deployment } from './controllers.ts';
import { isEvicted } from './guestFacts.ts';
import { type GuestPlan, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const sharing = { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } as const;
const GANG = { annotations: { 'mezzo.dev/gang-size': '4' } };

describe('a waiting Pod is told', () => {
  test('which resource its gang lacks, if some members fit', async () => {
    const world = await GuestWorld.start({ nodes: [8] });
    await world.deploy('web/shop', 3, { tier: 'production' });
    const train = world.run(BatchJob, 'batch/train', 4, { cpus: 2, ...GANG });
    const lack = /for 4 instances: beside the instances that fit, 1 node has too little cpus free/;
    await world.untilEvent(() => train.gated[0], lack, 15);
  });

  test.each([
    { node: 'node-1', isNamed: false },
    { node: 'node-2', isNamed: true },
  ])('of a borrower only if it runs where the Pod can ($node)', async ({ node, isNamed }) => {
    const world = await GuestWorld.start({
      nodes: [2, 10],
      roles: { db: {}, web: {}, batch: {} },
      config: { sharing: { ...sharing, afterMs: 300_000 } },
    });
    await world.deploy('db/db', 2, { tier: 'production', ...onHost('node-1') });
    await world.deploy('batch/sum', 10, onHost('node-2'));
    const shop = world.run(Deployment, 'web/shop', 2, onHost(node));
    await world.pass(20);
    const summary = world.podSets('web')[0]?.pending?.summary ?? '';
    expect([shop.gated.length, summary]).toEqual([2, expect.stringContaining('too little cpus')]);
    expect(summary.includes('role batch borrows')).toBe(isNamed);
  });

  test.each([
    { minAvailable: 4, cause: ', because 2 replicas that Mezzo keeps waiting use up the budget' },
    { minAvailable: 6, cause: '' },
  ])(
    'of gated replicas only if the budget would allow more with them (minAvailable $minAvailable)',
    async ({ minAvailable, cause }) => {
      const world = await GuestWorld.start({ nodes: [4] });
      world.namespace('apps', 'batch', 'admitted');
      const cache = world.run(Deployment, 'apps/cache', 6);
      await world.until(() => cache.running.length === 4);
      world.budget('cache', { minAvailable });
      const urgent = world.run(BatchJob, 'web/urgent', 1, { tier: 'production' });
      await world.untilEvent(() => urgent.gated[0], RegExp(`no eviction now${cause}; relax`), 20);
    },
  );

  test.each([
    { own: 2, count: 1, plan: {}, says: 'role web already has its share of cpus' },
    {
      own: 1,
      count: 1,
      plan: { cpus: 2 },
      says: 'role web has too little left of its share of cpus',
    },
    {
      own: 0,
      count: 4,
      plan: GANG,
      says: 'role web would hold more than its share of cpus',
    },
  ])('that $says', async ({ own, count, plan, says }) => {
    const world = await GuestWorld.start({ nodes: [4], config: { sharing } });
    await world.deploy('batch/sum', 2);
    if (own > 0) await world.deploy('web/shop', own);
    world.run(BatchJob, 'web/report', count, plan);
    await world.pass(30);
    expect(world.podSets('web').find(({ pending }) => pending)?.pending?.summary).toContain(says);
  });

  test.each([
    { holder: 'web/sum', plan: {} },
    { holder: 'batch/sum', plan: { tier: 'production' } },
  ])('of no share if a larger one would not help ($holder)', async ({ holder, plan }) => {
    const world = await GuestWorld.start({ nodes: [4], config: { sharing } });
    await world.deploy(holder, 3, plan);
    world.run(BatchJob, 'web/report', 2);
    await world.pass(30);
    expect(world.podSets('web').find(({ pending }) => pending)?.pending?.summary).not.toContain(
      'share',
    );
  });

  test("of no reclaim while its gang exceeds its own role's limit", async () => {
    const world = await GuestWorld.start({ nodes: [], config: { sharing } });
    world.apply({ kind: 'node', name: 'node-1', cpus: 16, gpus: 8 });
    world.quota('web', { limits: { cpus: 4 } });
    await world.deploy('web/shop', 1);
    await world.deploy('batch/sum', 7, { gpus: 1 });
    world.run(BatchJob, 'web/train', 4, { gpus: 1, ...GANG });
    await world.pass(30);
    const summary = world.podSets('web').find(({ pending }) => pending)?.pending?.summary;
    expect(summary).toContain('the Quota of role web leaves too little cpus');
    expect(summary).not.toMatch(/share|reclaimed/);
  });

  test.each([
    { kind: 'Job', plan: {} },
    { kind: 'gang', plan: { annotations: { 'mezzo.dev/gang-size': '2' } } },
  ])('of essential Pods, with a remedy that works and no promise ($kind)', async ({ plan }) => {
    const config = { sharing: { ...sharing, afterMs: 30_000, minRunMs: 70_000 } };
    const world = await GuestWorld.start({ nodes: [4], config });
    for (const name of 'abcd') await world.deploy(`batch/${name}`, 1);
    const report = world.run(BatchJob, 'web/report', 2, plan);
    const why = () => world.podSets('web')[0]?.pending?.summary;
    // First its own wait is not over, and then the others have not run long enough.
    for (const seconds of [15, 30, 50]) {
      await world.pass(seconds);
      expect(why()).not.toContain('may be reclaimed');
      expect(why()).toMatch(/Pods that are essential.*mezzo.dev\/tier=preemptible/);
    }
    expect(why()).toMatch(/on namespace batch.*role web is below its fair share/);
    const labels = { 'mezzo.dev/tier': 'preemptible' };
    world.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata: { labels } });
    await world.until(() => report.running.length === 2, 60);
  });

  test("of a budget's last disruption", async () => {
    const world = await GuestWorld.start({ nodes: [4], config: { sharing } });
    world.namespace('apps', 'batch', 'admitted');
    await world.deploy('apps/cache', 4, { tier: 'preemptible' });
    world.budget('cache', { minAvailable: 3 });
    world.run(Deployment, 'web/shop', 1);
    await world.pass(30);
    expect(world.podSets('web')[0]?.pending?.summary).toMatch(
      /are essential.*apps\/cache to allow one disruption; relax that budget.*borrows capacity$/,
    );
  });

  test('no time for a reclaim that a budget blocks', async () => {
    const world = await GuestWorld.start({ nodes: [4], config: { sharing } });
    world.namespace('apps', 'batch', 'admitted');
    await world.deploy('apps/cache', 4);
    world.budget('cache', { minAvailable: 4 });
    const shop = world.run(Deployment, 'web/shop', 1);
    await world.untilEvent(() => shop.gated[0], /no eviction now.*role batch borrows capacity/, 30);
    expect(world.podSets('web')[0]?.pending?.summary).toMatch(/borrows capacity$/);
  });
});

test('no PreemptionBlocked is sent while young tasks may still make room', async () => {
  const config = { sharing: { ...sharing, minRunMs: 40_000 } };
  const world = await GuestWorld.start({ nodes: [8], config });
  await world.deploy('batch/cache', 7);
  world.budget('batch/cache', { maxUnavailable: 1 }, { app: 'cache' });
  await world.pass(45);
  await world.launch(BatchJob, 'batch/young', 1);
  const shop = world.run(Deployment, 'web/shop', 4);
  await world.pass(20);
  expect(notesOf(world, 'PreemptionBlocked')).toBe('');
  await world.pass(60);
  expect(shop.running).toHaveLength(1);
  expect(notesOf(world, 'PreemptionBlocked')).toContain('PodDisruptionBudget batch/cache');
});

test.each([
  { priority: 0, isSaid: true },
  { priority: 1, isSaid: false },
])('events and records say if a spare task gives way (priority $priority)', async (story) => {
  const world = await GuestWorld.start({ nodes: [2] });
  await world.launch(BatchJob, 'web/workers', 2);
  const annotations = { 'mezzo.dev/priority': String(story.priority) };
  await world.deploy('web/api', 1, { annotations });
  const texts = [
    notesOf(world, 'TaskPreempted'),
    notesOf(world, 'PreemptionStarted'),
    JSON.stringify(world.podSets('web').map(({ preempted }) => preempted)),
  ];
  for (const text of texts) {
    expect(text).toContain('PriorityWithinRole');
    expect(text.includes('a spare task gives way to an essential one')).toBe(story.isSaid);
  }
});

test('an eviction of a gang does not say that all its members ran on one node', async () => {
  const world = await GuestWorld.start({ nodes: [1, 1, 1, 1] });
  await world.deploy('batch/train', 4, { ...GANG, podSpec: { terminationGracePeriodSeconds: 0 } });
  await world.deploy('web/shop', 1, { tier: 'production' });
  expect(notesOf(world, 'PreemptionStarted')).toMatch(
    /^evicts (batch\/train\S+ ){4}to free capacity on node-\d for a Pod/,
  );
});

test('the record of a victim names the owner of the Pod that got its room', async () => {
  const world = await GuestWorld.start({ nodes: [1] });
  await world.deploy('batch/old', 1);
  await world.deploy('web/shop', 1, { tier: 'production' });
  expect(world.podSets('batch').flatMap(({ preempted = [] }) => preempted)).toMatchObject([
    {
      by: expect.stringMatching(/^PodSet\/web\//),
      message: expect.stringMatching(/^for Deployment\/web\/shop; eviction rule "higher tier"/),
    },
  ]);
});

test('a victim of reclaim learns that its room was borrowed', async () => {
  const world = await GuestWorld.start({ nodes: [2], config: { sharing } });
  await world.launch(BatchJob, 'batch/work', 2);
  await world.deploy('web/shop', 1);
  expect(notesOf(world, 'TaskPreempted')).toContain(
    "a task within its role's fair share goes before a task whose capacity is borrowed",
  );
});

function notesOf({ api }: GuestWorld, wanted: string): string {
  const events = [...api.all(EVENTS)] as readonly { reason?: string; note?: string }[];
  return events.flatMap(({ reason, note }) => (reason === wanted ? note : [])).join('\n');
}

interface Eviction {
  readonly path: string;
  readonly event: RegExp;
  /** The Pods of `batch/old`, of which three run on a node of 3 CPUs. */
  readonly plan?: GuestPlan;
  readonly cause: (world: GuestWorld, old: Deployment) => unknown;
}

const EVICTIONS: readonly Eviction[] = [
  {
    path: 'a preemption',
    event: /TaskPreempted: .*preempted by .*web\/shop/,
    cause: (world) => world.run(Deployment, 'web/shop', 1, { tier: 'production' }),
  },
  {
    path: 'a Pod without a controller',
    event: /TaskPreempted: .*preempted by Pod\/web\/build/,
    cause: (world) => world.run(Buildbot, 'web/build', 1, { tier: 'production' }),
  },
  {
    path: 'reclaim',
    event: /TaskPreempted: .*ReclaimFairShare/,
    cause: (world) => world.run(Deployment, 'web/shop', 1),
  },
  {
    path: 'a rollout',
    event: /Replaced: .*the rollout of its Deployment/,
    cause(_world, old) {
      old.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
      old.rollOut();
    },
  },
  {
    path: 'a broken gang',
    event: /GangIncomplete: the Pod is evicted, because its gang has had fewer than 3/,
    plan: { annotations: { 'mezzo.dev/gang': 'old', 'mezzo.dev/gang-size': '3' } },
    async cause(world, old) {
      world.quota('batch', { limits: { cpus: 2 }, force: true });
      await world.pass(2);
      for (const pod of old.running.slice(0, 1)) old.deletePod(pod);
      world.run(Deployment, 'web/rival', 1, { cpus: 2 });
    },
  },
  {
    path: 'a limit',
    event: /OverLimit: the Pod is evicted, because it did not pass Mezzo's gate/,
    plan: { cpus: 0.5, podSpec: { nodeName: 'node-1', terminationGracePeriodSeconds: 0 } },
    async cause(world, old) {
      world.quota('batch', { limits: { cpus: '1500m' } });
      await world.pass(2);
      old.scale(4);
    },
  },
];

test.each(EVICTIONS)(
  'a Pod that is evicted for $path has an event with the cause, even if replies are lost',
  async ({ event, plan, cause }) => {
    const world = await GuestWorld.start({ nodes: [3], config: { sharing } });
    const old = await world.deploy('batch/old', 3, plan);
    const victims = new Map<string | undefined, Pod>();
    world.api.onCommit(({ ref, change }) => {
      const pod = change.object as Pod;
      if (ref.plural === 'pods' && isEvicted(pod)) victims.set(pod.metadata.uid, pod);
    });
    // Only the replies to an eviction and to the record of a victim are lost.
    const progress = () =>
      victims.size + world.podSets('batch').flatMap(({ preempted }) => preempted ?? []).length;
    let known = 0;
    world.network.losesReply = () => known < (known = progress());
    await cause(world, old);
    await world.until(() => victims.size > 0, 120);
    await world.pass(20);
    for (const pod of victims.values()) expect(world.events(pod)).toMatch(event);
  },
);

test('a Pod whose eviction never arrives is not said to be preempted, even if a user deletes it later', async () => {
  const world = await GuestWorld.start({ nodes: [3], config: { sharing } });
  const old = await world.deploy('batch/old', 3);
  const pods = old.running;
  // The dry runs pass, and the loss is recorded before the eviction.
  let lostRequests = 0;
  world.network.faultOf = (what) => {
    const isRecorded = world.podSets('batch').some(({ preempted }) => preempted?.length);
    if (!what.startsWith('evict') || !isRecorded) return undefined;
    lostRequests += 1;
    return 'requestLost';
  };
  world.run(Deployment, 'web/shop', 1, { tier: 'production' });
  await world.until(() => lostRequests > 0, 120);
  await world.pass(10);
  expect(old.running).toHaveLength(3);
  for (const pod of pods) old.deletePod(pod);
  await world.pass(10);
  for (const pod of pods) expect(world.events(pod)).not.toMatch(/TaskPreempted/);
});
