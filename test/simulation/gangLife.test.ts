import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { role } from '../support/trial.ts';
import { setNodeReady } from './fleet.ts';
import { podTemplateOf } from './jobs.ts';
import type { JobPlan } from './model/changes.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';
import { imageOf, KEY, Shop } from './shop.ts';
import { Stage } from './stage.ts';

function foreignPod(shop: Shop, nodeName: string, cpu: string) {
  const { spec } = podTemplateOf('good:other', { resources: { requests: { cpu } } }, { nodeName });
  return shop.make(PODS, nodeName, spec);
}

function preempt(shop: Shop, pod: Pod): void {
  const annotations = { [ANNOTATION.intent]: 'preempt' };
  shop.api.patch(PODS, pod.metadata, 'merge', { metadata: { annotations } });
  shop.deletePod(pod);
}

test('an incomplete gang is stopped, backs off and starts again, also under a new operator', async () => {
  const shop = new Shop({ gang: { minCount: 4, timeoutSeconds: 10 } });
  shop.stopMs.set('good:1', 3_000);
  shop.breaks = ({ metadata }) => metadata.labels?.['mezzo.dev/instance'] === '3';
  await shop.untilReason('GangStopping');
  shop.replaceOperator('two');
  shop.breaks = () => false;
  await shop.untilReason('GangBackOff');
  await shop.clock.advance(25_000);
  expect(shop.live).toEqual([]);
  await shop.untilReason('AllInstancesRunning');
  expect(shop.job.status?.gang).toBeUndefined();
});

test('a gang that loses a member to preemption starts anew without back-off', async () => {
  const shop = new Shop({ gang: { minCount: 4 } });
  shop.stopMs.set('good:1', 3_000);
  await shop.untilReason('AllInstancesRunning');
  const old = new Set(shop.live.map(({ metadata }) => metadata.uid));
  preempt(shop, shop.live[0] as Pod);
  await shop.until(
    'a new task',
    () => shop.live.some(({ metadata }) => !old.has(metadata.uid)),
    20_000,
  );
  expect(shop.live.filter(({ metadata }) => old.has(metadata.uid))).toEqual([]);
  await shop.untilReason('AllInstancesRunning');
});

test('a slow rolling update does not time a gang out', async () => {
  const shop = new Shop({ gang: { minCount: 4, timeoutSeconds: 3 } });
  shop.stopMs.set('good:1', 6_000);
  await shop.untilRolledOut('good:1');
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLED_FORWARD');
  expect(shop.fewestReady).toBe(3);
});

test('a gang starts once a domain is large enough, and stays in it', async () => {
  const shop = new Shop({ instances: 9, gang: { minCount: 9, topologyKey: 'rack' } });
  await shop.untilReason('TopologyKeyNotFound');
  shop.labelNode('node-1', { rack: 'a' });
  await shop.untilReason('GangTooLarge');
  expect(shop.live).toEqual([]);
  shop.labelNode('node-2', { rack: 'a' });
  await shop.untilReason('AllInstancesRunning');
  shop.addNode('node-3');
  shop.labelNode('node-3', { rack: 'b' });
  shop.change({ instances: 11 });
  await shop.until('scaled', () => shop.ready().length === 11);
  expect(shop.live.map(({ spec }) => spec.nodeName)).not.toContain('node-3');
});

test('a gang whose preemptions pause still starts in free room', async () => {
  const shop = new Shop({ instances: 9, gang: { minCount: 9 } });
  const outsider = foreignPod(shop, 'node-2', '8');
  await shop.until('pending', () => shop.job.status?.pending !== undefined);
  const now = isoTime(shop.clock.nowMs());
  const ninthAttempt = {
    id: 'shop-0-0.9',
    phase: 'Abandoned',
    preemptor: `ServiceJob/${KEY.namespace}/${KEY.name}`,
    instance: 0,
    rule: 'Tier',
    agent: 'node-1',
    victims: [],
    resources: { cpus: '1' },
    graceDeadline: now,
    startedAt: now,
    finishedAt: now,
    message: 'its capacity was taken',
  };
  shop.setStatus(SERVICE_JOBS, KEY, { preemptions: [ninthAttempt] });
  shop.replaceOperator('two');
  await shop.untilReport('preemption pauses');
  shop.deletePod(outsider);
  await shop.until('started', () => shop.ready().length === 9, 15_000);
});

