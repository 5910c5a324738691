import { expect, test } from '@jest/globals';
import { GRADE } from '../../../../common/model/grade.ts';
import { agentId, offerId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  asGuest,
  keysOf,
  limited,
  offerOf,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, reservedAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { POD_LIMIT } from '../fitChecks.ts';
import { Forecast, type Placed } from './forecast.ts';
import { PossibleAgents } from './possibleAgents.ts';

const [A, B] = [cpuAgent('A', 8), cpuAgent('B', 8)];
const GROUP = waitingGroup({ cpus: 2000 });
const T = task('t', 3);
const forecastOf = (cluster: Partial<ClusterSetting> = {}) =>
  preemptionState({ agents: [A, B], tasks: [T], ...cluster }).forecast;
const OFFERS = [offerOf('1', 1), offerOf('2', 2)];

// biome-ignore format: a table
test.each([
  [[], ['1', '2']],
  [['1'], ['2']],
  [['1', '2'], []],
])('after rescinding %j, the offers %j can still be rescinded', (gone, left) => {
  const forecast = forecastOf({ offers: OFFERS });
  forecast.rescind(gone.map(offerId));
  expect([forecast.offersOn(A.id).map(({ id }) => id), forecast.hasOffers]).toEqual([left, left.length > 0]);
  expect(forecast.offersOn(B.id)).toEqual([]);
});

type Change = (forecast: Forecast, agent: AllocatorAgent) => unknown;

// biome-ignore format: a table
test.each<{ when: string; change: Change; free: number; consumed?: number }>([
  { when: 'nothing has changed', change: () => undefined, free: 5 },
  { when: 'the task is removed', change: (forecast) => forecast.toggle(T), free: 8, consumed: 0 },
  { when: 'it is put back', change: (forecast) => [forecast.toggle(T), forecast.toggle(T)], free: 5 },
  { when: 'its removal is undone, and nothing else', change: (forecast) => [forecast.toggle(T), forecast.undo(), forecast.undo()], free: 5 },
  { when: 'one of two placed tasks is taken out', change: (forecast, agent) => forecast.unplace([0, 1].map(() => forecast.place(GROUP, agent))[0] as Placed), free: 3 },
  { when: 'a holder takes over 2 of its CPUs', change: (forecast, agent) => [forecast.handedOver.set(T, { resources: GROUP.resources, reserved: {} }), forecast.place(GROUP, agent)], free: 5 },
])('beside a task of 3 CPUs, $free of 8 are free if $when', ({ change, free, consumed = 3 }) => {
  for (const agent of [A, reservedAgent('A', 8, 1)]) {
    const forecast = forecastOf({ agents: [agent], roles: [limited('batch', 9)] });
    change(forecast, agent);
    expect(forecast.hostFor(agent, GROUP).resources).toEqual({ cpus: free * 1000 });
    expect(forecast.quota?.consumed.get('batch')?.['cpus'] ?? 0).toBe(consumed * 1000);
    expect([forecast.isGone(T), forecast.hasLeaving]).toEqual([consumed === 0, consumed === 0]);
  }
});

test('the room of an offer is in use only while it counts as accepted', () => {
  const forecast = forecastOf({ offers: OFFERS });
  const free = () => forecast.hostFor(A, GROUP).resources['cpus'];
  forecast.place(GROUP, A);
  forecast.visits = 0;
  expect([forecast.asIfAccepted(new Set([offerId('2')]), free), free(), forecast.visits]).toEqual([
    1000, 3000, 1,
  ]);
  expect(forecast.hostFor(A, GROUP, [offerOf('3', 1)]).resources).toEqual({ cpus: 2000 });
});

test('a placed task belongs to its job, and uses quota at once', () => {
  const forecast = forecastOf({ roles: [limited('web', 9)] });
  const placed = forecast.place(GROUP, A);
  expect([forecast.placedOf(GROUP.jobKey), forecast.placedOf('Job/apps/other')]).toEqual([
    [placed],
    [],
  ]);
  expect(forecast.quotaNow?.consumed.get('web')).toEqual({ cpus: 2000 });
});

const STOPPING = task('stopping', 1, 'A', { deleting: true });
const OTHER = task('other', 1);

// biome-ignore format: a table
test.each<{ when: string; change: Change; batch: number; web?: number }>([
  { when: 'a task is removed', change: (forecast) => forecast.toggle(T), batch: 2 },
  { when: 'it is put back', change: (forecast) => [forecast.toggle(T), forecast.undo()], batch: 5 },
  { when: 'it is removed for another', change: (forecast) => [forecast.toggle(T), forecast.toggle(OTHER), forecast.toggle(T)], batch: 4 },
  { when: 'a task is placed', change: (forecast) => forecast.place(GROUP, A), batch: 5, web: 2 },
  { when: 'it has only a partial hold', change: (forecast) => forecast.place(GROUP, A, { isWhole: false }), batch: 5 },
])('the books have $batch CPUs for the running role if $when, whenever they are opened', ({ change, batch, web = 0 }) => {
  for (const isOpenedFirst of [true, false]) {
    const { forecast } = sharedState({ agents: [A], tasks: [T, OTHER, STOPPING] }, []);
    if (isOpenedFirst) expect(forecast.books).toBeDefined();
    change(forecast, A);
    expect(['batch', 'web'].map((role) => forecast.books?.heldBy(role)['cpus'] ?? 0)).toEqual([batch * 1000, web * 1000]);
  }
});

test('tasks count in no share only while they are left out', () => {
  const { forecast } = sharedState({ agents: [A], tasks: [T, OTHER] }, []);
  const held = () => forecast.books?.heldBy('batch')['cpus'];
  forecast.visits = 0;
  expect([forecast.withoutSharesOf([T], held), held(), forecast.visits]).toEqual([1000, 4000, 1]);
});

test('a forecast without books has none after a change either', () => {
  const forecast = forecastOf({ input: { cluster: undefined } });
  forecast.place(GROUP, A);
  expect([
    forecast.books,
    forecast.contestOf(T),
    forecast.isServedFirst(GROUP),
    forecast.isRefusedSomewhere(GROUP),
  ]).toEqual([undefined, undefined, false, false]);
});

// biome-ignore format: a table
test.each([[[], false], [[false], false], [[false, true], true]])('a job whose refusals are fresh (%j) is refused somewhere: %s', (fresh, isRefused) => {
  const refusedBy = () => new Map(fresh.map((isFresh, at) => [agentId(`n${at}`), { reason: 'OutOfcpu', isFresh }]));
  expect(forecastOf({ input: { refusedBy } }).isRefusedSomewhere(GROUP)).toBe(isRefused);
});

test('an agent that is closed only by its Pod limit stays possible, and a known answer still costs work', () => {
  const closed = (agent: AllocatorAgent, unschedulableReason: string) => ({
    ...agent,
    schedulable: false,
    unschedulableReason,
  });
  const forecast = forecastOf({
    agents: [closed(A, POD_LIMIT), closed(B, 'AgentFrozen')],
    input: { possibleAgents: new PossibleAgents() },
  });
  expect([forecast.agentsFor(GROUP), forecast.agentsFor(GROUP), forecast.visits]).toEqual([
    [A],
    [A],
    3 * 2,
  ]);
});

test('a forgotten group gets a new context', () => {
  const forecast = forecastOf();
  const context = forecast.contextOf(GROUP);
  forecast.forget(GROUP);
  expect(forecast.contextOf(GROUP)).not.toBe(context);
});

const GPU_SERVICE = { spread: true, resources: { gpus: 1000 } };

// biome-ignore format: a table
test.each<[string, Partial<TaskGroup>, string, number[]]>([
  ['a job', {}, 'AA', [0, 0]],
  ['a service', { spread: true }, 'AAB', [2, 1]],
  ['a service with GPUs on one node', GPU_SERVICE, 'AA', [1, 0]],
  ['a service with GPUs on two', GPU_SERVICE, 'AAB', [0, 0]],
])('how much %s would rather avoid each agent', (_what, more, running, crowding) => {
  const forecast = forecastOf({ tasks: running.split('').map((agent, at) => task(`t${at}`, 1, agent, { job: 'vip' })) });
  expect([A, B].map(({ id }) => forecast.crowdingOn({ ...GROUP, ...more }, id))).toEqual(crowding);
});

test('one victim stands for each gang, and for each declared part', () => {
  const ofPart = (name: string, part: string) =>
    asGuest(task(name, 1, 'A', { job: 'h' }), { gang: { size: 3, part } });
  const tasks = [
    T,
    ...several('g', 2, 1, 'A', { gang: { minCount: 2 } }),
    ofPart('a', 'one'),
    ofPart('b', 'one'),
    ofPart('c', 'two'),
  ];
  const forecast = forecastOf({ tasks });
  for (const each of tasks) forecast.toggle(each);
  expect(keysOf(forecast.oneVictimPerGang())).toBe('g1 b c');
});

const RESERVED = reservedAgent('A', 8, 2);
const inReservation = (name: string) =>
  task(name, 2, 'A', { role: 'web', reserved: { cpus: 2000 } });

// biome-ignore format: a table
test.each<[string, (forecast: Forecast) => unknown, TaskView[], number]>([
  ['it is alone', () => undefined, [], 2],
  ['another task would take its reserved capacity', () => undefined, [inReservation('b')], 0],
  ['a placed task would', (forecast) => [forecast.toggle(forecast.tasksOn(A.id)[0] as TaskView), forecast.place(GROUP, RESERVED)], [], 0],
])('if %s, the end of a task in a reservation is judged by what it frees', (_when, change, others, reserved) => {
  const own = inReservation('a');
  const forecast = forecastOf({ agents: [RESERVED], tasks: [own, ...others] });
  change(forecast);
  expect(forecast.charged(own).reserved?.['cpus'] ?? 0).toBe(reserved * 1000);
});

// biome-ignore format: a table
test.each<[string, AllocatorAgent, TaskView, boolean]>([
  ['a stopping task has the quota', A, task('a', 2, 'B', { role: 'web', deleting: true }), true],
  ['a stopping task has the reserved capacity', RESERVED, { ...inReservation('a'), deleting: true }, true],
  ['the reserved capacity is free', RESERVED, STOPPING, false],
  ['nothing will end', A, task('a', 2, 'B', { role: 'web' }), false],
])('whether a task awaits quota if %s', (_when, agent, running, awaits) => {
  expect(forecastOf({ agents: [agent, B], tasks: [running], roles: [limited('web', 2)] }).awaitsQuota(agent, GROUP)).toBe(awaits);
});

/** An agent with 2 further CPUs that return once `web` has quota for them. */
function withholding(id: string, more: Partial<AllocatorAgent> = {}): AllocatorAgent {
  const { reservations } = reservedAgent(id, 8, 2);
  return cpuAgent(
    id,
    6,
    {},
    { withheld: reservations, suspendedReservations: reservations, ...more },
  );
}

// biome-ignore format: a table
test.each<{ when: string; agents: AllocatorAgent[]; placed?: number; withheld: number; reserved: number }>([
  { when: 'another node has a reservation', agents: [withholding('A'), reservedAgent('B', 8, 1)], withheld: 2, reserved: 3 },
  { when: 'that node is closed', agents: [withholding('A'), { ...reservedAgent('B', 8, 1), backing: 'none' }], withheld: 2, reserved: 2 },
  { when: 'the node itself is closed', agents: [withholding('A', { backing: 'none' }), reservedAgent('B', 8, 1)], withheld: 2, reserved: 3 },
  { when: 'a placed task counts on it', agents: [withholding('A')], placed: 1, withheld: 1, reserved: 2 },
])('reserved room that has not returned is free if $when', ({ agents, placed = 0, withheld, reserved }) => {
  const [forecast, agent] = [forecastOf({ agents, tasks: [] }), agents[0] as AllocatorAgent];
  if (placed) forecast.place(waitingGroup({ cpus: placed * 1000 }), agent);
  const host = forecast.hostFor(agent, GROUP);
  expect([host.resources, host.withheld?.resources, host.withheld?.reservedIn({ role: 'web', pool: 'default' })]).toEqual([8 - placed, withheld, reserved].map((cpus) => ({ cpus: cpus * 1000 })));
  expect(forecast.hostFor(RESERVED, GROUP).withheld).toBeUndefined();
});

test('a task that is removed and put back before the books are open keeps its grade there', () => {
  const replicas = several('s', 2, 1, 'A', { isService: true });
  const { forecast } = sharedState({ agents: [A], tasks: replicas }, []);
  for (const each of [...replicas, ...replicas]) forecast.toggle(each);
  const running = forecast.index.classOf(replicas[0] as TaskView);
  expect(
    [GRADE.spare, GRADE.exempt].map((grade) => forecast.books?.in().countOf(running, grade)),
  ).toEqual([2, 1]);
});

test('an exempt task that is put back after a spare one has left stays exempt in the books', () => {
  const tasks = [...several('s', 1, 1, 'A', { isService: true }), ...several('b', 1, 1, 'A')];
  const [last, spare] = tasks as [TaskView, TaskView];
  const { forecast } = sharedState({ agents: [A], tasks }, []);
  for (const each of [last, spare, last]) forecast.toggle(each);
  const running = forecast.index.classOf(last);
  expect(
    [GRADE.spare, GRADE.exempt].map((grade) => forecast.books?.in().countOf(running, grade)),
  ).toEqual([1, 1]);
});
