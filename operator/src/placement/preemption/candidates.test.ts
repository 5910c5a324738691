import { expect, test } from '@jest/globals';
import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  asGuest,
  budgetOf,
  FIXED,
  failuresOn,
  gpusOn,
  guaranteed,
  idsOf,
  keysOf,
  limited,
  offerOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { groupOf, sharedState, waited } from '../../../../test/support/placement/sharedCluster.ts';
import {
  awayFrom,
  cpuAgent,
  reservedAgent,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { AgentObstacle } from './agentObstacle.ts';
import { Candidates } from './candidates.ts';
import { Rights } from './rights.ts';
import { expectEnd } from './state.ts';

const [A, B, C] = [
  cpuAgent('A', 4, { zone: 'x' }),
  cpuAgent('B', 4, { zone: 'x' }),
  cpuAgent('C', 4, { zone: 'y' }),
];

interface Case extends Partial<ClusterSetting> {
  readonly when?: string;
  /** By default, a production task of 2 CPUs waits. */
  readonly group?: Partial<TaskGroup>;
  readonly left?: number;
}

function candidatesIn({ agents = [A, B], tasks = [], group: more, left = 1, ...cluster }: Case) {
  const state = preemptionState({ agents, tasks, ...cluster });
  const group = waitingGroup({ cpus: 2000 }, more);
  return new Candidates(state, group, {
    agents,
    rights: new Rights(state, group),
    tasksLeft: () => left,
  });
}

const OWN = { role: 'web' };
const YOUNG = { createdAtMs: 9 };
const withGpus = (id: string, gpus: number) => agentWith(id, { cpus: 4000, gpus: gpus * 1000 });
const numbered = (count: number) =>
  Array.from({ length: count }, (_, at) => cpuAgent(`n${1000 + at}`, 2));
const offered = (count: number) => ({
  agents: numbered(count + 1),
  offers: numbered(count).map(({ id }) => offerOf(id, 2, id)),
});

// biome-ignore format: a table
test.each<Case & { free: string | undefined }>([
  { when: 'both are empty', agents: [B, A], free: 'A' },
  { when: 'one has reserved capacity', agents: [A, reservedAgent('B', 4, 2)], free: 'B' },
  { when: 'its GPU fits one exactly', agents: [withGpus('A', 2), withGpus('B', 1)], group: { resources: { gpus: 1000 } }, free: 'B' },
  { when: 'it would leave a GPU unused', seen: gpusOn('A'), free: 'B' },
  { when: 'the capacity of one is offered', offers: [offerOf('o', 3)], free: 'B' },
  { when: 'the only capacity is still coming free', tasks: [task('a', 4, 'A', { deleting: true }), task('b', 4, 'B')], free: undefined },
  { when: '31 nodes before it are offered', ...offered(31), free: 'n1031' },
  { when: '32 are', ...offered(32), free: undefined },
])('the ideal agent is $free if $when', ({ free, ...row }) => {
  expect(candidatesIn(row).freeAgent()?.id).toBe(free);
});

test('an agent that has become full is visited only once more', () => {
  const candidates = candidatesIn({});
  const { forecast, group } = candidates;
  const visits = [0, 1, 2, 3].map(() => {
    forecast.visits = 0;
    forecast.place(group, candidates.freeAgent() as AllocatorAgent);
    return forecast.visits;
  });
  expect(visits).toEqual([2 + 1, 1, 2, 1]);
});

const ONE_VICTIM = task('b', 4, 'B');

// biome-ignore format: a table
test.each<Case & { order: string; failed?: number }>([
  { when: 'one needs no victim', tasks: [task('a', 4)], order: 'BA' },
  { when: 'one needs two', tasks: [...several('a', 4, 1, 'A', YOUNG), ONE_VICTIM], order: 'BA' },
  { when: 'its large task is enough', tasks: [task('s', 1), task('a', 2, 'A', YOUNG), task('t', 1), ONE_VICTIM], order: 'AB' },
  { when: 'it has a lower tier beside a last replica', tasks: [task('last', 2, 'A', { isService: true }), task('r', 2, 'A', { tier: 'revocable' }), ONE_VICTIM], order: 'AB' },
  { when: 'its lower tier frees too little', tasks: [task('r', 1, 'A', { tier: 'revocable' }), task('a', 1), task('p', 2, 'A', FIXED), ONE_VICTIM], order: 'BA' },
  { when: 'a budget closes one', tasks: [task('a', 4), ONE_VICTIM], budgets: [budgetOf('a', 0)], order: 'B', failed: 1 },
  { when: "one runs the job's own task", tasks: [task('a', 4, 'A', { job: 'vip' }), ONE_VICTIM], order: 'B', failed: 1 },
  { when: 'production fills one', tasks: [task('a', 4, 'A', FIXED), ONE_VICTIM], order: 'B', failed: 1 },
  { when: 'the job has failed on one', tasks: [task('a', 4), ONE_VICTIM], seen: failuresOn({ A: 1 }), order: 'BA' },
  { when: 'one has a Pod to avoid', tasks: [task('a', 4, 'A', YOUNG), task('foe', 0, 'A', FIXED), ONE_VICTIM], group: awayFrom('foe', 'hostname'), order: 'BA' },
  { when: 'one is at its Pod limit', tasks: [task('a', 4, 'A', YOUNG), ONE_VICTIM], input: { podSlots: { left: (id) => Number(id === 'B') } }, order: 'BA' },
  { when: 'the victim on one also frees quota', tasks: [task('a', 4, 'A', YOUNG), task('b', 2, 'B', YOUNG), task('own', 2, 'B', OWN)], roles: [limited('web', 2)], order: 'BA' },
  { when: 'the younger task there frees none', tasks: [task('a', 3, 'A', { ...OWN, createdAtMs: 5 }), task('b', 2, 'B', YOUNG), task('own', 2, 'B', OWN), task('c', 9, 'C')], roles: [limited('web', 5)], order: 'AB' },
  { when: 'reserved capacity needs no quota', agents: [A, reservedAgent('B', 4, 2)], tasks: [], roles: [limited('web', 2)], order: 'BA' },
  { when: 'all are alike', agents: [C, A, B], order: 'ABC' },
  { when: 'its second victim would be slow', tasks: [task('a', 1, 'A', YOUNG), task('slow', 1, 'A', { spec: { terminationGracePeriodSeconds: 999 } }), task('p', 2, 'A', FIXED), ...several('b', 4, 1, 'B')], order: 'BA' },
  { when: 'only its first victim must free quota', tasks: [task('own', 1, 'A', OWN), task('last', 1, 'A', { ...OWN, isService: true }), ...several('a', 2, 1, 'A', YOUNG), task('b', 1, 'B', { ...OWN, hasNoRetries: true }), ...several('c', 3, 1, 'B')], roles: [limited('web', 4)], order: 'AB' },
  { when: 'a stopping task leaves too little capacity on one', tasks: [task('a', 1, 'A', { deleting: true }), task('p', 3, 'A', FIXED), ONE_VICTIM], order: 'B', failed: 1 },
])('the most promising agents are $order if $when', ({ order, failed = 0, ...row }) => {
  const failures: string[] = [];
  const agents = candidatesIn(row).promisingAgents(({ veto }, count = 1) => failures.push(`${count} ${veto.code} ${veto.detail}`));
  expect([idsOf(agents), failures]).toEqual([order, failed ? [`${failed} Insufficient cpus`] : []]);
});

test('an agent is skipped before its estimate, and also if it has become useless since', () => {
  const skipped = new Set(['A']);
  const candidates = candidatesIn({
    agents: [A, B, C],
    tasks: [task('a', 4), ONE_VICTIM, task('c', 4, 'C')],
  });
  candidates.forecast.visits = 0;
  const agents = candidates.promisingAgents(undefined, ({ id }) => skipped.has(id));
  expect([agents.next().value, skipped.add('C') && agents.next().value]).toEqual([B, undefined]);
  // Three agents are screened, and two tasks are examined.
  expect(candidates.forecast.visits).toBe(3 + 2 * 2);
});

test('an estimate is renewed for an agent whose tasks have changed', () => {
  const tasks = [task('a', 4), ONE_VICTIM];
  const state = preemptionState({ agents: [A, B], tasks });
  const group = waitingGroup({ cpus: 2000 });
  const rights = new Rights(state, group);
  const candidates = new Candidates(state, group, { agents: [A, B], rights });
  expect(idsOf(candidates.promisingAgents())).toBe('AB');
  expectEnd(state, ONE_VICTIM);
  candidates.refresh([B.id], rights);
  expect(idsOf(candidates.promisingAgents())).toBe('BA');
});

// biome-ignore format: a table
test.each([
  { free: 0, freed: 3, left: 2, gain: 0 },
  { free: 1, freed: 3, left: 2, gain: 1 },
  { free: 1, freed: 3, left: 1, gain: 0 },
  { free: 1, freed: 1, left: 2, gain: 0 },
  { free: 0, freed: 4, left: 3, gain: 0 },
  { free: 1, freed: 5, left: 3, gain: 1 },
  { free: 1, freed: 5, left: 2, gain: 0 },
  { free: 2, freed: 2, left: 2, gain: 0 },
])('beside $free free CPUs, a victim of $freed makes room for $gain more of $left tasks of 2', ({ free, freed, left, gain }) => {
  const [agent, tasks] = [cpuAgent('A', free + freed), [task('a', freed), task('elsewhere', 1, 'B')]];
  const candidates = candidatesIn({ agents: [agent, B], tasks, left });
  const { order } = preemptionState({ agents: [agent, B], tasks });
  expect(candidates.damageOn(agent, tasks)).toEqual(order.damageOf(tasks));
  expect([...candidates.promisingAgents()]).toHaveLength(2);
  expect(candidates.damageOn(agent, tasks)).toEqual(order.damageOf(tasks, 0, gain));
});

const DOWN = { ...B, schedulable: false, unschedulableReason: 'NodeNotReady' };
const inGang = (minCount: number, more: Setting = {}) => ({
  job: 'g',
  gang: { minCount },
  ...more,
});
const pair = (minCount: number) => [
  task('g0', 4, 'A', inGang(minCount)),
  task('g1', 4, 'B', inGang(minCount)),
];
/** A gang of guests in the waiting task's role and tier, whose second member differs. */
const guests = (other: Setting, guest: Parameters<typeof asGuest>[1] = {}, minCount = 2) => ({
  group: { tier: 'preemptible', priority: 2 } as const,
  tasks: [
    asGuest(task('g0', 4, 'A', inGang(minCount, OWN))),
    asGuest(task('g1', 4, 'B', inGang(minCount, { ...OWN, ...other })), guest),
  ],
});
const FOES = ['A', 'B', 'C'].map((agent) => task(`foe${agent}`, 1, agent, { job: 'foe' }));

// biome-ignore format: a table
test.each<Case & { easing: string; hasMetLimit?: boolean }>([
  { when: 'it lacks CPUs', tasks: [task('a', 2), task('idle', 0), task('p', 2, 'A', FIXED), ONE_VICTIM], easing: 'a' },
  { when: 'it avoids Pods in the zone', agents: [A, B, C], tasks: [...FOES, task('b', 1, 'B'), task('p', 1, 'B', { ...FIXED, job: 'foe' })], group: awayFrom('foe', 'zone'), easing: 'foeA foeB' },
  { when: 'the zone has no others', agents: [A, C], tasks: FOES.toSpliced(1, 1), group: awayFrom('foe', 'zone'), easing: 'foeA' },
  { when: 'it lacks quota', agents: [A, B, C], roles: [limited('web', 2)], tasks: [task('a', 1, 'A', OWN), task('b', 1, 'B'), task('c', 1, 'C', OWN), task('own', 1, 'C', { ...OWN, job: 'vip' })], easing: 'a c' },
  { when: 'the quota is used on a node that is down', agents: [A, DOWN], roles: [limited('web', 2)], tasks: [task('b', 1, 'B', OWN)], easing: '' },
  { when: 'a guarantee keeps the capacity', roles: [guaranteed('db', 6)], tasks: [task('a', 1, 'A', { role: 'db' }), task('b', 1, 'B')], easing: 'b' },
  { when: 'a budget allows only a part of a gang', tasks: pair(2), budgets: [budgetOf('g', 1)], easing: '', hasMetLimit: true },
  { when: 'that gang has a spare member', tasks: pair(1), budgets: [budgetOf('g', 1)], easing: 'g0', hasMetLimit: true },
  { when: 'the eviction of a needed member was refused', tasks: pair(2), refused: new Map([['g1', 'no']]), easing: '', hasMetLimit: true },
  { when: 'that of a spare member was', tasks: pair(1), refused: new Map([['g1', 'no']]), easing: 'g0' },
  { when: 'the guests of a gang are alike', ...guests({}), easing: 'g0' },
  { when: 'one has a higher priority that may be preempted', ...guests({ priority: 1 }), easing: 'g0' },
  { when: 'one has a priority that may not', ...guests({ priority: 3 }), easing: '' },
  { when: 'one cannot be evicted', ...guests({}, { isEvictable: false }), easing: '' },
  { when: 'the gang has a spare member beside that one', ...guests({}, { isEvictable: false }, 1), easing: 'g0' },
  { when: 'one is essential, within its share', tasks: guests({}, { ownsPods: true }).tasks, group: { role: rolePath('x'), isRankedByDefault: true }, easing: '', hasMetLimit: true },
])('if $when, the victims that help on A are "$easing"', ({ easing, hasMetLimit = false, ...row }) => {
  const candidates = candidatesIn(row);
  const obstacle = candidates.obstacleOn(A) as AgentObstacle;
  expect([keysOf(candidates.easing(obstacle, A)), candidates.hasMetLimit]).toEqual([easing, hasMetLimit]);
  const here = candidates.forecast.tasksOn(A.id).filter((each) => obstacle.isEasedBy(each) && candidates.stillEases(obstacle, each));
  expect(here).toEqual(candidates.easing(obstacle, A).filter(({ agent }) => agent === 'A'));
});

test('a victim on another agent is listed only while it is not removed', () => {
  const tasks = several('b', 2, 1, 'B', OWN);
  const candidates = candidatesIn({ tasks, roles: [limited('web', 2)] });
  const obstacle = candidates.obstacleOn(A) as AgentObstacle;
  candidates.forecast.visits = 0;
  const lists = [0, 1].map(() => {
    candidates.forecast.toggle(tasks[0] as TaskView);
    return keysOf(candidates.easing(obstacle, A));
  });
  expect([lists, candidates.forecast.visits]).toEqual([['b1', 'b0 b1'], 2 * 2]);
});

const CONTEST = { sinceMs: 0, reclaimedMs: Infinity, endsMs: Infinity };
const rollout = Array.from({ length: 3 }, (_, at) =>
  task(`r${at}`, 3, 'A', { job: 'r', isService: true, createdAtMs: at, rolloutSize: 3 }),
);

// biome-ignore format: a table
test.each<Case & { tasks: TaskView[]; why: RegExp | undefined }>([
  { when: 'it may be evicted', tasks: [task('a', 12)], why: undefined },
  { when: 'it is only too young', tasks: [task('a', 12, 'A', { createdAtMs: 400_000 })], why: undefined },
  { when: 'it is safe in a contest', tasks: [task('a', 12, 'A', { createdAtMs: 400_000 })], input: { contestOf: () => CONTEST }, why: /^preemption is blocked until 1970-01-01T00:13:20Z by Pod a, .* in turn since 1970-01-01T00:00:00Z; give role web a guarantee/ },
  { when: 'that time is over', tasks: [task('a', 12, 'A', { createdAtMs: 210_000 })], input: { contestOf: () => CONTEST }, why: undefined },
  { when: 'its rollout has an extra Pod', tasks: [...rollout, task('b', 3, 'A', OWN)], why: /^preemption is blocked by the rollout of \w+\/apps\/r, whose extra Pod r2 keeps its capacity/ },
  { when: 'production has crowded it out of its share', tasks: [task('a', 4, 'A', { isService: true }), task('p', 8, 'A', { ...FIXED, role: 'other' })], why: /such as a, which is needed for its service to serve; .*production.*, or add capacity$/ },
])('what keeps a task from a fair share if $when', ({ why, ...cluster }) => {
  const [group, agents] = [groupOf('web', 1), [cpuAgent('A', 12)]];
  const state = sharedState({ agents, ...cluster }, [[group, 12]]);
  const rights = new Rights(state, group, { ...waited(0, 500), isLastResort: true });
  const blocker = new Candidates(state, group, { agents, rights }).exemptionOf(cluster.tasks[0] as TaskView);
  expect(blocker && describeWait([{ code: 'PreemptionBlocked', blocker, rules: [] }])).toEqual(why && expect.stringMatching(why));
});

/** Tasks on B in a sub-role of `web`. The ages are shuffled, and the higher numbers are younger. */
const aged = (job: string, count: number, from = 0) =>
  Array.from({ length: count }, (_, at) => (at * 7) % count).map((age) =>
    task(`${job}${age}`, 1, 'B', { job, role: `web/${job}`, createdAtMs: from + age }),
  );
const youngest = (job: string, count: number, kept: number) =>
  Array.from({ length: kept }, (_, at) => `${job}${count - 1 - at}`);

// biome-ignore format: a table
test.each<Case & { kept: string[] }>([
  { when: '128 tasks free quota', tasks: aged('a', 128), kept: aged('a', 128).map(({ key }) => key) },
  { when: 'one role has more', tasks: aged('a', 135), kept: youngest('a', 135, 128) },
  { when: 'budgets allow few of them', tasks: [...aged('a', 120), ...aged('b', 9), ...aged('c', 2)], budgets: [budgetOf('a', 3), budgetOf('c', 0)], kept: [...youngest('a', 120, 6), ...youngest('b', 9, 9)] },
  { when: 'four roles share the 256 places', tasks: [...aged('a', 125), ...aged('b', 3), ...aged('c', 2), ...aged('d', 1)], kept: [...youngest('a', 125, 64), 'b2', 'b1', 'b0', 'c1', 'c0', 'd0'] },
])('the list of victims on other agents if $when', ({ kept, ...row }) => {
  const candidates = candidatesIn({ ...row, roles: [limited('web', 2)] });
  expect(keysOf(candidates.easing(candidates.obstacleOn(A) as AgentObstacle, A))).toBe(kept.join(' '));
});

test('agents that need victims are compared in batches of 200', () => {
  const agents = numbered(202);
  const tasks = agents.map(({ id }, at) => task(id, 2, id, { createdAtMs: at }));
  const ids = Array.from(candidatesIn({ agents, tasks }).promisingAgents(), ({ id }) => id);
  expect([ids[0], ...ids.slice(199)]).toEqual(['n1199', 'n1000', 'n1201', 'n1200']);
});

test('a young task on an agent with too few victims tells when to search again', () => {
  const group = groupOf('web', 2);
  const tasks = [
    task('a', 1, 'A', { createdAtMs: 1000 }),
    task('p', 3, 'A', { ...FIXED, role: 'other' }),
    ...several('b', 4, 1, 'B'),
  ];
  const state = sharedState({ agents: [A, B], tasks }, [[group, 4]]);
  const rights = new Rights(state, group, waited(0, 100));
  expect([...new Candidates(state, group, { agents: [A], rights }).promisingAgents()]).toEqual([]);
  expect(rights.changesAtMs).toBe(301_000);
});
