import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { failuresOn, gpusOn, idsOf } from '../../../../test/support/placement/evictions.ts';
import {
  cpuAgent,
  poolAgent,
  preferring,
  reservedAgent,
  spreadOver,
} from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { draftFreeRoom, inPoolOrder } from './draftFreeRoom.ts';

const [A, B, C] = [
  cpuAgent('A', 2, { zone: 'x' }),
  cpuAgent('B', 2, { zone: 'x' }),
  cpuAgent('C', 2, { zone: 'y' }),
];
const SERVICE = { spread: true };
const RESERVED = [A, reservedAgent('B', 4, 2), reservedAgent('C', 4, 1)];
const WITH_GPUS = ['A', 'B'].map((id) => agentWith(id, { gpus: 4000 }));

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; group?: Partial<TaskGroup>; count: number; placed: string; visits?: number }>([
  { when: 'they are a job', count: 3, placed: 'AAB', visits: 4 * 2 },
  { when: 'they are a service', group: SERVICE, count: 3, placed: 'ABA', input: { cluster: undefined }, visits: 2 * 4 * 2 },
  { when: 'that would leave a GPU unused', group: SERVICE, seen: gpusOn('A'), count: 3, placed: 'BBA' },
  { when: 'it has also failed there', group: SERVICE, seen: { ...gpusOn('A'), ...failuresOn({ A: 2 }) }, count: 3, placed: 'BBA' },
  { when: 'it prefers one of two nodes with GPUs', agents: [A, B, C], group: { ...SERVICE, ...preferring('hostname', 'A') }, seen: gpusOn('A', 'C'), count: 5, placed: 'ABABC' },
  { when: 'reserved capacity is enough', agents: RESERVED, count: 1, placed: 'B', visits: 0 },
  { when: 'it is not', agents: RESERVED, count: 4, placed: 'BBCB' },
  { when: 'a service has reserved capacity', agents: RESERVED, group: SERVICE, count: 2, placed: 'BC' },
  { when: 'they prefer a node without any', agents: RESERVED, group: preferring('hostname', 'A'), count: 2, placed: 'AA' },
  { when: 'they are a service with GPUs', agents: WITH_GPUS, group: { ...SERVICE, resources: { gpus: 1000 } }, count: 4, placed: 'AAAB' },
  { when: 'they must spread, and one zone is full', agents: [cpuAgent('A', 1, { zone: 'x' }), cpuAgent('C', 4, { zone: 'y' })], group: spreadOver('zone'), count: 4, placed: 'ACC', visits: 4 * (2 + 1) },
])('$count tasks take the free room of $placed if $when', ({ agents = [A, B], group, count, placed, visits, ...cluster }) => {
  const { forecast } = preemptionState({ agents, tasks: [], ...cluster });
  forecast.visits = 0;
  const { drafts } = draftFreeRoom(forecast, waitingGroup({ cpus: 1000 }, group), count, agents);
  expect(idsOf(drafts.map((draft) => draft.placed.agent))).toBe(placed);
  if (visits !== undefined) expect(forecast.visits).toBe(visits);
});

const poolOfTwo = (name: string, ids: string, order = 0) =>
  ids.split('').map((id) => poolAgent(id, 2, name, order));

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; order?: number; group?: Partial<TaskGroup>; first: string }>([
  { when: 'they differ only in name', first: 'AB' },
  { when: 'one has a lower order', order: -1, first: 'CD' },
  { when: 'the first node of one is preferred', group: preferring('hostname', 'C'), first: 'CD' },
  { when: 'its last node is', group: preferring('hostname', 'D'), first: 'CD' },
  { when: 'the gang has failed on one node', seen: failuresOn({ A: 1 }), first: 'CD' },
  { when: 'it has failed more often in the other pool', seen: failuresOn({ A: 1, D: 2 }), first: 'AB' },
])('of two pools, that of $first comes first if $when', ({ order, group, first, ...cluster }) => {
  const domains = [poolOfTwo('a', 'AB'), poolOfTwo('b', 'CD', order)];
  const { forecast } = preemptionState({ agents: domains.flat(), tasks: [], ...cluster });
  for (const given of [domains, domains.toReversed()])
    expect(inPoolOrder(forecast, waitingGroup({ cpus: 1000 }, group), given).map(idsOf)[0]).toBe(first);
});
