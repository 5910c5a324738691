import { expect, test } from '@jest/globals';
import type { AdhocJobObject, CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { adhocJobRow, cronJobRow } from './decideRows.ts';

const SUMS = { tasks: 0, allocated: {}, revocable: {}, offered: {} };
const CRON = {
  metadata: { name: 'tick', namespace: 'apps' },
  spec: { schedule: '0 * * * *', jobTemplate: { spec: { role: 'eng' } } },
  status: { activeCount: 1 },
} as CronJobObject;

const saying = (reason: string, message: string) => ({
  conditions: [{ type: 'Succeeded', status: 'Unknown', reason, message }],
});

function shownWith(status: object) {
  const run = { metadata: { name: 'tick-7', namespace: 'apps' }, spec: {}, status };
  const { counts, why, waitingSince } = cronJobRow(CRON, SUMS, [run as AdhocJobObject]);
  // The overview reports the wait of the run itself, and must not report it twice.
  expect([counts?.['pending'], waitingSince]).toEqual([undefined, undefined]);
  return [counts?.['running'], counts?.['waiting'] ?? 0, why];
}

test.each([
  ['lacks capacity', { counts: { pending: 1 }, pending: { summary: 'no node fits' } }],
  ['is throttled', { counts: { throttled: 1 }, ...saying('Running', 'no node fits') }],
  ['has no image', { counts: { starting: 1 }, ...saying('ImagePullBackOff', 'no node fits') }],
  ['is refused', saying('Forbidden', 'no node fits')],
])('a run that %s counts as waiting, and its CronJob says why', (_how, status) => {
  expect(shownWith(status)).toEqual([0, 1, 'run tick-7: no node fits']);
});

test.each([
  ['is new', {}],
  ['starts', { counts: { starting: 1 }, ...saying('Running', '1 starts') }],
  ['runs in part', { counts: { running: 1, pending: 1 }, pending: { summary: 'no node fits' } }],
  ['has just ended', { result: 'Failed', counts: { pending: 1 }, ...saying('Forbidden', 'no') }],
])('a run that %s does not wait', (_how, status) => {
  expect(shownWith(status)).toEqual([1, 0, undefined]);
});

test.each([
  ['Stopped', true],
  ['RanTooLong', undefined],
])('a run that ended with the reason %s has the cell stopped: %s', (reason, stopped) => {
  const run = { ...CRON, spec: {}, status: { result: 'Failed', ...saying(reason, '') } };
  expect(adhocJobRow(run as object as AdhocJobObject, SUMS).stopped).toBe(stopped);
});
