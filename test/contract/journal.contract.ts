import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Journal, JournalEntry, JournalQuery } from '../../common/ports/journal.ts';
import { usageEntries } from '../support/usageEntries.ts';

export const entry = (
  id: string,
  timestampMs: number,
  more: Partial<JournalEntry> = {},
): JournalEntry => ({
  id,
  timestampMs,
  kind: 'task',
  namespace: 'web',
  subject: `task-${id}`,
  job: 'ServiceJob/web/shop',
  role: 'eng/web',
  status: 'FAILED',
  message: "it's over: exit code 3",
  scheduler: 'operator-1',
  details: { exitCode: 3, lastLines: 'äöü\n"quoted"' },
  ...more,
});

/** A separate database for each test. */
export interface JournalUnderTest {
  /** Opens the same database on every call. */
  readonly open: () => Journal | Promise<Journal>;
  /** Makes the database reject any further entry that has this role. */
  readonly refuseRole: (role: string) => void | Promise<void>;
  readonly clear: () => void | Promise<void>;
}

/** `refuseRole` for a SQLite file. */
export function refuseRoleIn(path: string, role: string): void {
  const database = new DatabaseSync(path);
  database.exec(`CREATE TRIGGER picky BEFORE INSERT ON journal WHEN NEW.role = '${role}'
    BEGIN SELECT RAISE(ABORT, 'the role is ${role}'); END`);
  database.close();
}

