import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { type RoleTreeInput, roleTree } from './roleTree.ts';

const role = (path: string, weight: number, cpus: number, more = {}): FeedRows['roles'] =>
  ({
    role: path,
    weight,
    tasks: cpus,
    allocated: { cpus },
    shares: { resource: 'cpus', held: cpus / 100 },
    offered: {},
    guaranteed: {},
    limit: {},
    bounds: {},
    ...more,
  }) as unknown as FeedRows['roles'];

const INPUT: RoleTreeInput = {
  roles: [
    role('eng', 1, 30),
    role('ml', 3, 50),
    role('idle', 96, 0),
    role('eng/web', 2, 20),
    role('eng/search', 1, 10),
  ],
  jobs: [
    { role: 'eng/web', counts: { pending: 14 } },
    { role: 'eng', counts: { pending: 1 } },
  ],
  resource: 'cpus',
  open: new Set(['eng']),
};

test('sorts siblings by share, and lists children only under an expanded parent', () => {
  expect(roleTree(INPUT).map(({ name, depth }) => `${'  '.repeat(depth)}${name}`)).toEqual([
    'ml',
    'eng',
    '  web',
    '  search',
    'idle',
  ]);
  expect(roleTree({ ...INPUT, open: new Set() })).toHaveLength(3);
});

const limited = (amount: number) => ({ bounds: { cpus: { limit: { amount } } } });

test('a very high limit on one role does not shrink the chart bars of sibling roles', () => {
  const roles = [role('a', 1, 100, limited(150)), role('b', 1, 10, limited(9_999))];
  expect(roleTree({ ...INPUT, roles })[0]?.scale).toBeCloseTo(153);
});

test('shows a role even if its parent has neither a Role object nor tasks', () => {
  const roles = [role('ops', 1, 1), role('lab/gpu', 1, 0), role('lab/gpu/a', 1, 0)];
  expect(roleTree({ ...INPUT, roles, open: new Set(['lab/gpu']) }).map(({ name }) => name)).toEqual(
    ['ops', 'lab/gpu', 'a'],
  );
});

test('a filter shows the matching roles and their ancestors', () => {
  const tree = roleTree({ ...INPUT, open: new Set(), found: [{ role: 'eng/search' }] });
  expect(tree.map(({ role: row, isOpen }) => [row.role, isOpen])).toEqual([
    ['eng', true],
    ['eng/search', false],
  ]);
  expect(roleTree({ ...INPUT, found: [] })).toEqual([]);
});
