import { rmSync, statSync } from 'node:fs';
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

const SPAN = `
  SELECT (SELECT count(*) FROM journal) AS count,
    (SELECT min(timestamp_ms) FROM journal) AS since, (SELECT max(timestamp_ms) FROM journal) AS until
`;

export interface SqliteFile extends SqliteDatabase {
  usedBytes(): number;
  /** The number of entries, and the times of the oldest and the newest. */
  span(): { readonly count: number; readonly sinceMs: number; readonly untilMs: number };
  changedMs(): number;
  /** True if the path no longer leads to this file. */
  isMoved(): boolean;
  /** Removes the log of a moved file from its path, where SQLite would apply it to the next file. */
  leavePath(): void;
  /** Prepares a statement and runs it for each list of parameters, in one transaction. */
  runForEach(sql: string, lists: readonly (readonly unknown[])[]): void;
}

const inputs = (parameters: readonly unknown[]) => parameters as readonly SQLInputValue[];

/** Returns a function that tells whether the path still leads to the file that is there now. */
function followFile(path: string): () => boolean {
  const inodeNow = () => statSync(path, { bigint: true, throwIfNoEntry: false })?.ino;
  const inode = inodeNow();
  return () => inodeNow() === inode;
}

/**
 * Opens or creates the file with Node's built-in SQLite, and adapts it to the interface that Kysely
 * expects.
 */
export function openSqliteFile(path: string): SqliteFile {
  const database = new DatabaseSync(path, { timeout: BUSY_MS });
  database.exec(SETTINGS);
  const usedBytes = () => Number(database.prepare(USED).get()?.['bytes']);
  // The first read creates the log.
  usedBytes();
  const isInPlace = followFile(path);
  const logs = [`${path}-wal`, `${path}-shm`].map((log) => ({ log, isOwn: followFile(log) }));
  return {
    usedBytes,
    span() {
      const { count, since, until } = database.prepare(SPAN).get() ?? {};
      return { count: Number(count), sinceMs: Number(since), untilMs: Number(until) };
    },
    changedMs: () => Math.floor(statSync(path).mtimeMs),
    isMoved: () => !isInPlace(),
    leavePath() {
      const own = logs.filter(({ isOwn }) => isOwn());
      for (const { log } of own) rmSync(log, { force: true });
      // A file that was only renamed gets its latest entries.
      if (own.length > 0) database.exec('PRAGMA wal_checkpoint');
    },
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
