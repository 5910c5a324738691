import { expect, test } from '@jest/globals';
import { withCause, withoutCause } from './cause.ts';

const JOB = { kind: 'ServiceJob', metadata: { name: 'web' }, spec: { role: 'eng' } };

test('stores a trimmed reason as the change cause, and stores none if it is blank', () => {
  const first = withCause(JOB, ' fix for #4411 ');
  expect(first).toEqual({
    ...JOB,
    metadata: { name: 'web', annotations: { 'kubernetes.io/change-cause': 'fix for #4411' } },
  });
  expect(withoutCause(first)).toEqual(JOB);
  expect(withCause(JOB, ' ')).toEqual(JOB);
});

test('removes both the change cause and its timestamp, as written by the mezzo CLI', () => {
  const annotations = {
    'kubernetes.io/change-cause': 'release',
    'mezzo.dev/change-cause-at': '2026-01-01T00:00:00.000Z',
  };
  expect(withoutCause({ ...JOB, metadata: { name: 'web', annotations } })).toEqual(JOB);
});

test('preserves other annotations', () => {
  const metadata = { name: 'web', annotations: { team: 'shop' } };
  expect(withoutCause(withCause({ ...JOB, metadata }, 'why'))).toEqual({ ...JOB, metadata });
});
