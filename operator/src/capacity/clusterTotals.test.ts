import { expect, test } from '@jest/globals';
import { agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import type { Allocation } from '../allocator/types.ts';
import { countTotals, totalsAfter, totalsIn } from './clusterTotals.ts';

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

test('the end of a task leaves earlier totals, and the sums of other roles, as they are', () => {
  const facts = { agent: NODE, allocations: ['web', 'web', 'batch'].map(twoCpusOf) };
  const before = countTotals([facts], []);
  const after = { ...facts, allocations: facts.allocations.slice(1) };
  const { consumption, free } = totalsAfter(before, [[facts, after]]);
  expect([consumption.consumed.get('web'), free.untainted]).toEqual([{ cpus: 2 }, { cpus: 5 }]);
  expect(consumption.consumed.get('batch')).toBe(before.consumption.consumed.get('batch'));
  expect(before.consumption.consumed.get('web')).toEqual({ cpus: 4 });
});

test('a new task is charged for what the staying tasks have taken from a reservation', () => {
  const reservations = [{ reservationId: 'kept', role: rolePath('web'), resources: { cpus: 3 } }];
  const allocations = ['web', 'web'].map((role) => ({ ...twoCpusOf(role), reserved: { cpus: 2 } }));
  const facts = { agent: { ...NODE, reservations }, allocations: allocations.slice(1) };
  const totals = totalsAfter(countTotals([facts], []), [[facts, { ...facts, allocations }]]);
  expect(totals.consumption.consumed.get('web')).toEqual({ cpus: 4 });
});

test('an agent takes its tasks into a new pool, and back into a cluster without pools', () => {
  const facts = { agent: NODE, allocations: [twoCpusOf('web')] };
  const id = agentId('other');
  const other = { agent: { ...NODE, id }, allocations: [{ ...twoCpusOf('web'), agent: id }] };
  const moved = { ...facts, agent: { ...NODE, pool: { ...DEFAULT_POOL, name: 'spot' } } };
  const before = countTotals([facts, other], []);
  const after = totalsAfter(before, [[facts, moved]]);
  const usedIn = (totals: typeof before) =>
    ['default', 'spot'].map((pool) => totalsIn(totals, pool).consumption.consumed.get('web'));
  expect(usedIn(before)).toEqual([{ cpus: 4 }, undefined]);
  expect(usedIn(after)).toEqual([{ cpus: 2 }, { cpus: 2 }]);
  expect(totalsIn(after, 'spot').free.untainted).toEqual({ cpus: 7 });
  expect(totalsAfter(after, [[moved, facts]])).toEqual(before);
});
