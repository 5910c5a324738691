import { expect, test } from '@jest/globals';
import { FAILS_TO_START } from '../kubelet.ts';
import { isMezzo } from '../podFacts.ts';
import { DaemonSet, Deployment, StatefulSet } from './controllers.ts';
import { type GuestPlan, guestTemplate, onHost } from './guestPlan.ts';
import { GuestWorld } from './guestWorld.ts';

const SURGE = { maxSurge: 1, maxUnavailable: 0 };
const IN_PLACE = { maxSurge: 0, maxUnavailable: 1 };
const MISSING = { annotations: { [FAILS_TO_START]: 'true' } };

/** A Pod of the chart on node-1. The operator requests one CPU, and the node agent nothing. */
function own(component: string, image: string, plan: GuestPlan = {}): GuestPlan {
  const resources = { requests: component === 'agent' ? {} : { cpu: '1' } };
  return {
    ...plan,
    labels: { 'app.kubernetes.io/component': component, ...plan.labels },
    podSpec: {
      containers: [{ name: component, image, resources }],
      ...onHost('node-1'),
      ...plan.podSpec,
    },
  };
}

/** The operators and four small tasks of a backlog fill node-1. */
async function fullCluster(replicas: number, strategy: Deployment['strategy']) {
  const world = await GuestWorld.start({ nodes: [replicas + 2, 0.25] });
  const operator = await world.deploy('mezzo-system/own', replicas, own('operator', 'mezzo:1'));
  operator.strategy = strategy;
  operator.watchReplicaSets();
  world.service('backlog', 'batch', 10, { cpus: 0.5, tier: 'preemptible' });
  await world.until(() => world.runningTasks('backlog').length === 4);
  const tasks = () => world.runningTasks('backlog').map(({ metadata }) => metadata.uid);
  const before = tasks();
  let fewest = replicas;
  world.api.onCommit(() => {
    fewest = Math.min(fewest, operator.running.length);
  });
  return {
    world,
    operator,
    rollOut: (image: string, plan?: GuestPlan) =>
      operator.rollOut(guestTemplate('own', own('operator', image, plan))),
    startAgent: (plan: GuestPlan) => world.run(DaemonSet, 'mezzo-system/agent', 1, plan),
    fewestOperators: () => fewest,
    whyItWaits: () => world.events(operator.pods.find(({ spec }) => !spec.nodeName)),
    expectSameTasks: () => expect(tasks()).toEqual(before),
  };
}

const SEVERAL = [2, 3].flatMap((replicas) => [
  { replicas, strategy: SURGE },
  { replicas, strategy: IN_PLACE },
]);

test.each(SEVERAL)(
  'one of $replicas operators works throughout a rollout with $strategy',
  async ({ replicas, strategy }) => {
    const cluster = await fullCluster(replicas, strategy);
    cluster.rollOut('mezzo:2');
    await cluster.world.until(() => cluster.operator.renewed.length === replicas, 120);
    expect(cluster.fewestOperators()).toBeGreaterThan(0);
    cluster.expectSameTasks();
  },
);

test.each(SEVERAL)(
  'a missing image stops only one of $replicas operators with $strategy, and a good one mends it',
  async ({ replicas, strategy }) => {
    const cluster = await fullCluster(replicas, strategy);
    cluster.rollOut('mezzo:missing', MISSING);
    await cluster.world.pass(90);
    expect(cluster.fewestOperators()).toBe(replicas - 1);
    if (strategy === SURGE)
      expect(cluster.whyItWaits()).toMatch(/PreemptionBlocked: .* own-7d9c2-\d+ is not ready/);
    cluster.rollOut('mezzo:2');
    await cluster.world.until(() => cluster.operator.renewed.length === replicas, 120);
    expect(cluster.fewestOperators()).toBeGreaterThan(0);
    cluster.expectSameTasks();
  },
);

test('a single operator gives up its room once the new image runs on its node', async () => {
  const cluster = await fullCluster(1, SURGE);
  cluster.rollOut('mezzo:2');
  await cluster.world.pass(60);
  expect(cluster.fewestOperators()).toBe(1);
  cluster.startAgent(own('agent', 'mezzo:2'));
  await cluster.world.until(() => cluster.operator.renewed.length === 1, 60);
  cluster.expectSameTasks();
});

