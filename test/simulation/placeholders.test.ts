import { expect, test } from '@jest/globals';
import { NODES, PRIORITY_CLASSES, RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import { AGENTS, FRAMEWORKS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../common/schema/podRequests.ts';
import { leaseOf } from '../../operator/src/manager/operatorConfig.ts';
import { ownerKeyOf } from '../../operator/src/scheduler/placeholders/placeholderWriter.ts';
import { isPlaceholder } from '../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { Deployment } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';

const ZONE = 'topology.kubernetes.io/zone';

async function start(nodes: readonly number[], maxPods = 100, config = {}): Promise<GuestWorld> {
  const placeholders = { priorityClass: 'low', image: 'pause', maxPods };
  const world = await GuestWorld.start({ nodes, config: { ...config, placeholders } });
  world.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  return world;
}

/** Returns the placeholders that an autoscaler acts on. */
const asking = (world: GuestWorld, job = '') =>
  world.pods.filter(
    (pod) =>
      isPlaceholder(pod) &&
      ownerKeyOf(pod).endsWith(job) &&
      pod.status?.conditions?.[0]?.reason === 'Unschedulable',
  );

async function expectAsking(world: GuestWorld, count: number, afterSeconds = 4): Promise<void> {
  await world.pass(afterSeconds);
  expect(asking(world)).toHaveLength(count);
}

const nodeTermOf = (world: GuestWorld) =>
  asking(world)[0]?.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
    ?.nodeSelectorTerms[0]?.matchExpressions;

test('asks only for gated Pods within the limit, and withdraws within 2 s of a lower limit', async () => {
  const world = await start([]);
  world.quota('web', { limits: { cpus: '6' } });
  world.run(Deployment, 'web/shop', 10);
  await expectAsking(world, 6);
  world.quota('web', { limits: { cpus: '0' } });
  await expectAsking(world, 0, 2);
  await world.untilEvent(() => world.pods[0], /the limit of role/);
  expect(world.pods.filter((pod) => pod.spec.schedulingGates?.length)).toHaveLength(10);
});

test('jobs share the limit of their role, and stay within a ResourceQuota', async () => {
  const world = await start([]);
  world.quota('web', { limits: { cpus: '3' } });
  for (const name of ['shop', 'cart']) world.service(name, 'web', 2);
  await expectAsking(world, 3);
  world.make(RESOURCE_QUOTAS, 'few', {}, { status: { hard: { pods: '4' } } });
  world.service('crunch', 'batch', 9);
  await expectAsking(world, 3 + 4);
});

test('asks for nothing that a new node cannot start', async () => {
  const world = await start([]);
  world.quota('batch', { limits: { cpus: '2' } });
  world.run(Deployment, 'web/held', 1, {
    podSpec: { schedulingGates: [{ name: 'example.com/approval' }] },
  });
  const specs = {
    gang: { role: 'batch', gang: { minCount: 3 } },
    child: { after: [{ job: 'pinned' }] },
    pinned: { constraints: [{ attribute: 'hostname', operator: 'In', values: ['gone'] }] },
  };
  for (const [name, spec] of Object.entries(specs))
    world.service(name, 'web', 3, { isAdhoc: true, spec });
  await expectAsking(world, 0);
  world.quota('batch', { limits: { cpus: '3' } });
  await expectAsking(world, 3);
});

test('fills the room that is held for a guarantee, and leaves it to its owner', async () => {
  const world = await start([4]);
  world.quota('web', { guarantees: { cpus: '4' } });
  world.service('crunch', 'batch', 3, { tier: 'production' });
  await expectAsking(world, 3 + 4);
  world.service('shop', 'web', 4);
  await world.until(() => world.runningTasks('shop').length === 4, 5);
  await expectAsking(world, 3, 2);
});

test('fills the room of a frozen agent, but not of a cordoned node, which autoscalers see', async () => {
  const world = await start([2, 3]);
  world.edit(AGENTS, 'node-1', { freeze: true });
  world.cordon('node-2');
  await world.pass(1);
  world.service('shop', 'web', 1);
  await expectAsking(world, 1 + 2);
});

test('deletes a placeholder before its task or guest starts', async () => {
  const world = await start([]);
  world.service('shop', 'web', 2);
  world.service('crunch', 'web', 2, { isAdhoc: true });
  const guests = world.run(Deployment, 'web/cart', 2);
  await expectAsking(world, 6);
  const seen: number[] = [];
  world.api.onCommit(
    () => void seen.push(world.pods.filter(({ spec }) => !spec.schedulingGates?.length).length),
  );
  world.apply({ kind: 'node', name: 'new', cpus: 6 });
  await expectAsking(world, 0, 5);
  expect(Math.max(...seen)).toBe(6);
  expect(guests.running).toHaveLength(2);
});

test('tells autoscalers which Pods they may evict, also without placeholders', async () => {
  const world = await GuestWorld.start({ nodes: [4] });
  world.service('shop', 'web', 1);
  world.service('crunch', 'web', 1, { isAdhoc: true });
  world.service('logs', 'web', 1, { spec: { perAgent: true } });
  await world.pass(5);
  const hintsOf = (job: string) =>
    Object.entries(world.runningTasks(job)[0]?.metadata.annotations ?? {})
      .filter(([key]) => !key.startsWith('mezzo.dev/'))
      .map((entry) => entry.join('='));
  const prefix = 'cluster-autoscaler.kubernetes.io';
  expect(['shop', 'crunch', 'logs'].map(hintsOf)).toEqual([
    [`${prefix}/safe-to-evict=true`],
    [`${prefix}/safe-to-evict=false`, 'karpenter.sh/do-not-disrupt=true'],
    [`${prefix}/safe-to-evict=true`, `${prefix}/daemonset-pod=true`],
  ]);
});

const askedCpus = (world: GuestWorld) => asking(world).map((pod) => podRequests(pod)['cpus']);

async function startWithPerAgentJob(): Promise<GuestWorld> {
  const world = await start([2]);
  await world.serve('logs', 'batch', 1, {
    cpus: 0.2,
    tier: 'production',
    spec: { perAgent: true },
  });
  return world;
}

test('asks for the room of a perAgent job as long as that exists, also after the small node has gone', async () => {
  const world = await startWithPerAgentJob();
  world.quota('web', { limits: { cpus: '3800m' } });
  world.service('shop', 'web', 2, { cpus: 1.9 });
  await world.pass(5);
  expect(askedCpus(world)).toEqual([2100, 2100]);
  world.api.delete(NODES, { name: 'node-1' });
  await world.pass(30);
  expect(askedCpus(world)).toEqual([2100, 2100]);
  world.api.delete(SERVICE_JOBS, { name: 'logs', namespace: 'apps' });
  await world.pass(5);
  expect(askedCpus(world)).toEqual([1900, 1900]);
});

test.each([
  { name: 'fit beside it', cpus: 1, spec: {}, asked: [1000] },
  {
    name: 'need other nodes',
    cpus: 1.9,
    spec: { constraints: [{ attribute: 'rack', operator: 'Exists' }] },
    asked: [1900, 1900],
  },
  {
    name: 'must share one node',
    cpus: 1,
    spec: { gang: { minCount: 2, topologyKey: 'hostname' } },
    asked: [1100, 1100],
  },
])('with a perAgent job, tasks that $name ask for $asked', async ({ cpus, spec, asked }) => {
  const world = await startWithPerAgentJob();
  world.service('shop', 'web', 2, { cpus, spec });
  await world.pass(5);
  expect(askedCpus(world)).toEqual(asked);
});

test('asks for a whole gang until all members have room, also under a new leader', async () => {
  const world = await start([2]);
  world.service('train', 'web', 4, { isAdhoc: true, spec: { gang: { minCount: 4 } } });
  await expectAsking(world, 4);
  const before = asking(world);
  await Promise.all([world.leader.operator.stop(), world.pass(1)]);
  await world.pass(8);
  expect(asking(world)).toEqual(before);
  world.apply({ kind: 'node', name: 'new', cpus: 2 });
  await world.until(() => world.runningTasks('train').length === 4);
  expect(asking(world)).toEqual([]);
});

test('a large job leaves placeholders for a small one', async () => {
  const world = await start([], 5);
  world.service('large', 'web', 20);
  await expectAsking(world, 5);
  world.service('small', 'web', 2);
  await expectAsking(world, 5);
  expect(asking(world, 'small')).toHaveLength(2);
});

test('copies GPUs and tolerations, and excludes a zone that has its instance', async () => {
  const world = await start([]);
  world.apply({ kind: 'node', name: 'gpu', cpus: 4, gpus: 4, zone: 'a' });
  world.service('serve', 'web', 2, { gpus: 1, tolerates: ['ml'], onePer: 'zone' });
  await expectAsking(world, 1);
  expect(world.runningTasks('serve')[0]?.metadata.annotations).toHaveProperty([
    'karpenter.sh/do-not-disrupt',
  ]);
  const spec = asking(world)[0]?.spec;
  expect(spec?.containers[0]?.resources?.limits).toMatchObject({ 'nvidia.com/gpu': '1' });
  expect(spec?.tolerations?.map(({ key }) => key)).toContain('ml');
  expect(nodeTermOf(world)).toContainEqual({ key: ZONE, operator: 'NotIn', values: ['a'] });
});

test("asks for a node in the zone of an instance's volume, and starts there", async () => {
  const world = await start([]);
  const matchExpressions = [{ key: ZONE, operator: 'In', values: ['b'] }];
  world.boundClaim('data-db-0', 'ReadWriteOnce', { matchExpressions });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  world.service('db', 'web', 1, {
    spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] },
  });
  await expectAsking(world, 1);
  expect(nodeTermOf(world)).toMatchObject([{ values: ['linux'] }, ...matchExpressions]);
  world.apply({ kind: 'node', name: 'new', cpus: 2, zone: 'b' });
  await world.until(() => world.runningTasks('db').length === 1, 15);
});

