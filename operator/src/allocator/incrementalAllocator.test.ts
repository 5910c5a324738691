import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';

const OPTIONS = { mode: 'mezzo', minAllocatable: [], fairnessExclude: [] } as const;

function agentNamed(name: string) {
  const total = { cpus: 1000 };
  const open = { revocable: {}, reservations: [], attributes: {}, schedulable: true };
  return { id: agentId(name), total, allocatable: total, hasGpus: false, ...open };
}

test('a run under quotas visits no agent if nothing changed since a run without offers', () => {
  const allocator = new IncrementalAllocator(OPTIONS);
  const limits = { cpus: 1000 };
  allocator.setRoles([{ path: rolePath('web'), weightMilli: 1000, guarantees: {}, limits }]);
  const addAgent = (name: string): void =>
    allocator.setAgent(agentId(name), { agent: agentNamed(name), allocations: [] });
  for (let at = 0; at < 50; at += 1) addAgent(`node-${at}`);
  // Each step visits one agent, so a run over all agents needs more than 20 steps.
  const visitsAll = (): boolean => {
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    const isShort = run.step(20);
    run.step(1000);
    return !isShort;
  };
  expect([visitsAll(), visitsAll()]).toEqual([true, false]);
  addAgent('new');
  expect(visitsAll()).toBe(true);
});

test('a decline frees the offer without reading the allocations of the agent', () => {
  const allocator = new IncrementalAllocator(OPTIONS);
  allocator.setFramework({
    id: frameworkId('spark'),
    roles: [rolePath('web')],
    suppressedRoles: [],
    active: true,
    capabilities: { revocable: false, gpu: false },
  });
  let reads = 0;
  const facts = {
    agent: agentNamed('node'),
    get allocations() {
      reads += 1;
      return [];
    },
  };
  const offered = () => {
    allocator.setAgent(facts.agent.id, facts);
    const run = allocator.begin({ nowMs: 0, seed: 1 });
    run.step(1000);
    return run.take().map((offer) => offer.resources);
  };
  offered();
  reads = 0;
  expect([offered(), reads]).toEqual([[{ cpus: 1000 }], 0]);
});
