import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { cpus } from '../../../test/support/handBooks.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import { limitUseOf } from '../../../test/support/placement/quota.ts';
import {
  type SmallSetting,
  taintedAgent,
  useOf,
} from '../../../test/support/placement/simulate.ts';
import {
  cpuAgent,
  nearTo,
  poolAgent,
  reservedAgent,
  spreadOver,
  withRules,
} from '../../../test/support/placement/smallCluster.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import { IncrementalAllocator } from '../allocator/incrementalAllocator.ts';
import type { AgentFacts, AllocatorAgent } from '../allocator/types.ts';
import { type Hold, PURPOSES } from '../capacity/hold.ts';
import { withPlacement } from '../offers/schedulerTurns.ts';
import { Matcher, type MatchInput } from './matcher.ts';

interface Row extends SmallSetting, Partial<MatchInput> {
  readonly when: string;
  readonly group?: Partial<TaskGroup>;
  readonly turnIn?: readonly string[];
  /** One entry for each task of 1 CPU. */
  readonly outcomes: readonly string[];
  /** The numbers of holds that are served, and that are early. */
  readonly marked?: readonly [number, number];
}

const WEB = rolePath('web');
const [A, B] = [cpuAgent('A', 2), cpuAgent('B', 3)];
const POOLS = [poolAgent('A', 1, 'a', 1), poolAgent('B', 1, 'b', 2)];
const hold = (agent: string, more: Partial<Hold> = {}): Hold => ({
  ...USABLE_HOLD,
  role: WEB,
  jobKey: 'Job/apps/vip',
  instance: 0,
  resources: cpus(1),
  agent: agentId(agent),
  ...more,
});
const offerOn = (agent: string, count: number) => () => [
  {
    agent: agentId(agent),
    framework: JOBS_FRAMEWORK,
    role: WEB,
    resources: cpus(count),
    revocable: {},
  },
];
const LABELLED = [A, B].map(({ id, attributes }) => ({ name: id, labels: attributes }));
const NODES = handCluster(LABELLED, []);
const failed = (counts: Record<string, number>) => ({
  cluster: { ...NODES, failuresOf: () => new Map(Object.entries(counts)) },
});
const SCARCE = { cluster: { ...NODES, scarceDevices: () => new Map([['A', ['gpus']]]) } };
const limited = (count: number) => [roleWith('web', { limits: cpus(count) })];
const onTrial = (resource: string): AllocatorAgent => ({
  ...A,
  deviceFaults: {
    paused: [],
    onTrial: [{ resource, count: 1, until: '' }],
    rejectedSizes: [],
    rejectedFrameworks: [],
  },
});
const tolerating = (key: string, effect: 'NoExecute' | 'NoSchedule') => ({
  agents: [{ ...taintedAgent(A), taints: [{ key, effect }] }],
  group: withRules({ tolerations: [{ key, operator: 'Exists', effect }] }),
});
const EMPTY = [poolAgent('A', 0, 'a', 1), ...POOLS.slice(1)];
const MOVING = { movesFor: { jobKey: 'Job/apps/x', instance: 0 } };
const STARTING = { purpose: PURPOSES.startingGang, state: 'waiting', resources: cpus(2) } as const;

const newAllocator = () =>
  new IncrementalAllocator({
    minAllocatable: [],
    mode: 'mezzo',
    fairnessExclude: [],
  });

function matcherFor(
  { agents = [A, B], roles = [], promises = [], holds = [], ...more }: Row,
  tasks: readonly PendingTask[],
  allocator = newAllocator(),
) {
  allocator.setRoles(roles);
  for (const agent of agents) {
    const here = holds.filter((each) => each.agent === agent.id);
    allocator.setAgent(agent.id, {
      agent,
      allocations: here.map((each) => ({
        ...each,
        kind: 'hold',
        framework: JOBS_FRAMEWORK,
        revocable: {},
        heldFor: each.jobKey,
      })),
    });
  }
  const holders = tasks.flatMap((task) =>
    holds
      .filter(({ jobKey, instance }) => jobKey === task.group.jobKey && instance === task.instance)
      .map((own) => [task, own] as const),
  );
  const input: MatchInput = {
    rooms: allocator.rooms(new Set([WEB])),
    charge(placement) {
      const { agent, allocations } = allocator.factsOf(placement.agent) as AgentFacts;
      allocator.setAgent(placement.agent, {
        agent,
        allocations: withPlacement(allocations, placement),
      });
    },
    holds,
    holders: new Map(holders),
    limits: limitUseOf(roles, []),
    ledger: () => useOf({ roles, promises }).kept,
    mayUseReservations: () => agents.some(({ reservations }) => reservations.length > 0),
    attributesOf: (id) => agents.find((agent) => agent.id === id)?.attributes ?? {},
    agentsOfJob: () => [],
    awaitedOffers: () => [],
    ...more,
  };
  return new Matcher(input, () => true);
}

