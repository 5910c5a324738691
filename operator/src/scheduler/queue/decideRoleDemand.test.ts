import { expect, test } from '@jest/globals';
import { agentId, frameworkId, JOBS_FRAMEWORK, rolePath } from '../../../../common/model/ids.ts';
import type { PendingTask, PlacementConstraint } from '../../../../common/model/job.ts';
import { IncrementalAllocator } from '../../allocator/incrementalAllocator.ts';
import { decideRoleDemand } from './decideRoleDemand.ts';

const role = rolePath('web');
const AGENTS = 200;
const CHOICES = 4;

const task = (cpus: number, ...constraints: PlacementConstraint[]): PendingTask => ({
  group: {
    jobKey: 'job',
    jobUid: 'job',
    role,
    tier: 'preemptible',
    priority: 0,
    resources: { cpus },
    revocable: {},
    constraints,
  },
  instance: 0,
  generation: 0,
  podName: 'job-0-0',
  sinceMs: 0,
});
const rack = (operator: 'In' | 'NotIn'): PlacementConstraint => ({
  attribute: 'rack',
  operator,
  values: ['7'],
});

const capabilities = { revocable: false, gpu: true };
const JOBS = { id: JOBS_FRAMEWORK, roles: [role], suppressedRoles: [], active: true, capabilities };

/** Each agent has its own rack and 1 CPU, but agent 7 has 1.5. */
function cluster(): IncrementalAllocator {
  const allocator = new IncrementalAllocator({
    mode: 'mezzo',
    minAllocatable: [],
    fairnessExclude: [],
  });
  for (let at = 0; at < AGENTS; at += 1) {
    const id = agentId(`${at}`);
    const agent = {
      id,
      total: { cpus: at === 7 ? 1500 : 1000 },
      revocable: {},
      reservations: [],
      attributes: { rack: id },
      schedulable: true,
      hasGpus: false,
    };
    allocator.setAgent(id, { agent, allocations: [] });
  }
  allocator.setFramework(JOBS);
  return allocator;
}

const offeredTo = (...tasks: PendingTask[]) => offeredBy(cluster(), tasks);

/** Returns the agents that each of two runs offers. */
function offeredBy(allocator: IncrementalAllocator, tasks: PendingTask[]): string[][] {
  const demands = new Map([[role, decideRoleDemand(tasks, CHOICES)]]);
  return [1, 2].map((seed) => {
    const run = allocator.begin({ nowMs: 0, seed, demands });
    run.step(Number.POSITIVE_INFINITY);
    return run.take().map(({ agent }) => agent);
  });
}

test.each<[string, PendingTask[], number[]]>([
  ['no task', [], [0, 0]],
  ['a task that is too large', [task(2000)], [0, 0]],
  ['a task that may run anywhere', [task(1000)], [1 + CHOICES, 1 + CHOICES]],
  ['a task for one rack', [task(1000, rack('In'))], [1, 0]],
  ['a task with another rule', [task(1000), task(1000, rack('NotIn'))], [AGENTS, 0]],
])('the number of offers for %s', (_, tasks, counts) => {
  expect(offeredTo(...tasks).map(({ length }) => length)).toEqual(counts);
});

test('a task for one rack adds only that rack to the sample of the others', () => {
  const [first] = offeredTo(task(1000), task(1000, rack('In')));
  expect(first).toContain('7');
  expect(first).toHaveLength(2 + CHOICES + 1);
});

test('small tasks do not use up the sample of a large one', () => {
  expect(offeredTo(task(100), task(1500))[0]).toContain('7');
  const pinned = task(100, { ...rack('In'), values: ['none'] });
  expect(offeredTo(pinned, task(1500))).toEqual([['7'], []]);
});

test('a framework in the same role is offered the agents beyond the sample', () => {
  const allocator = cluster();
  allocator.setFramework({ ...JOBS, id: frameworkId('other') });
  expect(offeredBy(allocator, [task(1000)])[0]).toHaveLength(AGENTS);
});

test('held room is offered to a role that wants no other agent', () => {
  const [allocator, agent] = [cluster(), agentId('7')];
  const hold = { framework: JOBS_FRAMEWORK, role, agent, resources: { cpus: 1000 }, revocable: {} };
  const allocations = [{ ...hold, kind: 'hold' as const }];
  allocator.setAgent(agent, { agent: allocator.factsOf(agent)?.agent, allocations });
  expect(offeredBy(allocator, [])[0]).toEqual(['7']);
});

test('a role whose last task has just started takes no agents from other frameworks', () => {
  const allocator = cluster();
  allocator.setFramework({ ...JOBS, id: frameworkId('other') });
  const run = allocator.begin({ nowMs: 0, seed: 1, demands: new Map() });
  run.step(Number.POSITIVE_INFINITY);
  expect(run.take().map(({ framework }) => framework)).toEqual(Array(AGENTS).fill('other'));
});

test('a role without tasks is offered unchanged agents as soon as it has a task', () => {
  const allocator = cluster();
  allocator.begin({ nowMs: 0, seed: 1, demands: new Map() }).step(Number.POSITIVE_INFINITY);
  expect(offeredBy(allocator, [task(1000)])[0]).toHaveLength(1 + CHOICES);
});

test('a role at its limit is offered only its reservation, and more once the limit is raised', () => {
  const [allocator, id] = [cluster(), agentId('7')];
  const limitTo = (cpus: number) =>
    allocator.setRoles([{ path: role, weightMilli: 1000, guarantees: {}, limits: { cpus } }]);
  const agent = allocator.factsOf(id)?.agent;
  const reservations = [{ reservationId: 'kept', role, resources: { cpus: 1000 } }];
  allocator.setAgent(id, { agent: agent && { ...agent, reservations }, allocations: [] });
  limitTo(1500);
  expect(offeredBy(allocator, [task(1000)])).toEqual([['7'], []]);
  limitTo(2500);
  expect(offeredBy(allocator, [task(1000)])[0]).toHaveLength(1);
});
