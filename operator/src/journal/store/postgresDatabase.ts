import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { PostgresDialect } from 'kysely';
import { type ClientConfig, Pool } from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';
import type { JournalPlace } from './journalPlace.ts';

/** Maximum number of connections per thread. One thread writes and the other reads. */
const CONNECTIONS = 3;
const CONNECT_MS = 5_000;
/**
 * A connection that transfers no data for this long is closed, even during a query, because the
 * server may be gone.
 */
const SILENT_MS = 30_000;

type PostgresPlace = Extract<JournalPlace, { kind: 'postgres' }>;

/**
 * Builds the connection settings. If neither the file nor the URL provides a password, `PGPASSWORD`
 * is used.
 */
export function connectionTo({ url, passwordFile }: PostgresPlace): ClientConfig {
  const { password, ...config } = parseIntoClientConfig(url);
  const secret = passwordFile === undefined ? password : () => readPassword(passwordFile);
  return {
    ...config,
    // Omit an empty password, which would otherwise be treated as provided.
    ...(secret ? { password: secret } : {}),
    application_name: 'mezzo-journal',
    connectionTimeoutMillis: CONNECT_MS,
  };
}

/** Creates a PostgreSQL dialect that connects lazily. */
export function postgresDialect(place: PostgresPlace): PostgresDialect {
  const pool = new Pool({
    ...connectionTo(place),
    max: CONNECTIONS,
    stream: () => {
      const socket = new Socket();
      return socket.setTimeout(SILENT_MS, () => socket.destroy(new Error('PostgreSQL is silent')));
    },
  });
  // Ignore errors on idle connections. The next call opens a new connection.
  pool.on('error', () => undefined);
  // The pool does not listen to a connection in use. Its query fails, and the event must not also
  // end the thread.
  pool.on('connect', (client) => client.on('error', () => undefined));
  return new PostgresDialect({ pool });
}

const readPassword = (path: string): string => readFileSync(path, 'utf8').replace(/\r?\n$/, '');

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
