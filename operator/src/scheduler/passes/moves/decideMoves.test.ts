import { expect, test } from '@jest/globals';
import { agentId } from '../../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { DEFAULT_POOL } from '../../../../../common/model/pools.ts';
import { MAX_MOVED_PER_INSTANCE } from '../../../../../common/schema/crd/moves.ts';
import type { DisruptionBudget } from '../../../../../common/schema/kubeObjects.ts';
import { awayFrom } from '../../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  runningTask,
  type TaskSetting,
  waitingGroup,
} from '../../../../../test/support/preemptionState.ts';
import { wordsOf } from '../../../../../test/support/waits.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { readPlacement } from '../../../placement/podRules/placementOf.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import type { Mobility } from '../../workload.ts';
import { decideMoves } from './decideMoves.ts';

const agent = (id: string, cpus: number, more: Partial<AllocatorAgent> = {}) =>
  agentWith(id, { cpus: cpus * 1000 }, more);
const inZone = (id: string, cpus: number, zone: string) =>
  agent(id, cpus, { attributes: { hostname: id, zone } });
const task = (name: string, cpus: number, on: string, more: TaskSetting = {}) =>
  runningTask(name, { cpus: cpus * 1000 }, { agent: on, ...more });
const budget = (app: string, disruptionsAllowed: number) =>
  ({
    metadata: { name: 'pdb', namespace: 'apps' },
    spec: { selector: { matchLabels: { app } }, minAvailable: 1 },
    status: { disruptionsAllowed, currentHealthy: 1 },
  }) as DisruptionBudget;

interface Row extends Partial<ClusterSetting> {
  readonly when: string;
  /** The waiting instances have 4 CPUs. */
  readonly count?: number;
  readonly waiting?: Partial<TaskGroup>;
  /** By task. Default: `StopFirst`. A task named `fixed` may not move. */
  readonly orders?: Record<string, Mobility['order']>;
  readonly moved?: Partial<TaskGroup>;
  readonly closed?: string;
  /** Each plan as `agent: task>agent`, or else a part of the reason why there is none. */
  readonly result: string;
}

const [A, B, C] = [agent('A', 4), agent('B', 2), agent('C', 3)];
const T = task('t', 1, 'A');
const PAIR = [task('t', 1, 'A', { job: 'j' }), task('u', 1, 'A', { job: 'j' })];
const TWO_LARGE = { agents: [A, agent('B', 4), C], tasks: [T, task('u', 1, 'B')] };
const crowd = (count: number) =>
  Array.from({ length: count }, (_, at) => task(`t${at}`, 0.125, 'A'));
const AT_LIMIT = [roleWith('batch', { limits: { cpus: 1000 } })];
const NO_PLACE = 'no other node of its pool has capacity and quota for t';

