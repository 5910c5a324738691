import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { FAILS_TO_START, NEVER_STOPS } from '../kubelet.ts';
import { BatchJob, DaemonSet, Deployment, StatefulSet } from './controllers.ts';
import { isUnplaced } from './guestFacts.ts';
import { type GuestPlan, guestTemplate, onHost, withRequests } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const FAIR = { sharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 } } as const;
const PAUSE: GuestPlan = {
  podSpec: {
    priority: -10,
    containers: [{ name: 'main', image: 'pause:3', resources: { requests: { cpu: '1' } } }],
  },
};
const HIGH: GuestPlan = { podSpec: { priority: 1000 } };

const counts = (...owners: readonly { running: readonly unknown[] }[]) =>
  owners.map(({ running }) => running.length);
const isUnschedulable = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;

describe('Pods of a lower priority', () => {
  test.each(['plain', 'batch'])('pause Pods in namespace %s make room once', async (namespace) => {
    const world = await GuestWorld.start({ nodes: [4], config: FAIR });
    const pause = await world.deploy(`${namespace}/pause`, 4, PAUSE);
    const shop = world.run(Deployment, 'web/shop', 4);
    await world.pass(120);
    expect([counts(shop, pause), shop.created]).toEqual([[4, 0], 4]);
  });

  test('their room is divided by shares, and the other Pods keep their gates', async () => {
    const world = await GuestWorld.start({ nodes: [4, 4] });
    await world.deploy('plain/pause', 6, PAUSE);
    const first = await world.launch(BatchJob, 'batch/first', 2);
    const [more, shop] = [
      world.run(BatchJob, 'batch/more', 9),
      world.run(Deployment, 'web/shop', 9),
    ];
    await world.pass(60);
    expect([counts(first, more, shop), world.live.filter(isUnplaced)]).toEqual([[2, 2, 4], []]);
  });

  test('they go before any task, and without a warning', async () => {
    const world = await GuestWorld.start({ nodes: [4] });
    const pause = await world.deploy('plain/pause', 2, PAUSE);
    const batch = await world.launch(BatchJob, 'batch/work', 2);
    const shop = await world.deploy('web/shop', 3, { tier: 'production' });
    await world.pass(15);
    expect([counts(shop, pause, batch), batch.created]).toEqual([[3, 0, 1], 3]);
    expect(shop.pods.map((pod) => world.events(pod)).join()).not.toContain(
      'KubeSchedulerPreempted',
    );
  });

  test('their room is taken only up to the limit', async () => {
    const world = await GuestWorld.start({ nodes: [4], limits: { web: 2 } });
    const pause = await world.deploy('plain/pause', 4, PAUSE);
    const shop = world.run(Deployment, 'web/shop', 4);
    await world.pass(60);
    expect([counts(shop, pause), shop.created]).toEqual([[2, 2], 4]);
  });

  test.each([
    { beside: 'plain', started: 1 },
    { beside: 'batch', started: 0 },
  ])('a PriorityClass preempts outsiders, but never risks a rival ($beside)', async (row) => {
    const world = await GuestWorld.start({ nodes: [2] });
    await world.deploy(`${row.beside}/other`, 1);
    await world.deploy('plain/outside', 1);
    const shop = world.run(Deployment, 'web/shop', 1, HIGH);
    await world.pass(60);
    expect([shop.running.length, world.scheduler.victims.length]).toEqual([
      row.started,
      row.started,
    ]);
  });
});