test.each([
  { delaySeconds: 0, survivors: 0 },
  { delaySeconds: 120, survivors: 1 },
])(
  'with a preemption delay of $delaySeconds s, $survivors task survives until the node comes',
  async ({ delaySeconds, survivors }) => {
    const world = await start([1]);
    world.role('web', { preemption: { delaySeconds } });
    await world.serve('crunch', 'batch', 1, { tier: 'preemptible' });
    world.service('shop', 'web', 1, { tier: 'production' });
    await world.pass(6);
    expect(world.runningTasks('crunch')).toHaveLength(survivors);
    expect(asking(world, 'shop')).toHaveLength(survivors);
  },
);

test("a framework's REQUEST counts until it launches the tasks or sends another", async () => {
  const world = await start([]);
  const framework = new PretendFramework(world.clock, 'batch');
  await Promise.all([framework.subscribe(world.leader.operator), world.pass(1)]);
  const task = { resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 } }] };
  framework.wanted = 3;
  framework.call({ type: 'REQUEST', request: { requests: [task, task, task] } });
  await expectAsking(world, 3);
  world.apply({ kind: 'node', name: 'new', cpus: 2 });
  await expectAsking(world, 1);
  framework.call({ type: 'REQUEST', request: { requests: [] } });
  await expectAsking(world, 0, 2);
});

