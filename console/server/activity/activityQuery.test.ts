import { expect, test } from '@jest/globals';
import type { ActivityEntry } from '../../wire.ts';
import { splitQuery } from './activityQuery.ts';

const entry = (kind: string, status: string, object?: string): ActivityEntry =>
  ({ kind, status, details: object === undefined ? {} : { object } }) as unknown as ActivityEntry;
const ENTRIES = [
  entry('task', 'FAILED'),
  entry('task', 'RUNNING'),
  entry('agent', 'AgentLost', 'Agent'),
  entry('job', 'CHANGED', 'ServiceJob'),
  entry('cluster', 'DELETED', 'Quota'),
];

test.each([
  ['limit=7', [0, 1, 2, 3, 4], '7'],
  ['limit=7&only=trouble', [0, 2], '1000'],
  ['limit=7&only=people', [3, 4], '1000'],
])('the query %s selects the entries %j', (given, taken, limit) => {
  const { isWanted, query, enough } = splitQuery(new URLSearchParams(given));
  expect(ENTRIES.flatMap((item, index) => (isWanted(item) ? [index] : []))).toEqual(taken);
  // The journal refuses parameters that it does not know.
  expect([query.toString(), enough]).toEqual([`limit=${limit}`, 7]);
});

test.each([{ by: 'mezzo' }, { deletedOwner: 'CronJob/nightly' }])(
  'a deletion with %j is no change by a person',
  (details) => {
    const deletion = { ...entry('job', 'DELETED'), details: { object: 'AdhocJob', ...details } };
    expect(splitQuery(new URLSearchParams('only=people')).isWanted(deletion as ActivityEntry)).toBe(
      false,
    );
  },
);

test('rejects an unknown `only` value and lists the valid ones', () => {
  expect(() => splitQuery(new URLSearchParams('only=constructor'))).toThrow(/trouble, people/);
});