// biome-ignore format: a table
test.each<Row>([
  { when: 'a node has capacity', agents: [A, agent('B', 4)], result: '' },
  { when: 'one task is in the way: it takes the best fit', agents: [A, C, B], result: 'A: t>B' },
  { when: 'that node is closed', closed: 'B', result: 'A: t>C' },
  { when: 'it has faulty devices', agents: [A, agent('B', 2, { deviceFaults: { paused: [], rejectedSizes: [], rejectedFrameworks: [], onTrial: [] } }), C], result: 'A: t>C' },
  { when: 'it is in another pool', agents: [A, agent('B', 2, { pool: { ...DEFAULT_POOL, name: 'other' } })], result: NO_PLACE },
  { when: "it is outside the domain of the task's gang", agents: [inZone('A', 4, 'x'), inZone('B', 2, 'y'), inZone('C', 3, 'x')], moved: { gang: { minCount: 1, topologyKey: 'zone' } }, result: 'A: t>C' },
  { when: 'it offers too little', agents: [agent('A', 4, { revocable: { cpus: 500 } }), B, agent('C', 3, { revocable: { cpus: 500 } })], tasks: [task('t', 1, 'A', { revocable: { cpus: 500 } })], result: 'A: t>C' },
  { when: 'its capacity is still coming free', tasks: [T, task('old', 2, 'B', { deleting: true })], result: 'A: t>C' },
  { when: 'the task would still be in the way there', agents: [inZone('A', 4, 'x'), inZone('B', 2, 'x'), inZone('C', 3, 'y')], waiting: awayFrom('t', 'zone'), moved: { placement: readPlacement(T.pod, 'apps') }, result: 'A: t>C' },
  { when: 'another node needs fewer moves', ...TWO_LARGE, tasks: [...PAIR, task('v', 3, 'B')], result: 'B: v>C' },
  { when: 'another task loses no work', ...TWO_LARGE, orders: { u: 'OneByOne' }, closed: 'A', result: 'B: u>C' },
  { when: 'another task loses no availability', ...TWO_LARGE, orders: { t: 'OneByOne', u: 'StartFirst' }, closed: 'A', result: 'B: u>C' },
  { when: 'two instances wait', ...TWO_LARGE, agents: [A, agent('B', 4), agent('C', 2)], count: 2, result: 'A: t>C, B: u>C' },
  { when: 'only one of them can get capacity', count: 2, result: 'A: t>B' },
  { when: 'they are a gang', count: 2, waiting: { gang: { minCount: 2 } }, result: 'too little capacity would come free' },
  { when: 'one member of a gang has capacity', ...TWO_LARGE, tasks: [T], count: 2, waiting: { gang: { minCount: 2 } }, result: 'B: , A: t>C' },
  { when: 'the task may not move', tasks: [task('fixed', 1, 'A'), T], result: 'would not help: fixed is pinned' },
  { when: 'the task fits nowhere else', agents: [A, agent('B', 0.5)], result: NO_PLACE },
  { when: 'only one of two tasks finds capacity', agents: [A, agent('B', 1)], tasks: PAIR, result: 'no other node of its pool has capacity' },
  { when: 'too many tasks are in the way', tasks: crowd(MAX_MOVED_PER_INSTANCE + 1), result: `at most ${MAX_MOVED_PER_INSTANCE} tasks move` },
  { when: 'a budget allows no eviction', budgets: [budget('t', 0)], result: 'moving tasks is blocked by PodDisruptionBudget apps/pdb' },
  { when: 'the extra instance earns one', budgets: [budget('t', 0)], orders: { t: 'StartFirst' }, result: 'A: t>B' },
  { when: 'two tasks share one eviction, one after the other', agents: [A, B], tasks: PAIR, budgets: [budget('j', 1)], orders: { t: 'OneByOne', u: 'OneByOne' }, result: 'A: t>B u>B' },
  { when: 'the role is at its limit', roles: AT_LIMIT, result: 'A: t>B' },
  { when: 'its extra instance would pass the limit', roles: AT_LIMIT, orders: { t: 'StartFirst' }, result: 'the replacement of t has capacity only beyond the cpus limit of role batch' },
  { when: 'the waiting role is at its limit', roles: [roleWith('web', { limits: { cpus: 1000 } })], result: '' },
  { when: 'a service could stay spread', tasks: [task('t', 1, 'A', { job: 'j' }), task('u', 1, 'B', { job: 'j' })], moved: { spread: true }, result: 'A: t>C' },
  { when: 'it would end on one node', agents: [A, B], tasks: [task('t', 1, 'A', { job: 'j' }), task('u', 1, 'B', { job: 'j' })], moved: { spread: true }, result: 'a move of t would leave its service on a single node' },
  { when: 'it was on one node before', agents: [A, B], tasks: PAIR, moved: { spread: true }, result: 'A: t>B u>B' },
])('if $when: $result', ({ count = 1, waiting, orders = {}, moved, closed = '', result, ...cluster }) => {
  const state = preemptionState({ agents: [A, B, C], tasks: [T], ...cluster });
  const group = waitingGroup({ cpus: 4000 }, waiting);
  const moverOf = (mover: TaskView) => {
    const { role, tier, resources, jobKey = '', jobUid = '', key } = mover;
    const own = waitingGroup(resources, { role, tier, jobKey, jobUid, ...moved });
    return key === 'fixed' ? undefined : { task: mover, group: own, order: orders[key] ?? 'StopFirst', mayBeLast: false, keepsNumber: false };
  };
  const freeRoom = () => Array.from(state.forecast.agents.values(), (each) => state.forecast.hostFor(each, group).resources);
  const before = freeRoom();
  const question = { groups: Array.from({ length: count }, () => group), whole: group.gang && { members: [] }, moverOf, whyFixed: () => 'is pinned', closed: new Set([agentId(closed)]) };
  const { plans, why } = decideMoves(state, question);
  const lines = plans.map(({ agent: { id }, moves }) => `${id}: ${moves.map((move) => `${move.task.key}>${move.to.id}`).toSorted().join(' ')}`);
  if (why === undefined || result === '') expect(why ?? lines.join(', ')).toBe(result);
  else expect(wordsOf(why)).toContain(result);
  expect(freeRoom()).toEqual(before);
});
