import { Client } from 'pg';
import type { JournalPlace } from './journalPlace.ts';
import { connectionTo } from './postgresDatabase.ts';
import { INDEXES } from './tables.ts';

/**
 * Advisory lock key held by the process that adds indexes. It can be any number that no other
 * program uses in the database.
 */
const LOCK = 4_811_739_205;

/**
 * Adds any indexes that are missing from a table created by an earlier version. This takes minutes
 * for a large table, and writes continue meanwhile. Only one process adds indexes at a time.
 * Returns a function that cancels the work; the next process that opens the journal resumes the
 * work.
 */
export function addIndexes(place: Extract<JournalPlace, { kind: 'postgres' }>): () => void {
  // Use a dedicated client, because the pool closes silent connections.
  const client = new Client({ ...connectionTo(place), keepAlive: true });
  client.on('error', () => undefined);
  const end = (): void => void client.end().catch(() => undefined);
  // Errors are ignored: without an index the journal is slower but still complete.
  addMissing(client).then(end, end);
  return end;
}

async function addMissing(client: Client): Promise<void> {
  await client.connect();
  // Do not wait for the lock, because waiting would delay the index that another process is
  // building.
  const lock = 'SELECT pg_try_advisory_lock($1) AS "isFree"';
  const { rows } = await client.query<{ readonly isFree: boolean }>(lock, [LOCK]);
  if (rows[0]?.isFree !== true) return;
  await client.query('SET statement_timeout = 0');
  for (const { name, on } of INDEXES) {
    const isValid = await isValidIndex(client, name);
    if (isValid === true) continue;
    // An interrupted build leaves an invalid index that is never used, so drop it.
    if (isValid === false) await client.query(`DROP INDEX CONCURRENTLY ${name}`);
    await client.query(`CREATE INDEX CONCURRENTLY ${name} ON ${on}`);
  }
}

/** Returns undefined if the index does not exist. */
async function isValidIndex(client: Client, name: string): Promise<boolean | undefined> {
  const { rows } = await client.query<{ readonly indisvalid: boolean }>(
    'SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)',
    [name],
  );
  return rows[0]?.indisvalid;
}
