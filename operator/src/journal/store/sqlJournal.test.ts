import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, test } from '@jest/globals';
import {
  describeJournal,
  entry,
  refuseRoleIn,
} from '../../../../test/contract/journal.contract.ts';
import { createSqlJournal } from './sqlJournal.ts';

describe('a journal in a SQLite file', () => {
  describeJournal(() => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    const path = join(folder, 'journal.db');
    return {
      open: () => createSqlJournal({ kind: 'file', path }),
      refuseRole: (role) => refuseRoleIn(path, role),
      clear: () => rmSync(folder, { recursive: true }),
    };
  });

  test('keeps the newest entries and stops growing when it is full', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    const path = join(folder, 'journal.db');
    const maxBytes = 1_000_000;
    const journal = createSqlJournal({ kind: 'file', path, maxBytes });
    for (let batch = 0; batch < 100; batch += 1) {
      const entries = Array.from({ length: 100 }, (_, at) => entry(`${batch}-${at}`, batch));
      await journal.append(entries);
    }
    const kept = (await journal.read({ limit: 10_000 })).entries;
    expect(kept[0]?.timestampMs).toBe(99);
    expect(kept.length).toBeGreaterThan(500);
    expect(kept.length).toBeLessThan(9_000);
    await journal.close();
    expect(statSync(path).size).toBeLessThan(1.5 * maxBytes);
    rmSync(folder, { recursive: true });
  });

  test.each([
    ["role = 'eng'", 'journal_by_role'],
    ["namespace = 'web'", 'journal_by_namespace'],
    ["kind = 'preemption'", 'journal_of_preemption'],
  ])('uses an index to find the few entries with %s', async (filter, index) => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    const path = join(folder, 'journal.db');
    const journal = createSqlJournal({ kind: 'file', path });
    await journal.append([entry('a', 1)]);
    await journal.close();
    const database = new DatabaseSync(path);
    const question = `SELECT * FROM journal WHERE ${filter} ORDER BY timestamp_ms DESC LIMIT 100`;
    const plan = database.prepare(`EXPLAIN QUERY PLAN ${question}`).all();
    expect(JSON.stringify(plan)).toContain(index);
    database.close();
    rmSync(folder, { recursive: true });
  });
});
