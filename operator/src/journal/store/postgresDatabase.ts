import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { PostgresDialect } from 'kysely';
import { type ClientConfig, Pool } from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';
import type { JournalPlace } from './journalPlace.ts';

/** Of each thread: one writes, the other reads. */
const CONNECTIONS = 3;
const CONNECT_MS = 5_000;
/** A connection without data for this long is closed, even while a query waits: its server may be gone. */
const SILENT_MS = 30_000;

type PostgresPlace = Extract<JournalPlace, { kind: 'postgres' }>;

/** Without a password in file or URL, `PGPASSWORD` counts. */
export function connectionTo({ url, passwordFile }: PostgresPlace): ClientConfig {
  const { password, ...config } = parseIntoClientConfig(url);
  const secret = passwordFile === undefined ? password : () => readPassword(passwordFile);
  return {
    ...config,
    // An empty one would count as given.
    ...(secret ? { password: secret } : {}),
    application_name: 'mezzo-journal',
    connectionTimeoutMillis: CONNECT_MS,
  };
}

/** Connects when it is needed. */
export function postgresDialect(place: PostgresPlace): PostgresDialect {
  const pool = new Pool({
    ...connectionTo(place),
    max: CONNECTIONS,
    stream: () => {
      const socket = new Socket();
      return socket.setTimeout(SILENT_MS, () => socket.destroy(new Error('PostgreSQL is silent')));
    },
  });
  // A connection that breaks while nobody uses it: the next call makes another.
  pool.on('error', () => undefined);
  return new PostgresDialect({ pool });
}

const readPassword = (path: string): string => readFileSync(path, 'utf8').replace(/\r?\n$/, '');

/** Data exceptions, broken constraints, exceeded limits. Source: PostgreSQL documentation, appendix A, error codes. */
const REFUSALS: ReadonlySet<string> = new Set(['22', '23', '54']);

/** True for an error about what was written. */
export function isRefusedByPostgres(error: unknown): boolean {
  const { code } = error as { readonly code?: unknown };
  return typeof code === 'string' && /^[0-9A-Z]{5}$/.test(code) && REFUSALS.has(code.slice(0, 2));
}
