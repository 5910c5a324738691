import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import type { AgentFacts, Allocation } from '../allocator/types.ts';
import { AgentSums } from './agentSums.ts';

test('only changed agents are added up again, even if the others have moved', () => {
  const read = new Set<string>();
  const factsOf = (name: string, cpus: number): AgentFacts => {
    const task: Allocation = {
      kind: 'task',
      agent: agentId(name),
      framework: JOBS_FRAMEWORK,
      role: rolePath('web'),
      revocable: {},
      get resources() {
        read.add(name);
        return { cpus };
      },
    };
    return { agent: undefined, allocations: [task] };
  };
  const [sums, staying] = [new AgentSums(), factsOf('staying', 1)];
  const before = sums.of([factsOf('gone', 2), staying], []);
  read.clear();
  const after = sums.of([staying, factsOf('new', 4)], []);
  expect([...read]).toEqual(['gone', 'new']);
  expect(before.consumption.consumed.get('web')).toEqual({ cpus: 3 });
  expect(after.consumption.consumed.get('web')).toEqual({ cpus: 5 });
});
