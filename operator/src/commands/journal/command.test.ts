import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { entry } from '../../../../test/contract/journal.contract.ts';
import { createSqlJournal } from '../../journal/store/sqlJournal.ts';
import { type JournalTools, journalCommand } from './command.ts';

describe('(describe) the `operator journal` command', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'journal-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));
  const at = (name: string) => join(folder, name);
  const open = (name: string) => createSqlJournal({ kind: 'file', path: at(name) });
  const runWith = async (more: Partial<JournalTools>, ...args: readonly string[]) => {
    const said: string[] = [];
    const code = await journalCommand(args, {
      open: createSqlJournal,
      write: (text) => said.push(text),
      ...more,
    });
    return { code, said: said.join('') };
  };
  const run = (...args: readonly string[]) => runWith({}, ...args);
  async function write(name: string, ids: readonly string[]): Promise<void> {
    const journal = open(name);
    await journal.append(ids.map((id) => entry(id, 5)));
    await journal.close();
  }
  async function count(name: string): Promise<number> {
    const journal = open(name);
    const { entries } = await journal.read({ limit: 10_000 });
    await journal.close();
    return entries.length;
  }

  test('backs up a journal that is in use, and restores the backup with `copy`', async () => {
    const ids = Array.from({ length: 2_500 }, (_, index) => `entry-${index}`);
    await write('first.db', ids);
    const inUse = open('first.db');
    await inUse.read({ limit: 1 });
    expect(await run('backup', at('first.db'), at('saved.db'))).toEqual({
      code: 0,
      said: '2500 entries copied\n',
    });
    await inUse.close();
    expect(readdirSync(folder).toSorted()).toEqual(['first.db', 'saved.db']);
    await write('second.db', ['entry-1', 'other']);
    expect((await run('copy', at('saved.db'), at('second.db'))).code).toBe(0);
    expect(await count('second.db')).toBe(2_501);
  });

  test('writes JSON lines to standard output, and reads them from standard input', async () => {
    const ids = Array.from({ length: 1_500 }, (_, index) => `entry-${index}`);
    await write('first.db', ids);
    const environment = { MEZZO_JOURNAL: at('first.db') };
    const output = createWriteStream(at('saved'));
    const saved = await runWith({ environment, output }, 'copy', 'MEZZO_JOURNAL', '-');
    expect(saved).toEqual({ code: 0, said: '1500 entries copied\n' });
    const [first = ''] = gunzipSync(readFileSync(at('saved')))
      .toString()
      .split('\n');
    expect(JSON.parse(first)).toMatchObject({ kind: 'task', timestampMs: 5 });
    const input = createReadStream(at('saved'));
    expect((await runWith({ input }, 'copy', '-', at('second.db'))).code).toBe(0);
    expect(await count('second.db')).toBe(1_500);
  });

  test("keeps the operators' shared journal within the size of its volume when copying into it", async () => {
    const ids = Array.from({ length: 10_000 }, (_, index) => `entry-${index}`);
    await write('first.db', ids);
    const environment = { MEZZO_JOURNAL: at('second.db'), MEZZO_JOURNAL_VOLUME: '3Mi' };
    const copied = await runWith({ environment }, 'copy', at('first.db'), 'MEZZO_JOURNAL');
    expect(copied.code).toBe(0);
    const kept = await count('second.db');
    expect(kept).toBeGreaterThan(0);
    expect(kept).toBeLessThan(ids.length);
  });

  test('rejects a truncated .jsonl.gz file', async () => {
    await write('first.db', ['a', 'b']);
    expect((await run('backup', at('first.db'), at('saved.jsonl.gz'))).code).toBe(0);
    expect(readdirSync(folder).toSorted()).toEqual(['first.db', 'saved.jsonl.gz']);
    writeFileSync(at('part.jsonl.gz'), readFileSync(at('saved.jsonl.gz')).subarray(0, -9));
    const { code, said } = await run('copy', at('part.jsonl.gz'), at('second.db'));
    expect(code).toBe(1);
    expect(said).toContain('the input is truncated');
  });

  test('reads the last line of a file that has no trailing newline', async () => {
    await write('first.db', ['a', 'b']);
    await run('backup', at('first.db'), at('saved.jsonl.gz'));
    const lines = gunzipSync(readFileSync(at('saved.jsonl.gz'))).toString();
    writeFileSync(at('edited.jsonl.gz'), gzipSync(lines.trimEnd()));
    const { said } = await run('copy', at('edited.jsonl.gz'), at('second.db'));
    expect(said).toBe('2 entries copied\n');
  });

  test('shows its options', async () => {
    const { code, said } = await run('copy', '--help');
    expect(code).toBe(0);
    expect(said).toMatch(/^usage: /);
  });

  test.each([
    [[], 'expected copy FROM TO or backup FROM FILE'],
    [['copy', 'missing.db', 'new.db'], 'there is no file missing.db'],
    [['copy', 'missing.jsonl.gz', 'new.db'], 'there is no file missing.jsonl.gz'],
    [['copy', 'MEZZO_JOURNAL', '-'], 'MEZZO_JOURNAL is not set'],
    [['backup', 'package.json', 'package.json'], 'package.json already exists'],
    [['backup', 'package.json', 'postgres://a:hidden@db/b'], 'can only write to a file'],
    [['copy', 'mysql://a:hidden@db/b', 'new.db'], 'a journal is a file'],
  ])('refuses %j', async (args, why) => {
    const { code, said } = await run(...args);
    expect(code).toBe(2);
    expect(said).toContain(why);
    expect(said).not.toContain('hidden');
  });

  test('leaves no partial backup behind after a failure', async () => {
    expect((await run('backup', 'package.json', at('saved.db'))).code).toBe(1);
    expect(existsSync(at('saved.db'))).toBe(false);
  });
});