test.each([
  { capabilities: ['GPU_RESOURCES'], nodes: 1 },
  { capabilities: [], nodes: 0 },
])(
  'a taskSize with a GPU asks for $nodes nodes with $capabilities',
  async ({ capabilities, nodes }) => {
    const world = await start([]);
    const framework = new PretendFramework(world.clock, 'batch');
    Object.assign(framework, { capabilities: ['MULTI_ROLE', ...capabilities] });
    await Promise.all([framework.subscribe(world.leader.operator), world.pass(1)]);
    const spec = { taskSize: { cpus: 1, mem: '64Mi', gpus: 1 } };
    for (const { metadata } of world.api.all(FRAMEWORKS))
      world.api.patch(FRAMEWORKS, metadata, 'merge', { spec });
    await expectAsking(world, nodes);
  },
);

test('tells the job when its placeholders cannot be created, and tries again', async () => {
  const world = await start([]);
  world.api.delete(PRIORITY_CLASSES, { name: 'low' });
  world.service('shop', 'web', 2);
  await expectAsking(world, 0);
  world.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  await expectAsking(world, 2, 12);
  const events = world.events(world.get(SERVICE_JOBS, 'shop'));
  expect(events).toMatch(/PlaceholderFailed.*"low" not found.*NodesRequested/s);
  // The event selects the placeholders by label, because single ones go.
  const label = 'mezzo.dev/placeholder';
  expect(events).toContain(`-l ${label}=${asking(world)[0]?.metadata.labels?.[label]}`);
});

test('asks for Pods whose webhook is slow', async () => {
  const world = await start([]);
  world.network.webhook = { calls: /^patch pods slow/, delayMs: 4_000, fails: false };
  world.run(Deployment, 'web/slow', 2);
  await expectAsking(world, 2, 10);
});

test('asks for no Pods whose webhook hangs until it is mended, and for others meanwhile', async () => {
  const world = await start([]);
  world.network.webhook = { calls: /^patch pods hung/, delayMs: 10_000, fails: true };
  for (let at = 0; at < 20; at++) world.run(Deployment, `batch/hung${at}`, 1);
  await world.pass(1);
  world.run(Deployment, 'web/shop', 2);
  await expectAsking(world, 2);
  await expectAsking(world, 2, 20);
  world.network.webhook = undefined;
  await expectAsking(world, 22, 22);
});

test('keeps asking while dry runs get no reply, also under a new leader, but not once they are refused', async () => {
  const world = await start([]);
  world.service('shop', 'web', 1);
  world.run(Deployment, 'web/cart', 1);
  await expectAsking(world, 2);
  const uids = () => asking(world).map(({ metadata }) => metadata.uid);
  const before = uids();
  const isDryRun = (what: string) => /^(create|patch) pods (shop|cart)/.test(what);
  world.network.faultOf = (what) => (isDryRun(what) ? 'requestLost' : undefined);
  await world.pass(12);
  world.replaceLeader();
  await world.pass(20);
  expect(uids()).toEqual(before);
  world.network.faultOf = (what) => (isDryRun(what) ? 'forbidden' : undefined);
  await expectAsking(world, 0, 12);
});