const HOST = 'kubernetes.io/hostname';
const PORT = { ports: [{ containerPort: 80, hostPort: 8080 }] };
const OWN_PODS = { labelSelector: { matchLabels: { app: 'shop' } }, topologyKey: HOST };
const required = { requiredDuringSchedulingIgnoredDuringExecution: [OWN_PODS] };
const spread = (more: object = {}) => ({
  topologySpreadConstraints: [
    { ...OWN_PODS, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...more },
  ],
});

function templateWith(spec: object, container: object = {}) {
  const resources = { requests: { cpu: '1', memory: '64Mi' } };
  const containers = [{ name: 'c', image: 'good:1', resources, ...container }];
  return { metadata: { labels: { app: 'shop' } }, spec: { containers, ...spec } };
}

/** A gang with a podTemplate, on two nodes of 8 CPUs each. */
function gangWith(minCount: number, spec: object, container?: object, more?: object): Shop {
  const podTemplate = templateWith(spec, container);
  const shop = new Shop({ instances: minCount, gang: { minCount }, podTemplate, ...more });
  for (const name of ['node-1', 'node-2']) shop.labelNode(name, { [HOST]: name });
  return shop;
}

test.each<[string, number, object, object?]>([
  ['a host port', 2, {}, PORT],
  ['anti-affinity to itself', 2, { affinity: { podAntiAffinity: required } }],
  ['affinity to itself', 8, { affinity: { podAffinity: required } }],
  ['a spread over more domains than exist', 2, spread({ minDomains: 3 })],
])('a gang with %s is too large with %i + 1 members, and runs with one less', async (...row) => {
  const [, room, spec, container] = row;
  const shop = gangWith(room + 1, spec, container);
  await shop.untilReason('GangTooLarge');
  expect(shop.report).toContain(`could hold at most ${room} even when empty, given its `);
  shop.change({ instances: room, gang: { minCount: room } });
  await shop.untilReason('AllInstancesRunning');
});

const LARGE = { resources: { requests: { cpu: '5', memory: '64Mi' } } };
const ONE_PER_NODE = { attribute: 'hostname', operator: 'MaxPerValue', limit: 1 } as const;

test.each<[string, string, object, object, object?]>([
  ['host port', 'host ports; change that rule, lower minCount, or', {}, PORT],
  [
    'anti-affinity',
    'podAntiAffinity; change that rule',
    { affinity: { podAntiAffinity: required } },
    {},
  ],
  [
    'constraint',
    'constraint on `hostname`; change that rule',
    {},
    {},
    { constraints: [ONE_PER_NODE] },
  ],
  ['size', 'empty; lower minCount or the requests', {}, LARGE],
  ['port, in steps,', 'host ports', {}, PORT, { update: { steps: [{ instances: 1 }] } }],
])('a gang that is too large starts once its %s is corrected', async (...row) => {
  const [, advice, spec, container, more] = row;
  const shop = gangWith(5, spec, container, more);
  await shop.untilReason('GangTooLarge');
  expect(shop.report).toContain(advice);
  // After 10 s without room, an update may fall back to the former template.
  await shop.clock.advance(15_000);
  shop.api.patch(SERVICE_JOBS, KEY, 'json', [
    { op: 'add', path: '/spec/podTemplate', value: templateWith({}) },
    { op: 'add', path: '/spec/constraints', value: [] },
  ]);
  await shop.until('five run', () => shop.ready().length === 5, 5_000);
  await shop.untilState('ROLLED_FORWARD');
  expect(shop.job.status?.numbers).toBe('0-4');
});

