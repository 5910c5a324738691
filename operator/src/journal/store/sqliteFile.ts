import { DatabaseSync, type SQLInputValue } from 'node:sqlite';
import type { SqliteDatabase } from 'kysely';

/** How long a write waits while another process holds the file's lock. */
const BUSY_MS = 1_000;

/** SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH. Source: sqlite.org/rescode.html */
const REFUSALS: ReadonlySet<number> = new Set([18, 19, 20]);

/**
 * True if the error was caused by the data being written. The low byte of an extended error code is
 * the primary code.
 */
export function isRefusedBySqlite(error: unknown): boolean {
  const { errcode } = error as { readonly errcode?: unknown };
  return typeof errcode === 'number' && REFUSALS.has(errcode & 0xff);
}

/**
 * SQLite settings. In WAL mode, readers and the writer do not block each other. With
 * `synchronous = NORMAL`, only checkpoints wait for the disk, so they run every 64 MB instead of
 * every 4 MB. A power failure may lose the latest entries but never corrupts the file. The cache
 * holds the index pages that each batch changes.
 * Source: sqlite.org/wal.html, sqlite.org/pragma.html
 */
const SETTINGS = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA wal_autocheckpoint = 16384;
  PRAGMA cache_size = -32768;
`;

/**
 * Query for the bytes in use. It excludes free pages left by deleted rows, because new rows reuse
 * them.
 */
const USED = `
  SELECT (page_count - freelist_count) * page_size AS bytes
  FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()
`;

export interface SqliteFile extends SqliteDatabase {
  usedBytes(): number;
  /** Prepares a statement and runs it for each list of parameters, in one transaction. */
  runForEach(sql: string, lists: readonly (readonly unknown[])[]): void;
}

const inputs = (parameters: readonly unknown[]) => parameters as readonly SQLInputValue[];

/**
 * Opens or creates the file with Node's built-in SQLite, and adapts it to the interface that Kysely
 * expects.
 */
export function openSqliteFile(path: string): SqliteFile {
  const database = new DatabaseSync(path, { timeout: BUSY_MS });
  database.exec(SETTINGS);
  return {
    usedBytes: () => Number(database.prepare(USED).get()?.['bytes']),
    runForEach(sql, lists) {
      const statement = database.prepare(sql);
      database.exec('BEGIN IMMEDIATE');
      try {
        for (const list of lists) statement.run(...inputs(list));
        database.exec('COMMIT');
      } catch (error) {
        // After some errors, such as a full disk, SQLite has already rolled back.
        if (database.isTransaction) database.exec('ROLLBACK');
        throw error;
      }
    },
    close: () => database.close(),
    get inTransaction() {
      return database.isTransaction;
    },
    prepare(sql) {
      const statement = database.prepare(sql);
      return {
        reader: statement.columns().length > 0,
        all: (parameters) => statement.all(...inputs(parameters)),
        run: (parameters) => statement.run(...inputs(parameters)),
        iterate: (parameters) => statement.iterate(...inputs(parameters)),
      };
    },
  };
}
