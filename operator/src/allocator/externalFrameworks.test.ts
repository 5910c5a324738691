import { expect, test } from '@jest/globals';
import { agentId, frameworkId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';

const EXTERNAL = frameworkId('external');

/**
 * Returns the offer of one agent to a framework with two roles, of which only `a` has usage
 * history.
 */
function offerTo(id: typeof EXTERNAL, mode: 'mezzo' | 'mesos' = 'mezzo') {
  const allocator = new IncrementalAllocator({ mode, minAllocatable: [], fairnessExclude: [] });
  const agent = {
    id: agentId('node'),
    total: { cpus: 1_000, gpus: 1_000 },
    revocable: {},
    reservations: [],
    attributes: {},
    schedulable: true,
    hasGpus: false,
    onlyForJobs: ['gpus'],
  };
  allocator.setAgent(agent.id, { agent, allocations: [] });
  allocator.setFramework({
    id,
    roles: [rolePath('a'), rolePath('b')],
    suppressedRoles: [],
    active: true,
    capabilities: { revocable: false, gpu: true },
  });
  const use = { average: (path: string) => ({ cpus: path === 'a' ? 1 : 0 }) };
  allocator.setUsageHistory({ subtrees: use, roles: use });
  const run = allocator.begin({ nowMs: 0, seed: 1 });
  run.step(100);
  return run.take()[0];
}

test('past use breaks a tie, except beside an external framework and in mode mesos', () => {
  expect(offerTo(JOBS_FRAMEWORK)?.role).toBe('b');
  expect(offerTo(EXTERNAL)?.role).toBe('a');
  expect(offerTo(JOBS_FRAMEWORK, 'mesos')?.role).toBe('a');
});

test('devices by claim are offered only to the job scheduler', () => {
  expect(offerTo(JOBS_FRAMEWORK)?.resources).toEqual({ cpus: 1_000, gpus: 1_000 });
  expect(offerTo(EXTERNAL)?.resources).toEqual({ cpus: 1_000 });
});
