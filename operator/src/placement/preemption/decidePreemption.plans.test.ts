import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import type { DisruptionBudget } from '../../../../common/schema/kubeObjects.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import { keysOf } from '../../../../test/support/placement/evictions.ts';
import { burstOf, groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import {
  awayFrom,
  cpuAgent,
  cpuTask,
  nearTo,
  poolAgent,
  reservedAgent,
  spreadOver,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  type TaskSetting,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { wordsOf } from '../../../../test/support/waits.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { decidePreemption } from './decidePreemption.ts';
import type { Wanted } from './draftRoom.ts';
import type { RescindableOffer } from './forecast.ts';

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  readonly tasks: readonly TaskView[];
  /** By default, one production task of 2 CPUs waits. */
  readonly group?: Partial<TaskGroup>;
  readonly count?: number;
  readonly wanted?: Partial<Wanted>;
  /** A task of another job that is planned on A. */
  readonly planned?: Partial<TaskGroup>;
  /** The plans, and a part of the reason why there is no further one. */
  readonly plans: string;
  readonly why?: RegExp;
}

const [A, B, C] = [
  cpuAgent('A', 2, { zone: 'x' }),
  cpuAgent('B', 2, { zone: 'x' }),
  cpuAgent('C', 2, { zone: 'y' }),
];
const POOLS = [poolAgent('A', 2, 'late', 2), poolAgent('B', 2, 'early', 1)];
const FIXED = { tier: 'production' } as const;
const OWN = { role: 'web' };
const ONE = { resources: { cpus: 1000 } };
const inGang = (minCount: number, more: TaskSetting = {}) =>
  ({ job: 'g', gang: { minCount }, ...more }) as TaskSetting;
const PAIR = [cpuTask('g0', 2, 'A', inGang(2)), cpuTask('g1', 2, 'B', inGang(2))];
const member = (name: string, node: string, shape: GuestShape = {}) =>
  ({
    ...taskViewOf(
      guestPod(name, 'ready', {
        owner: 'Job/g',
        cpus: 2,
        spec: { nodeName: node },
        guest: { role: rolePath('batch'), gang: { size: 2 }, ...shape.guest },
      }),
    ),
    gang: { minCount: 2 },
  }) as TaskView;
const budget = (app: string, disruptionsAllowed: number) =>
  ({
    metadata: { name: app, namespace: 'apps' },
    spec: { selector: { matchLabels: { app } } },
    status: { disruptionsAllowed },
  }) as DisruptionBudget;
const offer = (id: string, agent: string, role: string, cpus: number) =>
  ({
    id,
    agent,
    role,
    resources: { cpus: cpus * 1000 },
    revocable: {},
    kind: 'offer',
  }) as unknown as RescindableOffer;
const limited = (cpus: number, role = 'web') => roleWith(role, { limits: { cpus: cpus * 1000 } });
const inPoolLimit = (cpus: number) => [
  roleWith('web', { pools: [{ name: 'early', limits: { cpus: cpus * 1000 }, guarantees: {} }] }),
];
const many = (count: number, cpus: number) =>
  Array.from({ length: count }, (_, at) => cpuAgent(`n${at}`, cpus));

// biome-ignore format: a table
test.each<Row>([
  { when: 'both pools have capacity', agents: POOLS, tasks: [], plans: 'B:' },
  { when: 'only the later pool has capacity', agents: POOLS, tasks: [cpuTask('t', 1, 'B')], plans: 'A:' },
  { when: 'both pools need victims', agents: POOLS, tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 1, 'B'), cpuTask('v', 1, 'B')], plans: 'B: u v later' },
  { when: 'equal pools need victims', agents: [poolAgent('A', 2, 'z'), poolAgent('B', 2, 'b')], tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 1, 'B'), cpuTask('v', 1, 'B')], plans: 'A: t later' },
  { when: 'the role may not preempt', agents: POOLS, tasks: [cpuTask('t', 2, 'A'), cpuTask('u', 2, 'B')], wanted: { stopsNothing: true }, plans: '', why: /./ },
  { when: "a pool's limit is reached", agents: [...POOLS, poolAgent('C', 2, 'early', 1)], roles: inPoolLimit(2), tasks: [cpuTask('t', 2, 'A', { ...OWN, createdAtMs: 9 }), cpuTask('u', 2, 'C', OWN)], group: { constraints: [inPools(['early'])] }, plans: 'B: u later quota in web' },
  { when: 'nothing frees that limit', agents: POOLS, roles: inPoolLimit(1), tasks: [], group: { constraints: [inPools(['early'])] }, plans: '', why: /1 node has capacity only beyond the cpus limit of role web in pool early$/ },
  { when: "nothing frees its tier's limit", roles: [roleWith('web', { tierLimits: { production: { cpus: 1000 } } })], tasks: [], plans: '', why: /2 nodes have capacity only beyond the cpus limit of role web for tier production$/ },
  { when: 'a limit stops it on many nodes', agents: many(12, 2), roles: [limited(1)], tasks: [], plans: '', why: /12 nodes have capacity only beyond/ },
  { when: 'its start uses up the limit of a parent', roles: [limited(9, 'web/a'), limited(3), limited(9, 'other')], group: { role: rolePath('web/a') }, tasks: [], plans: 'A: in web' },
  { when: 'the limit is far', roles: [limited(4)], tasks: [], plans: 'A:' },
  { when: 'offers have its quota', agents: [A, B, C], roles: [limited(3)], offers: [offer('foreign', 'B', 'x', 2), offer('o1', 'C', 'web', 2), offer('o2', 'C', 'web', 1)], tasks: [], plans: 'A: o1 in web' },
  { when: 'an offer and a stopping task have its capacity', agents: [A], offers: [offer('o1', 'A', 'x', 1)], tasks: [cpuTask('t', 1, 'A', { deleting: true })], group: ONE, plans: 'A: o1' },
  { when: 'its role has a reservation', agents: [A, reservedAgent('B', 4, 2)], tasks: [], plans: 'B:' },
  { when: 'it is a service', agents: [cpuAgent('A', 4), cpuAgent('B', 4)], tasks: [cpuTask('t', 2, 'A', { createdAtMs: 9 }), cpuTask('own', 2, 'A', { ...OWN, ...FIXED, job: 'vip' }), cpuTask('u', 2, 'B'), cpuTask('v', 2, 'B', FIXED)], group: { spread: true }, plans: 'B: u later' },
  { when: 'a victim breaks a gang', tasks: PAIR, plans: 'A: g0 g1 later' },
  { when: 'the gang has a spare member', tasks: [cpuTask('g0', 2, 'A', inGang(1)), cpuTask('g1', 2, 'B', inGang(1))], plans: 'A: g0 later' },
  { when: 'a member is on a node that is down', agents: [A, { ...B, schedulable: false, unschedulableReason: 'NodeNotReady' }], tasks: PAIR, plans: 'A: g0 later' },
  { when: 'a budget allows only a part of the gang', tasks: PAIR, budgets: [budget('g', 1)], plans: '', why: /^preemption has found no victims within the disruption budgets: it is limited by PodDisruptionBudget apps\/g.* \(eviction rule "higher tier"\)$/ },
  { when: 'it allows the whole gang', tasks: PAIR, budgets: [budget('g', 2)], plans: 'A: g0 g1 later' },
  { when: 'the eviction of another member was refused', tasks: PAIR, refused: new Map([['g1', 'no']]), plans: '', why: /refused to evict apps\/g1/ },
  { when: 'a gang of guests is in the way', tasks: [member('g0', 'A'), member('g1', 'B')], plans: 'A: apps/g0 apps/g1 later' },
  { when: 'one of them cannot be evicted', tasks: [member('g0', 'A'), member('g1', 'B', { guest: { isEvictable: false } })], plans: '', why: /would not help/ },
  { when: 'one of them is production', tasks: [member('g0', 'A'), member('g1', 'B', { guest: FIXED })], plans: '', why: /would not help/ },
  { when: 'two budgets block', agents: [A], tasks: [cpuTask('t', 1, 'A'), cpuTask('u', 1, 'A')], budgets: [budget('t', 0), budget('u', 0)], plans: '', why: /^preemption is blocked by .*apps\/t.*; it is also blocked by .*apps\/u/ },
  { when: 'the nodes have different obstacles', agents: [A, B, C], tasks: [cpuTask('t', 2, 'A', FIXED), cpuTask('u', 2, 'B', FIXED), cpuTask('foe', 0, 'C', FIXED)], group: awayFrom('foe', 'zone'), plans: '', why: /2 nodes have too little cpus free and 1 node has a Pod that podAntiAffinity forbids in its zone$/ },
  { when: 'a planned task needs a Pod in its zone', agents: [cpuAgent('A', 1, { zone: 'x' }), B, C], tasks: [cpuTask('db', 2, 'B', { createdAtMs: 9 }), cpuTask('t', 2, 'C')], planned: nearTo('db', 'zone'), plans: 'C: t later' },
  { when: 'such a Pod is in another zone', agents: [cpuAgent('A', 1, { zone: 'x' }), B, C], tasks: [cpuTask('t', 2, 'B'), cpuTask('db', 2, 'C', { createdAtMs: 9 })], planned: nearTo('db', 'zone'), plans: 'C: db later' },
  { when: "that Pod's gang would break", agents: [cpuAgent('A', 1, { zone: 'x' }), cpuAgent('B', 1, { zone: 'x' }), C], tasks: [cpuTask('g0', 1, 'B', inGang(2)), cpuTask('g1', 2, 'C', inGang(2))], planned: nearTo('g', 'zone'), plans: '', why: /only if a gang is stopped that another waiting task must run beside/ },
  { when: 'its first instance needs a Pod beside it', agents: [A, B, C], tasks: [cpuTask('d0', 2, 'B', { job: 'db' }), cpuTask('d1', 0, 'C', { ...FIXED, job: 'db' }), cpuTask('t', 2, 'C', FIXED)], group: nearTo('db', 'zone'), count: 2, plans: 'A:', why: /would not help/ },
  { when: 'that Pod has a twin', agents: [A, B], tasks: [cpuTask('d0', 2, 'B', { job: 'db' }), cpuTask('d1', 0, 'A', { ...FIXED, job: 'db' })], group: nearTo('db', 'zone'), count: 2, plans: 'A:, B: d0 later' },
  { when: 'its instances must spread', agents: [A, B, C], tasks: [cpuTask('t', 2, 'C')], group: spreadOver('zone'), count: 3, plans: 'A:, C: t later, B:' },
  { when: 'a spread rule opens the first pool again', agents: [{ ...poolAgent('A', 4, 'early', 1), attributes: { 'mezzo.dev/pool': 'early', zone: 'x' } }, { ...poolAgent('B', 4, 'late', 2), attributes: { 'mezzo.dev/pool': 'late', zone: 'y' } }], tasks: [], group: spreadOver('zone'), count: 3, plans: 'A:, B:, A:' },
  { when: 'a later victim frees capacity for all three', agents: [cpuAgent('A', 1), cpuAgent('B', 1), cpuAgent('C', 3)], tasks: [cpuTask('t', 1, 'A'), cpuTask('u', 1, 'B'), cpuTask('large', 3, 'C')], group: ONE, count: 3, plans: 'C: large later, C: later, C: later' },
  { when: 'a later victim frees capacity for two of three', agents: [cpuAgent('A', 1), cpuAgent('B', 1), cpuAgent('C', 2)], tasks: [cpuTask('t', 1, 'A', { createdAtMs: 9 }), cpuTask('u', 1, 'B', { createdAtMs: 8 }), cpuTask('large', 2, 'C')], group: ONE, count: 3, plans: 'A: t later, C: large later, C: later' },
  { when: 'that capacity is in another pool', agents: [poolAgent('A', 2, 'a'), poolAgent('B', 4, 'b')], tasks: [cpuTask('t', 2, 'A'), cpuTask('large', 4, 'B')], count: 2, plans: 'A: t later, B: large later' },
  { when: 'only one node is allowed', tasks: [], wanted: { agents: new Set('B') }, plans: 'B:' },
  { when: "its start uses up one pool's limit", agents: POOLS, roles: inPoolLimit(2), tasks: [], count: 2, plans: 'B: in web, A: in web' },
  { when: 'one of two tasks awaits quota that a large victim frees', agents: [cpuAgent('A', 4), cpuAgent('B', 6)], roles: [limited(8)], tasks: [cpuTask('t', 6, 'B', OWN)], count: 2, plans: 'A: in web, A: t later quota in web' },
  { when: 'two tasks share a budget', tasks: [cpuTask('t', 2, 'A', { job: 'k' }), cpuTask('u', 2, 'B', { job: 'k' })], budgets: [budget('k', 1)], count: 2, plans: 'A: t later', why: /blocked by PodDisruptionBudget/ },
  { when: 'a planned task needs the younger Pod', agents: [cpuAgent('A', 1, { zone: 'x' }), B, C], tasks: [cpuTask('db', 1, 'B', { createdAtMs: 9 }), cpuTask('t', 1, 'B'), cpuTask('p', 2, 'C', FIXED)], group: ONE, planned: nearTo('db', 'zone'), plans: 'B: t later' },
])('if $when, the plans are: $plans', ({ agents = [A, B], group: more, count = 1, wanted, planned, plans, why, ...cluster }) => {
  const state = preemptionState({ agents, ...cluster });
  if (planned) state.forecast.place(waitingGroup({ cpus: 1000 }, { jobKey: 'Job/apps/other', jobUid: 'other', ...planned }), agents[0] ?? A);
  const decision = decidePreemption(state, waitingGroup({ cpus: 2000 }, more), { tasks: count, ...wanted });
  const lines = decision.plans.map(({ agent, victims, rescind, awaitsTasks, awaitsQuota, quotaRole }) =>
    [`${agent.id}:`, ...victims.map(({ key }) => key).toSorted(), ...rescind, awaitsTasks && 'later', awaitsQuota && 'quota', quotaRole && `in ${quotaRole}`].filter(Boolean).join(' '),
  );
  expect(lines.join(', ')).toBe(plans);
  expect(wordsOf(decision.noPlan?.causes)).toEqual(why && expect.stringMatching(why));
  expect(new Set(state.forecast.leaving())).toEqual(new Set([...decision.plans.flatMap(({ victims }) => victims), ...cluster.tasks.filter(({ deleting }) => deleting)]));
});

