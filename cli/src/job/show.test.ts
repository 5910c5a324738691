import { expect, test } from '@jest/globals';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { anyCause, pendingFor } from '../../../test/support/waits.ts';
import type { JobObject } from '../objects.ts';
import { describeJob, explainJob } from './show.ts';

const job = (message: string, causes?: readonly WaitCause[]): JobObject => ({
  kind: 'ServiceJob',
  metadata: { name: 'web' },
  spec: { role: 'shop' },
  status: {
    conditions: [{ type: 'Ready', status: 'False', reason: 'X', message }],
    ...(causes && { pending: { instances: 2, ...pendingFor(...causes) } }),
  },
});

test.each<[string, string, readonly WaitCause[] | undefined, string]>([
  ['runs', '2 of 2 instances run', undefined, '2 of 2 instances run'],
  [
    'waits',
    '0 of 2 run, 2 wait: no capacity',
    [anyCause('no capacity')],
    '0 of 2 run, 2 wait: no capacity',
  ],
  [
    'backs off: the condition does not say until when',
    '0 of 2 run, 2 wait: backing off; exit code 3',
    [anyCause('backing off'), { code: 'NextTry', untilMs: Date.parse('2026-01-01T00:00:30Z') }],
    '0 of 2 run, 2 wait: backing off; next try at 2026-01-01T00:00:30Z; exit code 3',
  ],
  [
    'waits for capacity after a failed update, which is all that its condition says',
    '1 of 3 run; the update failed',
    [
      { code: 'NoNodeFits', count: 2 },
      { code: 'NodesRefuse', count: 2, veto: { code: 'Insufficient', detail: '$&' } },
    ],
    '1 of 3 run; the update failed\n2 wait: none of 2 nodes fits; 2 nodes have too little $& free',
  ],
])('mezzo job why explains a job that %s', (_what, message, causes, text) => {
  expect(explainJob(job(message, causes))).toBe(text);
});

test('mezzo job why adds the place in the queue', () => {
  const waiting = job('no capacity');
  const status = {
    ...waiting.status,
    pending: { instances: 1, summary: 'no capacity', position: 3 },
  };
  expect(explainJob({ ...waiting, status })).toBe(
    'no capacity\nthe job is number 3 in the queue of its role',
  );
});

test('the status of a job warns about fields that the cluster drops', () => {
  const conditions = [
    {
      type: 'FieldsDropped',
      status: 'True',
      reason: 'FieldsDropped',
      message: 'without hostUsers',
    },
    { type: 'Ready', status: 'True', reason: 'AllInstancesRunning', message: '1 of 1 run' },
  ];
  const text = describeJob({ ...job(''), status: { conditions } }, [], new Date(0));
  expect(text.split('\n').slice(1)).toEqual(['1 of 1 run', 'warning: without hostUsers']);
});

test.each([
  ['SlaEnforced', 'False', true],
  ['SlaEnforced', 'True', false],
  ['Discoverable', 'Unknown', true],
  ['ConfigFollowed', 'False', true],
  ['Oversized', 'False', false],
  ['Stalled', 'False', false],
  ['Ready', 'False', false],
])('the condition %s with the status %s is shown as a warning: %s', (type, status, isShown) => {
  const conditions = [{ type, status, reason: 'X', message: 'why' }];
  const text = describeJob({ ...job(''), status: { conditions } }, [], new Date(0));
  expect(text.includes('warning: why')).toBe(isShown);
});
