import { expect, test } from '@jest/globals';
import type { Gang } from '../../../../common/model/gang.ts';
import { agentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import type { DisruptionBudget } from '../../../../common/schema/kubeObjects.ts';
import { failuresOn } from '../../../../test/support/placement/evictions.ts';
import {
  awayFrom,
  cpuAgent,
  cpuTask,
  nearTo,
  poolAgent,
  preferring,
  reservedAgent,
  spreadOver,
  withRules,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { wordsOf } from '../../../../test/support/waits.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { decidePreemption } from './decidePreemption.ts';
import type { Whole } from './draftRoom.ts';
import type { RescindableOffer } from './forecast.ts';

interface Row extends Partial<ClusterSetting> {
  readonly agents: ClusterSetting['agents'];
  readonly when: string;
  /** The gang has so many production members of one CPU, or these parts. */
  readonly size:
    | number
    | readonly (readonly [count: number, cpus: number, rules?: Partial<TaskGroup>])[];
  readonly gang?: Partial<Gang>;
  readonly group?: Partial<TaskGroup>;
  readonly whole?: Partial<Whole>;
  /** The agents of the members, part by part, and the victims. Or else a part of the reason. */
  readonly result: string | RegExp;
}

function decide({
  size,
  gang: terms,
  group: more,
  whole,
  result: _result,
  tasks = [],
  ...cluster
}: Row): string {
  const sizes: Exclude<Row['size'], number> = typeof size === 'number' ? [[size, 1]] : size;
  const minCount = sizes.reduce((sum, [count]) => sum + count, 0);
  const parts = sizes.map(([count, cpus, rules], at) => ({
    name: `p${at}`,
    minCount: count,
    resources: rules?.resources ?? { cpus: cpus * 1000 },
  }));
  const batches = parts.map(({ name, minCount: count, resources }, at) => {
    const gang = { minCount, ...terms, ...(parts.length > 1 && { parts, part: name }) };
    return { count, group: waitingGroup(resources, { gang, ...more, ...sizes[at]?.[2] }) };
  });
  const state = preemptionState({ ...cluster, tasks });
  const awaitedOffers = cluster.offers && new Set(cluster.offers.map(({ id }) => id));
  const wanted = {
    tasks: minCount,
    awaitedOffers,
    whole: { ...terms, members: [], batches, ...whole },
  };
  const { plans, noPlan } = decidePreemption(state, batches[0]?.group as TaskGroup, wanted);
  expect(state.forecast.placedOf('Job/apps/vip')).toHaveLength(plans.length);
  const agents = batches.map(({ count }, at) => {
    const from = batches.slice(0, at).reduce((sum, batch) => sum + batch.count, 0);
    return plans
      .slice(from, from + count)
      .map(({ agent }) => agent.id)
      .toSorted()
      .join('');
  });
  const victims = plans.flatMap((plan) => plan.victims.map(({ key }) => key)).toSorted();
  return noPlan
    ? `${noPlan.kind}: ${wordsOf(noPlan.causes)}`
    : [agents.join('+'), ...victims].join(' ');
}

function check(row: Row): void {
  expect(decide(row)).toEqual(
    typeof row.result === 'string' ? row.result : expect.stringMatching(row.result),
  );
}

const inZone = (id: string, cpus: number, zone: string) => cpuAgent(id, cpus, { zone });
const ZONES = [inZone('A', 2, 'x'), inZone('B', 2, 'y'), inZone('C', 2, 'y')];
const BY_ZONE = { topologyKey: 'zone' };
const BY_POOL = { choosesPool: true } as const;
const POOLS = [poolAgent('A', 2, 'late', 2), poolAgent('B', 2, 'early', 1)];
const WITH_GPU = { cpus: 2000, gpus: 1000 };
const FIXED = { tier: 'production' } as const;
const limit = (cpus: number) => ({ limits: { cpus: cpus * 1000 } });
const limitIn = (name: string, cpus: number) => [
  roleWith('web', { pools: [{ name, ...limit(cpus), guarantees: {} }] }),
];
const inRack = (agent: AllocatorAgent, rack: string) => ({
  ...agent,
  attributes: { ...agent.attributes, rack },
});
const FIVE = 'ABCDE'.split('');
const GPU_POOLS = [
  poolAgent('A', 2, 'late', 2),
  { ...poolAgent('B', 3, 'early', 1), total: { ...WITH_GPU, cpus: 3000 } },
];
const WITH_LAUNCHER: Row['size'] = [
  [1, 2, { resources: WITH_GPU }],
  [1, 1],
];
const only = (pool: string) => ({ constraints: [inPools([pool])] });
const offerOn = (agent: string) =>
  ({
    id: 'o',
    agent,
    role: 'x',
    resources: { cpus: 2000 },
    revocable: {},
    kind: 'offer',
  }) as unknown as RescindableOffer;
const NO_EVICTION = {
  metadata: { name: 'pdb', namespace: 'apps' },
  spec: { selector: {} },
  status: { disruptionsAllowed: 0 },
} as DisruptionBudget;

// biome-ignore format: a table
test.each<Row>([
  { when: 'nodes have free capacity: the best fit first', agents: [cpuAgent('A', 4), cpuAgent('B', 2)], size: 3, result: 'ABB' },
  { when: 'it is a service', agents: [cpuAgent('A', 4), cpuAgent('B', 2)], size: 2, group: { spread: true }, result: 'AB' },
  { when: 'it prefers a node', agents: [cpuAgent('A', 2), cpuAgent('B', 4)], size: 2, group: preferring('hostname', 'B'), result: 'BB' },
  { when: 'capacity is still coming free on one node', agents: [cpuAgent('A', 2), cpuAgent('B', 4)], tasks: [cpuTask('t', 2, 'A', { deleting: true })], size: 2, result: 'BB' },
  { when: 'the capacity of one node is offered', agents: [cpuAgent('A', 2), cpuAgent('B', 4)], offers: [offerOn('A')], size: 2, result: 'BB' },
  { when: 'only offered capacity is left', agents: [cpuAgent('A', 2)], offers: [offerOn('A')], size: 2, result: 'AA' },
  { when: 'its role has reservations', agents: [cpuAgent('A', 2), reservedAgent('B', 4, 1), reservedAgent('C', 4, 1)], size: 2, result: 'BC' },
  { when: 'its members must spread', agents: ZONES, size: 4, group: spreadOver('zone'), result: 'AABB' },
  { when: 'its members must be near each other', agents: ZONES, size: 3, group: nearTo('vip', 'zone'), result: 'BBC' },
  { when: 'one zone is large enough', agents: ZONES, size: 3, gang: BY_ZONE, result: 'BBC' },
  { when: 'both are', agents: [cpuAgent('0', 2), ...ZONES.toReversed()], size: 2, gang: BY_ZONE, result: 'AA' },
  { when: 'one could run all waiting instances', agents: ZONES, size: 2, gang: BY_ZONE, whole: { waiting: 3 }, result: 'BB' },
  { when: 'one has reserved capacity', agents: [inZone('A', 2, 'x'), reservedAgent('B', 2, 1, 'web', { zone: 'y' })], size: 2, gang: BY_ZONE, result: 'BB' },
  { when: 'a member runs in one', agents: ZONES, size: 2, gang: BY_ZONE, whole: { members: [agentId('C')] }, result: 'BB' },
  { when: 'one needs no victims', agents: ZONES, tasks: [cpuTask('t', 1, 'A')], size: 2, gang: BY_ZONE, result: 'BB' },
  { when: 'one needs fewer victims', agents: ZONES.slice(0, 2), tasks: [cpuTask('t', 1, 'A'), cpuTask('u', 1, 'A'), cpuTask('v', 2, 'B')], size: 2, gang: BY_ZONE, result: 'BB v' },
  { when: 'that one is too small for all waiting instances', agents: ZONES, tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 1, 'B'), cpuTask('v', 1, 'B'), cpuTask('w', 2, 'C', FIXED)], size: 2, gang: BY_ZONE, whole: { waiting: 3 }, result: 'BB u v' },
  { when: 'free capacity and a victim add up', agents: ZONES.slice(0, 2), tasks: [cpuTask('t', 2, 'B')], size: 3, result: 'AAB t' },
  { when: 'it is large', agents: Array.from({ length: 20 }, (_, at) => cpuAgent(String.fromCodePoint(65 + at), 12)), tasks: Array.from({ length: 20 }, (_, at) => cpuTask(`t${at}`, 12, String.fromCodePoint(65 + at), { createdAtMs: at })), size: 24, result: `${'S'.repeat(12)}${'T'.repeat(12)} t18 t19` },
  { when: 'pools have an order', agents: POOLS, size: 2, gang: BY_POOL, result: 'BB' },
  { when: 'it lists the pools', agents: POOLS, size: 2, gang: BY_POOL, group: { constraints: [inPools(['late', 'early'])] }, result: 'AA' },
  { when: 'only the later pool has free capacity', agents: POOLS, tasks: [cpuTask('t', 1, 'B')], size: 2, gang: BY_POOL, result: 'AA' },
  { when: 'both pools need victims', agents: POOLS, tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 1, 'B'), cpuTask('v', 1, 'B')], size: 2, gang: BY_POOL, result: 'BB u v' },
  { when: 'its parts differ in size', agents: [cpuAgent('A', 1), cpuAgent('B', 4)], size: [[2, 2], [1, 1]], result: 'BB+A' },
  { when: 'the first part would take the only node of the second', agents: [cpuAgent('A', 2), cpuAgent('B', 3)], size: [[1, 2], [2, 1, { constraints: [{ attribute: 'hostname', operator: 'In', values: ['A'] }] }]], result: 'B+AA' },
  { when: 'its parts share a zone', agents: [inZone('A', 2, 'x'), inZone('B', 2, 'y'), inZone('C', 3, 'y')], size: [[1, 2], [2, 1]], gang: BY_ZONE, result: 'B+CC' },
  { when: 'a part cannot use the first pool', agents: [poolAgent('A', 4, 'late', 2), poolAgent('B', 4, 'early', 1)], size: [[1, 2], [2, 1, only('late')]], gang: BY_POOL, result: 'A+AA' },
  { when: 'its parts have no pool in common', agents: POOLS, size: [[1, 2, only('early')], [2, 1, only('late')]], gang: BY_POOL, result: 'B+AA' },
  { when: 'a launcher without GPUs may use another pool', agents: [poolAgent('A', 2, 'late', 2), { ...poolAgent('B', 2, 'early', 1), total: WITH_GPU }], size: [[1, 2, { resources: WITH_GPU }], [1, 0.5]], gang: BY_POOL, result: 'B+A' },
  { when: 'the pool of its workers would need a victim for the launcher', agents: GPU_POOLS, tasks: [cpuTask('t', 2, 'B'), cpuTask('u', 1, 'B')], size: WITH_LAUNCHER, gang: BY_POOL, result: 'B+A t' },
  { when: 'the other pool would too', agents: GPU_POOLS, tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 1, 'B')], size: WITH_LAUNCHER, gang: BY_POOL, result: 'B+B u' },
  { when: 'only its second part may preempt', agents: ZONES.slice(0, 2), tasks: [cpuTask('t', 2, 'B')], size: [[1, 2, { tier: 'preemptible' }], [2, 1]], result: 'A+BB t' },
  { when: 'it has failed in one zone', agents: ZONES, seen: failuresOn({ A: 1 }), size: 2, gang: BY_ZONE, result: 'BB' },
  { when: 'it has failed more often in the other', agents: ZONES, seen: failuresOn({ A: 1, C: 2 }), size: 2, gang: BY_ZONE, result: 'AA' },
  { when: 'a fifth zone has the youngest victim', agents: FIVE.map((id) => inZone(id, 2, id)), tasks: FIVE.map((id, createdAtMs) => cpuTask(`t${id}`, 2, id, { createdAtMs })), size: 2, gang: BY_ZONE, result: 'DD tD' },
  { when: 'it is given without batches', agents: ZONES, size: 3, gang: BY_ZONE, whole: { batches: undefined as never }, result: 'BBC' },
  { when: 'a victim would spare it the wait for an offer', agents: ZONES.slice(0, 2), offers: [offerOn('A')], tasks: [cpuTask('t', 2, 'B')], size: 2, result: 'AA' },
  { when: 'a part of the other capacity is still coming free', agents: [cpuAgent('A', 2), cpuAgent('B', 1), cpuAgent('C', 1)], offers: [offerOn('A')], tasks: [cpuTask('t', 1, 'C', { deleting: true })], size: 2, result: 'AB' },
])('a gang starts on $result if $when', check);

