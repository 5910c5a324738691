import { expect, test } from '@jest/globals';
import { agentId } from '../../../../common/model/ids.ts';
import { guaranteed, task } from '../../../../test/support/placement/evictions.ts';
import { cpuAgent, poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { expectEnd } from './state.ts';

const POOLS = [poolAgent('A', 20, 'a'), poolAgent('B', 20, 'b')];
const of = (role: string, cpus: number, agent = 'A') =>
  task(`${role}-${cpus}-${agent}`, cpus, agent, { role });
const LOST = of('x', 4);
const IN_POOLS = [of('x', 2), of('y', 3), of('x', 9, 'B')];
const guaranteedIn = (name: string) =>
  roleWith('y', { pools: [{ name, limits: {}, guarantees: { cpus: 3000 } }] });
const WITH_GPUS = ['A', 'B'].map((id) =>
  agentWith(id, id === 'A' ? { cpus: 10_000, gpus: 4000 } : { cpus: 30_000 }),
);

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; changes?: (1 | -1)[]; first: 'x' | 'y'; inCluster?: 'x' | 'y' }>([
  { when: 'it has more', tasks: [of('x', 2), of('y', 3)], first: 'y' },
  { when: 'its tasks add up to more', tasks: [of('y', 3), of('x', 2), { ...of('x', 2), priority: 1 }], first: 'x' },
  { when: 'the other has a higher weight', tasks: [of('y', 3), of('x', 2)], roles: [roleWith('y', { weightMilli: 2000 })], first: 'x' },
  { when: 'the other is within its guarantee', tasks: [of('y', 3), of('x', 2)], roles: [guaranteed('y', 3)], first: 'x' },
  { when: 'it is beyond its own', tasks: [of('x', 2), of('y', 3)], roles: [guaranteed('y', 2)], first: 'y' },
  { when: 'its guarantee is for GPUs', tasks: [of('x', 2), of('y', 3)], roles: [roleWith('y', { guarantees: { gpus: 1000 } })], first: 'y' },
  { when: 'it has a larger part of the GPUs of all nodes', agents: WITH_GPUS, tasks: [of('x', 9), { ...of('y', 0), resources: { gpus: 1000 } }], first: 'y' },
  { when: 'the other loses a task', tasks: [of('x', 2), of('y', 3), LOST], changes: [1], first: 'y' },
  { when: 'its task stays after all', tasks: [of('y', 3), of('x', 2), LOST], changes: [1, -1], first: 'x' },
  { when: 'the other has more only in another pool', agents: POOLS, tasks: IN_POOLS, first: 'y', inCluster: 'x' },
  { when: 'the other loses a task in this pool', agents: POOLS, tasks: [...IN_POOLS, LOST], changes: [1], first: 'y', inCluster: 'x' },
  { when: 'the other has a guarantee in this pool', agents: POOLS, tasks: IN_POOLS, roles: [guaranteedIn('a')], first: 'x' },
  { when: 'the other has one for the cluster', agents: POOLS, tasks: IN_POOLS, roles: [guaranteed('y', 3)], first: 'x' },
])('on A, role $first loses tasks first if $when', ({ agents = [cpuAgent('A', 20)], changes = [], first, inCluster = first, ...cluster }) => {
  const state = preemptionState({ agents, ...cluster });
  const places = () => ['x', 'y'].map((role) => state.order.placeOf(role, agentId('A')));
  const larger = (pool?: string) => (state.order.compareShares('x', 'y', pool) > 0 ? 'x' : 'y');
  for (const by of changes) {
    places();
    expectEnd(state, LOST, by);
  }
  expect([places(), larger('a'), larger()]).toEqual([first === 'x' ? [0, 1] : [1, 0], first, inCluster]);
});

// biome-ignore format: a table
test.each([[20, 0], [21, 1], [40, 1], [41, 2]])('the order of %d roles stays as it is for %d victims', (count, stays) => {
  const victims = [9, 1, 1].map((cpus) => of('z', cpus));
  const others = Array.from({ length: count - 1 }, (_, at) => of(`r${at}`, 3));
  const state = preemptionState({ agents: [cpuAgent('A', 200)], tasks: [...victims, ...others] });
  const place = () => state.order.placeOf('z', agentId('A'));
  expect(place()).toBe(0);
  const places = victims.map((victim) => {
    expectEnd(state, victim);
    return place();
  });
  expect(places).toEqual(victims.map((_, at) => (at < stays ? 0 : count - 1)));
});
