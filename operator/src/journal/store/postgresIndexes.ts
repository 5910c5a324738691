import type { PoolClient } from 'pg';
import { type PostgresPlace, PostgresPool } from './postgresPool.ts';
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
export function addIndexes(place: PostgresPlace): () => void {
  // Use a dedicated pool, because the journal's pool closes silent connections.
  const pool = new PostgresPool(place, { keepAlive: true });
  const clients: PoolClient[] = [];
  let isEnded = false;
  const end = (): void => {
    isEnded = true;
    for (const client of clients.splice(0)) client.release(true);
  };
  const connect = async (): Promise<PoolClient> => {
    const client = await pool.connect();
    clients.push(client);
    if (isEnded) throw new Error('the journal is closed');
    return client;
  };
  // Errors are ignored: without an index the journal is slower but still complete.
  addMissing(connect).then(end, end);
  return end;
}

/**
 * Takes the lock in a transaction that lasts until the connection closes, because a pooler does not
 * keep the locks of a session. Does not wait, which would delay the other process's index.
 */
async function tryLock(client: PoolClient): Promise<boolean> {
  // At this level an idle transaction has no snapshot, for which the build would wait.
  await client.query('BEGIN ISOLATION LEVEL READ COMMITTED');
  await client.query('SET LOCAL idle_in_transaction_session_timeout = 0');
  return (await client.query(`SELECT WHERE pg_try_advisory_xact_lock(${LOCK})`)).rowCount === 1;
}

/** Does nothing behind a pooler, which reports a process id of its own and shares the session. */
async function liftTimeout(client: PoolClient): Promise<void> {
  const { processID } = client as PoolClient & { readonly processID?: number };
  const lift = "SELECT set_config('statement_timeout', '0', false) WHERE pg_backend_pid() = $1";
  await client.query(lift, [processID]);
}

async function hasAllIndexes(client: PoolClient): Promise<boolean> {
  for (const { name } of INDEXES) if ((await isValidIndex(client, name)) !== true) return false;
  return true;
}

async function addMissing(connect: () => Promise<PoolClient>): Promise<void> {
  const client = await connect();
  if (await hasAllIndexes(client)) return;
  // An index cannot be built concurrently inside a transaction, so the lock has its own connection.
  if (!(await tryLock(await connect()))) return;
  await liftTimeout(client);
  for (const { name, on } of INDEXES) {
    const isValid = await isValidIndex(client, name);
    if (isValid === true) continue;
    // An interrupted build leaves an invalid index that is never used, so drop it.
    if (isValid === false) await client.query(`DROP INDEX CONCURRENTLY ${name}`);
    await client.query(`CREATE INDEX CONCURRENTLY ${name} ON ${on}`);
  }
}

/** Returns undefined if the index does not exist. */
async function isValidIndex(client: PoolClient, name: string): Promise<boolean | undefined> {
  const { rows } = await client.query<{ readonly indisvalid: boolean }>(
    'SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)',
    [name],
  );
  return rows[0]?.indisvalid;
}
