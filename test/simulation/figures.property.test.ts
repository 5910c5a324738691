import { expect, test } from '@jest/globals';
import { isoTime } from '../../common/model/timestamps.ts';
import { NAMESPACES, NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Container, Node, Pod } from '../../common/schema/kubeObjects.ts';
import { AGENTS, MAINTENANCE_WINDOWS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { decideCapacity } from '../../console/server/overview/decideSums.ts';
import * as fc from '../support/fastCheck.ts';
import { followRows } from '../support/followRows.ts';
import { namespaceIn } from '../support/ownedPod.ts';
import { type ExampleWorld, plainWorld } from './exampleWorld.ts';
import { hostGuests } from './guests/controllers.ts';

// The overview's figures equal those of `kubectl describe nodes`. The oracle shares no code with Mezzo.

const GPU = 'nvidia.com/gpu';
const LENT = 'mezzo.dev/revocable-cpu';
const CLOSED = ['cordoned', 'notReady', 'frozen', 'Freeze', 'Drain'] as const;
const STATES = [...CLOSED, 'open', 'tainted', 'shrunk'] as const;
/** The Pods of `counted` and `managed` belong to a role. */
const OUTSIDE = ['kube-system', 'mezzo-system', 'plain'] as const;

const nodeShape = fc.record({
  cpus: fc.integer({ min: 2, max: 8 }),
  gpus: fc.constantFrom(0, 2),
  state: fc.constantFrom(...STATES),
});
const podShape = fc.record({
  namespace: fc.constantFrom(...OUTSIDE, 'counted', 'managed'),
  node: fc.nat(2),
  millis: fc.constantFrom(50, 350, 1200),
  gpus: fc.constantFrom(0, 0, 1),
  extra: fc.constantFrom('none', 'init', 'sidecar', 'overhead'),
  fate: fc.constantFrom('runs', 'runs', 'ended', 'terminating', 'nominated'),
});
const jobShape = fc.record({
  instances: fc.integer({ min: 1, max: 3 }),
  tier: fc.constantFrom('preemptible', 'revocable'),
});
const clusterShape = fc.record({
  nodes: fc.array(nodeShape, { minLength: 1, maxLength: 3 }),
  pods: fc.array(podShape, { minLength: 3, maxLength: 10 }),
  jobs: fc.array(jobShape, { maxLength: 2 }),
});
type Shape<Of> = Of extends fc.Arbitrary<infer Value> ? Value : never;
type Cluster = Shape<typeof clusterShape>;

const container = (name: string, millis: number, gpus = 0) => {
  const limits = gpus === 0 ? {} : { [GPU]: `${gpus}` };
  const requests = { cpu: `${millis}m`, memory: `${millis}Mi`, ...limits };
  return { name, image: 'app:1', resources: { requests, limits } };
};

function makePod(world: ExampleWorld, name: string, shape: Shape<typeof podShape>, node: string) {
  const { namespace, millis, gpus, extra, fate } = shape;
  const sidecar = { ...container('side', 100), restartPolicy: 'Always' };
  const spec = {
    containers: [container('app', millis, gpus)],
    ...(extra === 'init' && { initContainers: [container('init', 700)] }),
    ...(extra === 'sidecar' && { initContainers: [sidecar, container('init', 400)] }),
    ...(extra === 'overhead' && { overhead: { cpu: '25m', memory: '10Mi' } }),
    ...(fate === 'nominated' && { schedulerName: 'slow' }),
    ...(fate !== 'nominated' && namespace !== 'managed' && { nodeName: node }),
  };
  const labels = { 'app.kubernetes.io/component': 'console' };
  world.api.create(PODS, { metadata: { name, namespace, labels }, spec } as Pod);
  if (fate === 'nominated') world.setStatus(PODS, { name, namespace }, { nominatedNodeName: node });
}

function enter(world: ExampleWorld, name: string, state: (typeof STATES)[number]): void {
  const now = isoTime(world.clock.nowMs());
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime: now }];
  const window = { agents: [name], start: now, durationSeconds: 3_600, mode: state };
  if (state === 'cordoned') world.cordon(name);
  else if (state === 'notReady') world.setStatus(NODES, { name }, { conditions });
  else if (state === 'frozen') world.edit(AGENTS, name, { freeze: true });
  else if (state === 'tainted')
    world.edit(NODES, name, { taints: [{ key: 'model', effect: 'NoSchedule' }] });
  else if (state === 'shrunk')
    world.setStatus(NODES, { name }, { allocatable: { cpu: '1', [GPU]: '0' } });
  else if (state !== 'open') world.make(MAINTENANCE_WINDOWS, name, window);
}

async function run({ nodes, pods, jobs }: Cluster) {
  const world = plainWorld([], { stopMsOf: () => 600_000 });
  hostGuests(world.api);
  const names = nodes.map((_, at) => `node-${at}`);
  for (const [at, { cpus, gpus }] of nodes.entries())
    world.addNode(`node-${at}`, { cpu: `${cpus}`, [GPU]: `${gpus}`, [LENT]: '1000' });
  world.role('web');
  for (const name of OUTSIDE) world.api.create(NAMESPACES, { metadata: { name } });
  for (const name of ['counted', 'managed', 'apps'])
    world.api.create(NAMESPACES, namespaceIn('web', { name, admits: name === 'managed' }));
  const operator = await world.startLeader({ config: { lostAfterMs: 3_000 } });
  const rowsOf = followRows(operator);
  await world.clock.advance(1_000);
  const revocable = { cpuMillis: 1_000, memoryBytes: 0, observedAt: isoTime(world.clock.nowMs()) };
  for (const name of names) world.setStatus(AGENTS, { name }, { revocable });
  for (const [at, pod] of pods.entries())
    makePod(world, `pod-${at}`, pod, `node-${pod.node % nodes.length}`);
  const template = { image: 'app:1', resources: { cpus: '500m', mem: '64Mi' } };
  for (const [at, job] of jobs.entries())
    world.make(SERVICE_JOBS, `job-${at}`, { role: 'web', template, ...job });
  await world.clock.advance(4_000);
  for (const [at, { namespace, fate }] of pods.entries()) {
    const key = { name: `pod-${at}`, namespace };
    if (fate === 'ended') world.setStatus(PODS, key, { phase: 'Succeeded' });
    if (fate === 'terminating') world.api.delete(PODS, key, { gracePeriodSeconds: 600 });
  }
  for (const [at, { state }] of nodes.entries()) enter(world, `node-${at}`, state);
  await world.clock.advance(18_000);
  return { world, operator, agents: rowsOf('agents') };
}

