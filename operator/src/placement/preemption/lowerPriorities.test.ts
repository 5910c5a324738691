import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  asGuest,
  budgetOf,
  FIXED,
  guaranteed,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import {
  FAIR,
  groupOf,
  sharedState,
  waited,
} from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import { type ClusterSetting, roleWith } from '../../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import { decidePreemption } from './decidePreemption.ts';
import type { Wanted } from './draftRoom.ts';

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  readonly cpus?: number;
  readonly group?: Partial<TaskGroup>;
  readonly wanted?: Partial<Wanted>;
  readonly victims: string;
  readonly changesAt?: number;
  readonly isBlocked?: boolean;
}

const own = (name: string, cpus: number, more: Setting = {}, agent = 'A') =>
  task(name, cpus, agent, { role: 'web', ...more });
const [X, Y] = [own('x', 1), own('y', 1, { priority: 1 })];
const BORROWER = task('b', 6, 'A', { createdAtMs: 1000 });
const GUARDED = [X, Y].map((each) => asGuest({ ...each, jobUid: 'low' }));
const ROLES = [reclaiming('Guarantee'), guaranteed('web', 4)];
const TWO = [cpuAgent('A', 8), cpuAgent('B', 1)];

/** By default role web has a guarantee of 4 CPUs and uses 2. A task of 3 CPUs and priority 5 waits. */
function decide({ cpus = 3, group: more, wanted, ...cluster }: Omit<Row, 'when' | 'victims'>) {
  const group = groupOf('web', cpus, { priority: 5, ...more });
  const setting = { agents: [cpuAgent('A', 8)], tasks: [X, Y, BORROWER], roles: ROLES, ...cluster };
  const state = sharedState(setting, [[group, 1]]);
  return { state, ...decidePreemption(state, group, { tasks: 1, ...wanted }) };
}

// biome-ignore format: a table
test.each<Row>([
  { when: 'the guarantee lacks the capacity of one lower priority', victims: 'b x' },
  { when: 'it lacks that of both', cpus: 4, victims: 'b x y' },
  { when: 'a larger one is enough without the lowest', tasks: [X, own('y', 2, { priority: 1 }), task('b', 5)], roles: [reclaiming('Guarantee'), guaranteed('web', 5)], cpus: 4, victims: 'b y' },
  { when: 'the one that is in the way also frees the guarantee', agents: TWO, tasks: [own('x', 1, {}, 'B'), Y, task('b', 2), task('p', 5, 'A', FIXED)], victims: 'b y' },
  { when: 'the lower priority runs on another node', agents: TWO, tasks: [own('x', 1, {}, 'B'), task('b', 8)], cpus: 4, victims: 'b x' },
  { when: 'the task fits into the guarantee beside them', cpus: 2, victims: 'b' },
  { when: 'it exceeds the guarantee', cpus: 5, victims: '' },
  { when: 'only a fair share would cover it', roles: [FAIR], cpus: 4, victims: '' },
  { when: "a parent's guarantee covers it, but only a fair share could take the sibling", agents: [cpuAgent('A', 3), ...['B', 'C', 'D'].map((id) => cpuAgent(id, 2))], roles: [FAIR, { ...reclaiming('FairShare', 'eng'), guarantees: { cpus: 8000 }, limits: { cpus: 8000 } }], group: { role: rolePath('eng/web') }, tasks: [...several('x', 2, 1, 'B', { role: 'eng/web' }), ...['A', 'C', 'C', 'D', 'D'].map((agent, at) => task(`b${at}`, 1, agent, { role: 'eng/db' }))], victims: '' },
  { when: 'one that it needs has its priority', tasks: [X, own('y', 1, { priority: 5 }), BORROWER], cpus: 4, victims: '' },
  { when: 'it may stop nothing', wanted: { stopsNothing: true }, victims: '' },
  { when: 'it belongs to a gang', group: { gang: { minCount: 1 } }, victims: '' },
  { when: 'they are a gang', tasks: [...several('g', 2, 1, 'A', { role: 'web', gang: { minCount: 2 } }), BORROWER], victims: '' },
  { when: 'a budget allows the one eviction that it needs', tasks: [...GUARDED, BORROWER], budgets: [budgetOf('low', 1)], victims: 'b x' },
  { when: 'it needs two', tasks: [...GUARDED, BORROWER], budgets: [budgetOf('low', 1)], cpus: 4, victims: '' },
  { when: 'the eviction of the lowest was refused', refused: new Map([[X.pod.metadata.uid ?? '', 'no']]), victims: 'b y' },
  { when: 'a budget protects the borrower', tasks: [X, Y, asGuest(BORROWER)], budgets: [budgetOf('b', 0)], victims: '', isBlocked: true },
  { when: 'the other role borrows nothing', roles: [...ROLES, guaranteed('batch', 6)], victims: '' },
  { when: 'the task has not waited long enough', wanted: waited(400, 410), victims: '', changesAt: 430 },
  { when: 'the borrower is too young', wanted: waited(0, 100), victims: '', changesAt: 301 },
  { when: 'its fair share will soon give it capacity', agents: [cpuAgent('A', 12)], tasks: [X, Y, task('b', 10, 'A', { createdAtMs: 1000 })], roles: [FAIR, guaranteed('web', 4)], wanted: { ...waited(0, 1e9), fairShareVictims: 0 }, victims: '', changesAt: 1e9 + 2 },
  { when: 'the guarantee is in the second pool', agents: [poolAgent('B', 8, 'one', 1), poolAgent('A', 8, 'two', 2)], tasks: [own('w', 1, {}, 'B'), task('p', 7, 'B', FIXED), X, Y, BORROWER], roles: [reclaiming('Guarantee'), roleWith('web', { pools: [{ name: 'two', guarantees: { cpus: 4000 }, limits: {} }] })], victims: 'b x' },
])('the victims are "$victims" if $when', ({ victims, changesAt = Infinity, isBlocked = false, ...row }) => {
  const { state, plans, noPlan, changesAtMs } = decide(row);
  const chosen = plans.flatMap((plan) => plan.victims);
  expect(chosen.map(({ key }) => key).toSorted().join(' ')).toBe(victims);
  expect([changesAtMs, noPlan?.kind === 'blocked']).toEqual([changesAt * 1000, isBlocked]);
  expect(new Set(state.forecast.leaving())).toEqual(new Set(chosen));
});

test('the plan names both rules', () => {
  const names = decide({}).plans.flatMap(({ rules }) => rules.map(({ name }) => name));
  expect(names).toEqual(['HigherPriority', 'Guarantee']);
});

test('a task that exceeds the guarantee does not examine the lower priorities again', () => {
  const agents = Array.from({ length: 100 }, (_, at) => cpuAgent(`n${at}`, 8));
  const tasks = agents.flatMap(({ id }) => [own(`x${id}`, 1, {}, id), task(`b${id}`, 7, id)]);
  const visitsOf = (group: Partial<TaskGroup>) =>
    decide({ agents, tasks, cpus: 5, group }).state.forecast.visits;
  expect(visitsOf({})).toBe(visitsOf({ gang: { minCount: 1 } }));
});