describe('counted Pods', () => {
  const RUNNER: GuestPlan = { podSpec: { priority: -100 } };

  /** Six counted Pods of role `batch` fill the only node. */
  async function withRunners(plan = RUNNER, limits = {}) {
    const world = await GuestWorld.start({ nodes: [6], config: FAIR, limits });
    world.namespace('ci', 'batch', 'counted');
    return { world, runners: await world.deploy('ci/runners', 6, plan) };
  }

  test('of negative priority give way once, as many as needed, and return', async () => {
    const { world, runners } = await withRunners();
    const shop = world.run(Deployment, 'web/shop', 2);
    await world.until(() => shop.running.length === 2);
    await world.pass(300);
    expect([counts(shop, runners), shop.created, runners.created]).toEqual([[2, 4], 2, 8]);
    expect(shop.pods.map((pod) => world.events(pod)).join()).not.toContain(
      'KubeSchedulerPreempted',
    );
    await world.untilAllocated('batch', 4);
    await world.untilAllocated('web', 2);
    shop.scale(0);
    await world.until(() => runners.running.length === 6);
    await world.untilAllocated('batch', 6);
  });

  test.each<{ when: string; plan?: GuestPlan; limits?: object; stay: number }>([
    { when: 'a limit lets only one Pod start', limits: { web: 1 }, stay: 5 },
    { when: 'the Pods would not fit anyway', plan: { cpus: 7 }, stay: 6 },
    { when: 'the Pods may not preempt', plan: { podSpec: { preemptionPolicy: 'Never' } }, stay: 6 },
    { when: 'the Pods rank no higher', plan: RUNNER, stay: 6 },
    { when: 'the Pods are a gang', plan: { annotations: { 'mezzo.dev/gang-size': '2' } }, stay: 6 },
  ])('of negative priority: $stay stay if $when', async ({ plan, limits, stay }) => {
    const { world, runners } = await withRunners(RUNNER, limits);
    world.run(Deployment, 'web/shop', 2, plan);
    await world.pass(60);
    expect([runners.running.length, world.scheduler.victims.length]).toEqual([stay, 6 - stay]);
  });

  test('of negative priority give way only once to Pods that never start', async () => {
    const { world, runners } = await withRunners();
    const annotations = { [FAILS_TO_START]: 'ImagePullBackOff' };
    const shop = world.run(Deployment, 'web/shop', 2, { annotations });
    await world.pass(900);
    expect([runners.running.length, runners.created - 6, shop.created]).toEqual([4, 2, 2]);
  });

  test('of negative priority stay for a job and a gang, and the reason says so', async () => {
    const { world, runners } = await withRunners();
    const gang = world.run(Deployment, 'web/gang', 2, {
      annotations: { 'mezzo.dev/gang-size': '2' },
    });
    world.service('api', 'web', 1, { tier: 'production' });
    await world.pass(20);
    const sentence =
      'kube-scheduler may preempt those of negative priority, but not for a gang, a Mezzo job or a framework';
    expect([counts(gang, runners), runners.created]).toEqual([[0, 6], 6]);
    expect(world.events(gang.pods[0])).toContain(sentence);
    expect(world.why('api')).toContain(sentence);
  });

  test.each([
    { cpus: 2, says: 'kube-scheduler may preempt those' },
    { cpus: 3, says: 'Mezzo evicts no Pod that is only counted' },
  ])('of which two have a negative priority: a task of $cpus CPUs reads "$says"', async (row) => {
    const world = await GuestWorld.start({ nodes: [6] });
    world.namespace('ci', 'batch', 'counted');
    await world.deploy('ci/runners', 2, RUNNER);
    await world.deploy('ci/cache', 4);
    world.service('api', 'web', 1, { cpus: row.cpus });
    await world.pass(20);
    expect(world.why('api')).toContain(row.says);
  });

  test('of any other priority stay, and the reason names them', async () => {
    const { world, runners } = await withRunners({});
    const shop = world.run(Deployment, 'web/shop', 1, HIGH);
    world.service('api', 'web', 1);
    await world.pass(60);
    const sentence =
      'on node-1, 6 counted Pods request 6 cpus, and the largest (in another namespace, role batch) requests 1 cpus; Mezzo evicts no Pod that is only counted';
    expect([counts(shop, runners), runners.created]).toEqual([[0, 6], 6]);
    expect(world.events(shop.pods[0])).toContain(sentence);
    expect(world.why('api')).toContain(sentence);
  });
});

test('a rival on a node that a Pod cannot use does not keep it from preempting outsiders', async () => {
  const world = await GuestWorld.start({ nodes: [1, 1] });
  await world.deploy('batch/other', 1, { podSpec: onHost('node-1') });
  await world.deploy('plain/outside', 1);
  const shop = world.run(Deployment, 'web/shop', 1, {
    podSpec: { priority: 1000, ...onHost('node-2') },
  });
  await world.pass(60);
  expect(counts(shop)).toEqual([1]);
});

