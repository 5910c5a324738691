import { expect, test } from '@jest/globals';
import { formatUses, type Order, type ResourceUsage, usesOf } from './use.ts';

interface Row extends ResourceUsage {
  readonly name: string;
}

const ROWS: readonly Row[] = [
  { name: 'new', allocated: { cpus: '8', mem: '1Gi' } },
  { name: 'idle', allocated: { cpus: '4', mem: '1Gi' }, used: { cpus: '40m', mem: '900Mi' } },
  { name: 'busy', allocated: { cpus: '2', mem: '1Gi' }, used: { cpus: '1500m', mem: '1000001' } },
  { name: 'lent', revocable: { cpus: '1' }, used: { cpus: '2', mem: '64Mi' } },
];

const uses = (order: Order, rows = ROWS) => usesOf(rows, (row) => row, order);

test.each<[Order, readonly string[]]>([
  ['cpu', ['lent', 'busy', 'idle', 'new']],
  ['mem', ['idle', 'lent', 'busy', 'new']],
  ['unused', ['idle', 'busy', 'lent', 'new']],
])('sorts by %s in descending order, with unmeasured rows last', (order, names) => {
  expect(uses(order).map(({ of }) => of.name)).toEqual(names);
});

test('shows usage next to requests, includes borrowed capacity, and explains missing measurements', () => {
  expect(formatUses([['NAME', ({ name }) => name]], uses('cpu')).split('\n')).toEqual([
    'NAME  CPU USED      CPU REQUEST  CPU %  MEM USED      MEM REQUEST  MEM %',
    'lent  2             1            200    64Mi          0            -',
    'busy  1500m         2            75     1Mi           1Gi          0',
    'idle  40m           4            1      900Mi         1Gi          88',
    'new   not measured  8            -      not measured  1Gi          -',
    '',
    expect.stringMatching(/^not measured: no node agent /),
  ]);
});

test('omits the "not measured" note when every row is measured', () => {
  expect(formatUses([], uses('cpu', ROWS.slice(1)))).not.toContain('not measured');
});

test('compares the usage of a partly measured row with the requests of its measured tasks', () => {
  const partly = {
    name: 'partly',
    allocated: { cpus: '10' },
    used: { cpus: '900m' },
    unmeasured: { cpus: '9' },
  };
  expect(formatUses([], uses('cpu', [partly]))).toMatch(/^900m\* +10 +90 .*\n\n\*: some tasks/m);
  expect(uses('unused', [partly, ...ROWS])[0]?.of.name).toBe('idle');
});
