import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import {
  cpuAgent,
  cpuTask,
  poolAgent,
  reservedAgent,
} from '../../../../test/support/placement/smallCluster.ts';
import type { TaskSetting } from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type Standing, TaskIndex } from './taskIndex.ts';

const [A, B, C] = [agentId('A'), agentId('B'), agentId('C')];
const asCreated = (task: TaskView): Standing => task;

function indexOf(tasks: readonly TaskView[]): TaskIndex {
  const index = new TaskIndex();
  index.update(
    Map.groupBy(tasks, ({ agent }) => agent),
    asCreated,
    0,
  );
  return index;
}

/** Lists each kind with its CPUs, and how many tasks of each class stay. */
const kindsIn = (index: TaskIndex) =>
  index
    .kinds()
    .map(
      ({ rank, resources, staying, classes }) =>
        `${rank.role} ${resources['cpus']}m, ${staying} stay: ${Array.from(classes.values(), (each) => `${each.staying}/${each.count}`).join(' ')}`,
    )
    .toSorted();

const ONE = cpuTask('one', 1, 'A', { job: 'etl', createdAtMs: 5 });
const TWO = cpuTask('two', 2, 'A', { role: 'web' });
const FAR = cpuTask('far', 1, 'B', { job: 'etl', createdAtMs: 3 });

// biome-ignore format: a table
test.each<[string, readonly TaskView[], readonly string[]]>([
  ['the same tasks', [ONE, TWO], ['batch 2000m, 2 stay: 2/2', 'web 2000m, 1 stay: 1/1']],
  ['one task less', [TWO], ['batch 1000m, 1 stay: 1/1', 'web 2000m, 1 stay: 1/1']],
  ['no task of a kind', [ONE], ['batch 2000m, 2 stay: 2/2']],
  ['no tasks', [], ['batch 1000m, 1 stay: 1/1']],
  ['a task that is being deleted', [{ ...ONE, deleting: true }], ['batch 2000m, 1 stay: 1/2']],
  ['a task of another size', [cpuTask('big', 3, 'A')], ['batch 4000m, 2 stay: 1/1 1/1']],
  ['a task with a toleration', [cpuTask('t', 1, 'A', { spec: { tolerations: [{ key: 'gpu' }] } })], ['batch 2000m, 2 stay: 1/1 1/1']],
  ['a task of a new kind', [ONE, TWO, cpuTask('high', 1, 'A', { priority: 1 })], ['batch 1000m, 1 stay: 1/1', 'batch 2000m, 2 stay: 2/2', 'web 2000m, 1 stay: 1/1']],
  ['members of a gang in two sizes', [1, 2].map((cpus) => cpuTask(`g${cpus}`, cpus, 'A', { job: 'g', role: 'web', gang: { minCount: 2 } } as TaskSetting)), ['batch 1000m, 1 stay: 1/1', 'web 3000m, 2 stay: 1/1 1/1']],
])('the kinds follow an agent that now has %s', (_change, tasks, kinds) => {
  const index = indexOf([ONE, TWO, FAR]);
  kindsIn(index);
  index.update([[A, tasks]], asCreated, 0);
  expect(kindsIn(index)).toEqual(kinds);
  expect(index.size).toBe(tasks.length + 1);
  expect(index.tasksOfJob('etl')).toHaveLength(tasks.filter(({ jobUid }) => jobUid === 'etl').length + 1);
});

test('a class goes with its last task, unless the same update adds another', () => {
  const index = indexOf([ONE, cpuTask('big', 3, 'A')]);
  const older = cpuTask('older', 1, 'A');
  index.update([[A, [older]]], asCreated, 0);
  expect(kindsIn(index)).toEqual(['batch 1000m, 1 stay: 1/1']);
  expect(index.classOf(older).newestMs).toBe(5);
});

test('only an update that changes something counts as a change', () => {
  const index = indexOf([ONE]);
  const { changes } = index;
  index.update(
    [
      [A, index.stockOn(A).tasks],
      [B, []],
    ],
    asCreated,
    1,
  );
  expect(index.changes).toBe(changes);
  index.update([[B, [FAR]]], asCreated, 1);
  expect(index.changes).toBeGreaterThan(changes);
});

// biome-ignore format: a table
test.each<Partial<Standing>>([
  { role: rolePath('ops') },
  { tier: 'production' },
  { priority: 7 },
  { gang: { minCount: 2 } },
  { minAvailable: 1 },
  { rolloutSize: 2 },
  { rolloutReplicas: 2 },
  { isWaived: true },
  { hasNoRetries: true },
])('all tasks of a job get the standing %j with the next version', (change) => {
  const index = indexOf([ONE, TWO, FAR]);
  const standingOf = (task: TaskView) => (task.jobUid === 'etl' ? { ...task, ...change } : task);
  const standings = () => [A, B].flatMap((agent) => index.stockOn(agent).entries.map(({ standing }) => standing));
  index.update([], standingOf, 0);
  expect(standings()).toEqual([ONE, TWO, FAR]);
  index.update([], standingOf, 1);
  expect(standings()).toEqual([ONE, TWO, FAR].map(standingOf));
  expect(index.size).toBe(3);
});