// biome-ignore format: a table
test.each([
  { when: 'another task frees capacity', other: cpuTask('other', 6, 'B'), victims: 'other' },
  { when: 'none does', other: cpuTask('other', 6, 'B', { ...FIXED, role: 'batch' }), victims: 'burst' },
])('if $when, a fair share beside a burst takes $victims', ({ other, victims }) => {
  const group = groupOf('web', 3);
  const tasks = [cpuTask('burst', 6, 'A', { createdAtMs: 9 }), other];
  const state = sharedState({ agents: [cpuAgent('A', 6), cpuAgent('B', 6)], tasks, bursts: [burstOf('burst', 6, ['ahead'])] }, [[group, 4]]);
  expect(decidePreemption(state, group, { tasks: 1 }).plans.map((plan) => keysOf(plan.victims))).toEqual([victims]);
});

test('a plan with victims of two rules is recorded under the first', () => {
  const tasks = [cpuTask('t', 1, 'A'), cpuTask('u', 1, 'A', { ...OWN, ...FIXED })];
  const state = preemptionState({ agents: [A], tasks });
  const { plans } = decidePreemption(state, waitingGroup({ cpus: 2000 }, { priority: 1 }), {
    tasks: 1,
  });
  expect(plans).toMatchObject([
    { rule: 'PriorityWithinRole', rules: [{ name: 'HigherTier' }, { name: 'HigherPriority' }] },
  ]);
});
