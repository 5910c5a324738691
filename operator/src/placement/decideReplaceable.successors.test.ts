import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { inPools } from '../../../common/model/pools.ts';
import { cpus, guaranteed } from '../../../test/support/handBooks.ts';
import {
  closedAgent,
  type SmallSetting,
  simulate,
} from '../../../test/support/placement/simulate.ts';
import { cpuAgent, cpuTask, poolAgent } from '../../../test/support/placement/smallCluster.ts';
import { roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { decideReplaceable, type ReplaceableInput } from './decideReplaceable.ts';

interface Row extends SmallSetting, Partial<ReplaceableInput<TaskView>> {
  readonly when: string;
  /** The agent of each old task. An old task has 1 CPU. */
  readonly old: string;
  /** The CPUs of a successor. */
  readonly size?: number;
  readonly group?: Partial<TaskGroup>;
  readonly gone?: readonly TaskView[];
  /** The agents of the successors. */
  readonly on: string;
  /** The agents of the old tasks whose successors fit nowhere. */
  readonly unplaced?: string;
  readonly held?: RegExp;
}

const oldOn = (agent: string, role = 'web') =>
  cpuTask('old', 1, agent, { role, job: 'vip', tier: 'production' });
const filler = (agent: string, count = 1) => cpuTask('filler', count, agent);
const [A, B] = [cpuAgent('A', 2), cpuAgent('B', 2)];
const POOLS = [poolAgent('A', 2, 'a'), poolAgent('B', 4, 'b', 2), poolAgent('C', 4, 'c', 1)];
const limitedIn = (name: string, count: number) => [
  roleWith('web', { pools: [{ name, guarantees: {}, limits: cpus(count) }] }),
];
const LIMITED = [roleWith('web', { limits: cpus(1) })];
const LACKS = /too little cpus free \(nearest: \w, which lacks 1 cpus\)$/;
const OWED = /^the quota that is left is kept/;
const [DROPPED, LEAVING] = [oldOn('A'), oldOn('A')];

// biome-ignore format: a table
test.each<Row>([
  { when: 'its own node has capacity', old: 'B', on: 'B' },
  { when: 'only another has', old: 'B', tasks: [filler('B')], on: 'A' },
  { when: 'its node is gone', old: 'X', on: 'A' },
  { when: 'one of three fits, and two may go', old: 'BBA', count: 2, on: 'A', unplaced: 'B', held: LACKS },
  { when: 'the first does not fit, but one is enough', old: 'BBA', count: 1, on: 'A' },
  { when: 'more may go than there are', old: 'A', count: 2, on: 'A' },
  { when: 'no node could ever run it', old: 'AB', count: 1, size: 3, on: '', unplaced: 'A', held: /^no node has 3 cpus/ },
  { when: 'a dropped task frees capacity', agents: [A], old: 'A', tasks: [DROPPED], dropped: [DROPPED], on: 'A' },
  { when: 'a leaving task keeps its capacity for its successor', agents: [A], old: 'A', tasks: [LEAVING], leaving: [LEAVING], on: '', unplaced: 'A', held: LACKS },
  { when: 'instances differ in size', old: 'AB', tasks: [filler('A'), filler('B')], groupOf: ({ agent }) => waitingGroup(cpus(agent === 'A' ? 2 : 1)), on: 'B', unplaced: 'A', held: LACKS },
  { when: 'the old task is on a closed node', agents: [closedAgent(A), B], old: 'A', tasks: [filler('B')], on: '', unplaced: 'A', held: /cordoned/ },
  { when: 'an old task on an open node explains it better', old: 'XB', tasks: [filler('A', 2), filler('B')], on: '', unplaced: 'XB', held: LACKS },
  { when: 'the first open node explains it', old: 'AB', tasks: [filler('A'), filler('B')], on: '', unplaced: 'AB', held: /nearest: A/ },
  { when: 'a guarantee needs the capacity', old: 'A', roles: [guaranteed('db', 3)], on: '', unplaced: 'A', held: /guaranteed to role db$/ },
  { when: 'a preemption has served it despite the guarantee', old: 'A', roles: [guaranteed('db', 3)], served: new Set(), on: 'A' },
  { when: 'victims are chosen despite the guarantee', old: 'A', roles: [guaranteed('db', 3)], gone: [filler('A')], on: 'A' },
  { when: 'victims do not lift a limit', old: 'A', roles: LIMITED, served: new Set(), on: '', unplaced: 'A', held: /leave out the instance/ },
  { when: 'it must leave its pool', agents: POOLS, old: 'A', size: 3, on: 'C' },
  { when: 'it lists its pools', agents: POOLS, old: 'A', size: 3, group: { constraints: [inPools(['b', 'c'])] }, on: 'B' },
  { when: 'its only pool is at its limit', agents: POOLS.slice(0, 1), old: 'A', roles: limitedIn('a', 1), on: '', unplaced: 'A', held: /limit in pool a.*leave out the instance/ },
  { when: 'a limit in a pool refuses only the first', agents: [closedAgent(poolAgent('A', 2, 'a')), closedAgent(poolAgent('B', 2, 'b')), poolAgent('C', 2, 'b')], old: 'AB', count: 1, size: 1, roles: limitedIn('b', 1), on: 'C' },
  { when: 'the first blocks the zone of the second', agents: [closedAgent(A), closedAgent(cpuAgent('B', 2, { zone: 'x' })), cpuAgent('C', 2, { zone: 'x' })], old: 'AB', count: 1, group: { constraints: [{ attribute: 'zone', operator: 'Exists' }, { attribute: 'zone', operator: 'MaxPerValue', limit: 1 }] }, on: 'C' },
  { when: 'quota is owed, and it stays in its pool', agents: POOLS, old: 'A', size: 1, owed: 1, roles: LIMITED, on: 'A' },
  { when: 'quota is owed, and it changes its pool', agents: POOLS, old: 'A', size: 1, owed: 1, group: { constraints: [inPools(['b'])] }, roles: [{ ...roleWith('web'), ...limitedIn('b', 9)[0], limits: cpus(1) }], on: '', unplaced: 'A', held: OWED },
  { when: 'quota is owed, and it changes its role', old: 'A', size: 1, owed: 1, group: { role: rolePath('web/x') }, roles: LIMITED, on: '', unplaced: 'A', held: OWED },
  { when: 'a leaving task frees capacity for its own successor', agents: [A, cpuAgent('B', 1)], old: 'B', size: 1.5, tasks: [LEAVING], leaving: [LEAVING], roles: [roleWith('web', { limits: cpus(3) })], on: '', unplaced: 'B', held: /nearest: A, which lacks 1 cpus/ },
  { when: 'quota is owed, and only the second stays in its pool', agents: [closedAgent(poolAgent('A', 1, 'a')), poolAgent('B', 2, 'b')], old: 'AB', size: 1, owed: 1, roles: [roleWith('web', { limits: cpus(2), pools: [{ name: 'b', guarantees: {}, limits: cpus(9) }] })], on: 'B', unplaced: 'A', held: OWED },
])('successors start on "$on" if $when', ({ old, size = 2, group, on, unplaced, held, agents = [A, B], tasks = [], roles = [], gone, ...wish }) => {
  const candidates = old.split('').map((agent) => oldOn(agent));
  const simulation = simulate({ agents, roles, gone, tasks: [...tasks, ...candidates] });
  const found = decideReplaceable(simulation, waitingGroup(cpus(size), group), { candidates, count: old.length, leaving: [], owed: 0, ...wish });
  expect({
    on: found.tasks.map((task) => found.agents?.get(task)).join(''),
    unplaced: found.unplaced?.map(({ replacedOn }) => replacedOn).join(''),
    held: found.held,
  }).toEqual({ on, unplaced, held: held && expect.stringMatching(held) });
});