test('a single operator needs no other Pod to prove the image that it runs itself', async () => {
  const cluster = await fullCluster(1, SURGE);
  cluster.rollOut('mezzo:1');
  await cluster.world.until(() => cluster.operator.renewed.length === 1, 60);
  cluster.expectSameTasks();
});

test.each([
  { that: 'cannot start', agent: own('agent', 'mezzo:2', MISSING) },
  { that: 'has another image', agent: own('agent', 'mezzo:1') },
  { that: 'is on another node', agent: own('agent', 'mezzo:2', { podSpec: onHost('node-2') }) },
  {
    that: 'has the same tag in another release',
    agent: own('agent', 'mezzo:2', { labels: { 'app.kubernetes.io/version': '0.5.0' } }),
  },
])('a single operator stays, and says why, beside a node agent that $that', async ({ agent }) => {
  const cluster = await fullCluster(1, SURGE);
  cluster.rollOut('mezzo:2');
  cluster.startAgent(agent);
  await cluster.world.pass(90);
  expect(cluster.fewestOperators()).toBe(1);
  expect(cluster.whyItWaits()).toMatch(/PreemptionBlocked: .*mezzo:2 has not run on node-1/);
  cluster.expectSameTasks();
});

test('a single operator stays if the new image ends soon after each start', async () => {
  const cluster = await fullCluster(1, SURGE);
  cluster.rollOut('mezzo:2');
  const agent = cluster.startAgent(own('agent', 'mezzo:2'));
  for (let start = 0; start < 6; start += 1) {
    await cluster.world.until(() => agent.running.length === 1);
    await cluster.world.pass(5);
    for (const pod of agent.running) agent.deletePod(pod);
  }
  expect(cluster.fewestOperators()).toBe(1);
});

test.each([
  { component: 'operator', Owner: Deployment },
  { component: 'journal', Owner: StatefulSet },
])(
  'no task gets the room of a stopped $component whose replacement comes late',
  async ({ component, Owner }) => {
    const world = await GuestWorld.start({ nodes: [2] });
    const plan = own(component, 'mezzo:1');
    const part = await world.launch<Deployment | StatefulSet>(Owner, 'mezzo-system/own', 1, plan);
    world.service('backlog', 'batch', 10, { cpus: 0.5, tier: 'preemptible' });
    await world.until(() => world.runningTasks('backlog').length === 2);
    const tasks = () => world.live.filter(isMezzo).map(({ metadata }) => metadata.uid);
    const before = tasks();
    part.scale(0);
    await world.until(() => part.pods.length === 0, 40);
    await world.pass(5);
    expect(tasks()).toEqual(before);
    part.scale(1);
    await world.until(() => part.running.length === 1);
    expect(tasks()).toEqual(before);
    part.scale(0);
    await world.until(() => world.runningTasks('backlog').length === 4, 50);
  },
);

test('no task is evicted for a console while the rollout of the operator is unfinished', async () => {
  const cluster = await fullCluster(1, SURGE);
  const { world, operator } = cluster;
  cluster.rollOut('mezzo:missing', MISSING);
  await world.pass(5);
  const web = world.run(Deployment, 'mezzo-system/web', 1, own('console', 'mezzo:missing'));
  await world.pass(60);
  expect([operator.running.length, web.running.length]).toEqual([1, 0]);
  cluster.expectSameTasks();
});

test('the tasks that are evicted for a node agent make no room for an operator whose rollout waits', async () => {
  const cluster = await fullCluster(1, SURGE);
  const { world, operator } = cluster;
  cluster.rollOut('mezzo:missing', MISSING);
  await world.pass(5);
  const resources = { requests: { cpu: '500m' } };
  const containers = [{ name: 'agent', image: 'mezzo:1', resources }];
  const agent = cluster.startAgent(own('agent', 'mezzo:1', { podSpec: { containers } }));
  await world.until(() => agent.running.length === 1, 90);
  await world.pass(30);
  expect(world.runningTasks('backlog')).toHaveLength(3);
  expect(operator.pods.filter(({ spec }) => spec.nodeName)).toHaveLength(1);
});
