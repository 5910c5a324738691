import { expect, test } from '@jest/globals';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { serviceJobActions } from './jobActions.ts';
import type { Plan, Values } from './plan.ts';

const JOB = {
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name: 'checkout', namespace: 'shop' },
  spec: { role: 'eng/web', instances: 24 },
  status: {
    templateHash: 'c',
    revisions: [
      { revision: 3, hash: 'c', image: 'shop:3' },
      { revision: 2, hash: 'b', image: 'shop:2' },
      { revision: 1, hash: 'a', image: 'shop:1', good: true },
    ],
  },
} as unknown as ServiceJobObject;

function decide(name: string, values: Values = {}): Plan | string | undefined {
  const { shown, more } = serviceJobActions(JOB, 0);
  return [...shown, ...more].find((candidate) => candidate.name === name)?.decide(values);
}
const plan = (name: string, values: Values = {}): Plan => {
  const decided = decide(name, values);
  if (typeof decided !== 'object') throw new Error(String(decided));
  return decided;
};

test('scaling patches the scale subresource and shows the equivalent kubectl command', () => {
  const { write, kubectl, typed, noUndo } = plan('scale', { count: '30' });
  expect(write).toEqual({
    method: 'PATCH',
    path: 'apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/checkout/scale',
    body: { spec: { replicas: 30 } },
  });
  expect(kubectl).toBe('kubectl -n shop scale servicejobs.mezzo.dev checkout --replicas=30');
  expect(typed).toBeUndefined();
  expect(noUndo).toBeUndefined();
});

test('scaling with a change reason patches the job itself, because the scale subresource cannot store the reason', () => {
  const { write } = plan('scale', { count: '30', message: 'sale begins' });
  expect(write).toMatchObject({
    path: 'apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/checkout',
    body: {
      spec: { instances: 30 },
      metadata: { annotations: { 'kubernetes.io/change-cause': 'sale begins' } },
    },
  });
});

test.each([
  ['14', undefined],
  ['13', '13'],
  ['0', '0'],
])(
  'when scaling from 24 to %s instances, the confirmation text that the user must type is %s',
  (count, typed) => {
    expect(plan('scale', { count }).typed).toBe(typed);
  },
);

test.each(['', '-1', '1.5', '24', '1000000'])(
  'scaling to "%s" is refused with a reason',
  (count) => {
    expect(typeof decide('scale', { count })).toBe('string');
  },
);

test('a rollback defaults to the last revision that ran on all instances', () => {
  const action = serviceJobActions(JOB, 0).shown.find(({ name }) => name === 'rollback');
  expect(action?.fields?.[0]?.value).toBe('1');
  expect(plan('rollback', { revision: '1' }).templates).toMatchObject({ before: 3, after: 1 });
  expect(plan('rollback', { revision: '1', message: "it's slow" }).kubectl).toBe(
    `kubectl -n shop patch servicejobs.mezzo.dev checkout --type=merge -p '{"spec":{"update":{"revision":1}},"metadata":{"annotations":{"kubernetes.io/change-cause":"it'\\''s slow"}}}'`,
  );
});

test('a change without a reason clears the reason of the previous change', () => {
  const annotations = { 'kubernetes.io/change-cause': 'fix #4411' };
  const job = { ...JOB, metadata: { ...JOB.metadata, annotations } };
  const pause = serviceJobActions(job, 0).more.find(({ name }) => name === 'pause');
  expect(pause?.decide({})).toMatchObject({
    write: { body: { metadata: { annotations: { 'kubernetes.io/change-cause': null } } } },
  });
});

test('when an older revision is current, a rollback defaults to the revision before it', () => {
  const job = {
    ...JOB,
    status: {
      templateHash: 'b',
      revisions: [
        { revision: 3, hash: 'c', image: 'shop:3', worked: true },
        { revision: 2, hash: 'b', image: 'shop:2', good: true },
        { revision: 1, hash: 'a', image: 'shop:1' },
      ],
    },
  } as unknown as ServiceJobObject;
  const action = serviceJobActions(job, 0).shown.find(({ name }) => name === 'rollback');
  expect(action?.fields?.[0]?.value).toBe('1');
});

test('at the first revision a rollback has no default target, but another revision can be chosen', () => {
  const status = { ...JOB.status, templateHash: 'a' };
  const { shown } = serviceJobActions({ ...JOB, status }, 0);
  const action = shown.find(({ name }) => name === 'rollback');
  expect(action?.fields?.[0]?.value).toBe('');
  expect(action?.decide({ revision: '' })).toMatch(/^there is no earlier revision/);
  expect(action?.decide({ revision: '3' })).toMatchObject({
    warnings: expect.arrayContaining([expect.stringContaining('until the template changes')]),
  });
});

test('deleting requires typing the job name and cannot be undone', () => {
  const { typed, noUndo } = plan('delete');
  expect([typed, noUndo]).toEqual(['checkout', expect.stringContaining('cannot be undone')]);
});
