import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import { gpusOn, keysOf } from '../../../../test/support/placement/evictions.ts';
import {
  awayFrom,
  cpuAgent,
  cpuTask,
  poolAgent,
  spreadOver,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  type TaskSetting,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { checkPlaces, decidePlaces, type PlacesInput, shortlistPlaces } from './decidePlaces.ts';

const MINUTE_MS = 60_000;
const NOW = 1000;
const [A, B, C] = [
  cpuAgent('A', 4, { zone: 'x' }),
  cpuAgent('B', 4, { zone: 'x' }),
  cpuAgent('C', 4, { zone: 'y' }),
];
const ends = new WeakMap<TaskView, number>();

/** A task that ends in so many minutes, at an unknown time (infinity), or never (undefined). */
function task(
  agent: string,
  cpus: number,
  minutes: number | undefined,
  { age = 1, ...more }: TaskSetting & { age?: number } = {},
): TaskView {
  const made = cpuTask(`${agent}-${cpus}-${minutes}`, cpus, agent, {
    createdAtMs: (NOW - age) * MINUTE_MS,
    ...more,
  });
  if (minutes !== undefined) ends.set(made, (NOW + minutes) * MINUTE_MS);
  return made;
}

function inputFor(cluster: ClusterSetting, group: TaskGroup): PlacesInput {
  const { forecast } = preemptionState(cluster);
  return {
    forecast,
    group,
    nowMs: NOW * MINUTE_MS,
    endOf: (each) => ends.get(each),
    hasEnding: () => true,
    wouldBeReclaimed: () => false,
  };
}

interface Row extends Partial<ClusterSetting> {
  readonly tasks: readonly TaskView[];
  readonly when: string;
  readonly count?: number;
  readonly group?: Partial<TaskGroup>;
  /** A further part of one member. */
  readonly part?: Partial<TaskGroup>;
  readonly places: string;
  /** In how many minutes the room is free. Unset if no task has to end. */
  readonly minutes?: number;
  readonly awaitsQuota?: boolean;
  /** An agent that the further part may not use. */
  readonly closed?: string;
}

const gang = (part: string, more: object) => ({ gang: { minCount: 2, part, parts: [], ...more } });
function behindFoes(length: number) {
  const agents = Array.from({ length }, (_, at) => cpuAgent(`A${at}`, 4));
  const tasks = agents.map(({ id }) => task(id, 0, undefined, { job: 'foe' }));
  return { agents: [...agents, cpuAgent('Z', 4)], tasks, group: awayFrom('foe', 'hostname') };
}
const POOLS = [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b'), poolAgent('C', 4, 'c')];

// biome-ignore format: a table
test.each<Row>([
  { when: 'a node has capacity', tasks: [task('A', 4, 5)], places: 'B' },
  { when: 'tasks end at known times', tasks: [task('A', 4, 9), task('B', 2, 5), task('B', 2, 8)], places: 'B', minutes: 8 },
  { when: 'not all tasks have to end', tasks: [task('A', 4, 9), task('B', 1, 50), task('B', 3, 8)], places: 'B', minutes: 8 },
  { when: 'a task is stopping', tasks: [task('A', 4, 9), task('B', 4, 2, { deleting: true })], places: 'B', minutes: 2 },
  { when: 'a service never ends', tasks: [task('A', 2, undefined), task('B', 4, 90)], places: 'B', minutes: 90 },
  { when: 'only services are in the way', tasks: [task('A', 2, undefined), task('B', 2, undefined)], places: '' },
  { when: "the job's own task is in the way", tasks: [task('A', 4, 5, { job: 'vip' }), task('B', 4, 9)], places: 'B', minutes: 9 },
  { when: 'a node is down', agents: [{ ...A, unschedulableReason: 'AgentSuspect' }, B], tasks: [task('A', 4, 5), task('B', 4, 9)], places: 'B', minutes: 9 },
  { when: 'a young task has no limit: half an hour', tasks: [task('A', 4, 31), task('B', 4, Infinity, { age: 29 })], places: 'B', minutes: Infinity },
  { when: 'an older one: an hour', tasks: [task('A', 4, Infinity, { age: 30 }), task('B', 4, 59)], places: 'B', minutes: 59 },
  { when: 'one node lacks less', tasks: [task('A', 3, 5), task('B', 2, 5, { age: 9 })], places: 'B', minutes: 5 },
  { when: 'the tasks of one node are younger', tasks: [task('A', 2, 5, { age: 9 }), task('B', 2, 5)], places: 'B', minutes: 5 },
  { when: 'two instances fit on one node', agents: [A, cpuAgent('B', 6)], tasks: [task('A', 4, 9), task('B', 3, 5)], count: 2, places: 'BB', minutes: 5 },
  { when: 'three wait for two nodes', tasks: [task('A', 4, 9)], count: 3, places: 'BA', minutes: 9 },
  { when: 'the role is at its limit', tasks: [task('A', 3, 5, { role: 'web' })], roles: [roleWith('web', { limits: { cpus: 3000 } })], places: 'B', minutes: 5, awaitsQuota: true },
  { when: 'a Pod to avoid is on the node', agents: [A], tasks: [task('A', 0.5, 2), task('A', 0.5, 5, { job: 'foe' })], group: awayFrom('foe', 'zone'), places: 'A', minutes: 5 },
  { when: 'a Pod to avoid is elsewhere in the zone', tasks: [task('A', 2, undefined), task('A', 1, 5, { job: 'foe' })], group: awayFrom('foe', 'zone'), places: '' },
  { when: 'the instances must spread', agents: [A, B, C], tasks: [task('C', 4, 5)], count: 3, group: spreadOver('zone'), places: 'ACB', minutes: 5 },
  { when: 'a second part must share the zone', agents: [A, B, C], tasks: [task('B', 4, 5)], group: gang('a', { topologyKey: 'zone' }), part: gang('b', { topologyKey: 'zone' }), places: 'AB', minutes: 5 },
  { when: 'a second part chooses among other pools', agents: POOLS, tasks: [task('B', 4, 9), task('C', 4, 5)], group: gang('a', { choosesPool: true }), part: { ...gang('b', { choosesPool: true }), constraints: [inPools(['b', 'c'])] }, places: 'AC', minutes: 5 },
  { when: 'the first part has no place', tasks: [task('A', 2, undefined), task('B', 2, undefined)], part: { resources: { cpus: 1000 } }, places: '' },
  { when: 'a node is closed to the second part', agents: [A, B, C], tasks: [], part: {}, closed: 'B', places: 'AC' },
  { when: 'one node has a GPU', tasks: [], seen: gpusOn('A'), places: 'B' },
  { when: 'the first task to end frees no quota', agents: [A], tasks: [task('A', 0.5, 2), task('A', 0.5, 5, { role: 'web' })], roles: [roleWith('web', { limits: { cpus: 3000 } })], places: 'A', minutes: 5 },
  { when: 'its capacity would be kept for a guarantee', agents: [A, cpuAgent('B', 2)], tasks: [task('B', 1, 2, { role: 'db' }), task('A', 1, 5)], roles: [roleWith('db', { guarantees: { cpus: 3000 } })], places: 'A', minutes: 5 },
  { when: 'the first node fails after its task has ended', tasks: [task('A', 4, 2), task('A', 0, undefined, { job: 'foe' }), task('B', 4, 5)], group: awayFrom('foe', 'hostname'), places: 'B', minutes: 5 },
  { when: 'a Pod has no creation time yet', tasks: [task('A', 4, 31), task('B', 4, Infinity, { createdAtMs: 0 })], places: 'B', minutes: Infinity },
  { when: 'the pools of a second part both wait for unknown ends', agents: POOLS, tasks: [task('B', 4, Infinity), task('C', 4, Infinity)], group: gang('a', { choosesPool: true }), part: { ...gang('b', { choosesPool: true }), constraints: [inPools(['c', 'b'])] }, places: 'AC', minutes: Infinity },
  { when: '32 nodes have a Pod to avoid', ...behindFoes(32), places: 'Z' },
  { when: '33 have', ...behindFoes(33), places: '' },
  { when: 'one node lacks a smaller part of an instance', agents: [agentWith('A', { cpus: 4000, mem: 10 }), agentWith('B', { cpus: 4000, mem: 10 })], tasks: [Object.assign(task('A', 0, 5), { resources: { mem: 9 } }), task('B', 2, 5)], group: { resources: { cpus: 3000, mem: 10 } }, places: 'B', minutes: 5 },
  { when: 'each placed instance allows one more failure', ...behindFoes(33), agents: [cpuAgent('0', 4), ...behindFoes(33).agents], count: 2, places: '0Z' },
])('if $when, tasks of 3 CPUs gather room on "$places"', ({ agents = [A, B], count = 1, group: more, part, places, minutes, awaitsQuota = false, closed, ...cluster }) => {
  const group = waitingGroup({ cpus: 3000 }, more);
  const input = inputFor({ agents, ...cluster }, group);
  const batches = [{ group, count }, ...(part ? [{ group: waitingGroup({ cpus: 3000 }, part), count: 1 }] : [])];
  const found = decidePlaces(input, batches, { agents, isOpen: ({ id }) => id !== closed });
  const freeAtMs = minutes === undefined ? 0 : (NOW + minutes) * MINUTE_MS;
  expect({ ...found, agents: found.agents.map(({ id }) => id).join('') }).toEqual({ agents: places, freeAtMs, awaitsQuota });
  expect([input.forecast.leaving(), input.forecast.placedOf(group.jobKey)]).toEqual([cluster.tasks.filter(({ deleting }) => deleting), []]);
});

const GROUP = waitingGroup({ cpus: 3000 });
const CLUSTER = {
  agents: [A, B, C],
  tasks: [
    task('A', 2, undefined),
    task('B', 2, 5),
    task('B', 0.5, 5),
    task('B', 0.25, 6),
    task('C', 4, 2),
  ],
};
const PLACES = CLUSTER.agents.map((agent) => ({ group: GROUP, agent }));

test('a shortlist has the agents on which room comes free, the soonest first', () => {
  const steps = shortlistPlaces(inputFor(CLUSTER, GROUP), CLUSTER.agents, { count: 1, spare: 0 });
  let step = steps.next();
  while (!step.done) step = steps.next();
  expect(step.value).toEqual([C, B]);
});

test('a chosen place is kept if its room still comes free', () => {
  expect(checkPlaces(inputFor(CLUSTER, GROUP), PLACES)).toMatchObject({
    agents: [B, C],
    placed: [{ agent: B }, { agent: C }],
    freeAtMs: (NOW + 5) * MINUTE_MS,
  });
});

test('the last instances give up places that they would lose again', () => {
  const mayEnd: string[][] = [];
  const wouldBeReclaimed: PlacesInput['wouldBeReclaimed'] = ({ agent }, mayEndFirst) => {
    mayEnd.push(mayEndFirst().map(({ key }) => key));
    return agent === C;
  };
  expect(checkPlaces({ ...inputFor(CLUSTER, GROUP), wouldBeReclaimed }, PLACES).agents).toEqual([
    B,
  ]);
  expect(mayEnd).toEqual([[], []]);
});

test('a task that ends no later than an awaited one may fill the hold instead', () => {
  const tasks = [
    task('A', 1, 2),
    task('A', 1, 5, { job: 'a' }),
    task('A', 1.5, 5),
    task('A', 0.25, 6),
    task('B', 4, 9),
  ];
  const input = inputFor({ agents: [cpuAgent('A', 4.75), B], tasks }, GROUP);
  const mayEnd: string[] = [];
  const wouldBeReclaimed: PlacesInput['wouldBeReclaimed'] = ({ agent }, mayEndFirst) => {
    mayEnd.push(`${agent.id}: ${keysOf(mayEndFirst())}`);
    return true;
  };
  const places = [...input.forecast.agents.values()].map((agent) => ({ group: GROUP, agent }));
  expect(checkPlaces({ ...input, wouldBeReclaimed }, places).agents).toEqual([]);
  expect([mayEnd, input.forecast.placedOf(GROUP.jobKey)]).toEqual([['B: ', 'A: A-1.5-5'], []]);
});

test('a shortlist has two agents for each instance, 32 that may fail, and the spare ones', () => {
  const { agents } = behindFoes(50);
  const steps = shortlistPlaces(inputFor({ agents, tasks: [] }, GROUP), agents, {
    count: 3,
    spare: 1,
  });
  let step = steps.next();
  while (!step.done) step = steps.next();
  expect(step.value).toHaveLength(2 * 3 + 32 + 1);
});
