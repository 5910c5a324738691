import { Client } from 'pg';
import type { JournalPlace } from './journalPlace.ts';
import { connectionTo } from './postgresDatabase.ts';
import { INDEXES } from './tables.ts';

/** Locked by the process that adds indexes; any number that no other program uses there. */
const LOCK = 4_811_739_205;

/**
 * Adds the indexes that the table of an earlier version lacks. That takes minutes where it is large; entries are written meanwhile. Of
 * several processes one does it. Returns a function that ends it; the next process that opens the journal continues.
 */
export function addIndexes(place: Extract<JournalPlace, { kind: 'postgres' }>): () => void {
  // Not one of the pool, which closes connections that are silent.
  const client = new Client({ ...connectionTo(place), keepAlive: true });
  client.on('error', () => undefined);
  const end = (): void => void client.end().catch(() => undefined);
  // Without an index the journal is slower, and no less complete.
  addMissing(client).then(end, end);
  return end;
}

async function addMissing(client: Client): Promise<void> {
  await client.connect();
  // Who waits for a lock delays the index that another process makes.
  const lock = 'SELECT pg_try_advisory_lock($1) AS "isFree"';
  const { rows } = await client.query<{ readonly isFree: boolean }>(lock, [LOCK]);
  if (rows[0]?.isFree !== true) return;
  await client.query('SET statement_timeout = 0');
  for (const { name, on } of INDEXES) {
    const isValid = await isValidIndex(client, name);
    if (isValid === true) continue;
    // What is left of one that was interrupted is never used.
    if (isValid === false) await client.query(`DROP INDEX CONCURRENTLY ${name}`);
    await client.query(`CREATE INDEX CONCURRENTLY ${name} ON ${on}`);
  }
}

/** Undefined where there is no such index. */
async function isValidIndex(client: Client, name: string): Promise<boolean | undefined> {
  const { rows } = await client.query<{ readonly indisvalid: boolean }>(
    'SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)',
    [name],
  );
  return rows[0]?.indisvalid;
}
