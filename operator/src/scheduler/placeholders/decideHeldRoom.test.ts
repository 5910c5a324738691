import { expect, test } from '@jest/globals';
import { agentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { agentWith, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import { Simulation } from '../../placement/simulation.ts';
import { decideHeldRoom } from './decideHeldRoom.ts';

/** The CPUs that look free, and those that the task may use. */
type Node = readonly [free: number, usable: number, more?: Partial<AllocatorAgent>];
const closed = (unschedulableReason: string) => ({ schedulable: false, unschedulableReason });
const onePer = (attribute: string) =>
  ({ constraints: [{ attribute, operator: 'MaxPerValue', limit: 1 }] }) as const;

// biome-ignore format: a table
test.each<{ when: string; nodes: Node[]; counts?: number[]; group?: Partial<TaskGroup>; hasNoAgent?: boolean; raised: number[]; excluded?: string[] }>([
  { when: '3 free CPUs are reserved', nodes: [[0, 0], [3, 0]], raised: [4] },
  { when: 'the task may use one of them', nodes: [[3, 1]], raised: [1] },
  { when: 'only one of two tasks may', nodes: [[3, 1]], counts: [2], raised: [4] },
  { when: 'nothing is free', nodes: [[0.5, 0]], raised: [1] },
  { when: 'two workloads wait', nodes: [[3, 0]], counts: [1, 1], raised: [4, 1] },
  { when: 'the capacity needs more placeholders than are left', nodes: [[30, 0]], counts: [1, 2], raised: [8, 2] },
  { when: 'the node is in maintenance', nodes: [[3, 3, closed('InMaintenance')]], hasNoAgent: true, raised: [4] },
  { when: 'the node is frozen', nodes: [[3, 3, closed('AgentFrozen')]], raised: [4] },
  { when: 'the autoscaler sees that it is closed', nodes: [[3, 3, closed('NodeCordoned')]], raised: [1] },
  { when: 'its devices are paused', nodes: [[0, 0, { paused: { cpus: 2000 } }]], raised: [3] },
  { when: 'no node could take the task', nodes: [[3, 0]], hasNoAgent: true, raised: [1] },
  { when: 'a zone with capacity has its task already', nodes: [[3, 3], [0, 0]], group: onePer('zone'), hasNoAgent: true, raised: [1], excluded: ['z0'] },
  { when: 'a node has its task already', nodes: [[3, 3]], group: onePer('hostname'), raised: [1] },
  { when: 'a zone without capacity has its task already', nodes: [[3, 0], [3, 3]], group: onePer('zone'), raised: [1], excluded: ['z1'] },
  { when: 'a zone with capacity is closed', nodes: [[3, 3, closed('NodeCordoned')]], group: onePer('zone'), raised: [1] },
  { when: 'another constraint excludes it first', nodes: [[3, 3]], group: { constraints: [{ attribute: 'disk', operator: 'Exists' }, ...onePer('zone').constraints] }, raised: [1] },
])('if $when, tasks of 1 CPU get $raised of 10 placeholders', ({ nodes, counts = [1], group: more, hasNoAgent = false, raised, excluded }) => {
  const group = waitingGroup({ cpus: 1000 }, more);
  const hosts = nodes.map(([free, usable, rest], at) => ({
    agent: agentWith(`n${at}`, { cpus: free * 1000 }, { attributes: { hostname: `n${at}`, zone: `z${at}` }, ...rest }),
    role: group.role,
    resources: { cpus: usable * 1000 },
    revocable: {},
  }));
  const agents = hosts.map(({ agent }) => agent);
  const attributesOf = (id: string) => agents.find((agent) => agent.id === id)?.attributes ?? {};
  const simulate = () => new Simulation({ hosts, attributesOf, agentsOfJob: () => [agentId('n0'), agentId('n1')] });
  const input = { free: new Map(agents.map(({ id, total }) => [id, total])), agents, hasNoAgent: () => hasNoAgent, simulate, maxPods: 10 };
  const demands = decideHeldRoom(counts.map((count) => ({ group, count })), input);
  expect(demands.map(({ count }) => count)).toEqual(raised);
  expect(demands[0]?.excluded ?? []).toEqual(excluded ? [{ key: 'zone', operator: 'NotIn', values: excluded }] : []);
});