test.each([
  { beside: 'nothing', nodes: [2], rivals: 0, bound: 2 },
  { beside: 'a waiting rival', nodes: [2], rivals: 1, bound: 0 },
  { beside: 'a full node that is ready', nodes: [2, 1], rivals: 0, bound: 0 },
])('beside $beside, $bound Pods get a node that is not ready by tolerating that', async (row) => {
  const world = await GuestWorld.start({ nodes: row.nodes });
  const taint = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' } as const;
  world.edit(NODES, 'node-1', { taints: [taint] });
  world.setStatus(NODES, { name: 'node-1' }, { conditions: [{ type: 'Ready', status: 'False' }] });
  await world.pass(1);
  world.run(Deployment, 'batch/rival', row.rivals);
  const network = world.run(Deployment, 'web/network', 3, { podSpec: { tolerations: [taint] } });
  await world.pass(30);
  expect(network.pods.filter(({ spec }) => spec.nodeName === 'node-1')).toHaveLength(row.bound);
});

test.each([
  { task: 'higher', priority: 2000, daemons: 0 },
  { task: 'equal', priority: 0, daemons: 1 },
])(
  'beside a task of $task priority, $daemons Pods of a DaemonSet outlast a high Pod',
  async (row) => {
    const world = await GuestWorld.start({ nodes: [2] });
    const logs = await world.launch(DaemonSet, 'plain/logs', 1, { podSpec: onHost('node-1') });
    await world.launch(BatchJob, 'web/other', 1, { podSpec: { priority: row.priority } });
    const shop = world.run(Deployment, 'web/shop', 1, HIGH);
    await world.pass(60);
    expect(counts(shop, logs)).toEqual([1, row.daemons]);
  },
);

describe('a Pod that suits no node', () => {
  test.each<{ lacks: string; plan: GuestPlan }>([
    { lacks: 'size', plan: { cpus: 500 } },
    { lacks: 'labels', plan: { podSpec: onHost('other') } },
    { lacks: 'a resource', plan: { podSpec: withRequests({ 'example.com/licence': '1' }) } },
  ])('for its $lacks becomes unschedulable, and keeps its reason', async ({ plan }) => {
    const world = await GuestWorld.start({ nodes: [4] });
    const shop = world.run(Deployment, 'web/shop', 3, plan);
    await world.pass(30);
    const [pod, ...others] = shop.pods.filter(isUnschedulable);
    expect(others).toEqual([]);
    expect(world.events(pod)).toContain('ReleasedWithoutNode');
    expect(world.podSets('web')).toMatchObject([{ pending: { instances: 3 } }]);
  });

  test.each([
    { cpus: 2, admitted: 0 },
    { cpus: 3, admitted: 1 },
  ])('counts a replaced Pod of a DaemonSet once: $released of $cpus CPUs leave', async (row) => {
    const world = await GuestWorld.start({ nodes: [4] });
    const matchFields = [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }];
    const required = { nodeSelectorTerms: [{ matchFields }] };
    const logs = await world.launch(DaemonSet, 'plain/logs', 1, {
      cpus: 2,
      annotations: { [NEVER_STOPS]: 'true' },
      podSpec: {
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } },
      },
    });
    await world.deploy('batch/other', 1);
    world.deletePod(logs.running[0]);
    world.run(Deployment, 'web/shop', 1, { cpus: row.cpus });
    await world.pass(20);
    expect(world.live.filter(isUnplaced)).toHaveLength(row.admitted);
  });

  test('keeps its quota, also under a new leader, and starts on a new node', async () => {
    const world = await GuestWorld.start({ nodes: [4], limits: { web: 8 } });
    const large = world.run(Deployment, 'web/large', 1, { cpus: 6 });
    await world.pass(15);
    world.replaceLeader();
    const small = world.run(BatchJob, 'web/small', 4);
    await world.pass(30);
    world.apply({ kind: 'node', name: 'large', cpus: 6 });
    await world.pass(30);
    expect([counts(large, small), large.created]).toEqual([[1, 2], 1]);
  });

  test.each<{ by: string; plan: GuestPlan }>([
    { by: 'list', plan: { annotations: { 'mezzo.dev/pools': 'fast' } } },
    { by: 'selector', plan: { podSpec: { nodeSelector: { speed: 'fast' } } } },
  ])('keeps quota in the pool of its $by, and not in the default pool', async ({ plan }) => {
    const world = await GuestWorld.start({ nodes: [4] });
    const labels = { speed: 'fast' };
    world.apply({ kind: 'node', name: 'small', cpus: 2, labels });
    world.apply({ kind: 'create', of: 'pool', name: 'fast', spec: { selector: labels } });
    const pools = ['default', 'fast'].map((name) => ({ name, limits: { cpus: 6 } }));
    world.quota('web', { pools });
    const large = world.run(Deployment, 'web/large', 1, { ...plan, cpus: 5 });
    await world.until(() => large.pods.some(isUnplaced), 30);
    const plain = world.run(BatchJob, 'web/plain', 4, { podSpec: onHost('node-1') });
    const fast = world.run(BatchJob, 'web/fast', 2, plan);
    await world.pass(15);
    expect(counts(plain, fast)).toEqual([4, 1]);
    world.apply({ kind: 'node', name: 'large', cpus: 5, labels });
    await world.pass(15);
    expect([counts(large, plain, fast), large.created]).toEqual([[1, 4, 1], 1]);
  });

  test('keeps its gate without quota', async () => {
    const world = await GuestWorld.start({ nodes: [4], limits: { web: 8 } });
    await world.deploy('web/small', 3);
    const large = world.run(BatchJob, 'web/large', 1, { cpus: 6 });
    await world.pass(30);
    expect(large.gated).toHaveLength(1);
  });

  test('costs its role no share', async () => {
    const world = await GuestWorld.start({ nodes: [4], config: FAIR });
    const own = await world.launch(BatchJob, 'web/own', 2);
    const rival = world.run(BatchJob, 'batch/rival', 9);
    const large = world.run(Deployment, 'web/large', 1, { cpus: 500 });
    await world.pass(60);
    expect([counts(own, rival), own.created, large.gated]).toEqual([[2, 2], 2, []]);
  });

  test.each([
    { sizes: 'one size', step: 0, admitted: 1 },
    { sizes: 'many sizes', step: 1, admitted: 10 },
  ])('is no way for a backlog of $sizes to pass the queue', async ({ step, admitted }) => {
    const world = await GuestWorld.start({ nodes: [4] });
    for (let at = 0; at < 15; at += 1)
      world.run(BatchJob, `batch/job${at}`, 2, { cpus: 8 + at * step });
    await world.pass(40);
    expect(world.live.filter(isUnplaced)).toHaveLength(admitted);
  });

  test('keeps the room of its predecessor until its size is corrected', async () => {
    const world = await GuestWorld.start({ nodes: [2] });
    const db = await world.launch(StatefulSet, 'web/db', 1);
    const backlog = world.run(BatchJob, 'batch/backlog', 4);
    await world.pass(5);
    db.rollOut(guestTemplate('db', { cpus: 500 }));
    await world.until(() => db.pods.some(isUnschedulable), 30);
    await world.pass(8);
    expect(world.podSets('web')[0]?.pending?.summary).toContain('delete Pod db-0');
    db.rollOut(guestTemplate('db', { cpus: 1 }));
    for (const pod of db.pods) db.deletePod(pod);
    await world.pass(10);
    expect(counts(db, backlog)).toEqual([1, 1]);
  });
});

