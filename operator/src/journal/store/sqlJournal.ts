import { type Dialect, Kysely, SqliteDialect, sql } from 'kysely';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type {
  Journal,
  JournalEntry,
  JournalKind,
  JournalPage,
  JournalQuery,
  RefusedEntry,
} from '../../../../common/ports/journal.ts';
import type { SqlPlace } from './journalPlace.ts';
import { migrate, migratePostgres } from './migrate.ts';
import { isRefusedByPostgres, postgresDialect } from './postgresDatabase.ts';
import { addIndexes } from './postgresIndexes.ts';
import { isRefusedBySqlite, openSqliteFile, type SqliteFile } from './sqliteFile.ts';
import { INDEXES, indexing, type JournalRow, type JournalTables } from './tables.ts';

/**
 * Maximum number of prune rounds after a write. Each round removes twice as many entries as were
 * written, because old entries may be smaller.
 */
const MAX_REMOVALS = 10;

/** Creates a SQL journal. With SQLite each call blocks the thread; see `threadJournal.ts`. */
export const createSqlJournal = (place: SqlPlace): Journal =>
  new SqlJournal(place.kind === 'file' ? sqliteAt(place) : postgresAt(place));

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

function sqliteAt({ path, maxBytes }: Extract<SqlPlace, { readonly kind: 'file' }>): Database {
  let file: SqliteFile | undefined;
  const open = (): SqliteFile => {
    file ??= openSqliteFile(path);
    return file;
  };
  return {
    dialect: new SqliteDialect({ database: () => Promise.resolve().then(open) }),
    migrate,
    isRefused: isRefusedBySqlite,
    runForEach: (statement, lists) => open().runForEach(statement, lists),
    ...(maxBytes === undefined ? {} : { isFull: () => open().usedBytes() > maxBytes }),
  };
}

/**
 * A journal in a SQL database. It opens the database on the first call, and retries on the next
 * call if that fails.
 */
class SqlJournal implements Journal {
  readonly #database: Kysely<JournalTables>;
  readonly #applyMigrations: Database['migrate'];
  readonly #isRefused: Database['isRefused'];
  readonly #runForEach: Database['runForEach'];
  readonly #isFull: Database['isFull'];
  readonly #addIndexes: Database['addIndexes'];
  #endIndexing: () => void = () => undefined;
  #ready: Promise<void> | undefined;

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
    // Prune before the disk is full, because removing entries needs disk space too.
    for (let times = 0; times < MAX_REMOVALS && this.#isFull?.() === true; times += 1)
      await this.prune(Number.MAX_SAFE_INTEGER, 2 * entries.length);
    return refused;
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
    const { numDeletedRows } = await this.#database
      .deleteFrom('journal')
      .where('id', 'in', (old) =>
        old
          .selectFrom('journal')
          .select('id')
          .where('timestamp_ms', '<', beforeMs)
          .orderBy('timestamp_ms')
          .limit(limit),
      )
      .executeTakeFirstOrThrow();
    return Number(numDeletedRows);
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
