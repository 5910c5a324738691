import { type Dialect, Kysely, SqliteDialect, sql } from 'kysely';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { UsageSums } from '../../../../common/model/usageRows.ts';
import {
  type Journal,
  type JournalEntry,
  type JournalKind,
  type JournalPage,
  type JournalQuery,
  KEPT_KINDS,
  type RefusedEntry,
  type UsageQuery,
} from '../../../../common/ports/journal.ts';
import { deletedUsageEntry, lossOf } from '../journalGap.ts';
import { type SummingStore, sumOldDay } from '../usage/sumOldDay.ts';
import { sumUsage } from '../usage/sumUsage.ts';
import type { Dated } from '../usage/usageDays.ts';
import { FileJournal } from './fileJournal.ts';
import type { SqlPlace } from './journalPlace.ts';
import { migrate, migratePostgres } from './migrate.ts';
import { isRefusedByPostgres, postgresDialect } from './postgresDatabase.ts';
import { addIndexes } from './postgresIndexes.ts';
import { isRefusedBySqlite, type SqliteFile } from './sqliteFile.ts';
import { INDEXES, indexing, type JournalRow, type JournalTables } from './tables.ts';

/**
 * Maximum number of prune rounds after a write. Each round removes twice as many entries as were
 * written, because old entries may be smaller.
 */
const MAX_REMOVALS = 10;

/** Creates a SQL journal. With SQLite each call blocks the thread; see `threadJournal.ts`. */
export const createSqlJournal = (place: SqlPlace): Journal =>
  place.kind === 'file'
    ? new FileJournal(place.path, (file) => new SqlJournal(sqliteIn(file, place.maxBytes)))
    : new SqlJournal(postgresAt(place));

/** The behaviour that differs between SQLite and PostgreSQL. */
interface Database {
  readonly dialect: Dialect;
  readonly migrate: (database: Kysely<JournalTables>) => Promise<void>;
  /** True if an error was caused by the data being written, so a retry would fail again. */
  readonly isRefused: (error: unknown) => boolean;
  /**
   * Runs a statement once per row. Absent if each run would need a network round trip, which makes
   * one multi-row statement cheaper.
   */
  readonly runForEach?: SqliteFile['runForEach'];
  /** True if the size limit is exceeded. Absent if there is no limit. */
  readonly isFull?: () => boolean;
  /**
   * Adds indexes without blocking writes, and returns a function that cancels the work. Absent if
   * the database cannot add indexes that way.
   */
  readonly addIndexes?: () => () => void;
}

const postgresAt = (place: Extract<SqlPlace, { readonly kind: 'postgres' }>): Database => ({
  dialect: postgresDialect(place),
  migrate: migratePostgres,
  isRefused: isRefusedByPostgres,
  addIndexes: () => addIndexes(place),
});

const sqliteIn = (file: SqliteFile, maxBytes: number | undefined): Database => ({
  dialect: new SqliteDialect({ database: file }),
  migrate,
  isRefused: isRefusedBySqlite,
  runForEach: (statement, lists) => file.runForEach(statement, lists),
  ...(maxBytes === undefined ? {} : { isFull: () => file.usedBytes() > maxBytes }),
});

const EVER = { fromMs: Number.MIN_SAFE_INTEGER, beforeMs: Number.MAX_SAFE_INTEGER };

/**
 * A journal in a SQL database. It opens the database on the first call, and retries on the next
 * call if that fails.
 */
class SqlJournal implements Journal, SummingStore {
  readonly #database: Kysely<JournalTables>;
  readonly #applyMigrations: Database['migrate'];
  readonly #isRefused: Database['isRefused'];
  readonly #runForEach: Database['runForEach'];
  readonly #isFull: Database['isFull'];
  readonly #addIndexes: Database['addIndexes'];
  #endIndexing: () => void = () => undefined;
  #ready: Promise<void> | undefined;
  /** Where the search for the oldest entries goes on, so that each write need not pass years of usage. */
  #droppedUntilMs = EVER.fromMs;

  constructor({
    dialect,
    migrate: apply,
    isRefused,
    runForEach,
    isFull,
    addIndexes: add,
  }: Database) {
    this.#database = new Kysely<JournalTables>({ dialect });
    this.#applyMigrations = apply;
    this.#isRefused = isRefused;
    this.#runForEach = runForEach;
    this.#isFull = isFull;
    this.#addIndexes = add;
  }

