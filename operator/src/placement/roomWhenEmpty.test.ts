import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../common/model/job.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import {
  awayFrom,
  cpuAgent,
  nearTo,
  spreadOver,
  withRules,
} from '../../../test/support/placement/smallCluster.ts';
import { agentWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import type { SeenCluster } from './podRules/seen.ts';
import { copiesIn, roomWhenEmpty } from './roomWhenEmpty.ts';

type Attributes = Readonly<Record<string, string>>;

/** Counts tasks of one CPU on agents of four CPUs that have these attributes. */
function countOn(all: readonly Attributes[], more: Partial<TaskGroup>, podLimit = 110): number {
  const agents = all.map((attributes, at) =>
    agentWith(`n${at}`, { cpus: 4 }, { attributes: { hostname: `n${at}`, ...attributes } }),
  );
  const node = (name: string) => ({ name, labels: {}, taints: [], podLimit });
  const cluster = { node } as unknown as SeenCluster;
  return roomWhenEmpty(agents, waitingGroup({ cpus: 1 }, more), { cluster, enough: 100 });
}

const atMost = (limits: Readonly<Record<string, number>>): Partial<TaskGroup> => ({
  constraints: Object.entries(limits).map(([attribute, limit]) => ({
    attribute,
    operator: 'MaxPerValue',
    limit,
  })),
});
const ZONES = ['a', 'b', 'b', 'b'].map((zone) => ({ zone }));

test('an agent takes no more tasks than its Pod limit', () => {
  expect(countOn(ZONES, {}, 3)).toBe(12);
});

test('nested limits apply together', () => {
  expect(countOn(ZONES, atMost({ hostname: 1, zone: 2 }))).toBe(3);
});

test('crossing limits never give too low a count, whatever the order of the agents', () => {
  const agents = ['a1', 'a2', 'b1'].map(([zone = '', power = '']) => ({ zone, power }));
  expect(countOn(agents, atMost({ zone: 1, power: 1 }))).toBe(2);
});

test('only the largest domain counts for a gang with a topology key', () => {
  expect(countOn(ZONES, { gang: { minCount: 2, topologyKey: 'zone' } })).toBe(12);
});

type Spread = NonNullable<Pod['spec']['topologySpreadConstraints']>[number];

const spreadWith = (more: Partial<Spread>) =>
  withRules({
    topologySpreadConstraints: [
      {
        topologyKey: 'zone',
        labelSelector: { matchLabels: { app: 'vip' } },
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule',
        ...more,
      },
    ],
  });

interface Case {
  readonly rule: string;
  readonly group: Partial<TaskGroup>;
  readonly hasMatch?: boolean;
  readonly readsPods?: boolean;
  readonly zones?: number;
  readonly enough?: number;
  readonly tasks: number;
}

// Each agent takes four tasks. One is in zone a, three are in zone b, and one has no zone.
// biome-ignore format: a table
test.each<Case>([
  { rule: 'no rule', group: {}, tasks: 20 },
  { rule: 'no rule, up to what is enough', group: {}, enough: 7, tasks: 7 },
  { rule: 'a host port', group: withRules({ containers: [{ name: 'app', image: 'app', ports: [{ containerPort: 80, hostPort: 80 }] }] }), tasks: 5 },
  { rule: 'anti-affinity to each other, which does not limit the node without a zone', group: awayFrom('vip', 'zone'), tasks: 6 },
  { rule: 'anti-affinity to other Pods', group: awayFrom('db', 'zone'), tasks: 20 },
  { rule: 'affinity to each other', group: nearTo('vip', 'zone'), tasks: 12 },
  { rule: 'affinity to each other and an existing Pod', group: nearTo('vip', 'zone'), hasMatch: true, tasks: 16 },
  { rule: 'affinity to each other, if Pods are not read', group: nearTo('vip', 'zone'), readsPods: false, tasks: 16 },
  { rule: 'affinity to other Pods', group: nearTo('db', 'zone'), tasks: 16 },
  { rule: 'a spread', group: spreadOver('zone'), tasks: 9 },
  { rule: 'a spread, although the first nodes have enough capacity', group: spreadOver('zone'), enough: 10, tasks: 9 },
  { rule: 'a spread and a limit per node', group: { ...spreadOver('zone'), ...atMost({ hostname: 1 }) }, tasks: 3 },
  { rule: 'a spread and an existing Pod', group: spreadOver('zone'), hasMatch: true, tasks: 16 },
  { rule: 'a spread over a zone that they cannot use', group: spreadOver('zone'), zones: 3, tasks: 2 },
  { rule: 'a spread over too few zones', group: spreadWith({ minDomains: 3 }), hasMatch: true, tasks: 2 },
  { rule: 'a spread over just enough zones', group: spreadWith({ minDomains: 2 }), tasks: 9 },
  { rule: 'a spread that honours taints', group: spreadWith({ nodeTaintsPolicy: 'Honor' }), tasks: 16 },
  { rule: 'a spread of other Pods', group: spreadWith({ labelSelector: { matchLabels: { app: 'db' } } }), tasks: 16 },
  { rule: 'a spread with an empty selector', group: spreadWith({ labelSelector: {} }), tasks: 16 },
])('empty agents run $tasks tasks with $rule', ({ group, hasMatch = false, readsPods = true, zones = 2, enough = 100, tasks }) => {
  const agents = [...ZONES, {}].map((labels, at) => cpuAgent(`n${at}`, 4, labels));
  const cluster = { node: () => undefined, countDomains: () => zones, hasPodMatching: () => hasMatch, labelsOfNamespace: () => ({}) } as unknown as SeenCluster;
  expect(roomWhenEmpty(agents, waitingGroup({ cpus: 1000 }, group), { cluster, enough, readsPods })).toBe(tasks);
});

test('the scarcest resource that a task needs decides how often it fits', () => {
  expect(copiesIn({ cpus: 7, mem: 5 }, { cpus: 1, mem: 2, gpus: 0 })).toBe(2);
});

test('a gang that chooses a pool counts only the largest', () => {
  const agents = ['a', 'b', 'b'].map((pool) => ({ [POOL_ATTRIBUTE]: pool }));
  expect(countOn(agents, { gang: { minCount: 2, choosesPool: true } })).toBe(8);
  expect(
    countOn(
      agents.map((pool) => ({ ...pool, zone: 'a' })),
      { gang: { minCount: 2, topologyKey: 'zone' } },
    ),
  ).toBe(12);
});

test('the count reads no more agents than it needs', () => {
  const agents = ZONES.map((_, at) => cpuAgent(`n${at}`, 4)).values();
  const options = { cluster: undefined, enough: 8 };
  expect(
    roomWhenEmpty({ [Symbol.iterator]: () => agents }, waitingGroup({ cpus: 1000 }), options),
  ).toBe(8);
  expect([...agents].map(({ id }) => id)).toEqual(['n2', 'n3']);
});

test.each([
  { namespace: 'apps', tasks: 4 },
  { namespace: 'other', tasks: 1 },
])(
  'with a Pod like them in namespace $namespace, one of two zones runs $tasks spread tasks',
  ({ namespace, tasks }) => {
    const nodes = ['a', 'b'].map((zone) => ({ name: zone, labels: { zone } }));
    const cluster = handCluster(nodes, [{ on: 'b', namespace, labels: { app: 'vip' } }]);
    const group = waitingGroup({ cpus: 1000 }, spreadOver('zone'));
    expect(roomWhenEmpty([cpuAgent('a', 4)], group, { cluster, enough: 9, readsPods: true })).toBe(
      tasks,
    );
  },
);

test('each of two crossing limits holds on its own', () => {
  const agents = ['a1', 'a2', 'b1', 'b2'].map(([zone = '', power = '']) => ({ zone, power }));
  expect(countOn(agents, atMost({ zone: 3, power: 1 }))).toBe(2);
});
