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

const NODE = {
  id: agentId('node'),
  total: { cpus: 9 },
  revocable: {},
  reservations: [],
  attributes: {},
  schedulable: true,
  hasGpus: false,
};
const twoCpusOf = (role: string): Allocation => ({
  kind: 'task',
  agent: NODE.id,
  framework: JOBS_FRAMEWORK,
  role: rolePath(role),
  resources: { cpus: 2 },
  revocable: {},
});

test('the end of a task leaves the sums of the other roles on its agent the same objects', () => {
  const [sums, allocations] = [new AgentSums(), ['web', 'web', 'batch'].map(twoCpusOf)];
  const before = sums.of([{ agent: NODE, allocations }], []).consumption;
  const { consumption, free } = sums.of([{ agent: NODE, allocations: allocations.slice(1) }], []);
  expect([consumption.consumed.get('web'), free.untainted]).toEqual([{ cpus: 2 }, { cpus: 5 }]);
  expect(consumption.consumed.get('batch')).toBe(before.consumed.get('batch'));
});

test('a new task is charged for what the staying tasks have taken from a reservation', () => {
  const reservations = [{ reservationId: 'kept', role: rolePath('web'), resources: { cpus: 3 } }];
  const [sums, agent] = [new AgentSums(), { ...NODE, reservations }];
  const allocations = ['web', 'web'].map((role) => ({ ...twoCpusOf(role), reserved: { cpus: 2 } }));
  sums.of([{ agent, allocations: allocations.slice(1) }], []);
  expect(sums.of([{ agent, allocations }], []).consumption.consumed.get('web')).toEqual({
    cpus: 4,
  });
});
