import { expect, test } from '@jest/globals';
import { PLACEHOLDER_LABEL } from '../../../common/model/labels.ts';
import { sumOf } from '../../../common/model/resources.ts';
import { PRIORITY_CLASSES } from '../../../common/schema/kubeKinds.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { BatchJob, Deployment, SparkApplication } from '../guests/controllers.ts';
import { type GuestPlan, guestTemplate } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { ModelWorld } from '../pools/modelWorld.ts';

const FAIR = { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } } as const;

/** Starts one gang in the namespace `web`. Each part is a Deployment: its replicas and its Pod. */
function gangOf(world: GuestWorld, ...parts: readonly (readonly [number, GuestPlan])[]) {
  const size = parts.reduce((sum, [count]) => sum + count, 0);
  const annotations = { 'mezzo.dev/gang': 'train', 'mezzo.dev/gang-size': String(size) };
  const owners = parts.map(([count, plan], at) =>
    world.run(Deployment, `web/part${at}`, count, { tier: 'preemptible', ...plan, annotations }),
  );
  const running = () => owners.flatMap((owner) => owner.running);
  return {
    running,
    gated: () => owners[0]?.gated[0],
    created: () => owners.reduce((sum, { created }) => sum + created, 0),
    nodes: () =>
      owners.map((owner) =>
        owner.running
          .map(({ spec }) => spec.nodeName ?? '')
          .sort()
          .join(),
      ),
    starts: (seconds = 10) => world.until(() => running().length === size, seconds),
  };
}

function addGpuNodes(world: GuestWorld, count: number, cpus: number): void {
  for (let at = 1; at <= count; at++)
    world.apply({ kind: 'node', name: `gpu-${at}`, cpus, gpus: 8, labels: { model: 'gpu' } });
}

const on = (model: string) => ({ nodeSelector: { model } });

test('a launcher and two whole-node workers start within a limit of their real size', async () => {
  const world = await GuestWorld.start({ nodes: [] });
  addGpuNodes(world, 2, 8);
  world.quota('web', { limits: { gpus: '16', cpus: '9' } });
  await gangOf(world, [1, {}], [2, { cpus: 4, gpus: 8 }]).starts();
});

test.each([false, true])('each part follows its own selector (Pools: %s)', async (hasPools) => {
  const world = await ModelWorld.of({ cpu: [4], gpu: [] }, { hasPools });
  addGpuNodes(world, 1, 4);
  const gang = gangOf(world, [1, on('cpu')], [2, { gpus: 4, ...on('gpu') }]);
  await gang.starts();
  expect(gang.nodes()).toEqual(['cpu-1', 'gpu-1,gpu-1']);
});

test.each([
  [5, 'gpu-1'],
  [4, 'cpu-1'],
])('beside a worker of 4 CPUs in a pool of %i, the launcher runs on %s', async (cpus, node) => {
  const world = await ModelWorld.of({ cpu: [4], gpu: [] });
  addGpuNodes(world, 1, cpus);
  const gang = gangOf(world, [1, {}], [1, { cpus: 4, gpus: 8 }]);
  await gang.starts();
  expect(gang.nodes()).toEqual([node, 'gpu-1']);
});

test('a large part leaves the only node of a small part to it', async () => {
  const world = await ModelWorld.of({ a: [2], b: [3] }, { hasPools: false });
  await gangOf(world, [1, on('a')], [1, { cpus: 2 }]).starts();
});

test.each([
  [[4, 3, 3], '20', /GangTooLarge: .*2 Pods like part1\S+ must run together.* at most 1/],
  [[4, 4], '20', /GangTooLarge: .*3 Pods need cpus 9 together.* at most 8/],
  [[5, 5], '8', /QuotaExceeded: .*3 Pods need cpus 9 together/],
])(
  'on nodes of %j CPUs with a limit of %s, a gang reports its real size',
  async (nodes, cpus, why) => {
    const world = await GuestWorld.start({ nodes });
    world.quota('web', { limits: { cpus } });
    await world.untilEvent(gangOf(world, [1, {}], [2, { cpus: 4 }]).gated, why, 15);
  },
);

test('a gang evicts only what its real size needs, and nothing while one part has no room', async () => {
  const world = await ModelWorld.of({ a: [1], b: [8] }, { hasPools: false });
  const blocker = await world.deploy('batch/blocker', 1, { tier: 'production', ...on('a') });
  const filler = await world.deploy('batch/filler', 8, { tier: 'preemptible', ...on('b') });
  const tier = 'production';
  const gang = gangOf(world, [1, { tier, ...on('a') }], [1, { tier }], [1, { tier, cpus: 3 }]);
  await world.pass(15);
  expect(filler.created).toBe(8);
  blocker.remove();
  await gang.starts(30);
  expect(filler.created).toBe(12);
});