test('a gang that has run and lost its room starts once its template asks for less', async () => {
  const shop = gangWith(2, {}, LARGE);
  await shop.untilRolledOut('good:1');
  shop.cordon('node-2');
  await shop.lose(2);
  await shop.clock.advance(15_000);
  expect(shop.live).toEqual([]);
  shop.change({ podTemplate: templateWith({}) });
  await shop.until('two run', () => shop.ready().length === 2, 5_000);
});

test.each([
  { when: 'before any member is updated', filled: '6', updated: 0 },
  { when: 'while a member is being replaced', filled: '4', updated: 0 },
  { when: 'after a member was updated', filled: '4', updated: 1 },
])('a gang that loses all tasks $when restarts whole with its former template', async (row) => {
  const shop = await Shop.running({ gang: { minCount: 4 }, update: { watchSeconds: 60 } });
  for (const node of ['node-1', 'node-2']) foreignPod(shop, node, row.filled);
  const members = () => shop.live.filter((pod) => imageOf(pod) !== 'good:other');
  await shop.clock.advance(2_000);
  shop.change({ template: { image: 'good:2', resources: { cpus: '3', mem: '64Mi' } } });
  await shop.untilState('ROLLING_FORWARD');
  if (row.updated > 0) await shop.until('one is updated', () => shop.images.includes('good:2'));
  for (const pod of members()) shop.deletePod(pod);
  await shop.until('all are lost', () => members().length === 0);
  const started = shop.watchStarts();
  await shop.until('it starts again', () => started.length >= 4, 15_000);
  expect(started).toEqual(Array(4).fill('good:1'));
  await shop.until('four run', () => shop.ready().length === 6, 5_000);
});

test('a small domain caps a spread gang, until a Pod of another job fills that domain', async () => {
  const shop = gangWith(4, spread());
  shop.addNode('node-3', { cpu: '500m' });
  shop.labelNode('node-3', { [HOST]: 'node-3' });
  await shop.untilReason('GangTooLarge');
  const metadata = { name: 'canary', namespace: 'apps', labels: { app: 'shop' } };
  const spec = { nodeName: 'node-3', containers: [{ name: 'c', image: 'good:1' }] };
  shop.api.create(PODS, { apiVersion: 'v1', kind: 'Pod', metadata, spec } as Pod);
  await shop.untilReason('AllInstancesRunning');
});

/** Starts a gang with `minCount` 4, and preempts it. One member takes 15 minutes to end. */
async function withStuckMember(instances: number, finalizers: readonly string[] = []) {
  const shop = new Shop({ instances, gang: { minCount: 4 } });
  await shop.untilReason('AllInstancesRunning');
  const [stuck, ...others] = shop.live as [Pod, ...Pod[]];
  const key = { ...KEY, name: stuck.metadata.name };
  for (const value of finalizers)
    shop.api.patch(PODS, key, 'json', [{ op: 'add', path: '/metadata/finalizers/-', value }]);
  shop.stopMs.set('good:1', 900_000);
  preempt(shop, stuck);
  shop.stopMs.clear();
  for (const pod of others.slice(0, instances - 4)) preempt(shop, pod);
  await shop.untilReason('GangStopping');
  return { shop, stuck, key };
}

test.each([[[]], [['x.io/y']]])(
  'a gang names the stuck member that it waits for, and starts once it has ended (finalizers: %j)',
  async (finalizers) => {
    const { shop, stuck, key } = await withStuckMember(4, finalizers);
    await shop.clock.advance(600_000);
    expect(shop.live.map(({ metadata }) => metadata.name)).toEqual([key.name]);
    expect(shop.report).toContain(`Pod ${key.name} on ${stuck.spec.nodeName} is stuck`);
    await shop.clock.advance(300_000);
    await shop.untilReason('AllInstancesRunning');
  },
);

