import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { allocatorOf, placeOn } from '../../../test/support/placement/placeOn.ts';
import type { AllocatorAgent } from '../allocator/types.ts';

const role = rolePath('web');

const agentsOf = (count: number, resources: Resources) =>
  Array.from({ length: count }, (_none, at) => ({
    id: agentId(`n${at}`),
    resources,
    revocable: {},
  }));

function tasksOf(count: number, resources: Resources, spread: boolean) {
  const group: TaskGroup = {
    jobKey: 'Workload/apps/web',
    jobUid: 'web',
    role,
    tier: 'preemptible',
    priority: 0,
    resources,
    revocable: {},
    constraints: [],
    spread,
  };
  return Array.from({ length: count }, (_none, instance) => ({
    group,
    instance,
    generation: 0,
    podName: `web-${instance}`,
    sinceMs: 0,
  }));
}

test('a task finds the only partly used agent among 2,000', () => {
  const situation = {
    agents: agentsOf(2000, { gpus: 8000 }),
    pending: tasksOf(1, { gpus: 1000 }, false),
  };
  const allocator = allocatorOf(situation);
  const agent = allocator.factsOf(agentId('n777'))?.agent as AllocatorAgent;
  const task = { kind: 'task', framework: JOBS_FRAMEWORK, role, revocable: {} } as const;
  allocator.setAgent(agent.id, {
    agent,
    allocations: [{ ...task, agent: agent.id, resources: { gpus: 1000 } }],
  });
  expect(placeOn(situation, allocator).map((placed) => placed.agent)).toEqual(['n777']);
});

test.each([
  ['gpus', 2],
  ['nvidia.com/mig-1g.10gb', 2],
  ['vpc.amazonaws.com/pod-eni', 6],
])('six replicas with %s, which every agent has, use %i agents', (device, count) => {
  const placed = placeOn({
    agents: agentsOf(8, { [device]: 8000 }),
    pending: tasksOf(6, { [device]: 1000 }, true),
  });
  expect(new Set(placed.map(({ agent }) => agent)).size).toBe(count);
});
