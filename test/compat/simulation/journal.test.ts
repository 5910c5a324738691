import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { written } from '../../../cli/src/print.ts';
import type { UsageRow } from '../../../common/model/usageRows.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { journalCommand } from '../../../operator/src/commands/journal/command.ts';
import type { SqlPlace } from '../../../operator/src/journal/store/journalPlace.ts';
import { createSqlJournal } from '../../../operator/src/journal/store/sqlJournal.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { usageEntries } from '../../support/usageEntries.ts';
import {
  LAST_RELEASE,
  NEWEST_RELEASE,
  type Release,
  releasedFile,
  writeLastPrograms,
  writeStoredJournal,
} from '../release.ts';
import { runCommand } from '../runCommand.ts';
import { type ServedCluster, serveStoredCluster } from '../servedCluster.ts';

// The last promise to the users of each release since d61e1363, but 7 for that one; see README.md.

/** `histories` counts the commands in `journal.txt`, and `job` is a ServiceJob that runs. */
const JOURNALS = [
  { release: 'd61e1363', count: 336, histories: 4, job: 'hello' },
  { release: '8c42a8d9', count: 446, histories: 5, job: 'urgent' },
  { release: '12068233', count: 224, histories: 5, job: 'embed' },
  { release: '11a7ca72d', count: 326, histories: 5, job: 'release' },
  { release: '7d3f41466', count: 394, histories: 3, job: 'hello' },
  { release: '3f15454a6', count: 385, histories: 3, job: 'hello' },
] as const;

const ALL = { limit: 1_000 };
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function copyOfJournal(name: string, release: Release = 'd61e1363'): Promise<string> {
  const path = join(folder, name);
  await writeStoredJournal(release, path);
  return path;
}

/** The entries as the release stored them, read without any of today's code. */
async function storedEntries(release: Release): Promise<readonly object[]> {
  const database = new DatabaseSync(await copyOfJournal(`${release}.db`, release));
  const rows = database.prepare('SELECT * FROM journal').all();
  database.close();
  return rows.map(({ timestamp_ms: timestampMs, details, ...columns }) => ({
    ...columns,
    timestampMs,
    details: JSON.parse(String(details)) as object,
  }));
}

describe.each(JOURNALS)(
  'the operator over the journal of $release',
  ({ release, count, histories, job }) => {
    let cluster: ServedCluster;
    beforeAll(async () => {
      cluster = await serveStoredCluster(release);
    });
    afterAll(() => cluster.stop());

    test('mezzo task history prints what it printed', async () => {
      const text = await readFile(releasedFile(release, 'journal.txt'), 'utf8');
      const sessions = [...text.matchAll(/^\$ mezzo (task history .*)\n((?:.+\n)+)/gm)];
      expect(sessions).toHaveLength(histories);
      for (const [, line = '', printed] of sessions)
        expect(written(await runCommand(cluster, line.split(' ')), undefined)).toBe(printed);
    });

    test(`keeps all ${count} entries and adds new ones`, async () => {
      cluster.api.delete(SERVICE_JOBS, { namespace: 'default', name: job });
      await cluster.clock.advance(10_000);
      const { entries } = await cluster.journal.read(ALL);
      const stored = await storedEntries(release);
      expect(stored).toHaveLength(count);
      const byId = new Map(entries.map((entry) => [entry.id, entry]));
      expect(stored.map((entry) => byId.get((entry as { readonly id: string }).id))).toMatchObject([
        ...stored,
      ]);
      expect(entries).toContainEqual(
        expect.objectContaining({
          scheduler: WHOLE_CONFIG.identity,
          job: `ServiceJob/default/${job}`,
        }),
      );
    });
  },
);

test('mezzo usage prints what it printed from the journal of 11a7ca72d', async () => {
  const text = await readFile(releasedFile('11a7ca72d', 'journal.txt'), 'utf8');
  const [, line = '', printed] = /^\$ mezzo (usage .*)\n((?:.+\n)+\n.+\n)/m.exec(text) ?? [];
  const cluster = await serveStoredCluster('11a7ca72d');
  // What today's operator has metered since counts at once, so the period ends before that.
  const answer = await runCommand(cluster, [...line.split(' '), '--to', '2027-01-04T02:00:41Z']);
  await cluster.stop();
  // That release did not say that its journal began in the middle of the month.
  const gap =
    'the report is incomplete: no usage for 3d, from 2027-01-01T00:00:00Z to 2027-01-04T01:42:39Z\n';
  expect(written(answer, undefined)).toBe(`${printed}${gap}`);
  expect(answer.data).toMatchObject({ missing: [{ seconds: 265_360 }] });
});

