import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { keysOf, several, task } from '../../../../test/support/placement/evictions.ts';
import { groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, reservedAgent } from '../../../../test/support/placement/smallCluster.ts';
import type { ClusterSetting } from '../../../../test/support/preemptionState.ts';
import { wordsOf } from '../../../../test/support/waits.ts';
import { idleClass } from '../../sharing/taskClasses.ts';
import { decidePreemption } from './decidePreemption.ts';
import { hasVictims } from './hasVictims.ts';
import { Rights } from './rights.ts';
import { spareVictims } from './spareVictims.ts';
import { expectEnd } from './state.ts';

const [PLAIN, RESERVED] = [cpuAgent('A', 4), reservedAgent('B', 4, 2)];
const ON_A = several('a', 2, 2, 'A');
const ON_B = task('b', 2, 'B');
const PRODUCTION = { tier: 'production' } as const;

interface Row extends Partial<ClusterSetting> {
  readonly group?: Partial<TaskGroup>;
  readonly count?: number;
}

/**
 * By default each role has a share of 4 CPUs. Role `web` has reserved 2 CPUs on B and waits with a
 * task of 4. Role `batch` fills the other 6 CPUs, and wants more.
 */
function situation({ group: more, count = 1, ...cluster }: Row = {}) {
  const [group, rival] = [groupOf('web', 4, more), groupOf('batch', 1)];
  const state = sharedState({ agents: [PLAIN, RESERVED], tasks: [...ON_A, ON_B], ...cluster }, [
    [group, count],
    [rival, 8],
  ]);
  const plan = () => decidePreemption(state, group, { tasks: count });
  return { state, group, rival, plan };
}

const linesOf = ({ plans }: ReturnType<typeof decidePreemption>): string =>
  plans.map(({ agent, victims }) => `${agent.id}: ${keysOf(victims)}`).join(', ');

/** Each role has a share of 6 CPUs, of which `web` has reserved 4. */
const TWICE = {
  agents: [PLAIN, RESERVED, reservedAgent('C', 4, 2)],
  tasks: [...ON_A, ON_B, task('c', 2, 'C', { priority: -1 })],
};

// biome-ignore format: a table
test.each<Row & { when: string; plans: string; searches: boolean }>([
  { when: 'it fills the reservation', plans: 'B: b', searches: true },
  { when: 'only another node has victims', tasks: [task('a', 4, 'A'), task('b', 2, 'B', PRODUCTION)], plans: '', searches: true },
  { when: 'the node of the reservation is too small', agents: [cpuAgent('A', 5), reservedAgent('B', 3, 2)], tasks: [task('a', 5, 'A'), task('b', 1, 'B')], plans: '', searches: false },
  { when: 'its role would exceed its share even so', tasks: [task('a', 3, 'A'), task('own', 1, 'A', { role: 'web' }), ON_B], plans: '', searches: false },
  { when: 'a task of its role uses half of the reservation', tasks: [...ON_A, ON_B, task('own', 1, 'B', { role: 'web', reserved: { cpus: 1000 } })], group: { resources: { cpus: 3000 } }, plans: 'B: b', searches: true },
  { when: 'it would fill only one of two reservations', ...TWICE, agents: [PLAIN, RESERVED, reservedAgent('C', 4, 3)], tasks: [...ON_A, ON_B, task('c', 1, 'C', PRODUCTION)], plans: '', searches: true },
  { when: 'two nodes have such a reservation', ...TWICE, plans: 'C: c', searches: true },
  { when: 'a second task would not fill the other one', agents: [PLAIN, reservedAgent('B', 4, 3), reservedAgent('C', 8, 3)], tasks: [...ON_A, task('b', 1, 'B', PRODUCTION), task('c', 5, 'C', { priority: -1 })], count: 2, plans: 'C: c', searches: true },
])('a task beside an unused reservation gets "$plans" if $when', ({ plans, searches, ...row }) => {
  const { state, group, plan } = situation(row);
  expect([hasVictims(state, group).now, linesOf(plan())]).toEqual([searches, plans]);
});

test('the reason counts the agent of the reservation once', () => {
  const { plan } = situation({ tasks: [task('a', 4, 'A'), task('b', 2, 'B', PRODUCTION)] });
  expect(wordsOf(plan().noPlan?.causes)).toMatch(/2 nodes have too little/);
});

test('the planned task counts once, so its room is not reclaimed in turn', () => {
  // Without its victim, `batch` holds 3 CPUs and is owed one more.
  const { state, group, rival, plan } = situation({
    agents: [cpuAgent('A', 3), reservedAgent('B', 5, 2)],
    tasks: [task('a', 3, 'A'), task('b', 3, 'B')],
  });
  expect(linesOf(plan())).toBe('B: b');
  const rights = new Rights(state, rival, { isLastResort: true });
  const displaced = state.forecast.placedOf(group.jobKey).map((held) => rights.mayDisplace(held));
  expect([rights.isOwed, displaced]).toEqual([true, [false]]);
});

test('a placed task leaves only the rest of the reservation to fill, until it is taken back', () => {
  const {
    state: { forecast },
    group,
  } = situation();
  const read = () => [forecast.filledOn(RESERVED, group), forecast.books?.heldBy('web')];
  const placed = forecast.place(groupOf('web', 0.5), RESERVED);
  expect(read()).toEqual([idleClass(group.role, { cpus: 1500 }), { cpus: 2000 }]);
  forecast.unplace(placed);
  expect(read()).toEqual([idleClass(group.role, { cpus: 2000 }), { cpus: 2000 }]);
});

test.each([
  ['is of another role', reservedAgent('B', 4, 2, 'batch')],
  ['is on a closed node, where no share counts it', { ...RESERVED, schedulable: false }],
])('a task gets no credit for a reservation that %s', (_when, agent) => {
  const { state, group } = situation({ agents: [PLAIN, agent] });
  expect(state.forecast.filledOn(agent, group)).toBeUndefined();
});

test('a share covers a placed task that fills a part of the reservation, and no more', () => {
  const {
    state: { forecast },
    group,
  } = situation();
  const small = groupOf('web', 1);
  const [book, taskClass] = [forecast.books?.in(), forecast.books?.classOfWaiting(small)];
  const covered = () => book?.covered(group.role, 'entitled').get(taskClass?.key ?? '');
  for (const agent of [RESERVED, PLAIN, PLAIN, PLAIN]) forecast.place(small, agent);
  expect(covered()).toBe(3);
});

test('a task is not moved out of its reservation to spare a victim', () => {
  const { state, group } = situation({
    agents: [cpuAgent('A', 8), RESERVED, cpuAgent('C', 12)],
    tasks: [task('a', 8, 'A'), ON_B, task('c', 12, 'C', { role: 'other' })],
  });
  const [a, b] = [state.forecast.tasksOn(PLAIN.id), state.forecast.tasksOn(RESERVED.id)];
  const drafts = [
    [RESERVED, b],
    [cpuAgent('A', 8), a],
  ] as const;
  const drafted = drafts.map(([agent, victims]) => {
    for (const victim of victims) expectEnd(state, victim);
    return { placed: state.forecast.place(group, agent), victims };
  });
  spareVictims(state, group, { drafts: drafted, rules: new Map() }, {});
  expect(drafted.map(({ placed }) => placed.agent.id)).toEqual(['B', 'A']);
});
