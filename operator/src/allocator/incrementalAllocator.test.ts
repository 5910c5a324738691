import { expect, test } from '@jest/globals';
import { agentId, rolePath } from '../../../common/model/ids.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';

test('a run under quotas visits no agent if nothing changed since a run without offers', () => {
  const allocator = new IncrementalAllocator({
    mode: 'mezzo',
    minAllocatable: [],
    fairnessExclude: [],
  });
  const limits = { cpus: 1000 };
  allocator.setRoles([{ path: rolePath('web'), weightMilli: 1000, guarantees: {}, limits }]);
  const addAgent = (name: string): void => {
    const [id, total] = [agentId(name), { cpus: 1000 }];
    const open = { revocable: {}, reservations: [], attributes: {}, schedulable: true };
    const agent = { id, total, allocatable: total, hasGpus: false, ...open };
    allocator.setAgent(id, { agent, allocations: [] });
  };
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