test('a gang starts again without a stuck member if enough other instances exist', async () => {
  const { shop, stuck } = await withStuckMember(5);
  await shop.until('four run', () => shop.ready().length === 4);
  const uids = shop.ready().map(({ metadata }) => metadata.uid);
  await shop.clock.advance(600_000);
  expect(shop.ready().map(({ metadata }) => metadata.uid)).toEqual(uids);
  const instanceOf = ({ metadata }: Pod) => metadata.labels?.['mezzo.dev/instance'];
  expect(shop.live.filter((pod) => instanceOf(pod) === instanceOf(stuck))).toHaveLength(1);
});

test('a gang starts again once its member on a dead node is declared lost', async () => {
  const { shop, stuck } = await withStuckMember(4);
  setNodeReady(shop.api, stuck.spec.nodeName ?? '', 'Unknown', shop.clock.nowMs());
  await shop.clock.advance(200_000);
  expect(shop.ready()).toEqual([]);
  await shop.until('four run', () => shop.ready().length === 4, 200_000);
});

test.each<[string, Partial<JobPlan>, number]>([
  ['free capacity', { instances: 0 }, 0],
  ['capacity that it preempts on one node', {}, 2],
  [
    'capacity that it gathers',
    { tier: 'production', isAdhoc: true, runSeconds: 90, spec: { maxRunSeconds: 100 } },
    0,
  ],
])('a gang that spreads two members to each node starts in %s', async (_, filler, victims) => {
  const stage = new Stage({ seed: 'spread', keepsHistory: true });
  const job = { kind: 'job', role: 'shop', cpus: 1 } as const;
  stage.apply([
    { kind: 'node', name: 'n1', cpus: 2 },
    role('shop'),
    { ...job, name: 'filler', instances: 2, ...filler },
  ]);
  await stage.clock.advance(5_000);
  const spec = { gang: { minCount: 4 }, template: undefined, podTemplate: templateWith(spread()) };
  stage.apply([
    { kind: 'node', name: 'n2', cpus: 2 },
    { ...job, name: 'ring', tier: 'production', instances: 4, spec },
  ]);
  await stage.clock.advance(150_000);
  const { history } = stage.close([]);
  const counts = [/Pod ring-.* is placed/, /Pod filler-.*preempt/, /is Abandoned/].map(
    (pattern) => history.filter((line) => pattern.test(line)).length,
  );
  expect(counts).toEqual([4, victims, 0]);
  expect(history.some((line) => /ring gathers phase:Gathering/.test(line))).toBe(
    'isAdhoc' in filler,
  );
});

test.each([
  { how: 'evicted', guaranteed: 2, started: 2 },
  { how: 'evicted', guaranteed: 3, started: 0 },
  { how: 'deleted', guaranteed: 2, started: 2 },
  { how: 'deleted', guaranteed: 3, started: 0 },
])(
  'while another job awaits the room of a task that was $how, a gang gets $started of 4 free CPUs beside a guarantee of $guaranteed',
  async ({ how, guaranteed, started }) => {
    const world = await new QueueWorld({ web: {}, batch: {}, db: {} }).nodes('large', 1).start();
    const large = taskOf(0, { cpus: '2' });
    world.stopMs.set('victim', 100_000);
    const template = { ...large.template, killGraceSeconds: 120 };
    world.service('victim', 'batch', 1, { tier: 'preemptible', template });
    await world.clock.advance(5_000);
    if (how === 'deleted') world.api.delete(SERVICE_JOBS, { name: 'victim', namespace: 'apps' });
    world.service('shop', 'web', 1, { tier: 'production', ...large });
    await world.clock.advance(30_000);
    world.nodes('small', 4, { cpu: '1' });
    world.quota('db', { guarantees: { cpus: String(guaranteed) }, force: true });
    await world.clock.advance(3_000);
    world.service('gang', 'batch', 2, { tier: 'preemptible', gang: { minCount: 2 }, ...taskOf() });
    await world.clock.advance(10_000);
    expect(['victim', 'gang'].map((job) => world.agentsOf(job).length)).toEqual([1, started]);
    await world.clock.advance(100_000);
    expect(world.agentsOf('shop')).toEqual(['large-1']);
  },
);