const UNITS: { readonly [suffix: string]: number } = { m: 0.001, Mi: 2 ** 20, Gi: 2 ** 30 };
/** The name of each resource in Kubernetes, and the parts into which Mezzo divides its unit. */
const RESOURCES = { cpus: ['cpu', 1000], mem: ['memory', 1], gpus: [GPU, 1000] } as const;
type Resource = keyof typeof RESOURCES;

function amountIn(amounts: object | undefined, resource: Resource): number {
  const [name, parts] = RESOURCES[resource];
  const text = (amounts as { readonly [name: string]: string } | undefined)?.[name] ?? '0';
  return Math.round(Number.parseFloat(text) * (UNITS[text.replace(/[\d.]+/, '')] ?? 1) * parts);
}

const sum = (amounts: readonly number[]): number => amounts.reduce((all, one) => all + one, 0);

function requestOf({ spec }: Pod, resource: Resource): number {
  const of = ({ resources }: Container) => amountIn(resources?.requests, resource);
  let [sidecars, starting] = [0, 0];
  for (const init of spec.initContainers ?? [])
    if (init.restartPolicy === 'Always') sidecars += of(init);
    else starting = Math.max(starting, sidecars + of(init));
  const running = sidecars + sum(spec.containers.map(of));
  return Math.max(running, starting) + amountIn(spec.overhead, resource);
}

function describeNode(world: ExampleWorld, { nodes }: Cluster, at: number, resource: Resource) {
  const { metadata, status } = world.get(NODES, `node-${at}`) as Node;
  const requests = (pods: readonly Pod[]) => sum(pods.map((pod) => requestOf(pod, resource)));
  const pods = world.live.filter(({ spec }) => spec.nodeName === metadata.name);
  const awaited = world.live.filter(
    (pod) => !pod.spec.nodeName && pod.status?.nominatedNodeName === metadata.name,
  );
  const [total, requested] = [amountIn(status?.allocatable, resource), requests(pods)];
  const free = Math.max(0, total - requested);
  const isClosed = CLOSED.some((state) => state === nodes[at]?.state);
  const unavailable = isClosed ? free : Math.min(free, requests(awaited));
  // No role pays for a Pod that is lost with its node, because it is replaced elsewhere.
  const isLost = ({ metadata: { namespace, deletionTimestamp } }: Pod): boolean =>
    nodes[at]?.state === 'notReady' && (namespace === 'apps' || deletionTimestamp !== undefined);
  const outside = requests(
    pods.filter((pod) => isLost(pod) || OUTSIDE.some((name) => name === pod.metadata.namespace)),
  );
  return { total, requested, outside, unavailable, idle: free - unavailable };
}

/** The kinds of Pods and nodes that a cluster has in the end. */
function kindsIn(world: ExampleWorld, cluster: Cluster): readonly string[] {
  const bound = world.live.filter(({ spec }) => spec.nodeName);
  return [
    ...bound.flatMap(({ metadata }) => [
      metadata.namespace ?? '',
      metadata.deletionTimestamp ? 'terminating' : 'runs',
      metadata.labels?.['mezzo.dev/tier'] ?? '',
    ]),
    ...cluster.nodes.flatMap(({ state }, at) => {
      const { total, requested } = describeNode(world, cluster, at, 'cpus');
      return [state, requested > total ? 'overAllocated' : ''];
    }),
  ];
}

test('the overview and `mezzo top agents` show the sums over the Nodes and Pods', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.asyncProperty(clusterShape, async (cluster) => {
      const { world, operator, agents } = await run(cluster);
      for (const kind of kindsIn(world, cluster)) seen.add(kind);
      const shown = decideCapacity(agents);
      for (const resource of ['cpus', 'mem', 'gpus'] as const) {
        const nodes = cluster.nodes.map((_, at) => describeNode(world, cluster, at, resource));
        const row = shown.find((each) => each.resource === resource);
        for (const figure of ['total', 'requested', 'outside', 'unavailable', 'idle'] as const)
          expect([resource, figure, row?.[figure] ?? 0]).toEqual([
            resource,
            figure,
            sum(nodes.map((node) => node[figure])),
          ]);
      }
      const asked = operator.views.sliced?.agents();
      await world.clock.advance(100);
      const byName = (rows: readonly { agent: string; figures?: unknown }[] = []) =>
        Object.fromEntries(rows.map(({ agent, figures }) => [agent, figures]));
      expect(byName(await asked)).toEqual(byName(agents));
      await Promise.all([operator.stop(), world.clock.advance(1_000)]);
    }),
    { numRuns: 30, endOnFailure: true },
  );
  const pods = [...OUTSIDE, 'counted', 'managed', 'apps', 'terminating', 'revocable'];
  expect([...STATES, ...pods, 'overAllocated'].filter((kind) => !seen.has(kind))).toEqual([]);
}, 120_000);