function wordsOf(found: ReturnType<Matcher['place']>): string {
  if (found.kind === 'elsewhere') return `elsewhere ${found.pool}`;
  const words =
    found.kind === 'placed'
      ? [found.agent, found.hold && 'held', found.reserved['cpus'] && 'reserved']
      : [
          'missed',
          found.allowance && 'quota',
          found.isRuled && 'rule',
          found.recheck?.length && `recheck ${String(found.recheck)}`,
        ];
  return words.filter(Boolean).join(' ');
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'capacity runs out', agents: [A], outcomes: ['A', 'A', 'missed'] },
  { when: 'the first pool fills up', agents: POOLS, outcomes: ['A', 'B', 'missed'] },
  { when: 'it has a turn only in the first pool', agents: POOLS, turnIn: ['a'], outcomes: ['A', 'elsewhere b'] },
  { when: 'the first pool has refused it before', agents: POOLS, refusedBy: () => new Map([[agentId('A'), { reason: '', isFresh: false }]]), outcomes: ['B', 'A'] },
  { when: 'the only node has just refused it', agents: [A], refusedBy: () => new Map([[agentId('A'), { reason: '', isFresh: true }]]), outcomes: ['missed recheck A'] },
  { when: 'it needs another Pod', cluster: NODES, group: nearTo('db', 'hostname'), outcomes: ['missed rule'] },
  { when: 'it reaches its limit', roles: limited(1), outcomes: ['A', 'missed quota'] },
  { when: 'it reaches its limit in the only pool with capacity', agents: EMPTY, roles: [roleWith('web', { pools: [{ name: 'b', guarantees: {}, limits: cpus(0) }] })], outcomes: ['missed quota'] },
  { when: 'it reaches the limit of its tier', roles: [roleWith('web', { tierLimits: { production: cpus(1) } })], outcomes: ['A', 'missed quota'] },
  { when: 'the rest of its quota is promised', roles: limited(2), promises: [{ promised: cpus(1) }], outcomes: ['A', 'missed recheck all'] },
  { when: 'only its quota in a pool is', agents: POOLS, roles: [roleWith('web', { pools: [{ name: 'a', guarantees: {}, limits: cpus(1) }] })], promises: [{ promised: cpus(1) }], outcomes: ['B', 'missed recheck A'] },
  { when: 'a reservation needs no quota', agents: [A, reservedAgent('B', 3, 1)], roles: limited(3), promises: [{ promised: cpus(3) }], outcomes: ['B reserved', 'missed recheck A,B'] },
  { when: 'the first has a hold', holds: [hold('B')], outcomes: ['B held', 'A'], marked: [1, 0] },
  { when: 'its hold is not ready', holds: [hold('B', { state: 'waiting', resources: cpus(3) })], outcomes: ['A'] },
  { when: 'its hold is too small on a full node', agents: [cpuAgent('A', 0.5), B], holds: [hold('A', { resources: cpus(0.5) })], outcomes: ['B'] },
  { when: 'its hold lacks quota', holds: [hold('B')], roles: limited(1), promises: [{ promised: cpus(1), inherited: cpus(1) }], outcomes: ['missed quota recheck B'], marked: [1, 1] },
  { when: 'a retry leaves its hold, and takes the quota along', holds: [hold('B')], roles: limited(1), ...failed({ B: 1 }), outcomes: ['A'], marked: [1, 0] },
  { when: 'a preemption for another job wants no Pod like it nearby', cluster: NODES, group: withRules({}), holds: [hold('A', { jobKey: 'Job/apps/x', purpose: PURPOSES.preemption, group: waitingGroup({}, { jobUid: 'x', ...withRules({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'hostname', labelSelector: {} }] } } }) }) })], outcomes: ['B'] },
  { when: 'its starting gang has failed on the other node', holds: [hold('A', STARTING)], ...failed({ B: 1 }), outcomes: ['missed recheck B'] },
  { when: 'that gang has failed on both', holds: [hold('A', STARTING)], ...failed({ A: 1, B: 1 }), outcomes: ['B'] },
  { when: 'a node has a resource on trial', agents: [onTrial('cpus'), B], outcomes: ['A', 'B'] },
  { when: 'the trial is of another resource', agents: [onTrial('gpus'), B], outcomes: ['A', 'A'] },
  { when: 'the kubelet has yet to answer a trial', agents: [onTrial('cpus'), B], awaitsKubelet: () => true, outcomes: ['B'] },
  { when: 'held capacity is on trial', agents: [onTrial('cpus'), B], awaitsKubelet: () => true, holds: [hold('A')], outcomes: ['A held'], marked: [1, 0] },
  { when: 'an earlier pool is on offer', agents: EMPTY, awaitedOffers: offerOn('A', 1), outcomes: ['missed recheck all'] },
  { when: 'that offer is too small', agents: EMPTY, awaitedOffers: offerOn('A', 0.5), outcomes: ['B'] },
  { when: 'the offer is in the same pool', agents: EMPTY, awaitedOffers: offerOn('B', 1), outcomes: ['B'] },
  { when: 'it has a hold in the later pool', agents: EMPTY, awaitedOffers: offerOn('A', 1), holds: [hold('B')], outcomes: ['B held'], marked: [1, 0] },
  { when: 'a node without scarce devices is on offer', agents: [A], ...SCARCE, awaitedOffers: offerOn('B', 1), outcomes: ['missed recheck all'] },
  { when: 'the offered node has them too', agents: [A], ...SCARCE, awaitedOffers: offerOn('A', 1), outcomes: ['A'] },
  { when: 'it tolerates a node that is not ready, as all Pods do', ...tolerating('node.kubernetes.io/not-ready', 'NoExecute'), outcomes: ['missed'] },
  { when: 'it tolerates a node that is unreachable, as all Pods do', ...tolerating('node.kubernetes.io/unreachable', 'NoExecute'), outcomes: ['missed'] },
  { when: 'it asks to be scheduled there', ...tolerating('node.kubernetes.io/not-ready', 'NoSchedule'), outcomes: ['A'] },
  { when: 'it tolerates another taint', ...tolerating('k', 'NoExecute'), outcomes: ['A'] },
  { when: 'two nodes are equal', agents: [cpuAgent('Z', 1), cpuAgent('C', 1), cpuAgent('M', 1)], outcomes: ['C', 'M', 'Z'] },
  { when: 'another job of its role holds a part of a node', holds: [hold('A', { jobKey: 'Job/apps/x' })], outcomes: ['A', 'B'] },
  { when: 'its hold is paid by another role', holds: [hold('A', { role: rolePath('old') })], outcomes: ['A'], marked: [1, 0] },
  { when: 'its move has not begun', holds: [hold('A', { ...MOVING, state: 'idle', resources: {} })], outcomes: ['A'] },
  { when: 'its move has begun, and the capacity is not ready', holds: [hold('A', { ...MOVING, state: 'waiting' })], outcomes: ['missed'] },
  { when: 'a retry needs more than its hold, and its role is at its limit', holds: [hold('B', { resources: cpus(0.5) })], roles: limited(1), ...failed({ B: 1 }), outcomes: ['B held'], marked: [1, 0] },
  { when: 'only a holder that may never start would keep it spread', cluster: handCluster(LABELLED, [{ on: 'A', namespace: 'apps', labels: { app: 'vip' } }]), group: spreadOver('hostname'), holds: [hold('A'), hold('B', { instance: 1, state: 'waiting', resources: cpus(3) })], outcomes: ['missed recheck A', 'missed rule'], marked: [1, 1] },
  { when: 'its gang has failed as often on the other node', group: { gang: { minCount: 1 } }, holds: [hold('B')], ...failed({ A: 1, B: 1 }), outcomes: ['B held'], marked: [1, 0] },
  { when: 'a gang member has a hold, and another job is promised the rest', group: { gang: { minCount: 1 } }, holds: [hold('B')], roles: limited(1), promises: [{ promised: cpus(1), instance: 0 }], outcomes: ['B held'], marked: [1, 0] },
])('the outcomes for a job if $when', (row) => {
  const { outcomes, turnIn, marked = [0, 0] } = row;
  const group = waitingGroup(cpus(1), row.group);
  const tasks = outcomes.map((_outcome, instance) => ({ group, instance, generation: 0, podName: `p${instance}`, sinceMs: 0 }));
  const matcher = matcherFor(row, tasks);
  expect(tasks.map((task) => wordsOf(matcher.place(task, { count: tasks.length, turnIn })))).toEqual(outcomes);
  expect([matcher.served.size, matcher.early.size]).toEqual(marked);
});