test('room is gathered in the size of each part, also by a new leader', async () => {
  const world = await GuestWorld.start({ nodes: [3, 4] });
  const podSpec = { activeDeadlineSeconds: 80 };
  world.run(BatchJob, 'batch/long', 1, { runSeconds: 70, podSpec });
  await world.pass(2);
  const gang = gangOf(world, [1, {}], [2, { cpus: 3 }]);
  await world.until(() => world.podSets('web')[0]?.gathering !== undefined, 45);
  const late = world.run(Deployment, 'batch/late', 1, { tier: 'preemptible' });
  world.replaceLeader();
  await gang.starts(60);
  expect(late.running).toEqual([]);
});

test('a driver of 1 CPU keeps the room of its executor of 2 CPUs on a node of 3', async () => {
  const world = await GuestWorld.start({ nodes: [3] });
  const annotations = { 'mezzo.dev/children': '1', 'mezzo.dev/child-requests': 'cpu=2,memory=1Gi' };
  const apps = ['one', 'two'].map((name) =>
    world.run(SparkApplication, `batch/${name}`, 0, { cpus: 2 }),
  );
  for (const app of apps) app.driverTemplate = guestTemplate('driver', { annotations });
  const running = () =>
    apps
      .map((app) => app.running.length)
      .sort((a, b) => a - b)
      .join();
  await world.pass(10);
  expect(running()).toBe('0,1');
  apps.find((app) => app.running.length > 0)?.scale(1);
  await world.until(() => running() === '0,2');
});

test('a gang reclaims a share that covers its real size, and keeps it', async () => {
  const world = await GuestWorld.start({ nodes: [7, 7], config: FAIR });
  await world.deploy('batch/filler', 14, { tier: 'preemptible' });
  const gang = gangOf(world, [1, {}], [2, { cpus: 3 }]);
  await gang.starts(60);
  await world.pass(30);
  expect(gang.created()).toBe(3);
});

test('a gang whose parts fit its share only singly is reclaimed, and reclaims nothing', async () => {
  const world = await GuestWorld.start({ nodes: [8], config: FAIR });
  const gang = gangOf(world, [1, { cpus: 4 }], [1, { cpus: 3 }]);
  await gang.starts();
  const rival = world.run(Deployment, 'batch/rival', 4, { tier: 'preemptible' });
  await world.until(() => rival.running.length === 4, 60);
  await world.pass(30);
  expect([gang.running().length, rival.created]).toEqual([0, 4]);
});

test('a launcher beyond the share of CPUs is not reclaimed while its GPU worker is entitled', async () => {
  const world = await GuestWorld.start({ nodes: [], config: FAIR });
  addGpuNodes(world, 1, 8);
  const gang = gangOf(world, [1, { cpus: 5 }], [1, { gpus: 1 }]);
  await gang.starts();
  world.run(Deployment, 'batch/rival', 8, { tier: 'preemptible' });
  await world.pass(30);
  expect(gang.created()).toBe(2);
});

test('placeholders ask for the size of each part', async () => {
  const placeholders = { priorityClass: 'low', image: 'pause', maxPods: 10 };
  const world = await GuestWorld.start({ nodes: [], config: { placeholders } });
  world.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  world.apply({ kind: 'create', of: 'pool', name: 'big', spec: { selector: { model: 'big' } } });
  gangOf(world, [1, {}], [2, { cpus: 4 }]);
  const asked = () => world.pods.filter(({ metadata }) => metadata.labels?.[PLACEHOLDER_LABEL]);
  await world.until(() => asked().length === 3, 40);
  expect(sumOf(asked().map(podRequests))['cpus']).toBe(9000);
});

test('a gang reclaims nothing for a part that fits its guarantee, if the whole does not', async () => {
  const config = { sharing: { ...FAIR.sharing, reclaim: 'Guarantee' } } as const;
  const world = await GuestWorld.start({ nodes: [4, 3], config });
  world.quota('web', { guarantees: { cpus: '4' } });
  const filler = await world.deploy('batch/filler', 1, { tier: 'preemptible', cpus: 4 });
  gangOf(world, [1, { cpus: 4 }], [1, { cpus: 3 }]);
  await world.pass(15);
  expect(filler.created).toBe(1);
});
