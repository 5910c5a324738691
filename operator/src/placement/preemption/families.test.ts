import { expect, test } from '@jest/globals';
import { asGuest, keysOf, task } from '../../../../test/support/placement/evictions.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Families, isParent } from './families.ts';

const childOf = (parent: string) => ({ reading: { parent } }) as Parameters<typeof asGuest>[1];
const TASKS = [
  asGuest(task('head', 1), { ownsPods: true }),
  asGuest(task('driver', 1), { ownsPods: true, ...childOf('head') }),
  asGuest(task('executor', 1), childOf('driver')),
  asGuest(task('leader', 1, 'A', { job: 'set' }), {
    gang: { size: 2, childResources: { cpus: 1000 } },
  }),
  asGuest(task('worker', 1, 'A', { job: 'set' })),
  task('own', 1, 'A', { job: 'set' }),
];

function familiesOf(tasks: readonly TaskView[]): Families {
  const families = new Families();
  for (const each of tasks) families.count(each, 1);
  return families;
}

// biome-ignore format: a table
test.each([
  { key: 'head', parents: '', children: 'driver', descendants: 'driver executor' },
  { key: 'driver', parents: 'head', children: 'executor', descendants: 'executor' },
  { key: 'executor', parents: 'driver', children: '', descendants: '' },
  { key: 'leader', parents: '', children: 'worker', descendants: 'worker' },
  { key: 'worker', parents: 'leader', children: '', descendants: '' },
])('the end of $key ends "$descendants"', ({ key, parents, children, descendants }) => {
  const [families, own] = [familiesOf(TASKS), TASKS.find((each) => each.key === key) as TaskView];
  expect([families.parentsOf(own), families.childrenOf(own), families.descendantsOf(own)].map(keysOf)).toEqual([parents, children, descendants]);
  expect(isParent(own)).toBe(children !== '');
});

test('the index is empty once its parents are gone', () => {
  const families = familiesOf(TASKS);
  expect(families.isEmpty).toBe(false);
  for (const each of TASKS.filter((other) => isParent(other))) families.count(each, -1);
  expect(families.isEmpty).toBe(true);
});
