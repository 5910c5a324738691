import { expect, test } from '@jest/globals';
import { importMarathon } from './marathon.ts';

const DATA = {
  id: '/shop/data',
  apps: [{ id: 'db' }, { id: 'off', instances: 0 }],
  groups: [{ id: 'hot', apps: [{ id: 'cache' }] }],
};

const first = (...files: readonly object[]) =>
  importMarathon([...files, DATA], { role: '*', image: 'app:1' })[0];

test.each([
  [{ id: '/web', dependencies: ['/shop/data/db'] }, ['shop-data-db']],
  [
    { id: '/web', dependencies: ['/shop/', 'shop/data/db'] },
    ['shop-data-db', 'shop-data-hot-cache'],
  ],
  [{ id: '/shop/data/web', dependencies: ['../db'] }, ['shop-data-db']],
  [{ id: '/shop/front', apps: [{ id: 'web', dependencies: ['../data/db'] }] }, ['shop-data-db']],
  [
    {
      id: '/shop/front',
      dependencies: ['../data/hot'],
      groups: [{ id: 'eu', apps: [{ id: 'web' }] }],
    },
    ['shop-data-hot-cache'],
  ],
])('%j follows %j', (file, jobs) => {
  expect(first(file)?.object?.spec['after']).toEqual(
    jobs.map((job) => ({ job, kind: 'ServiceJob' })),
  );
});

test.each([
  [{ id: '/web', dependencies: ['/shop/data/off'] }, 'it has no instances'],
  [
    [
      { id: '/web', dependencies: ['/pod'] },
      { id: '/pod', containers: [{}] },
    ],
    'it is a pod',
  ],
  [
    { id: '/front', dependencies: ['/shop/data/db'], apps: [{ id: 'web' }] },
    'groups only after groups',
  ],
])('%j waits for nothing, as in Marathon', (file, note) => {
  expect(first(file)?.object?.spec).not.toHaveProperty('after');
  expect(first(file)?.notes).toEqual([expect.stringContaining(note)]);
});

test.each([
  ['cycle (/a after /b/c after /a)', [{ id: '/b/c', dependencies: ['/a'] }]],
  ['/b/c would have the same name as /b-c', [{ id: '/b-c' }, { id: '/b/c' }]],
  ['more than 64 apps', Array.from({ length: 65 }, (_, index) => ({ id: `/b/${index}` }))],
])('refuses an app: %s', (problem, others) => {
  expect(first({ id: '/a', dependencies: ['/b'] }, others)?.problems).toEqual([
    expect.stringContaining(problem),
  ]);
});
