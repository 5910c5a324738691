import { expect, test } from '@jest/globals';
import { firstLimitAction } from './firstLimitAction.ts';

const eng = { role: 'eng/web', consumed: { cpus: 4_000 }, allocated: { cpus: 3_000 } };
const { decide } = firstLimitAction(eng);

test('creates a Quota with only the limits that were filled in', () => {
  expect(decide({ cpus: '100', mem: '', gpus: ' ' })).toMatchObject({
    write: {
      method: 'POST',
      path: 'apis/mezzo.dev/v1alpha1/quotas',
      body: { metadata: { name: 'eng-web' }, spec: { role: 'eng/web', limits: { cpus: '100' } } },
    },
    undo: { kind: 'delete' },
  });
});

test('works for the default role *, although it has no Role object and * is not a valid object name', () => {
  const { fields, ...action } = firstLimitAction({ ...eng, role: '*', consumed: {} });
  expect(fields?.[0]?.label).toBe('CPU, 3 consumed');
  expect(action.decide({ cpus: '3' })).toMatchObject({
    write: { body: { metadata: { name: expect.stringMatching(/^[a-z0-9-]+$/) } } },
  });
});

test.each([
  [{ cpus: '' }, /^fill in/],
  [{ cpus: 'many' }, /^cpus must be an amount/],
  [{ cpus: '3' }, /holds more cpus/],
])('rejects %j with a reason', (values, reason) => {
  expect(decide(values)).toMatch(reason);
});
