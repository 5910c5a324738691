import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { type RunningServer, startServer } from '../../../common/http/server.ts';
import type { Journal, JournalEntry } from '../../../common/ports/journal.ts';
import { JOURNAL_CALL_PATH } from '../../../common/schema/http/journalCall.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { describeJournal, entry, refuseRoleIn } from '../../../test/contract/journal.contract.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { createHttpJournal } from '../journal/store/httpJournal.ts';
import { createSqlJournal } from '../journal/store/sqlJournal.ts';
import { createAuthenticator } from './auth/authenticator.ts';
import { createJournalStoreApp } from './journalStore.ts';

/** Starts a journal store that treats each token as the name of its principal. */
const serve = (journal: Journal): Promise<RunningServer> => {
  const clock = createSystemClock();
  const authenticator = createAuthenticator({
    bearer: {
      check: (token) =>
        Promise.resolve(
          token === 'bad'
            ? { kind: 'rejected', message: 'bad token' }
            : { kind: 'principal', principal: { name: token, groups: [] } },
        ),
    },
  });
  const app = createJournalStoreApp({
    journal,
    authenticator,
    client: 'operator',
    clock,
    log: silentLog,
  });
  return startServer({ app, host: '127.0.0.1', port: 0, clock, log: silentLog });
};

describe('a journal served by another process', () => {
  describeJournal(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    const path = join(folder, 'journal.db');
    const tokenFile = join(folder, 'token');
    writeFileSync(tokenFile, 'operator\n');
    const kept = createSqlJournal({ kind: 'file', path });
    const server = await serve(kept);
    const url = `http://127.0.0.1:${server.port}`;
    return {
      open: () => createHttpJournal({ kind: 'http', url, tokenFile }),
      refuseRole: (role) => refuseRoleIn(path, role),
      clear: async () => {
        await server.close(0);
        await kept.close();
        rmSync(folder, { recursive: true });
      },
    };
  });
});

test('the client of a journal server does not follow a redirect', async () => {
  const paths: unknown[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url);
    response.writeHead(307, { location: '/elsewhere' }).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const journal = createHttpJournal({ kind: 'http', url });
  try {
    await expect(journal.prune(0, 1)).rejects.toThrow('answered 307');
    expect(paths).toEqual([JOURNAL_CALL_PATH]);
  } finally {
    await journal.close();
    server.close();
  }
});

test('a batch that is refused for its size is split, and only an entry that is too large alone is lost', async () => {
  const stored: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      if (body.length > 1_000) return response.writeHead(413).end();
      stored.push(...(JSON.parse(body) as { entries: JournalEntry[] }).entries.map(({ id }) => id));
      return response.end('{"value":[]}');
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const journal = createHttpJournal({ kind: 'http', url });
  const entries = ['a', 'b', 'c', 'd', 'e', 'f'].map((id) =>
    entry(id, 1, id === 'b' ? { message: 'x'.repeat(1_000) } : {}),
  );
  try {
    const reason = expect.stringContaining('413');
    expect(await journal.append(entries)).toEqual([{ id: 'b', reason }]);
    expect(stored).toEqual(['a', 'c', 'd', 'e', 'f']);
  } finally {
    await journal.close();
    server.close();
  }
});

describe("the journal store's HTTP API", () => {
  let journal: Journal;
  let server: RunningServer;
  beforeEach(async () => {
    journal = createSqlJournal({ kind: 'file', path: ':memory:' });
    server = await serve(journal);
  });
  afterEach(async () => {
    await server.close(0);
    await journal.close();
  });
  const post = (call: unknown, token = 'operator') =>
    fetch(`http://127.0.0.1:${server.port}${JOURNAL_CALL_PATH}`, {
      method: 'POST',
      headers: token === '' ? {} : { authorization: `Bearer ${token}` },
      body: JSON.stringify(call),
    });
  const everything = { method: 'read', query: { limit: 10 } };

  test.each([
    ['', 401],
    ['bad', 401],
    ['agent', 403],
    ['operator', 200],
  ])('answers the caller "%s" with status %i', async (token, status) => {
    expect((await post(everything, token)).status).toBe(status);
  });

  test.each([
    {},
    { method: 'close' },
    { method: 'read', query: { limit: 0 } },
    { method: 'prune', beforeMs: 1, limit: 1, role: 'web' },
  ])('returns 400 for the call %j', async (call) => {
    expect((await post(call)).status).toBe(400);
  });

  test('stores the valid entries of a batch and reports the invalid entry', async () => {
    const bad = { ...entry('b', 2), timestampMs: 'today' };
    const reply = await post({ method: 'append', entries: [entry('a', 1), bad] });
    expect(await reply.json()).toMatchObject({ value: [{ id: 'b' }] });
    expect((await journal.read({ limit: 10 })).entries).toEqual([entry('a', 1)]);
  });

  test('returns 503 when the database fails', async () => {
    expect((await post(everything)).status).toBe(200);
    await journal.close();
    expect((await post(everything)).status).toBe(503);
  });
});
