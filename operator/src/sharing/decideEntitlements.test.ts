import { expect, test } from '@jest/globals';
import type { Resources } from '../../../common/model/resources.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import { entitlementsOf, tasksOf } from '../../../test/support/shareBooks.ts';
import { decideEntitlements, type EntitlementInput, ownPath } from './decideEntitlements.ts';

const ALL = 100;

interface Row extends Partial<EntitlementInput> {
  readonly name: string;
  readonly expected: Readonly<Record<string, Resources>>;
}

const TWO = [tasksOf('a', ALL), tasksOf('b', ALL)];
const cpus = (amounts: Record<string, number>) =>
  Object.fromEntries(
    Object.entries(amounts).map(([role, count]) => [role, { cpus: 1000 * count }]),
  );
const WITH_GPU = {
  capacity: { cpus: 12_000, gpus: 1000 },
  demand: [tasksOf('a', 1, { resources: { gpus: 1000 } }), tasksOf('a', 6), tasksOf('b', ALL)],
};

test.each<Row>([
  { name: 'equal roles get halves', expected: cpus({ a: 6, b: 6 }) },
  {
    name: 'weights count',
    roles: [roleWith('b', { weightMilli: 3000 })],
    expected: cpus({ a: 3, b: 9 }),
  },
  {
    name: 'the part that a role does not want goes to the others',
    demand: [tasksOf('a', 2), tasksOf('b', ALL)],
    expected: cpus({ a: 2, b: 10 }),
  },
  {
    name: 'a limit caps a share',
    roles: [roleWith('a', { limits: { cpus: 1000 } })],
    expected: cpus({ a: 1, b: 11 }),
  },
  {
    name: 'a tier limit caps a share',
    roles: [roleWith('a', { tierLimits: { preemptible: { cpus: 0 } } })],
    expected: cpus({ a: 0, b: 12 }),
  },
  {
    name: 'a guarantee is a floor',
    roles: [roleWith('a', { guarantees: { cpus: 9000 } })],
    expected: cpus({ a: 9, b: 3 }),
  },
  {
    name: 'a guarantee is not added to the share',
    roles: [roleWith('a', { guarantees: { cpus: 4000 } })],
    expected: cpus({ a: 6, b: 6 }),
  },
  {
    name: 'a guarantee counts only as far as it is wanted',
    roles: [roleWith('a', { guarantees: { cpus: 9000 } })],
    demand: [tasksOf('a', 1), tasksOf('b', ALL)],
    expected: cpus({ a: 1, b: 11 }),
  },
  {
    name: "a sub-role's guarantee raises its parent",
    roles: [roleWith('a/x', { guarantees: { cpus: 8000 } })],
    demand: [tasksOf('a/x', ALL), tasksOf('a/y', ALL), tasksOf('b', ALL)],
    expected: cpus({ a: 8, 'a/x': 8, 'a/y': 0, b: 4 }),
  },
  {
    name: "a role's own tasks count as one child",
    demand: [...TWO, tasksOf('a/x', ALL)],
    expected: cpus({ 'a/.': 3, 'a/x': 3, b: 6 }),
  },
  {
    name: 'the others divide what production leaves',
    demand: [...TWO, tasksOf('c', 8, { tier: 'production' })],
    production: new Map([['c', { cpus: 8000 }]]),
    expected: cpus({ a: 2, b: 2, c: 8 }),
  },
  {
    name: 'an idle reservation is not divided',
    reserved: new Map([['c', { cpus: 4000 }]]),
    expected: cpus({ a: 4, b: 4 }),
  },
  {
    name: 'dominant shares are equal in the example of the DRF paper',
    capacity: { cpus: 9000, mem: 18 },
    demand: [
      tasksOf('a', ALL, { resources: { cpus: 1000, mem: 4 } }),
      tasksOf('b', ALL, { resources: { cpus: 3000, mem: 1 } }),
    ],
    expected: cpus({ a: 3, b: 6 }),
  },
  {
    name: 'the only GPU lowers the CPUs of its role',
    ...WITH_GPU,
    expected: { a: { cpus: 4000, gpus: 1000 } },
  },
  {
    name: 'an excluded resource does not',
    ...WITH_GPU,
    fairnessExclude: ['gpus'],
    expected: { a: { cpus: 6000, gpus: 1000 } },
  },
])('$name', ({ expected, ...input }) => {
  const { entitled } = entitlementsOf({ demand: TWO, ...input }).ofBranch;
  for (const [path, bound] of Object.entries(expected))
    expect(entitled.get(path)).toMatchObject(bound);
});

test('sub-roles with half a task each use the whole share of their parent', () => {
  const roles = Array.from({ length: 12 }, (_item, at) => `a/${at}`);
  const { ofTasks } = entitlementsOf({ demand: [...roles, 'b'].map((role) => tasksOf(role, ALL)) });
  const whole = roles.map((role) =>
    Math.floor((ofTasks.entitled.get(ownPath(role))?.['cpus'] ?? 0) / 1000),
  );
  expect(whole.toSorted((left, right) => left - right).join('')).toBe('000000111111');
});

test('builds only the branches of changed roles again, with the same result', () => {
  const others = [tasksOf('a/y', 3), tasksOf('b', ALL)];
  const former = entitlementsOf({ demand: [tasksOf('a/x', 1), ...others] });
  const input = { ...former.input, demand: [tasksOf('a/x', 2), ...others] };
  const { tree } = decideEntitlements(input, former);
  expect(tree).toEqual(decideEntitlements(input).tree);
  const rebuilt = [...tree.branches].filter(
    ([path, branch]) => branch !== former.tree.branches.get(path),
  );
  expect(rebuilt.map(([path]) => path)).toEqual(['a/x', 'a']);
});
