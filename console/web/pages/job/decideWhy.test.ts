import { expect, test } from '@jest/globals';
import { anyCause, pendingFor, roleLimit } from '../../../../test/support/waits.ts';
import { decideWhy, shortAmount } from './decideWhy.ts';

test("shows a role limit as the cause, using the operator's message", () => {
  const why = decideWhy(
    {
      instances: 7,
      ...pendingFor(
        roleLimit('eng/web', { limit: 1_200_000, consumed: 1_198_000, requested: 2000 }),
      ),
      heldBack: [{ check: 'Insufficient:cpus', agents: 4102 }],
    },
    5000,
  );
  expect(why.title).toBe('7 instances wait: role eng/web is at its limit');
  expect(why.text).toBe(
    'cpus limit 1,200, consumed 1,198, one instance needs 2; raise the Quota or stop other work of the role',
  );
  expect(why.limit).toEqual({ role: 'eng/web', resource: 'cpus' });
  expect(why.rows.at(-1)).toEqual({ text: 'Has free capacity', agents: 898, fits: true });
});

test('adds no thousands separators to times, names or fractions', () => {
  const summary = 'tasks on node-1042 need 0.0625 cpus; next try at 2026-12-26T06:39:35Z';
  const why = decideWhy({ instances: 1, summary }, 2);
  expect(why.title).toBe('1 instance waits: tasks on node-1042 need 0.0625 cpus');
  expect(why.text).toBe('Next try at 2026-12-26T06:39:35Z');
});

test('omits sentences that repeat information from the agent table', () => {
  const why = decideWhy(
    {
      instances: 1,
      ...pendingFor(
        { code: 'NoNodeFits', count: 5000 },
        {
          code: 'NodesRefuse',
          count: 4812,
          veto: { code: 'Insufficient', detail: 'gpus' },
          nearest: { node: 'gpu-114', lacks: { gpus: 2000 } },
        },
        anyCause('preemption is off for role ml'),
      ),
      heldBack: [
        {
          check: 'Insufficient:gpus',
          agents: 5000,
          nearestAgent: 'gpu-114',
          shortfall: { gpus: '2', cpus: '500m' },
        },
      ],
    },
    5000,
  );
  expect(why.title).toBe('1 instance waits: none of 5,000 nodes fits');
  expect(why.text).toBe('Preemption is off for role ml');
  expect(why.rows).toEqual([
    { text: 'Too little gpus free', agents: 5000, nearest: 'gpu-114', lacks: '2 gpus, 0.5 cpus' },
  ]);
});

test('offers a filter for the agents that fail a check, provided that the agents table has the data for that check', () => {
  const checks = ['Insufficient:mem', 'Insufficient:fpga', 'NodeTainted:gpu', 'Constraint:zone'];
  const heldBack = checks.map((check) => ({ check, agents: 1 }));
  const needs = { cpus: '2', mem: '64Gi', fpga: 1 };
  const { rows } = decideWhy({ instances: 1, summary: 'none fits', heldBack }, 4, needs);
  expect(rows.map(({ filter }) => filter)).toEqual([
    'state:open -mem:64Gi',
    undefined,
    'state:NodeTainted',
    undefined,
  ]);
});

test.each([
  ['500m', '0.5'],
  ['1229Mi', '1.2 GiB'],
  ['512Mi', '512 MiB'],
  ['2', '2'],
  ['odd', 'odd'],
])('formats the quantity %s as %s', (quantity, text) => {
  expect(shortAmount(quantity)).toBe(text);
});

test('does not count agents that were not checked as having room', () => {
  expect(decideWhy({ instances: 1, summary: 'it needs more than the limit' }, 2).rows).toEqual([]);
});
