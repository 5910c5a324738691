import { expect, test } from '@jest/globals';
import { FRAMEWORKS, QUOTAS } from '../../../../common/schema/mezzoKinds.ts';
import { decideWriteEntries } from './decideWriteEntries.ts';

test('records an operator API call once per changed object, with its caller', () => {
  const entries = decideWriteEntries({
    nowMs: 5,
    scheduler: 'one',
    call: {
      kind: 'SET_QUOTA',
      principal: 'alice',
      writes: [
        { verb: 'create', ref: QUOTAS, object: { metadata: { name: 'eng' } } },
        { verb: 'delete', ref: FRAMEWORKS, name: 'spark', namespace: 'tenants' },
      ],
    },
  });
  expect(entries).toMatchObject([
    { kind: 'cluster', subject: 'eng', status: 'SET_QUOTA', message: 'created by alice' },
    { kind: 'framework', subject: 'spark', namespace: 'tenants', message: 'deleted by alice' },
  ]);
  expect(entries[0]?.id).not.toBe(entries[1]?.id);
});