test.each([false, true])(
  'an undone rollout gets its room back from a deleted Pod without a node (new leader: %s)',
  async (isKilled) => {
    const world = await GuestWorld.start({ nodes: [4] });
    const web = await world.deploy('web/web', 4);
    const backlog = world.run(Deployment, 'batch/backlog', 2);
    await world.pass(30);
    web.rollOut(guestTemplate('web', { cpus: 500 }));
    await world.pass(2);
    if (isKilled) world.replaceLeader();
    await world.until(() => web.pods.some(isUnschedulable), 30);
    // A real API server shows the Pod as terminating before it removes it.
    const pod = web.pods.find(isUnschedulable) as Pod;
    world.patchPod(pod, { metadata: { finalizers: ['example.com/slow'] } });
    web.undo();
    await world.pass(0.2);
    world.patchPod(pod, { metadata: { finalizers: null } });
    await world.pass(30);
    expect(counts(web, backlog)).toEqual([4, 0]);
  },
);

test('a Job that waits for quota is told which Pod without a node has most of it', async () => {
  const world = await GuestWorld.start({ nodes: [2], limits: { batch: 7 } });
  world.run(BatchJob, 'batch/big', 1, { cpus: 3 });
  world.run(BatchJob, 'batch/huge', 1, { cpus: 4 });
  await world.until(() => world.live.filter(isUnplaced).length === 2, 60);
  world.run(BatchJob, 'batch/small', 1);
  await world.pass(20);
  expect(world.podSets('batch').map(({ pending }) => pending?.summary)).toContainEqual(
    expect.stringMatching(
      /the largest part is for PodSet job-huge-\w+, which has an admitted Pod without a node/,
    ),
  );
});
