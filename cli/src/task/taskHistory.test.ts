import { expect, test } from '@jest/globals';
import { startedNote } from '../../../common/schema/cronRun.ts';
import type { JournalEntry } from '../journal/readJournal.ts';
import type { Ask } from '../operator/askOperator.ts';
import { endsIn, formatEnds, runsIn } from './taskHistory.ts';

const entry = (status: string, details: JournalEntry['details'] = {}): JournalEntry => ({
  timestamp: '2026-01-01T00:10:01.000Z',
  job: 'ServiceJob/shop/web',
  status,
  message: 'exited with 3',
  details: { pod: 'web-1a2b3c-2-0', agent: 'node-1', instance: 2, ...details },
});

test('formats ended tasks as a table, with the last log lines under each row', () => {
  const ends = [
    entry('FAILED', { reason: 'Error', lastLines: 'no such table\nbye\n' }),
    entry('LOST', { instance: 11, reason: 'NodeUnreachable', lastLines: 'only this\n' }),
  ];
  expect(formatEnds(ends).split('\n')).toEqual([
    'ENDED                 INSTANCE  STATE   REASON           AGENT   MESSAGE',
    '2026-01-01T00:10:01Z  2         FAILED  Error            node-1  exited with 3',
    '    no such table',
    '    bye',
    '2026-01-01T00:10:01Z  11        LOST    NodeUnreachable  node-1  exited with 3',
  ]);
});

test('reads ended tasks page by page until it has enough', async () => {
  const pages = [
    { entries: [entry('RUNNING'), entry('FAILED')], next: '5/task/a' },
    { entries: [entry('KILLED', { instance: 7 }), entry('FINISHED')], next: '3/task/b' },
    { entries: [entry('LOST')] },
  ];
  const asked: string[] = [];
  const ask: Ask = <T>(path: string) => {
    asked.push(path);
    return Promise.resolve(pages[asked.length - 1] as T);
  };
  const found = await endsIn(ask, { job: 'ServiceJob/shop/web' }, { count: 2, instance: 2 });
  expect(found.map(({ status }) => status)).toEqual(['FAILED', 'FINISHED']);
  expect(asked).toEqual([
    '/api/journal?kind=task&job=ServiceJob%2Fshop%2Fweb&limit=1000',
    '/api/journal?kind=task&job=ServiceJob%2Fshop%2Fweb&limit=1000&after=5%2Ftask%2Fa',
  ]);
});

test("lists a cron job's runs from the journal, plus manual runs that still exist in the cluster", async () => {
  const started = (run: string, timestamp: string): JournalEntry => ({
    ...entry('RunStarted'),
    timestamp,
    message: startedNote(run, timestamp),
  });
  const third = started('tick-3', '2026-01-03T00:00:00.000Z');
  const first = started('tick-1', '2026-01-01T00:00:00.000Z');
  const page: unknown = { entries: [third, entry('CronMissed'), first] };
  const ask: Ask = <T>() => Promise.resolve(page as T);
  const kept = [
    { kind: 'AdhocJob', metadata: { name: 'tick-3', creationTimestamp: '2026-01-03T00:00:01Z' } },
    { kind: 'AdhocJob', metadata: { name: 'tick-2', creationTimestamp: '2026-01-02T00:00:00Z' } },
  ];
  expect(await runsIn(ask, 'CronJob/shop/tick', kept)).toEqual(['tick-3', 'tick-2', 'tick-1']);
});
