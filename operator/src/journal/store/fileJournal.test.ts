import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Journal } from '../../../../common/ports/journal.ts';
import { entry } from '../../../../test/contract/journal.contract.ts';
import { createSqlJournal } from './sqlJournal.ts';

let folder: string;
let path: string;
let journal: Journal;
const open = (at = path): Journal => createSqlJournal({ kind: 'file', path: at });

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'journal-'));
  path = join(folder, 'journal.db');
  journal = open();
  await journal.append([entry('a', 1), entry('hour', 2, { kind: 'use' }), entry('b', 3)]);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns what a restarted process finds. */
async function idsIn(at = path): Promise<readonly string[]> {
  const again = open(at);
  const { entries } = await again.read({ limit: 100 });
  await again.close();
  return entries.map(({ id }) => id).toSorted();
}

const GAP = 'gap/journal/1/3/2';
const removeAll = () => readdirSync(folder).forEach((name) => rmSync(join(folder, name)));

async function replace(): Promise<void> {
  const other = open(join(folder, 'other.db'));
  await other.append([entry('restored', 1)]);
  await other.close();
  renameSync(join(folder, 'other.db'), path);
}

test.each([
  { what: 'is removed', act: () => rmSync(path), more: [] },
  { what: 'is removed with its log', act: removeAll, more: [] },
  { what: 'is replaced', act: replace, more: ['restored'] },
])(
  'a file that $what loses no usage and no new entry, and the gap is reported once',
  async ({ act, more }) => {
    await act();
    expect(await journal.append([entry('c', 4)])).toEqual([
      { id: GAP, lostEarlier: 2, reason: expect.stringContaining('removed or replaced') },
    ]);
    expect(await journal.append([entry('d', 5)])).toEqual([]);
    await journal.close();
    expect(await idsIn()).toEqual(['c', 'd', GAP, 'hour', ...more]);
  },
);

test.each(['reader', 'writer'])(
  'both threads go on with the new file if the %s notices first',
  async (first) => {
    const reader = open();
    await reader.read({ limit: 1 });
    await replace();
    if (first === 'reader') await reader.read({ limit: 1 });
    expect(await journal.append([entry('c', 4)])).toMatchObject([{ id: GAP }]);
    expect((await reader.read({ limit: 1 })).entries).toEqual([entry('c', 4)]);
    await Promise.all([reader.close(), journal.close()]);
    expect(await idsIn()).toEqual(['c', GAP, 'hour', 'restored']);
  },
);

test('a file that is moved away stays whole, and a journal that is then closed keeps the usage', async () => {
  renameSync(path, join(folder, 'moved.db'));
  await journal.close();
  expect(await idsIn(join(folder, 'moved.db'))).toEqual(['a', 'b', 'hour']);
  expect(await idsIn()).toEqual([GAP, 'hour']);
});

test('writes fail while the folder is gone, and the usage is kept until it is back', async () => {
  rmSync(folder, { recursive: true });
  await expect(journal.append([entry('c', 4)])).rejects.toThrow('unable to open database file');
  mkdirSync(folder);
  await journal.append([entry('c', 4)]);
  await journal.close();
  expect(await idsIn()).toEqual(['c', GAP, 'hour']);
});

test('a damaged file that is removed leaves a gap that includes the usage', async () => {
  const database = new DatabaseSync(path);
  database.exec('DROP TABLE journal');
  database.close();
  removeAll();
  expect(await journal.append([entry('c', 4)])).toMatchObject([{ lostEarlier: 1 }]);
  const { entries } = await journal.read({ kind: 'gap', limit: 9 });
  await journal.close();
  expect(entries).toMatchObject([{ details: { sinceMs: 0, usage: 'lost' } }]);
});
