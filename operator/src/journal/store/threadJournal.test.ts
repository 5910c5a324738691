import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { entry } from '../../../../test/contract/journal.contract.ts';
import { createThreadJournal } from './threadJournal.ts';

test('a journal in a worker thread recovers once its folder exists, and reopens after it was closed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'journal-'));
  const journal = createThreadJournal({ kind: 'file', path: join(folder, 'late', 'journal.db') });
  await expect(journal.append([entry('a', 1)])).rejects.toThrow('unable to open database file');
  mkdirSync(join(folder, 'late'));
  await journal.append([entry('a', 1)]);
  await journal.close();
  expect(await journal.read({ limit: 1 })).toEqual({ entries: [entry('a', 1)] });
  expect(await journal.prune(2, 10)).toBe(1);
  await journal.close();
  rmSync(folder, { recursive: true });
});

test('searches do not block writes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'journal-'));
  const journal = createThreadJournal({ kind: 'file', path: join(folder, 'journal.db') });
  await journal.append(Array.from({ length: 10_000 }, (_, at) => entry(`entry-${at}`, at)));
  await journal.read({ limit: 1 });
  let answered = 0;
  const searches = Array.from({ length: 30 }, async () => {
    await journal.read({ limit: 10_000 });
    answered += 1;
  });
  await journal.append([entry('new', 10_000)]);
  expect(answered).toBeLessThan(searches.length);
  await Promise.all(searches);
  await journal.close();
  rmSync(folder, { recursive: true });
});