// biome-ignore format: a table
test.each<Row>([
  { when: 'no member fits', agents: ZONES.slice(0, 1), tasks: [cpuTask('t', 2, 'A', FIXED)], size: 2, result: 'waiting: the gang waits until there is enough capacity and quota for 2 instances' },
  { when: 'its last member does not', agents: ZONES, tasks: [cpuTask('t', 2, 'A', FIXED)], size: 1, gang: BY_ZONE, whole: { members: [agentId('A')] }, result: /for 1 more instance within one zone$/ },
  { when: 'some fit', agents: [...ZONES, cpuAgent('D', 0.5)], size: 7, result: /7 instances: beside the instances that fit, 3 nodes have too little cpus free$/ },
  { when: 'victims would not be enough', agents: ZONES, tasks: [cpuTask('t', 2, 'A')], size: 5, gang: { ...BY_ZONE, ...BY_POOL }, result: /5 instances within one pool and one zone: beside/ },
  { when: 'a part does not fit', agents: ZONES.slice(0, 1), size: [[1, 2], [2, 1]], gang: BY_POOL, result: /within one pool per part: beside .* for a member of cpus 2$/ },
  { when: 'its parts exceed the limit together', agents: ZONES, roles: [roleWith('web', limit(3))], size: [[1, 2], [2, 1]], result: /, and the Quota of role web leaves too little cpus now$/ },
  { when: "they exceed a pool's limit", agents: [poolAgent('A', 9, 'p')], roles: limitIn('p', 3), size: [[1, 2], [2, 1]], gang: BY_POOL, result: /too little cpus in pool p now$/ },
  { when: 'a part exceeds the limit of its own pool', agents: POOLS, roles: limitIn('late', 1), size: [[1, 2, only('early')], [2, 1, only('late')]], gang: BY_POOL, result: /too little cpus in pool late now$/ },
  { when: 'a budget protects the victims', agents: ZONES.slice(0, 1), tasks: [cpuTask('t', 2, 'A')], budgets: [NO_EVICTION], size: 2, result: /^blocked: .*2 instances; preemption is blocked by PodDisruptionBudget/ },
  { when: 'nodes have different obstacles', agents: 'ABCD'.split('').map((id) => cpuAgent(id, id === 'A' ? 1 : 2)), tasks: 'BC'.split('').map((id) => cpuTask(id, 0, id, { ...FIXED, job: 'foe' })).concat(cpuTask('D', 0, 'D', { ...FIXED, job: 'foe' })), size: 2, group: awayFrom('foe', 'hostname'), result: /fit, 3 nodes have a Pod that podAntiAffinity forbids/ },
  { when: 'two obstacles are equally common', agents: ZONES.slice(0, 2), tasks: [cpuTask('foe', 0, 'A', FIXED)], size: 3, group: awayFrom('foe', 'hostname'), result: /fit, 1 node has too little cpus free$/ },
  { when: 'a part fits on no node', agents: ZONES, size: [[1, 2], [1, 3]], result: /capacity and quota for 2 instances$/ },
  { when: 'a part with two resources does not fit', agents: [{ ...cpuAgent('A', 3), total: { cpus: 3000, gpus: 4000 } }], size: [[2, 2, { resources: WITH_GPU }], [1, 2, { resources: WITH_GPU }]], result: /for a member of cpus 2, gpus 1$/ },
  { when: "a launcher could leave its pool's limit", agents: GPU_POOLS, tasks: [cpuTask('t', 3, 'B', FIXED)], roles: limitIn('early', 2), size: WITH_LAUNCHER, gang: BY_POOL, result: /within one pool per part$/ },
  { when: 'it may span pools, of which one has a limit', agents: POOLS, roles: [...limitIn('early', 1)], size: [[1, 2], [2, 1]], result: /for 3 instances: beside/ },
])('a gang waits if $when', check);