/** Defines the contract tests that every journal implementation must pass. */
export function describeJournal(create: () => JournalUnderTest | Promise<JournalUnderTest>): void {
  let database: JournalUnderTest;
  let journal: Journal;
  const open = () => database.open();
  const refuseRole = (role: string) => database.refuseRole(role);
  beforeEach(async () => {
    database = await create();
    journal = await open();
  });
  afterEach(async () => {
    await journal.close();
    await database.clear();
  });
  const idsOf = async (query: Partial<JournalQuery> = {}) =>
    (await journal.read({ limit: 10, ...query })).entries.map(({ id }) => id);

  test('returns the stored entries after it is closed and reopened', async () => {
    await journal.append([entry('a', 1)]);
    await journal.close();
    journal = await open();
    expect(await journal.read({ limit: 10 })).toEqual({ entries: [entry('a', 1)] });
  });

  test('stores an entry only once when it is written repeatedly', async () => {
    await journal.append([entry('a', 1)]);
    await journal.append([entry('a', 1), entry('b', 2)]);
    expect(await idsOf()).toEqual(['b', 'a']);
  });

  test('stores the valid entries of a batch and reports the entries that the database rejects', async () => {
    await journal.append([entry('a', 1)]);
    await refuseRole('odd');
    const entries = ['b', 'c', 'd', 'e', 'f'].map((id, at) =>
      entry(id, at + 2, id === 'c' || id === 'f' ? { role: 'odd' } : {}),
    );
    const refused = await journal.append(entries);
    expect(refused.map(({ id }) => id)).toEqual(['c', 'f']);
    expect(refused[0]?.reason).toContain('odd');
    expect(await idsOf()).toEqual(['e', 'd', 'b', 'a']);
  });

  test('replaces NUL characters and lone surrogates in a message before storing it', async () => {
    await journal.append([entry('a', 1, { message: 'half \ud800, none \0' })]);
    const [kept] = (await journal.read({ limit: 1 })).entries;
    expect(kept?.message).toBe('half \ufffd, none \ufffd');
  });

  test('pages from newest to oldest, including across entries with the same timestamp', async () => {
    await journal.append(['a', 'b', 'c', 'd', 'e'].map((id) => entry(id, id === 'e' ? 9 : 5)));
    const first = await journal.read({ limit: 2 });
    const second = await journal.read({
      limit: 2,
      after: first.next ?? { id: '', timestampMs: 0 },
    });
    const third = await journal.read({
      limit: 2,
      after: second.next ?? { id: '', timestampMs: 0 },
    });
    const pages = [first, second, third].map(({ entries }) => entries.map(({ id }) => id));
    expect(pages).toEqual([['e', 'd'], ['c', 'b'], ['a']]);
    expect(third.next).toBeUndefined();
  });

  test.each<[Partial<JournalQuery>, readonly string[]]>([
    [{ kind: 'cron' }, ['b']],
    [{ namespace: 'db' }, ['c']],
    [{ subject: 'task-a' }, ['a']],
    [{ job: 'ServiceJob/db/x' }, ['c']],
    [{ role: 'ops' }, ['b']],
    [{ kind: 'cron', role: 'ops', namespace: 'web' }, ['b']],
    [{ kind: 'task', role: 'eng/web', namespace: 'db' }, ['c']],
    [{ subject: 'task-c', job: 'ServiceJob/db/x', role: 'ops' }, []],
    [{ sinceMs: 2 }, ['c', 'b']],
    [{ untilMs: 2 }, ['a']],
    [{ namespace: "web' OR 1=1 --" }, []],
  ])('filters by %j', async (query, expected) => {
    await journal.append([
      entry('a', 1),
      entry('b', 2, { kind: 'cron', role: 'ops' }),
      entry('c', 3, { namespace: 'db', job: 'ServiceJob/db/x' }),
    ]);
    expect(await idsOf(query)).toEqual(expected);
  });

  test('prunes the oldest entries, up to the given limit per call', async () => {
    await journal.append([entry('a', 1), entry('b', 2), entry('c', 3)]);
    expect(await journal.prune(3, 1)).toBe(1);
    expect(await idsOf()).toEqual(['c', 'b']);
    expect(await journal.prune(3, 10)).toBe(1);
    expect(await idsOf()).toEqual(['c']);
  });

  test("sums an old day's jobs once, also from two processes, and adds the unwritten hour", async () => {
    const [dayMs, hourMs] = [86_400_000, 3_600_000];
    const web = { role: 'eng', job: 'Deployment/shop/web', cpus: 2, used: 0.5 };
    const hours = [0, 23, 24].flatMap((hour) => usageEntries(dayMs + hour * hourMs, [web]));
    await journal.append(hours);
    const other = await open();
    await other.read({ limit: 1 });
    await Promise.all([journal, other].map((own) => own.sumOldDay(2 * dayMs + 5 * hourMs)));
    await other.close();
    expect(await journal.sumOldDay(2 * dayMs + 5 * hourMs)).toBe(false);
    await journal.prune(3 * dayMs, 100);
    expect(await idsOf({ kind: 'jobUse' })).toEqual([hours[5]?.id, `jobUse/day/${dayMs + 1}/2`]);
    const unwritten = [...hours.slice(4), ...usageEntries(2 * dayMs + hourMs, [web])];
    const rowsFrom = async (fromMs: number) =>
      (await journal.sumUsage({ fromMs, toMs: 3 * dayMs, unwritten })).rows.toSorted(
        (left, right) => right.job.localeCompare(left.job),
      );
    expect(await rowsFrom(dayMs)).toMatchObject([
      { job: 'web', allocatedCpuHours: 8, unusedCpuHours: 6 },
    ]);
    // The sum does not say which jobs ran in the second half of its day.
    expect(await rowsFrom(1.5 * dayMs)).toMatchObject([
      { job: 'web', allocatedCpuHours: 4 },
      { job: '', namespace: '', role: 'eng', allocatedCpuHours: 2 },
    ]);
  });

  test('prunes neither usage nor gaps', async () => {
    const kept = [entry('a', 1, { kind: 'use' }), entry('b', 2, { kind: 'gap' })];
    await journal.append([...kept, entry('c', 3)]);
    expect(await journal.prune(4, 1)).toBe(1);
    expect(await idsOf()).toEqual(['b', 'a']);
  });
}