test('a dry run that is refused for placeholders pauses no preemption', async () => {
  const world = await start([]);
  world.service('shop', 'web', 1);
  await expectAsking(world, 1);
  const [key = ''] = asking(world).map(ownerKeyOf);
  world.network.faultOf = (what) => (what.startsWith('create pods shop') ? 'forbidden' : undefined);
  await expectAsking(world, 0, 12);
  // The passes leave out a workload until the retry of its rejection.
  const { scheduler } = world.leader.operator.parts().controllers;
  expect(scheduler.waiting()).toMatchObject([{ group: { jobKey: key } }]);
  expect(scheduler.rejectionOf(key)).toBeUndefined();
});

test('jobs share a ResourceQuota, also while one of them starts', async () => {
  const world = await start([]);
  world.make(RESOURCE_QUOTAS, 'few', {}, { status: { hard: { pods: '2' } } });
  for (const name of ['shop', 'cart', 'search']) world.service(name, 'web', 1);
  await expectAsking(world, 2);
  world.apply({ kind: 'node', name: 'new', cpus: 1 });
  await expectAsking(world, 1, 3);
});

test.each([
  { name: 'cpu', role: 'batch', advice: 'write cpus instead of cpu' },
  { name: 'cpus', role: 'web', advice: 'name one of its roles' },
])('a REQUEST for $name in role $role is told: $advice', async ({ name, role, advice }) => {
  const world = await start([]);
  const framework = new PretendFramework(world.clock, 'batch');
  await Promise.all([framework.subscribe(world.leader.operator), world.pass(1)]);
  const resources = [{ name, type: 'SCALAR', scalar: { value: 1 }, allocation_info: { role } }];
  framework.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
  await expectAsking(world, 0, 2);
  expect(world.events([...world.api.all(FRAMEWORKS)][0])).toContain(advice);
});

/**
 * Acts as an autoscaler with nodes of 2 CPUs, every 30 s: adds a node if the placeholders exceed the
 * free CPUs, and removes an empty node that they do not need. Returns its actions.
 */
async function autoscale(world: GuestWorld, minutes: number): Promise<readonly string[]> {
  const actions: string[] = [];
  const nodes = new Set([...world.api.all(NODES)].map(({ metadata }) => metadata.name));
  for (let round = 0; round < minutes * 2; round += 1) {
    await world.pass(30);
    const used = world.pods.flatMap(({ spec }) => spec.nodeName ?? []);
    const wanted = asking(world).length - asking(world, 'misfit').length;
    const spare = nodes.size * 2 - used.length - wanted;
    const empty = [...nodes].find((name) => !used.includes(name));
    if (spare < 0) {
      nodes.add(`new-${world.clock.nowMs()}`);
      world.apply({ kind: 'node', name: `new-${world.clock.nowMs()}`, cpus: 2 });
      actions.push('add');
    } else if (spare >= 2 && empty !== undefined) {
      nodes.delete(empty);
      world.api.delete(NODES, { name: empty });
      actions.push('remove');
    }
  }
  return actions;
}

test('in 30 minutes no node comes and goes, and a job that gets no node passes its quota on', async () => {
  const world = await start([], 100, leaseOf(120_000));
  world.quota('web', { limits: { cpus: '4' } });
  const constraints = [{ attribute: 'rack', operator: 'In', values: ['none'] }];
  world.service('misfit', 'web', 4, { spec: { constraints } });
  world.service('train', 'batch', 6, { spec: { gang: { minCount: 6 } } });
  expect(await autoscale(world, 2)).toEqual(['add', 'add', 'add']);
  world.service('shop', 'web', 2);
  expect(await autoscale(world, 28)).toEqual(['add']);
  expect(world.runningTasks('train')).toHaveLength(6);
  expect(world.runningTasks('shop')).toHaveLength(2);
  expect(world.events(world.get(SERVICE_JOBS, 'misfit'))).toContain('Warning NodesOverdue');
});

test('an update without room asks for one batch, if the limit allows the difference', async () => {
  const world = await start([1, 1]);
  const change = (spec: object) => world.editService('shop', spec);
  world.quota('web', { limits: { cpus: '2' } });
  await world.serve('shop', 'web', 2);
  change({ template: { resources: { cpus: '2' } } });
  await expectAsking(world, 0);
  world.quota('web', { limits: { cpus: '3' } });
  await expectAsking(world, 1);
  change({ update: { paused: true } });
  await expectAsking(world, 0);
  change({ update: { paused: false } });
  await expectAsking(world, 1);
  world.apply({ kind: 'node', name: 'new', cpus: 2 });
  await world.until(() => world.runningTasks('shop').some(({ spec }) => spec.nodeName === 'new'));
  await expectAsking(world, 0);
});