/** Each agent is `block/rack/cpus`, and has the next letter as its name. */
const racks = (...agents: string[]) =>
  agents.map((text, at) => {
    const [block = '', rack = '', cpus] = text.split('/');
    return cpuAgent(String.fromCodePoint(65 + at), Number(cpus), { block, ...(rack && { rack }) });
  });
const LEVELS = { levels: ['missing', 'block', 'rack'] };
const RACKS = racks('b/1/4', 'b/2/3', 'b/3/1');
const BLOCKS = racks('a/1/1', 'a/2/1', 'b/1/1', 'b/1/1', 'b/2/2');

// biome-ignore format: a table
test.each<Row>([
  { when: 'no levels are set', agents: RACKS, size: 3, result: 'BBC' },
  { when: 'one rack is enough: the fullest', agents: RACKS, size: 3, whole: LEVELS, result: 'BBB' },
  { when: 'it needs two racks', agents: RACKS, size: 5, whole: LEVELS, result: 'AAAAC' },
  { when: 'it prefers a rack itself', agents: RACKS, size: 3, gang: { preferredTopologyKey: 'rack' }, result: 'BBB' },
  { when: 'it has started', agents: RACKS, size: 3, whole: { ...LEVELS, members: [agentId('A')] }, result: 'BBC' },
  { when: 'racks of two blocks have one name', agents: BLOCKS, size: 3, whole: LEVELS, result: 'CDE' },
  { when: 'its own key is narrower than the levels', agents: BLOCKS, size: 2, gang: { preferredTopologyKey: 'rack' }, whole: { levels: ['block'] }, result: 'CD' },
  { when: 'its own key is wider', agents: racks('a/1/1', 'a/2/1', 'b/3/1', 'b/4/2'), size: 3, gang: { preferredTopologyKey: 'block' }, whole: { levels: ['rack'] }, result: 'CDD' },
  { when: 'nodes without a rack are apart', agents: racks('b//1', 'b//1', 'b/1/3'), size: 2, whole: LEVELS, result: 'CC' },
  { when: 'the close capacity is still coming free', agents: RACKS, tasks: [cpuTask('t', 1, 'B', { deleting: true })], size: 3, whole: LEVELS, result: 'AAA' },
  { when: 'closer nodes are less liked', agents: racks('a/1/1', 'a/2/1', 'b/1/2'), size: 2, group: preferring('block', 'a'), whole: LEVELS, result: 'AB' },
  { when: 'its second part must be near', agents: racks('b/1/2', 'b/2/2', 'b/3/4'), size: [[1, 2], [2, 1]], whole: LEVELS, result: 'C+CC' },
  { when: 'a later pool has one rack for it', agents: [inRack(poolAgent('A', 1, 'early', 1), '1'), inRack(poolAgent('B', 1, 'early', 1), '2'), inRack(poolAgent('C', 2, 'late', 2), '3')], size: 2, gang: BY_POOL, whole: LEVELS, result: 'AB' },
  { when: 'an equal pool has', agents: [inRack(poolAgent('A', 1, 'a'), '1'), inRack(poolAgent('B', 1, 'a'), '2'), inRack(poolAgent('C', 2, 'b'), '3')], size: 2, gang: BY_POOL, whole: LEVELS, result: 'CC' },
  { when: 'that rack is in a block that is too small for all', agents: racks('a/1/1', 'a/2/1', 'a/3/1', 'b/1/2'), size: 2, gang: { topologyKey: 'block' }, whole: { ...LEVELS, waiting: 3 }, result: 'AC' },
  { when: 'it needs a less liked node anyway', agents: racks('a/1/1', 'b/1/1', 'b/2/2'), size: 2, group: preferring('block', 'a'), whole: LEVELS, result: 'CC' },
  { when: 'only its second part needs one', agents: racks('a/1/2', 'b/1/3'), size: [[1, 2], [1, 1]], group: preferring('block', 'a'), whole: LEVELS, result: 'A+B' },
  { when: 'the near capacity of its second part is still coming free', agents: racks('b/1/3', 'b/2/4'), tasks: [cpuTask('t', 1, 'A', { deleting: true })], size: [[1, 2], [1, 1]], whole: LEVELS, result: 'B+B' },
  { when: 'its second part cannot run in its rack', agents: racks('a/1/1', 'a/2/1', 'b/1/2', 'c/1/1'), size: [[2, 1], [1, 1, withRules({ nodeSelector: { block: 'c' } })]], whole: LEVELS, result: 'CC+D' },
])('a gang moves together on $result if $when', check);

test('the brief reason of a gang names a limit, but no obstacle', () => {
  const brieflyUnder = (cpus: number) => {
    const state = preemptionState({
      agents: ZONES,
      tasks: [],
      roles: [roleWith('web', limit(cpus))],
    });
    const { noPlan } = decidePreemption(state, waitingGroup({ cpus: 1000 }), {
      tasks: 7,
      whole: { members: [] },
    });
    return { briefly: wordsOf(noPlan?.briefly), limitOf: noPlan?.limitOf };
  };
  const waits = 'the gang waits until there is enough capacity and quota for 7 instances';
  expect([9, 6].map(brieflyUnder)).toMatchObject([
    { briefly: waits, limitOf: undefined },
    { briefly: `${waits}, and the Quota of role web leaves too little cpus now`, limitOf: 'web' },
  ]);
});