test('tasks follow their agent into another pool', () => {
  const index = indexOf([ONE, FAR]);
  const move = (pools: Parameters<TaskIndex['setPools']>[0]) => {
    const moved = index.setPools(pools);
    index.update(
      moved.map((agent) => [agent, index.stockOn(agent).tasks]),
      asCreated,
      0,
    );
    return [moved, [ONE, FAR].map((task) => index.classOf(task).pool)];
  };
  expect(move(new Map([[A, 'gpu']]))).toEqual([
    [A, B],
    ['gpu', DEFAULT_POOL.name],
  ]);
  expect(
    move(
      new Map([
        [A, 'gpu'],
        [B, 'spot'],
      ]),
    ),
  ).toEqual([[B], ['gpu', 'spot']]);
  expect(move(undefined)).toEqual([
    [A, B],
    [undefined, undefined],
  ]);
});

test.each([0, 100])('the agents and the amounts of a kind are found for %d calls', (calls) => {
  const index = indexOf([ONE, TWO, FAR]);
  const ofRoles = (...roles: string[]) =>
    index.kinds().filter(({ rank }) => roles.includes(rank.role));
  const found = [['web'], ['batch'], ['batch', 'web'], []].map((roles) => ({
    agents: [A, B, C].filter(index.agentsWith(ofRoles(...roles), calls)),
    onA: index.amountsIn(ofRoles(...roles))(index.stockOn(A)),
  }));
  expect(found).toEqual([
    { agents: [A], onA: { cpus: 2000 } },
    { agents: [A, B], onA: { cpus: 1000 } },
    { agents: [A, B], onA: { cpus: 3000 } },
    { agents: [], onA: {} },
  ]);
});

test('a production task could free only the room of lower tiers that stay', () => {
  const others = [
    cpuTask('p', 4, 'A', { tier: 'production' }),
    cpuTask('d', 8, 'A', { deleting: true }),
  ];
  expect(indexOf([TWO, ONE, ...others]).stockOn(A)).toMatchObject({
    used: { cpus: 15_000 },
    lower: { cpus: 3000 },
    largest: { cpus: 2000 },
    roles: ['web', 'batch'],
  });
});

// biome-ignore format: a table
test.each([
  ['a plain node', cpuAgent('A', 4), ['/batch 2000', '/web 2000', 'A/ 3000', 'B/ 1000']],
  ['a node in a pool', poolAgent('A', 4, 'gpu'), ['/batch 1000', '/web 0', 'A/batch 1000', 'A/web 2000', 'B/ 1000']],
  ['a node with a reservation', reservedAgent('A', 4, 1), ['/batch 1000', '/web 0', 'A/batch 1000', 'A/web 2000', 'B/ 1000']],
  ['a cordoned node', cpuAgent('A', 4, {}, { schedulable: false }), ['/batch 1000', '/web 0', 'A/batch 1000', 'A/web 2000', 'B/ 1000']],
])('the summary counts each task once for %s and once for its role', (_agent, agent, expected) => {
  const allocations = indexOf([ONE, TWO, FAR]).condensed([agent, cpuAgent('B', 4)]);
  expect(allocations.map((each) => `${each.agent}/${each.role} ${each.resources['cpus'] ?? 0}`).toSorted()).toEqual(expected);
});

test('the sums of the last four lists of kinds are kept', () => {
  const index = indexOf(
    [0, 1, 2, 3].map((priority) => cpuTask(`t${priority}`, 1, 'A', { priority })),
  );
  const sumOf = (...at: number[]) =>
    index.amountsIn(index.kinds().filter((_, place) => at.includes(place)));
  const first = sumOf(0, 1);
  expect([sumOf(0, 2), sumOf(0), sumOf(1), sumOf(0, 1)].map((sum) => sum === first)).toEqual([
    false,
    false,
    false,
    true,
  ]);
  sumOf(2);
  expect(sumOf(0, 1)).not.toBe(first);
});

test('the list of kinds is kept while a task joins a known kind, and an empty agent has nothing', () => {
  const index = indexOf([ONE]);
  const kinds = index.kinds();
  index.update([[B, [FAR]]], asCreated, 0);
  expect(index.kinds()).toBe(kinds);
  expect(index.stockOn(C)).toEqual({
    tasks: [],
    entries: [],
    used: {},
    lower: {},
    largest: {},
    roles: [],
  });
});