test('the tasks of a group share one search, but take no room that has gone since', () => {
  const group = waitingGroup(cpus(0.5));
  const tasks = [0, 1, 2].map((instance) => ({
    group,
    instance,
    generation: 0,
    podName: `p${instance}`,
    sinceMs: 0,
  }));
  const allocator = newAllocator();
  const matcher = matcherFor({ when: '', outcomes: [] }, tasks, allocator);
  const outcomes = tasks.map((task) => {
    if (task.instance === 2)
      allocator.setAgent(A.id, { agent: { ...A, total: {} }, allocations: [] });
    return [wordsOf(matcher.place(task, { count: 3 })), matcher.scanned];
  });
  // The first task reads both agents. A later one reads the best again, and the next if that is full.
  expect(outcomes).toEqual([
    ['A', 2],
    ['A', 3],
    ['B', 5],
  ]);
});

test('a search that is limited to some agents reads no others, even for a reservation', () => {
  const task = {
    group: waitingGroup(cpus(1)),
    instance: 0,
    generation: 0,
    podName: 'p',
    sinceMs: 0,
  };
  const matcher = matcherFor({ when: '', agents: [A, reservedAgent('B', 3, 1)], outcomes: [] }, [
    task,
  ]);
  expect([wordsOf(matcher.place(task, { count: 1, among: [A.id] })), matcher.scanned]).toEqual([
    'A',
    0,
  ]);
});
