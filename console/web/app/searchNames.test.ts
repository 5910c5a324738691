import { expect, test } from '@jest/globals';
import { searchNames, searchPages } from './searchNames.ts';

const NAMES = {
  jobs: ['ServiceJob/shop/checkout', 'AdhocJob/shop/old-checkout', 'ServiceJob/check/web'],
  roles: ['eng', 'eng/web'],
  agents: ['node-7', 'node-77'],
  frameworks: [
    { framework: '7f0c-1', name: 'spark', namespace: 'data', object: 'spark' },
    // Mezzo's own job scheduler has no page.
    { framework: 'mezzo-jobs', name: 'mezzo-jobs' },
  ],
};
const names = (text: string): readonly string[] => searchNames(text, NAMES).map(({ name }) => name);

test('ranks exact matches before partial ones', () => {
  expect(names('checkout')).toEqual(['shop/checkout', 'shop/old-checkout']);
  expect(names('node-7')).toEqual(['node-7', 'node-77']);
  expect(names('web')).toEqual(['eng/web', 'check/web']);
});

test('matches only names that contain every word', () => {
  expect(names('shop old')).toEqual(['shop/old-checkout']);
  expect(names('  ')).toEqual([]);
});

test('finds an object by the id that appears in logs', () => {
  expect(names('7f0c-1')).toEqual(['spark']);
  expect(names('AdhocJob/shop/old-checkout')).toEqual(['shop/old-checkout']);
});

test("a pasted task name links to the task's page", () => {
  expect(searchNames('shop/checkout-1f3a-131-4', NAMES)[0]?.path).toBe(
    'tasks/shop/checkout-1f3a-131-4',
  );
  expect(searchNames('data/spark.executor', NAMES)[0]?.path).toBe('tasks/data/spark.executor');
  expect(searchNames('shop/check', NAMES)[0]?.kind).toBe('ServiceJob');
});

test.each([
  ['checkout', ['tasks']],
  ['role:eng checkout', ['tasks', 'jobs', 'roles', 'frameworks']],
  ['zone:eu1-a gpus:8', ['tasks', 'agents']],
])('suggests the search text "%s" as a filter for the pages %j', (text, pages) => {
  expect(searchPages(text).map(({ page }) => page)).toEqual(pages);
});
