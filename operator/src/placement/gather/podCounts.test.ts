import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import {
  anyNodes,
  anyPod,
  anyPods,
  NODE_NAMES,
} from '../../../../test/support/placement/anyCluster.ts';
import {
  type HandNode,
  type HandPod,
  seenOf,
} from '../../../../test/support/placement/handCluster.ts';
import { recountedCluster } from '../../../../test/support/placement/recountedCluster.ts';
import { mayRun } from '../../../../test/support/placement/slowPlacement.ts';
import { POD_INDEXERS } from '../../manager/watches.ts';
import { Cache } from '../../runtime/cache.ts';
import { PlacementRules } from '../podRules/placementRules.ts';
import { CachedCluster, sharedCountsOf } from './seenCluster.ts';

interface TestPod extends HandPod {
  readonly name: string;
  readonly state?: 'running' | 'ended' | 'lost';
}
type TestNode = HandNode & { readonly isReady?: boolean };

const podOf = ({ name, namespace = 'shop', labels, spec, on, leaving, state }: TestPod) =>
  ({
    metadata: {
      name,
      namespace,
      labels,
      ...(leaving && { deletionTimestamp: '2026-01-01T00:00:00Z' }),
      ...(state === 'lost' && { annotations: { [ANNOTATION.lost]: 'true' } }),
    },
    spec: { containers: [], ...spec, nodeName: on },
    status: { phase: state === 'ended' ? 'Failed' : 'Running' },
  }) as unknown as Pod;

const nodeOf = ({ name, labels, taints, isReady = true }: TestNode) =>
  ({
    metadata: { name, labels },
    spec: { taints },
    status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
  }) as unknown as Node;

const emptyWorld = () => ({
  pods: new Cache<Pod>({ log: silentLog, indexers: POD_INDEXERS }),
  nodes: new Cache<Node>({ log: silentLog }),
  namespaces: new Cache<KubeObject>({ log: silentLog }),
});

let version = 0;
function write<T extends KubeObject>(cache: Cache<T>, object: T, isDeleted = false): void {
  Object.assign(object.metadata, { uid: object.metadata.name, resourceVersion: `${++version}` });
  cache.applyWatch({ kind: isDeleted ? 'deleted' : 'modified', object });
}

const rarely = fc.constantFrom(false, false, false, true);
const anyChange = fc.record({
  kind: fc.constantFrom('pod', 'pod', 'pod', 'pod', 'node', 'node', 'namespace'),
  isDeleted: rarely,
  pod: anyPod,
  place: fc.record({
    name: fc.constantFrom('a', 'b', 'c', 'd'),
    on: fc.constantFrom(...NODE_NAMES),
    leaving: rarely,
    state: fc.constantFrom('running', 'running', 'running', 'ended', 'lost'),
  }),
  nodes: anyNodes,
  isDown: rarely,
  team: fc.constantFrom('web', 'money'),
});
type Change = typeof anyChange extends fc.Arbitrary<infer T> ? T : never;

/** The caches, and the same objects in the form that the naive reference reads. */
class Twins {
  readonly world = emptyWorld();
  readonly pods = new Map<string, TestPod>();
  readonly nodes = new Map<string, TestNode>();
  readonly namespaces: Record<string, Record<string, string>> = { shop: {}, bank: {} };

  setNode(node: TestNode, isDeleted = false): void {
    write(this.world.nodes, nodeOf(node), isDeleted);
    if (isDeleted) this.nodes.delete(node.name);
    else this.nodes.set(node.name, node);
  }

  apply({ kind, isDeleted, pod, place, nodes, isDown, team }: Change): void {
    const { namespace } = pod;
    if (kind === 'node') {
      const node = nodes.find(({ name }) => name === place.on) as HandNode;
      const dead = { ...node, ...this.nodes.get(node.name), isReady: false };
      this.setNode(isDown ? dead : node, isDeleted);
    } else if (kind === 'namespace') {
      write(this.world.namespaces, { metadata: { name: namespace, labels: { team } } }, isDeleted);
      this.namespaces[namespace] = isDeleted ? {} : { team };
    } else {
      write(this.world.pods, podOf({ ...pod, ...place }), isDeleted);
      if (isDeleted) this.pods.delete(`${namespace}/${place.name}`);
      else this.pods.set(`${namespace}/${place.name}`, { ...pod, ...place });
    }
  }

  present(coming: readonly TestPod[]): readonly TestPod[] {
    return [...this.pods.values(), ...coming].filter(({ on, state }) => {
      const node = this.nodes.get(on);
      return node && state !== 'ended' && (state !== 'lost' || node.isReady !== false);
    });
  }
}

function expectSameAnswers(twins: Twins, kind: Omit<HandPod, 'on'>, coming: readonly TestPod[]) {
  // The cache already has some of the Pods in flight.
  const assumed = [...coming, ...[...twins.pods.values()].slice(0, 1)].map(podOf);
  const { placement: required } = seenOf({ ...kind, on: '' });
  const pods = required.podAffinity.map((term) => ({ term, weight: 7 }));
  const placement = { ...required, preferred: { nodes: [], pods, spread: required.spread } };
  const running = new PlacementRules(placement, new CachedCluster(twins.world, () => assumed));
  const recounted = new PlacementRules(placement, recountedCluster(twins.world, assumed));
  const answersOf = (rules: PlacementRules) =>
    NODE_NAMES.map((name) => [rules.podFault(name), rules.podPoints(name)]);
  expect(answersOf(running)).toEqual(answersOf(recounted));

  const [victim, ...staying] = twins.present(coming);
  if (victim !== undefined) running.change(seenOf(victim), -1);
  const nodes = [...twins.nodes.values()];
  const open = nodes.filter(({ name }) => !(running.nodeFault(name) ?? running.podFault(name)));
  const cluster = { nodes, pods: staying, namespaces: twins.namespaces };
  expect(open).toEqual(nodes.filter((node) => mayRun(kind, node, cluster)));
}