  async append(entries: readonly JournalEntry[]): Promise<readonly RefusedEntry[]> {
    if (entries.length === 0) return [];
    await this.#migrated();
    const refused = await this.#insert(entries.map(rowOf));
    const losses: RefusedEntry[] = [];
    // Prune before the disk is full, because removing entries needs disk space too.
    for (let times = 0; times < MAX_REMOVALS && this.#isFull?.() === true; times += 1)
      if (!(await this.#dropHistory(2 * entries.length)))
        losses.push(...(await this.#dropUsage(2 * entries.length)));
    return [...refused, ...losses];
  }

  /** Returns false if only usage is left. */
  async #dropHistory(limit: number): Promise<boolean> {
    for (const fromMs of [this.#droppedUntilMs, EVER.fromMs]) {
      const removal = this.#removal({ ...EVER, fromMs }, limit);
      const rows = await removal.returning('timestamp_ms').execute();
      if (rows.length === 0) continue;
      this.#droppedUntilMs = Math.max(...rows.map((row) => Number(row.timestamp_ms)));
      return true;
    }
    return false;
  }

  /** Deletes whole hours, so that none is left with only some of its roles. The gap is stored first. */
  async #dropUsage(limit: number): Promise<readonly RefusedEntry[]> {
    const usage = this.#database.selectFrom('journal').where('kind', '=', sql.lit('use'));
    const oldest = await usage
      .select('timestamp_ms')
      .orderBy('timestamp_ms')
      .limit(limit)
      .execute();
    if (oldest.length === 0) return [];
    const untilMs = Number(oldest.at(-1)?.timestamp_ms);
    const lost = await usage.select('id').where('timestamp_ms', '<=', untilMs).execute();
    const gap = deletedUsageEntry(untilMs, lost.length);
    await this.#insert([rowOf(gap)]);
    await this.#database
      .deleteFrom('journal')
      .where('timestamp_ms', '<=', untilMs)
      .where('id', '!=', gap.id)
      .execute();
    return [lossOf(gap)];
  }

  /**
   * Inserts rows and returns the rejected ones. An insert is atomic, so rejected rows are found by
   * bisection.
   */
  async #insert(rows: readonly JournalRow[]): Promise<readonly RefusedEntry[]> {
    const [first] = rows;
    if (first === undefined) return [];
    try {
      if (this.#runForEach === undefined) await this.#insertion(rows).execute();
      else
        this.#runForEach(
          this.#insertion([first]).compile().sql,
          rows.map((row) => Object.values(row)),
        );
      return [];
    } catch (error) {
      if (!this.#isRefused(error)) throw error;
      if (rows.length === 1) return [{ id: first.id, reason: errorMessage(error) }];
      const half = Math.ceil(rows.length / 2);
      const before = await this.#insert(rows.slice(0, half));
      return [...before, ...(await this.#insert(rows.slice(half)))];
    }
  }

  #insertion(rows: readonly JournalRow[]) {
    return this.#database
      .insertInto('journal')
      .values(rows)
      .onConflict((conflict) => conflict.column('id').doNothing());
  }

  async read(asked: JournalQuery): Promise<JournalPage> {
    const { kind, sinceMs, untilMs, after, limit, ...equal } = asked;
    await this.#migrated();
    let query = this.#database.selectFrom('journal').selectAll();
    // The kind is a literal, not a parameter, because SQLite uses a partial index only if the
    // statement contains its value.
    if (kind !== undefined) query = query.where('kind', '=', sql.lit(kind));
    const leading = leadingOf(asked);
    for (const name of COLUMNS) {
      const value = equal[name];
      if (value === undefined) continue;
      query =
        name === leading
          ? query.where(name, '=', value)
          : query.where(sql<string>`${sql.ref(name)} || ''`, '=', value);
    }
    if (sinceMs !== undefined) query = query.where('timestamp_ms', '>=', sinceMs);
    if (untilMs !== undefined) query = query.where('timestamp_ms', '<', untilMs);
    if (after !== undefined)
      // Without the first condition the search for each page would start at the newest entry.
      query = query
        .where('timestamp_ms', '<=', after.timestampMs)
        .where((row) =>
          row.or([row('timestamp_ms', '<', after.timestampMs), row('id', '<', after.id)]),
        );
    const rows = await query
      .orderBy('timestamp_ms', 'desc')
      .orderBy('id', 'desc')
      .limit(limit + 1)
      .execute();
    const entries = rows.slice(0, limit).map(entryOf);
    const last = entries.at(-1);
    return rows.length <= limit || last === undefined
      ? { entries }
      : { entries, next: { timestampMs: last.timestampMs, id: last.id } };
  }

  async prune(beforeMs: number, limit: number): Promise<number> {
    await this.#migrated();
    const removal = this.#removal({ ...EVER, beforeMs }, limit);
    return Number((await removal.executeTakeFirstOrThrow()).numDeletedRows);
  }

  /** Builds the statement that deletes the oldest entries of a period, except for usage. */
  #removal({ fromMs, beforeMs }: typeof EVER, limit: number) {
    return this.#database
      .deleteFrom('journal')
      .where('id', 'in', (old) =>
        old
          .selectFrom('journal')
          .select('id')
          .where('timestamp_ms', '>=', fromMs)
          .where('timestamp_ms', '<', beforeMs)
          .where('kind', 'not in', KEPT_KINDS)
          .orderBy('timestamp_ms')
          .limit(limit),
      );
  }

  sumUsage(query: UsageQuery): Promise<UsageSums> {
    return sumUsage(this, query);
  }

  sumOldDay(beforeMs: number): Promise<boolean> {
    return sumOldDay(this, beforeMs);
  }

  async countUse({ sinceMs, untilMs }: Dated): Promise<number> {
    await this.#migrated();
    const { count } = await this.#before('use', untilMs)
      .where('timestamp_ms', '>=', sinceMs)
      .select(({ fn }) => fn.countAll().as('count'))
      .executeTakeFirstOrThrow();
    return Number(count);
  }

  async listJobUse(untilMs: number): ReturnType<SummingStore['listJobUse']> {
    await this.#migrated();
    const rows = await this.#before('jobUse', untilMs).select(['id', 'timestamp_ms']).execute();
    return rows.map(({ id, timestamp_ms }) => ({ id, timestampMs: Number(timestamp_ms) }));
  }

  async replace(ids: readonly string[], sum: JournalEntry): Promise<void> {
    await this.#insertion([rowOf(sum)]).execute();
    if (ids.length > 0) await this.#database.deleteFrom('journal').where('id', 'in', ids).execute();
  }

  #before(kind: JournalKind, untilMs: number) {
    const ofKind = this.#database.selectFrom('journal').where('kind', '=', sql.lit(kind));
    return ofKind.where('timestamp_ms', '<', untilMs);
  }

  close(): Promise<void> {
    this.#endIndexing();
    return this.#database.destroy();
  }

  #migrated(): Promise<void> {
    this.#ready ??= this.#migrate().catch((error: unknown) => {
      this.#ready = undefined;
      throw error;
    });
    return this.#ready;
  }

