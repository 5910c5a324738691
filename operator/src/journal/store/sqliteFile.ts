import { DatabaseSync, type SQLInputValue } from 'node:sqlite';
import type { SqliteDatabase } from 'kysely';

/** How long a write waits for another process that has the file locked. */
const BUSY_MS = 1_000;

/** SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH. Source: sqlite.org/rescode.html */
const REFUSALS: ReadonlySet<number> = new Set([18, 19, 20]);

/** True for an error about what was written. The low byte of an extended code is the primary one. */
export function isRefusedBySqlite(error: unknown): boolean {
  const { errcode } = error as { readonly errcode?: unknown };
  return typeof errcode === 'number' && REFUSALS.has(errcode & 0xff);
}

/**
 * In WAL mode readers and the writer do not wait for each other. With `synchronous = NORMAL` only a checkpoint waits for
 * the disk, so there is one per 64 MB instead of 4; a power cut may cost the last entries, never the file. The cache holds
 * the pages of the indexes that each batch changes. Source: sqlite.org/wal.html, sqlite.org/pragma.html
 */
const SETTINGS = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA wal_autocheckpoint = 16384;
  PRAGMA cache_size = -32768;
`;

/** Pages that deleted rows have left are room for new ones. */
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

/** Opens or creates the file with Node's own SQLite, as Kysely expects a database. */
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
        // After some errors, such as a full disk, SQLite has done so itself.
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
