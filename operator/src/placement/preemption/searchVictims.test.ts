import { describe, expect, test } from '@jest/globals';
import { describeRefusal } from '../../../../common/explain/vetoes.ts';
import {
  budgetOf,
  FIXED,
  keysOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { cpuAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type AgentObstacle, obstacleOn } from './agentObstacle.ts';
import { Effort } from './effort.ts';
import {
  byPromise,
  COUNT,
  type Option,
  optionOf,
  searchVictims,
  type VictimSearch,
} from './searchVictims.ts';
import { expectEnd } from './state.ts';

interface Search extends Partial<ClusterSetting> {
  readonly tasks: readonly TaskView[];
  /** The CPUs that a task needs on A, which is full. */
  readonly cpus: number;
  readonly effort?: number;
  /** An obstacle that no victim removes. It appears once the CPUs are free. */
  readonly wall?: AgentObstacle['veto']['code'];
  readonly more?: Partial<VictimSearch>;
}

/** `extended` lists the sets of victims for which the search has sought a further victim. */
function search({ cpus, effort, wall, more, ...cluster }: Search) {
  const used = cluster.tasks.reduce(
    (sum, each) => sum + (each.agent === 'A' ? (each.resources['cpus'] ?? 0) : 0),
    0,
  );
  const agent = agentWith('A', { cpus: used });
  const state = preemptionState({ agents: [agent, cpuAgent('B', 20)], ...cluster });
  const { forecast, order, budgets } = state;
  for (const each of cluster.tasks) if (each.key === 'lost') expectEnd(state, each);
  const group = waitingGroup({ cpus: cpus * 1000 });
  const first = obstacleOn(forecast, group, agent) as AgentObstacle;
  const last = wall && {
    ...first,
    id: wall,
    veto: { code: wall },
    shortage: undefined,
    isEasedBy: () => false,
  };
  const extended: string[] = [];
  const before = forecast.leaving();
  [forecast.visits, forecast.effort.left] = [0, effort ?? forecast.effort.left];
  const { best, deadEnd } = searchVictims({
    forecast,
    obstacle: () => obstacleOn(forecast, group, agent) ?? last,
    candidates({ isEasedBy }) {
      extended.push(keysOf(forecast.leaving()));
      return forecast.tasksOn(agent.id).filter(isEasedBy);
    },
    limitOf: ({ pod }) => budgets.limitOf(pod),
    damageOf: (victims) => order.damageOf(victims),
    bound: undefined,
    ...more,
  });
  expect(forecast.leaving()).toEqual(before);
  const victims = best?.victims
    .map(({ key }) => key)
    .toSorted()
    .join(' ');
  return { victims, deadEnd, extended, forecast };
}

const ones = (names: string, more: Setting = {}) =>
  names.split('').map((name) => task(name, 1, 'A', more));
const REVOCABLE = { tier: 'revocable' } as const;
const SLOW = { spec: { terminationGracePeriodSeconds: 999 } };
const YOUNG = { createdAtMs: 9 };
const SERVICE = { isService: true };
const GANG = { job: 'g', gang: { minCount: 3 } };

// biome-ignore format: a table
test.each<Search & { when: string; best: string | undefined; greedy?: string }>([
  { when: 'one task frees as much as two', tasks: [...ones('ab'), task('c', 2)], cpus: 2, best: 'c' },
  { when: 'two smaller tasks are just enough', tasks: [task('a', 3), task('b', 2), task('c', 2)], cpus: 4, best: 'b c', greedy: 'a b' },
  { when: 'two tasks have a lower tier', tasks: [task('a', 2), ...ones('rs', REVOCABLE)], cpus: 2, best: 'r s' },
  { when: 'the second victim is enough by itself', tasks: [task('a', 2), ...ones('r', REVOCABLE)], cpus: 2, best: 'a' },
  { when: 'either of two earlier victims is needless', tasks: [task('p', 2, 'A', FIXED), ...ones('a'), ...ones('r', REVOCABLE)], cpus: 3, best: 'p r' },
  { when: 'a budget allows one of the young tasks', tasks: [...ones('a'), ...several('k', 2, 1, 'A', YOUNG)], budgets: [budgetOf('k', 1)], cpus: 2, best: 'a k0' },
  { when: 'each task has a budget of its own', tasks: ones('ab'), budgets: [budgetOf('a', 1), budgetOf('b', 1)], cpus: 2, best: 'a b' },
  { when: 'the second replica is the last', tasks: [...ones('a', SLOW), ...several('s', 2, 1, 'A', SERVICE)], cpus: 2, best: 'a s0' },
  { when: 'the last replica is better than production', tasks: [...ones('p', FIXED), ...several('s', 2, 1, 'A', SERVICE)], cpus: 2, best: 's0 s1' },
  { when: 'the tasks differ in priority', tasks: [...ones('a', { priority: 2 }), ...ones('b', { priority: 1 }), ...ones('c')], cpus: 2, best: 'b c' },
  { when: 'a gang is broken anyway', tasks: [task('a', 2), ...ones('gh', GANG), task('lost', 1, 'B', GANG)], cpus: 2, best: 'g h', greedy: 'a' },
  { when: 'a candidate is no longer one', tasks: ones('abc'), cpus: 2, more: { stillEases: (_, { key }) => key !== 'b' }, best: 'a b', greedy: 'a c' },
  { when: 'a budget allows too few', tasks: several('k', 2, 1), budgets: [budgetOf('k', 1)], cpus: 2, best: undefined },
  { when: 'another node does no damage', tasks: ones('a'), cpus: 1, more: { bound: [] }, best: undefined },
  { when: 'the tasks differ in age', tasks: [...ones('a'), ...ones('b', YOUNG), ...ones('c', { createdAtMs: 5 })], cpus: 2, best: 'b c' },
])('if $when, the victims are $best', ({ best, greedy = best, ...row }) => {
  expect([search(row).victims, search({ ...row, effort: 0 }).victims]).toEqual([best, greedy]);
});

// biome-ignore format: a table
test.each<Search & { when: string; code: string }>([
  { when: 'all tasks free too little', tasks: ones('ab'), cpus: 3, code: 'Insufficient' },
  { when: 'a second obstacle follows', tasks: ones('ab'), cpus: 1, wall: 'HostPort', code: 'HostPort' },
])('if $when, the dead end is $code', ({ code, ...row }) => {
  for (const { victims, deadEnd } of [search(row), search({ ...row, effort: 0 })])
    expect([victims, deadEnd?.veto.code, deadEnd?.maxVictims]).toEqual([undefined, code, undefined]);
});

const ABOVE = [task('t', 9, 'B', { role: 'first' }), task('u', 8, 'B', { role: 'second' })];
const NO_JOB = { jobUid: undefined };
const onPort = (hostPort: number) => ({
  ...NO_JOB,
  spec: { containers: [{ name: 'a', image: 'a', ports: [{ containerPort: 80, hostPort }] }] },
});
const twins = (other: Setting, both: Setting = {}) => [
  ...ones('a', { job: 'j', ...both }),
  ...ones('b', { job: 'j', ...both, ...other }),
];

// biome-ignore format: a table
test.each<Search & { when: string; extended: string[] }>([
  { when: 'one victim is enough', tasks: [task('a', 3), ...ones('bcd')], cpus: 3, extended: [''] },
  { when: 'small tasks would need a third victim', tasks: [task('a', 2), task('b', 2), ...ones('cd')], cpus: 4, extended: ['', 'a', 'b'] },
  { when: 'a task has a higher tier than the best set', tasks: [...ones('ab', REVOCABLE), ...ones('cd')], cpus: 2, extended: ['', 'a', 'b'] },
  { when: 'a task belongs to a smaller role', tasks: [...ABOVE, ...ones('abc'), ...ones('x', { role: 'small' })], cpus: 3, extended: ['', 'a', 'a b', 'a c', 'b', 'b c', 'c'] },
  { when: 'all tasks free too little', tasks: ones('ab'), cpus: 3, extended: [''] },
  { when: 'no victim can have caused the next obstacle', tasks: ones('ab'), cpus: 1, wall: 'HostPort', extended: ['', 'a'] },
  { when: 'a victim can have caused it', tasks: ones('ab'), cpus: 1, wall: 'PodAffinity', extended: ['', 'a', 'b'] },
  { when: 'two tasks differ only in name and age', tasks: twins({ readySinceMs: 5 }), cpus: 1, wall: 'TopologySpread', extended: ['', 'a'] },
  { when: 'only one of them is ready', tasks: twins({ readySinceMs: undefined }), cpus: 1, wall: 'TopologySpread', extended: ['', 'a', 'b'] },
  { when: 'they have different templates', tasks: twins({ templateHash: 'new' }), cpus: 1, wall: 'HeldForGuarantee', extended: ['', 'a', 'b'] },
  { when: 'they belong to one framework', tasks: twins({}, NO_JOB), cpus: 1, wall: 'BreaksNeededGang', extended: ['', 'a'] },
  { when: 'they have different ports there', tasks: twins(onPort(81), onPort(80)), cpus: 1, wall: 'BreaksNeededGang', extended: ['', 'a', 'b'] },
])('if $when, the search extends only the sets $extended', ({ extended, ...row }) => {
  expect(search(row).extended).toEqual(extended);
});

// A step costs 50, and 1 for each excluded task and each victim of each set that it judges. A set
// that suffices costs 50 for each victim. A search that is cut short adds its effort to the visits.
// biome-ignore format: a table
test.each([
  { when: 'it is plentiful', effort: 1000, spent: 52 + 52 + 100 + 51, visits: 52 + 51 + 50 },
  { when: 'half of it finds a set', effort: 300, spent: 52 + 52 + 100, visits: 52 + 51 + 204 },
  { when: 'half of it pays for one step', effort: 104, spent: 52 + 52, visits: 52 + 51 + 104 + 2 * 52 },
  { when: 'half of it pays for none', effort: 102, spent: 52, visits: 52 + 52 + 2 * 52 },
  { when: 'it is nearly used up', effort: 10, spent: 10, visits: 52 + 52 + 2 * 52 },
])('a search for two victims spends $spent of its effort if $when', ({ effort, spent, visits }) => {
  const { victims, forecast } = search({ tasks: ones('ab'), cpus: 2, effort });
  expect([victims, effort - forecast.effort.left, forecast.visits]).toEqual(['a b', spent, visits]);
});

// biome-ignore format: a table
test.each([[0, 5_000], [99_000, 100_000]])('a placed task raises an effort of %d to %d', (left, raised) => {
  const effort = Object.assign(new Effort(), { left });
  effort.notePlaced();
  expect(effort.left).toBe(raised);
});

const damageAt = (at: number, amount: number) =>
  Array.from({ length: 12 }, (_, index) => (index === at ? amount : 1));
const option = (name: string, cpus: number, damage = damageAt(0, 1)) =>
  optionOf(task(name, cpus), { cpus: 4000 }, damage);

// biome-ignore format: a table
test.each<[string, Option, Option]>([
  ['does less serious damage', option('b', 1), option('a', 4, damageAt(COUNT - 1, 2))],
  ['frees more, although it counts as more victims', option('b', 2, damageAt(COUNT, 2)), option('a', 1)],
  ['frees enough, and does less damage', option('b', 4), option('a', 9, damageAt(COUNT + 1, 2))],
  ['comes first by name', option('a', 1), option('b', 1)],
])('the more promising victim %s', (_why, better, worse) => {
  expect([byPromise(better, worse), byPromise(worse, better)].map(Math.sign)).toEqual([-1, 1]);
});

describe('among 130 tasks', () => {
  const tasks = Array.from({ length: 130 }, (_, at) => task(`t${at}`, 1));
  const more = { damageOf: ({ length }: readonly TaskView[]) => damageAt(COUNT, length) };

  test('the search ends 100 steps after an obstacle that other victims might avoid', () => {
    expect(search({ tasks, cpus: 1, wall: 'PodAffinity', more }).extended).toHaveLength(2 + 100);
  });

  test('a list that may have been shortened proves no shortage', () => {
    expect(
      [128, 129].map(
        (count) =>
          search({ tasks: tasks.slice(0, count), cpus: 200, effort: 400, more }).extended.length >
          1,
      ),
    ).toEqual([false, true]);
  });

  test('a task gets no 129th victim', () => {
    const { victims, deadEnd } = search({ tasks, cpus: 129, effort: 0, more });
    expect([victims, deadEnd?.maxVictims]).toEqual([undefined, 128]);
    expect(deadEnd && describeRefusal(deadEnd, 'job', 2)).toBe(
      'have too little cpus free (one instance may preempt at most 128 tasks)',
    );
  });
});