  async #migrate(): Promise<void> {
    await this.#applyMigrations(this.#database);
    if (this.#addIndexes !== undefined) {
      this.#endIndexing = this.#addIndexes();
      return;
    }
    // Errors are ignored: without an index the journal is slower but still complete.
    for (const index of INDEXES) {
      const making = sql.raw(indexing(index)).execute(this.#database);
      await making.catch(() => undefined);
    }
  }
}

/** Filter columns, the most selective first. */
const COLUMNS = ['subject', 'job', 'role', 'namespace'] as const;

/**
 * Returns the column whose index the query should use, or undefined if the index on `kind` is
 * better. SQLite has no statistics for choosing an index, so all other columns are hidden from its
 * planner.
 */
function leadingOf({ kind, ...equal }: JournalQuery): (typeof COLUMNS)[number] | undefined {
  const first = COLUMNS.find((name) => equal[name] !== undefined);
  const isRare = kind !== undefined && kind !== 'task';
  return isRare && (first === 'role' || first === 'namespace') ? undefined : first;
}

const rowOf = (entry: JournalEntry): JournalRow => ({
  id: storable(entry.id),
  timestamp_ms: entry.timestampMs,
  kind: entry.kind,
  namespace: storable(entry.namespace),
  subject: storable(entry.subject),
  job: storable(entry.job),
  role: storable(entry.role),
  status: storable(entry.status),
  message: storable(entry.message),
  scheduler: storable(entry.scheduler),
  details: JSON.stringify(entry.details),
});

/**
 * Replaces NUL characters and unpaired surrogates, which PostgreSQL rejects. Text from tasks may
 * contain them.
 */
const storable = (text: string): string => text.toWellFormed().replaceAll('\0', '\uFFFD');

const entryOf = ({ timestamp_ms, kind, details, ...texts }: JournalRow): JournalEntry => ({
  ...texts,
  timestampMs: Number(timestamp_ms),
  kind: kind as JournalKind,
  details: JSON.parse(details) as JournalEntry['details'],
});
