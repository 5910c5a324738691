import { expect, test } from '@jest/globals';
import type { TaskRow } from '../../data/taskList.ts';
import { countBlocks, decideBlocks } from './decideBlocks.ts';

const NEW = '7c1f';
const task = (instance: number, state: string, generation = 0, template = '1f3a'): TaskRow =>
  ({
    task: `shop/web-x-${instance}-${generation}`,
    instance,
    state,
    generation,
    template,
  }) as TaskRow;

const kinds = (instances: number, tasks: readonly TaskRow[], ranges = {}): readonly string[] =>
  decideBlocks(instances, tasks, { template: NEW, ...ranges }).map(
    ({ instance, kind }) => `${instance} ${kind}`,
  );

test("shows one block per instance, based on the instance's newest task", () => {
  const tasks = [
    task(0, 'RUNNING', 1, NEW),
    task(0, 'KILLED'),
    task(1, 'STARTING', 1, NEW),
    task(2, 'RUNNING', 5),
    task(3, 'FAILED', 1, NEW),
    task(4, 'KILLING'),
  ];
  expect(kinds(5, tasks)).toEqual(['0 new', '1 starting', '2 old', '3 failed', '4 stopping']);
});

test('shows no block for the kept Pod of an instance that was removed', () => {
  const failed = [1, 5].map((instance) => ({ ...task(instance, 'FAILED'), ended: 1 }));
  expect(kinds(2, [task(0, 'RUNNING'), ...failed])).toEqual(['0 old', '1 failed']);
});

test('shows instances without a task as waiting, even if the instance numbers have gaps', () => {
  expect(kinds(3, [task(7, 'RUNNING')], { waiting: '9' })).toEqual([
    '0 waiting',
    '7 old',
    '9 waiting',
  ]);
});

test('an instance that failed on the new template stays marked as failed after it is rolled back', () => {
  expect(kinds(1, [task(0, 'RUNNING', 2)], { failed: '0' })).toEqual(['0 failed']);
});

test('counts instance blocks by state, such as old, new or waiting', () => {
  const blocks = decideBlocks(2, [task(0, 'RUNNING')], { template: NEW });
  expect(countBlocks(blocks)).toMatchObject({ old: 1, waiting: 1, new: 0 });
});
