import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { shortHash } from '../../../../common/model/hash.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';
import { createSqlJournal } from '../../journal/store/sqlJournal.ts';

const entry = (id: string, timestampMs: number): JournalEntry => ({
  id,
  timestampMs,
  kind: 'task',
  namespace: 'web',
  subject: id,
  job: 'ServiceJob/web/shop',
  role: 'eng',
  status: 'FAILED',
  message: 'exit code 3',
  scheduler: 'one',
  details: { exitCode: 3 },
});

describe('GET /api/journal', () => {
  const journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  let api: ApiHarness;
  beforeEach(async () => {
    api = await ApiHarness.start({ journal });
    await journal.append([entry('task/a', 1_000), entry('task/b', 2_000), entry('task/c', 3_000)]);
  });
  afterEach(() => api.stop());
  const get = (query: string) => api.get(`/api/journal${query}`, { authorization: 'Bearer alice' });

  test('requires credentials and rejects POST', async () => {
    expect((await api.get('/api/journal')).status).toBe(401);
    expect((await api.post({}, {}, '/api/journal')).status).toBe(405);
  });

  test('returns pages, newest first', async () => {
    const first = (await (await get('?limit=2&job=ServiceJob/web/shop')).json()) as {
      entries: { id: string; timestamp: string }[];
      next: string;
    };
    expect(first.entries.map(({ id }) => id)).toEqual(['task/c', 'task/b']);
    expect(first.entries[0]?.timestamp).toBe('1970-01-01T00:00:03.000Z');
    const second = await get(`?limit=2&after=${encodeURIComponent(first.next)}`);
    expect(await second.json()).toMatchObject({ entries: [{ id: 'task/a', status: 'FAILED' }] });
  });

  test.each([
    ['among thousands of entries with the same time', '500/~HASH', ['same/0004', 'same/0003']],
    ['whose entry has been pruned', '3000/~gone', ['task/b', 'task/a']],
  ])('continues after a cursor %s', async (_what, cursor, ids) => {
    const many = Array.from({ length: 1_100 }, (_, index) => String(index).padStart(4, '0'));
    await journal.append(many.map((number) => entry(`same/${number}`, 500)));
    const after = cursor.replace('HASH', shortHash('same/0005', 11));
    const response = await get(`?limit=2&after=${encodeURIComponent(after)}`);
    await journal.prune(501, many.length);
    expect(await response.json()).toMatchObject({ entries: ids.map((id) => ({ id })) });
  });

  test('filters by since and until', async () => {
    const response = await get('?since=1970-01-01T00:00:02Z&until=1970-01-01T00:00:03Z');
    expect(await response.json()).toMatchObject({ entries: [{ id: 'task/b' }] });
  });

  test.each([
    '?limit=0',
    '?limit=many',
    '?kind=nonsense',
    '?since=yesterday',
    '?after=x',
    '?after=3000/task/c',
    '?rolle=eng',
    '?role=a&role=b',
  ])('refuses %s', async (query) => {
    expect((await get(query)).status).toBe(400);
  });
});
