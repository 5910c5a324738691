import { Socket } from 'node:net';
import { PostgresAdapter, PostgresDialect, type PostgresPoolClient } from 'kysely';
import type { PoolClient } from 'pg';
import { type PostgresPlace, PostgresPool } from './postgresPool.ts';

/** Maximum number of connections per thread. One thread writes and the other reads. */
const CONNECTIONS = 3;
/**
 * A connection that transfers no data for this long is closed, even during a query, because the
 * server may be gone.
 */
const SILENT_MS = 30_000;

const READ_ONLY_TRANSACTION = '25006';

/** Creates a PostgreSQL dialect that connects lazily. */
export function postgresDialect(place: PostgresPlace): PostgresDialect {
  const pool = new PostgresPool(place, {
    max: CONNECTIONS,
    stream: () => {
      const socket = new Socket();
      return socket.setTimeout(SILENT_MS, () => socket.destroy(new Error('PostgreSQL is silent')));
    },
  });
  const connect = async () => closedIfReadOnly(await pool.connect());
  return new LocklessDialect({ pool: { connect, end: () => pool.end(), options: {} } });
}

/** A connection made during a failover stays with the read-only server, so it is not reused. */
function closedIfReadOnly(client: PoolClient): PostgresPoolClient {
  let isReadOnly = false;
  const query = (text: string, parameters: unknown[]) =>
    client.query(text, parameters).catch((error: unknown) => {
      isReadOnly ||= (error as { readonly code?: unknown }).code === READ_ONLY_TRANSACTION;
      throw error;
    });
  return {
    // The journal uses no cursors, which are the other form of `query`.
    query: query as unknown as PostgresPoolClient['query'],
    release: (isBroken?: boolean) => client.release(isBroken === true || isReadOnly),
  };
}

/**
 * Leaves the lock for migrations to `migratePostgres`. Kysely's own lock belongs to the session, so
 * behind a pooler it stays on a server connection that other clients get.
 */
class LocklessDialect extends PostgresDialect {
  override createAdapter(): PostgresAdapter {
    const skip = (): Promise<void> => Promise.resolve();
    return Object.assign(new PostgresAdapter(), {
      acquireMigrationLock: skip,
      releaseMigrationLock: skip,
    });
  }
}

/**
 * Error classes for data exceptions, violated constraints and exceeded limits.
 * Source: PostgreSQL documentation, appendix A, error codes.
 */
const REFUSALS: ReadonlySet<string> = new Set(['22', '23', '54']);

/** True if the error was caused by the data being written. */
export function isRefusedByPostgres(error: unknown): boolean {
  const { code } = error as { readonly code?: unknown };
  return typeof code === 'string' && /^[0-9A-Z]{5}$/.test(code) && REFUSALS.has(code.slice(0, 2));
}
