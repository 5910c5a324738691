import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { written } from '../../../cli/src/print.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { journalCommand } from '../../../operator/src/commands/journal/command.ts';
import type { SqlPlace } from '../../../operator/src/journal/store/journalPlace.ts';
import { createSqlJournal } from '../../../operator/src/journal/store/sqlJournal.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { releasedFile, writeStoredJournal } from '../release.ts';
import { runCommand } from '../runCommand.ts';
import { type ServedCluster, serveStoredCluster } from '../servedCluster.ts';

// Promise 7 to users of d61e1363; see README.md.

const ALL = { limit: 1_000 };
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function copyOfJournal(name: string): Promise<string> {
  const path = join(folder, name);
  await writeStoredJournal('d61e1363', path);
  return path;
}

/** The entries as the release stored them, read without any of today's code. */
async function storedEntries(): Promise<readonly object[]> {
  const database = new DatabaseSync(await copyOfJournal('untouched.db'));
  const rows = database.prepare('SELECT * FROM journal').all();
  database.close();
  return rows.map(({ timestamp_ms: timestampMs, details, ...columns }) => ({
    ...columns,
    timestampMs,
    details: JSON.parse(String(details)) as object,
  }));
}

describe('the operator over the journal of d61e1363', () => {
  let cluster: ServedCluster;
  beforeAll(async () => {
    cluster = await serveStoredCluster('d61e1363');
  });
  afterAll(() => cluster.stop());

  test('mezzo task history prints what it printed', async () => {
    const text = await readFile(releasedFile('d61e1363', 'journal.txt'), 'utf8');
    const sessions = [...text.matchAll(/^\$ mezzo (task history .*)\n((?:.+\n)+)/gm)];
    expect(sessions).toHaveLength(4);
    for (const [, line = '', printed] of sessions)
      expect(written(await runCommand(cluster, line.split(' ')), undefined)).toBe(printed);
  });

  test('keeps all 336 entries and adds new ones', async () => {
    const hello = { namespace: 'default', name: 'hello' };
    cluster.api.delete(SERVICE_JOBS, hello);
    await cluster.clock.advance(10_000);
    const { entries } = await cluster.journal.read(ALL);
    const stored = await storedEntries();
    expect(stored).toHaveLength(336);
    const byId = new Map(entries.map((entry) => [entry.id, entry]));
    expect(stored.map((entry) => byId.get((entry as { readonly id: string }).id))).toMatchObject([
      ...stored,
    ]);
    expect(entries).toContainEqual(
      expect.objectContaining({
        scheduler: WHOLE_CONFIG.identity,
        job: 'ServiceJob/default/hello',
      }),
    );
  });
});

describe('journal copy and backup', () => {
  async function run(args: readonly string[], environment = {}, open = createSqlJournal) {
    let said = '';
    const write = (text: string): void => void (said += text);
    return { code: await journalCommand(args, { open, write, environment }), said };
  }
  const COPIED = { code: 0, said: '336 entries copied\n' };

  test('copy the file to lines of JSON, and those to the journal in MEZZO_JOURNAL', async () => {
    const [file, lines] = [await copyOfJournal('source.db'), join(folder, 'saved.jsonl.gz')];
    expect(await run(['copy', file, lines])).toEqual(COPIED);
    const own = { MEZZO_JOURNAL: join(folder, 'own.db'), MEZZO_JOURNAL_VOLUME: '1Gi' };
    expect(await run(['copy', lines, 'MEZZO_JOURNAL'], own)).toEqual(COPIED);
    expect(await run(['backup', 'MEZZO_JOURNAL', join(folder, 'backup.db')], own)).toEqual(COPIED);
  });

  test('take a password file for each database', async () => {
    const files = [await copyOfJournal('from.db'), join(folder, 'to.db')];
    const places: SqlPlace[] = [];
    const open = (place: SqlPlace) =>
      createSqlJournal({ kind: 'file', path: files[places.push(place) - 1] ?? '' });
    const urls = ['postgres://mezzo@from.test/mezzo', 'postgres://mezzo@to.test/mezzo'];
    const flags = ['--from-password-file', '/from', '--to-password-file', '/to'];
    expect(await run(['copy', ...urls, ...flags], {}, open)).toEqual(COPIED);
    expect(places).toMatchObject([{ passwordFile: '/from' }, { passwordFile: '/to' }]);
  });
});
