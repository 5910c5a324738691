import { expect, test } from '@jest/globals';
import { agentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { cpus } from '../../../test/support/handBooks.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import { closedAgent, simulate } from '../../../test/support/placement/simulate.ts';
import {
  awayFrom,
  cpuAgent,
  cpuTask,
  poolAgent,
  reservedAgent,
} from '../../../test/support/placement/smallCluster.ts';
import { agentWith, roleWith, waitingGroup } from '../../../test/support/preemptionState.ts';
import { chargedNow } from './chargedNow.ts';
import { decideStarts } from './decideStarts.ts';
import type { AgentHost } from './fitChecks.ts';
import { useIn } from './quotaUse.ts';
import type { Simulation } from './simulation.ts';

const [A, B] = [agentId('A'), agentId('B')];
const GROUP = waitingGroup(cpus(2));
const hostA = (simulation: Simulation) => simulation.hostOn(A) as AgentHost;
const own = (agent: string, count = 1) => cpuTask('own', count, agent, { role: 'web', job: 'vip' });

test('a placed task takes reserved room first, and undo restores everything', () => {
  const simulation = simulate({ agents: [reservedAgent('A', 4, 1)], podSlots: { left: () => 5 } });
  const state = () => {
    const { resources, reserved, agent } = hostA(simulation);
    const { podsLeft, sameJobPerValue } = simulation.contextOf(GROUP);
    return [
      resources,
      reserved,
      simulation.quota?.consumed.get('web'),
      podsLeft(agent),
      sameJobPerValue('hostname', 'A'),
    ];
  };
  expect(state()).toEqual([cpus(4), cpus(1), cpus(1), 5, 0]);
  simulation.place(GROUP, hostA(simulation));
  expect(state()).toEqual([cpus(2), {}, cpus(2), 4, 1]);
  simulation.nominate(GROUP, A, 1);
  expect(state()).toEqual([cpus(2), {}, cpus(2), 3, 2]);
  simulation.nominate(GROUP, A, 1, { charged: GROUP });
  expect(state()).toEqual([cpus(2), {}, cpus(4), 2, 3]);
  for (let step = 0; step < 4; step++) simulation.undo();
  expect(state()).toEqual([cpus(4), cpus(1), cpus(1), 5, 0]);
});

test("removed tasks pay back their agent's deficit before any room is free", () => {
  const task = { ...own('A', 2), revocable: cpus(2) };
  const simulation = simulate({
    tasks: [task, task],
    deficitOn: () => ({ resources: cpus(3), revocable: cpus(1) }),
  });
  const free = () => [hostA(simulation).resources, hostA(simulation).revocable];
  simulation.remove(task);
  expect(free()).toEqual([{}, cpus(1)]);
  simulation.undo();
  simulation.remove(task);
  simulation.remove(task);
  expect(free()).toEqual([cpus(1), cpus(3)]);
  simulation.putBack(task);
  expect(free()).toEqual([{}, cpus(1)]);
});

test('without a count of Pod slots, only an agent at its Pod limit has none', () => {
  const { podsLeft } = simulate({}).contextOf(GROUP);
  const agents = ['PodLimitReached', 'NodeCordoned'].map((reason) =>
    closedAgent(cpuAgent('A', 1), reason),
  );
  expect(agents.map(podsLeft)).toEqual([0, Infinity]);
});

const RIVAL = cpuTask('db', 1, 'A');

// biome-ignore format: a table
test.each<{ when: string; gone?: boolean; step?: (simulation: Simulation) => void; fault?: string }>([
  { when: 'it runs', fault: 'PodAntiAffinity' },
  { when: 'it is gone', gone: true },
  { when: 'it is removed', step: (simulation) => simulation.remove(RIVAL) },
  { when: 'it is put back', gone: true, step: (simulation) => simulation.putBack(RIVAL), fault: 'PodAntiAffinity' },
  { when: 'only its resources are removed', step: (simulation) => simulation.remove({ ...GROUP, agent: A }), fault: 'PodAntiAffinity' },
])('the veto from a Pod that a group avoids if $when: $fault', ({ gone = false, step, fault }) => {
  const cluster = handCluster([{ name: 'A', labels: { host: 'A' } }], [{ on: 'A', namespace: 'apps', labels: { app: 'db' } }]);
  const simulation = simulate({ cluster, gone: gone ? [RIVAL] : undefined });
  const [early, late] = [0, 1].map(() => waitingGroup({}, awayFrom('db', 'host'))) as [TaskGroup, TaskGroup];
  const context = simulation.contextOf(early);
  step?.(simulation);
  expect([context, simulation.contextOf(late)].map(({ rules }) => rules?.podFault('A')?.code)).toEqual([fault, fault]);
  expect(simulation.isAfterEvictions).toBe(gone);
  expect(simulation.contextOf(early)).toBe(context);
  simulation.forget(early);
  expect(simulation.contextOf(early)).not.toBe(context);
});

test.each([
  { on: '', outgoing: '', only: undefined },
  { on: 'AA', outgoing: '', only: A },
  { on: 'AB', outgoing: '', only: undefined },
  { on: 'AB', outgoing: 'A', only: B },
  { on: 'B', outgoing: 'A', only: B },
])('a job on "$on" that leaves "$outgoing" stays only on $only', ({ on, outgoing, only }) => {
  const tasks = on.split('').map((agent) => own(agent));
  expect(
    simulate({ tasks, outgoingOf: () => outgoing.split('').map(agentId) }).onlyAgentOf(GROUP),
  ).toBe(only);
});

test('the rank of its domain breaks a tie for a task with devices, unless it is in a gang', () => {
  const cluster = { ...handCluster([], []), domainRank: () => [7] };
  const simulation = simulate({ agents: [agentWith('A', { gpus: 1 })], cluster });
  const groups = [
    waitingGroup({ gpus: 1 }),
    waitingGroup({ gpus: 1 }, { gang: { minCount: 2 } }),
    GROUP,
  ];
  expect(groups.map((group) => simulation.deviceFitOn(hostA(simulation), group))).toEqual([
    [0, 0, 7],
    [0, 0],
    [0, 0],
  ]);
});

// The role runs 1 CPU in pool a, and may have 2 in each of the pools a and b.
// biome-ignore format: a table
test.each([
  { when: 'only one pool allows it', limit: 3, pools: ['a', 'b'], replaces: false, used: [3, 1, 2] },
  { when: 'both do without the replaced task', limit: 2, pools: ['a', 'b'], replaces: true, used: [2, 2, 2] },
  { when: 'it needs no pool', limit: 3, pools: [], replaces: false, used: [3, 1, 0] },
  { when: 'none of its pools allows it', limit: 3, pools: ['a'], replaces: false, used: [1, 1, 0] },
  { when: 'the cluster does not', limit: 2, pools: [], replaces: false, used: [1, 1, 0] },
])('quota that is set aside for 2 CPUs leaves $used in use if $when', ({ limit, pools, replaces, used }) => {
  const roles = [roleWith('web', { limits: cpus(limit), pools: ['a', 'b'].map((name) => ({ name, guarantees: {}, limits: cpus(2) })) })];
  const simulation = simulate({ agents: [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b')], roles, tasks: [own('A')] });
  expect(simulation.setQuotaAside(GROUP, pools, replaces ? own('A') : undefined)).toBe(used[0] !== 1);
  const { quota } = simulation;
  const scopes = quota && [quota, useIn(quota, 'a'), useIn(quota, 'b')];
  expect(scopes?.map((scope) => (scope?.consumed.get('web')?.['cpus'] ?? 0) / 1000)).toEqual(used);
});

// biome-ignore format: a table
test.each([
  { when: 'its Reservation is intact', agent: reservedAgent('A', 4, 2), reserved: cpus(2) },
  { when: 'it has shrunk', agent: reservedAgent('A', 4, 1), reserved: cpus(1) },
  { when: 'the node is gone', agent: undefined, reserved: {} },
])('a task that started in 2 reserved CPUs has $reserved if $when', ({ agent, reserved }) => {
  const task = { ...own('A', 3), reserved: cpus(2) };
  expect(chargedNow(task, agent)).toEqual({ ...task, reserved });
});

test('a task has no reserved room that another task would take over', () => {
  const task = { ...own('A', 2), reserved: cpus(2) };
  const other = { ...task, resources: cpus(1), kind: 'task' } as const;
  expect(chargedNow(task, reservedAgent('A', 4, 2), () => [other]).reserved).toEqual(cpus(1));
});

test('a prediction ends at the first task that does not fit', () => {
  const pending = [0, 1, 2].map((instance) => ({
    group: GROUP,
    instance,
    generation: 0,
    podName: '',
    sinceMs: 0,
  }));
  expect([pending, []].map((tasks) => decideStarts(simulate({}), tasks))).toEqual([[A, A], []]);
});

test('a placed task takes its whole size from an agent with a deficit', () => {
  const simulation = simulate({ deficitOn: () => ({ resources: cpus(1), revocable: cpus(1) }) });
  simulation.place(GROUP, hostA(simulation));
  expect(hostA(simulation).resources).toEqual(cpus(2));
});
