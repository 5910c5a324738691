import { expect, test } from '@jest/globals';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { decideMissedEnd, lifeStepOf } from './decideMissedEnd.ts';

const entry = (id: string, status: string): JournalEntry => ({
  id,
  status,
  timestampMs: 1,
  kind: 'task',
  namespace: 'apps',
  subject: 'web',
  job: '',
  role: 'r',
  message: '',
  scheduler: 'old',
  details: { by: 'helm', pod: 'p' },
});

test.each([
  ['object', 'CREATED CHANGED', false],
  ['task', 'ASSIGNED RUNNING', false],
  ['task', 'DELETED FINISHED FAILED KILLED LOST ERROR DROPPED GONE GONE_BY_OPERATOR', true],
  ['task', 'KILLING NOT_KILLED KILLED_SOON', undefined],
  ['event', 'CREATED FAILED', undefined],
])('for an entry of a(n) %s, each of %s is an end: %s', (source, statuses, isEnd) => {
  for (const status of statuses.split(' '))
    expect(lifeStepOf(entry(`${source}/u/1`, status))).toEqual(
      isEnd === undefined ? undefined : { uid: 'u', key: 'u/web', isEnd },
    );
});

test.each([
  [
    'task/u/RUNNING/5',
    { id: 'task/u/web/LOST', status: 'LOST', details: { pod: 'p', reason: 'PodRemoved' } },
  ],
  ['object/u/3', { id: 'object/u/DELETED', status: 'DELETED', details: { pod: 'p' } }],
])('the missed end after %s has no author', (id, end) => {
  const [last, now] = [entry(id, 'RUNNING'), { nowMs: 9, scheduler: 'new' }];
  const message = expect.stringContaining('no operator recorded when');
  expect(decideMissedEnd(last, now)).toEqual({
    ...last,
    ...end,
    timestampMs: 9,
    scheduler: 'new',
    message,
  });
});