test('running counts give the answers of a recount while Pods, nodes and namespaces change', () => {
  const anyKinds = fc.array(anyPod, { minLength: 3, maxLength: 3 });
  const anyChanges = fc.array(anyChange, { minLength: 16, maxLength: 16 });
  fc.assert(
    fc.property(anyNodes, anyKinds, anyChanges, anyPods, (nodes, kinds, changes, inFlight) => {
      const twins = new Twins();
      const coming = inFlight.slice(0, 1).map((pod) => ({ ...pod, name: 'coming' }));
      for (const node of nodes) twins.setNode(node);
      for (const change of changes) {
        twins.apply(change);
        for (const kind of kinds) expectSameAnswers(twins, kind, coming);
      }
    }),
    { numRuns: 150, seed: 17, endOnFailure: true },
  );
});

/** A Pod that spreads over zones, and avoids the nodes of its app. */
function spreadPod(app: string, at: number): TestPod {
  const labelSelector = { matchLabels: { app } };
  const terms = [{ topologyKey: 'host', labelSelector }];
  const spec = {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    topologySpreadConstraints: [
      {
        topologyKey: 'zone',
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule' as const,
        labelSelector,
      },
    ],
  };
  return { name: `${app}-${at}`, on: `n${at}`, labels: { app }, spec };
}

/** Ten nodes in three zones. Five apps run on the first nine. `read` names the Pods that were read. */
function spreadWorld() {
  const world = emptyWorld();
  const read = new Set<string>();
  const watched = (pod: Pod): Pod =>
    new Proxy(pod, { get: (_, field) => read.add(pod.metadata.name) && Reflect.get(pod, field) });
  const writeNode = (at: number) =>
    write(world.nodes, nodeOf({ name: `n${at}`, labels: { host: `n${at}`, zone: `${at % 3}` } }));
  for (let at = 0; at < 10; at++) {
    writeNode(at);
    for (const app of at < 9 ? 'abcde' : '') write(world.pods, watched(podOf(spreadPod(app, at))));
  }
  const rulesOf = (app: string) =>
    new PlacementRules(seenOf(spreadPod(app, 0)).placement, new CachedCluster(world, () => []));
  return { world, read, watched, writeNode, rulesOf };
}

test('a known shape reads neither its Pods nor the nodes, and a new shape reads only its own Pods', () => {
  const { world, read, writeNode, rulesOf } = spreadWorld();
  rulesOf('b');
  read.clear();
  world.nodes.list = () => {
    throw new Error('all nodes were read');
  };
  writeNode(4);
  write(world.pods, podOf(spreadPod('b', 9)));
  expect(rulesOf('b').podFault('n9')).toEqual({ code: 'TopologySpread', detail: 'zone' });
  expect([...read]).toEqual([]);
  expect(rulesOf('c').podFault('n9')).toBeUndefined();
  expect([...read].map((name) => name[0]).join('')).toBe('ccccccccc');
});

test('a victim that ends during a decision is subtracted only once', () => {
  const { world, rulesOf } = spreadWorld();
  const rules = rulesOf('a');
  const victim = spreadPod('a', 0);
  rules.change(seenOf(victim), -1);
  write(world.pods, podOf(victim), true);
  rules.change(seenOf(victim), 1);
  expect(rules.podFault('n0')).toEqual({ code: 'PodAntiAffinity', detail: 'host' });
});

test.each([
  ['shapes', 10_001, () => 'app'],
  ['label keys', 300, (at: number) => `key-${at}`],
])('counts that were dropped because of too many %s are made again', (_, shapes, keyOf) => {
  const { world, rulesOf } = spreadWorld();
  rulesOf('a');
  const { pods } = sharedCountsOf(world);
  const [first] = pods.tallies();
  for (let shape = 0; shape < shapes; shape++) {
    const lookups = [{ index: `label ${keyOf(shape)}`, values: ['single'] } as const];
    if (shape === 0)
      write(world.pods, podOf({ name: 'single', on: 'gone', labels: { app: 'single' } }));
    pods.read({ shape, lookups, topologyKeysOf: () => [] });
  }
  expect([...pods.tallies()].some((tally) => tally === first)).toBe(false);
  write(world.pods, podOf(spreadPod('a', 9)));
  expect(rulesOf('a').podFault('n9')?.code).toBe('TopologySpread');
});

test('the rules of a guest count the lost Pods without reading them, until they are removed', () => {
  const { world, read, watched, rulesOf } = spreadWorld();
  write(world.nodes, nodeOf({ name: 'n9', labels: { host: 'n9', zone: '0' }, isReady: false }));
  const lostPod = (app: string) => podOf({ ...spreadPod(app, 9), leaving: true, state: 'lost' });
  for (const app of 'xyz') write(world.pods, watched(lostPod(app)));
  const guest = { ...seenOf(spreadPod('x', 0)).placement, countsLostPods: true };
  const fault = () => new PlacementRules(guest, new CachedCluster(world, () => [])).podFault('n9');
  expect(rulesOf('x').podFault('n9')).toBeUndefined();
  fault();
  read.clear();
  expect(fault()).toEqual({ code: 'PodAntiAffinity', detail: 'host' });
  expect([...read]).toEqual([]);
  write(world.pods, lostPod('x'), true);
  expect(fault()).toBeUndefined();
});