test('mezzo usage prints what it printed from the journal of 3f15454a6, by role, namespace and job', async () => {
  const text = await readFile(releasedFile('3f15454a6', 'journal.txt'), 'utf8');
  const sessions = [...text.matchAll(/^\$ mezzo (usage .*)\n((?:.+\n)+\n(?:.+\n)+)/gm)];
  expect(sessions).toHaveLength(3);
  const cluster = await serveStoredCluster('3f15454a6');
  try {
    for (const [, line = '', printed] of sessions)
      expect(written(await runCommand(cluster, line.split(' ')), undefined)).toBe(printed);
  } finally {
    await cluster.stop();
  }
});

/** Returns the entries of the former leader that today's operator adds to the journal. */
async function handedOverBy(release: Release): Promise<readonly JournalEntry[]> {
  const cluster = await serveStoredCluster(release);
  await cluster.clock.advance(120_000);
  const { entries } = await cluster.journal.read(ALL);
  await cluster.stop();
  const stored = new Set(
    (await storedEntries(release)).map((entry) => (entry as { id: string }).id),
  );
  return entries.filter(
    ({ id, scheduler }) => !stored.has(id) && scheduler !== WHOLE_CONFIG.identity,
  );
}

test('the leader records the usage that 7d3f41466 handed over, and only once', async () => {
  const handedOver = await handedOverBy('7d3f41466');
  expect(handedOver).toHaveLength(13);
  expect(handedOver.find(({ role }) => role === 'data')?.message).toMatch(
    /^held 0.02345 CPU hours/,
  );
});

test('the leader records the usage of roles and jobs that 3f15454a6 handed over, and only once', async () => {
  const handedOver = await handedOverBy('3f15454a6');
  expect(handedOver.filter(({ kind }) => kind === 'use')).toHaveLength(12);
  expect(handedOver.filter(({ kind }) => kind === 'jobUse')).toMatchObject([
    { details: { jobs: expect.stringContaining('"ServiceJob/default/hello",[0.0045,') } },
  ]);
});

test('the hours of 7d3f41466 keep their role and are not divided, also when they are summed', async () => {
  const cluster = await serveStoredCluster('7d3f41466');
  const report = async (by: string, to = '2027-01-05T12:08:06Z') => {
    const { data } = await runCommand(cluster, ['usage', '--by', by, '--to', to]);
    return (data as Record<string, readonly UsageRow[]>)[`${by}s`] ?? [];
  };
  const [roles, jobs] = [await report('role'), await report('job')];
  await cluster.clock.advance(120_000);
  const running = await report('job', '2027-02-01');
  await cluster.journal.sumOldDay(Date.parse('2027-02-01'));
  const summed = await report('job', '2027-02-01');
  await cluster.stop();
  expect(roles.find(({ role }) => role === 'data')?.allocatedCpuHours).toBeCloseTo(0.013, 3);
  expect(jobs).toEqual(roles.map((row) => ({ ...row, job: '', namespace: '', kind: '' })));
  expect(running).toContainEqual(expect.objectContaining({ kind: 'ServiceJob', job: 'hello' }));
  expect(summed).toEqual(running);
});

/** Returns the entries that the operator of the last release finds in a journal. */
async function readByLastRelease(path: string): Promise<readonly JournalEntry[]> {
  const programs = await writeLastPrograms(join(folder, 'programs'));
  const operator = programs.find(({ program }) => program === 'operator')?.path ?? '';
  const lines = `${path}.jsonl.gz`;
  await promisify(execFile)(process.execPath, [operator, 'journal', 'copy', path, lines]);
  return gunzipSync(await readFile(lines))
    .toString()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as JournalEntry);
}

test('after a rollback, 7d3f41466 opens the journal and finds each hour once', async () => {
  const path = await copyOfJournal('rollback.db', '7d3f41466');
  const journal = createSqlJournal({ kind: 'file', path });
  const web = { role: 'new', job: 'Deployment/shop/web', cpus: 2 };
  for (const day of ['2027-01-06', '2027-01-20'])
    await journal.append(usageEntries(Date.parse(day), [web]));
  while (await journal.sumOldDay(Date.parse('2027-01-10')));
  await journal.close();
  const entries = await readByLastRelease(path);
  const uses = entries.filter(({ kind }) => kind === 'use');
  expect(uses).toHaveLength(13 + 2);
  expect(
    uses.filter(({ role }) => role === 'new').map(({ details }) => details['heldCpuHours']),
  ).toEqual([2, 2]);
});

test(`after a rollback, ${LAST_RELEASE} finds every entry of the newest recording`, async () => {
  const entries = await readByLastRelease(await copyOfJournal('newest.db', NEWEST_RELEASE));
  const stored = (await storedEntries(NEWEST_RELEASE)) as readonly JournalEntry[];
  const [found, wanted] = [entries, stored].map((all) => all.map(({ id }) => id).toSorted());
  expect(found).toEqual(wanted);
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
