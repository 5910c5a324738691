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

  test('deletes usage only when nothing else is left, in whole hours, and says so', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'journal-'));
    const path = join(folder, 'journal.db');
    const journal = createSqlJournal({ kind: 'file', path, maxBytes: 500_000 });
    const write = (hour: number, kind: 'use' | 'task', count: number) =>
      journal.append(
        Array.from({ length: count }, (_, at) => entry(`${kind}-${hour}-${at}`, hour, { kind })),
      );
    const read = async (kind: 'use' | 'gap') =>
      (await journal.read({ kind, limit: 10_000 })).entries;
    await write(1, 'use', 70);
    for (let hour = 2; hour < 40; hour += 1) expect(await write(hour, 'task', 100)).toEqual([]);
    expect(await read('use')).toHaveLength(70);

    let lost = 0;
    for (let hour = 40; hour < 80; hour += 1)
      for (const { lostEarlier = 0 } of await write(hour, 'use', hour % 2 ? 70 : 30))
        lost += lostEarlier;
    const [usage, gaps] = [await read('use'), await read('gap')];
    const oldest = usage.at(-1)?.timestampMs ?? 0;
    expect([lost > 0, usage.length + lost]).toEqual([true, 70 + 2_000]);
    expect(usage.filter(({ timestampMs }) => timestampMs === oldest)).toHaveLength(
      oldest % 2 ? 70 : 30,
    );
    expect(gaps).toMatchObject([{ details: { sinceMs: 0, untilMs: oldest - 1 } }]);
    await journal.close();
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
