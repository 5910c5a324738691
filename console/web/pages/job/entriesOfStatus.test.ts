import { expect, test } from '@jest/globals';
import { entriesOfStatus } from './entriesOfStatus.ts';

test('converts all events in a job status to entries, newest first', () => {
  const entries = entriesOfStatus('ServiceJob/shop/checkout', {
    update: { events: [{ at: '2026-12-24T02:51:09Z', state: 'ROLLING_FORWARD', revision: 14 }] },
    preempted: [
      {
        id: 'p1',
        at: '2026-12-24T03:04:40Z',
        pod: 'shop/checkout-x-1-0',
        by: 'ServiceJob/ml/train',
        rule: 'tier',
      },
    ],
    recentFailures: [{ pod: 'checkout-x-2-0', at: '2026-12-24T03:11:02Z', message: 'exit 1' }],
  });
  expect(entries.map(({ message }) => message)).toEqual([
    'exit 1',
    'shop/checkout-x-1-0 was preempted by ServiceJob/ml/train: tier',
    'Update to revision 14: rolling forward',
  ]);
  expect(new Set(entries.map(({ id }) => id)).size).toBe(3);
});
