import { readFileSync } from 'node:fs';
import { type ClientConfig, Pool, type PoolClient, type PoolConfig } from 'pg';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { JournalPlace } from './journalPlace.ts';
import { clientClassFor } from './postgresClient.ts';
import type { Environment } from './postgresParameters.ts';
import { routesOf } from './postgresRoutes.ts';

export type PostgresPlace = Extract<JournalPlace, { kind: 'postgres' }>;

const CONNECT_MS = 5_000;
/** After a failover, an old connection may lead to a server that is no longer the primary. */
const MAX_LIFETIME_SECONDS = 300;

/** Connects as libpq does: to each host of the URL in turn, with or without TLS as `sslmode` says. */
export class PostgresPool {
  /** For each host, one pool per protection. */
  readonly #hosts: readonly (readonly Pool[])[] = [];
  /** Set if the URL is refused. Every call then fails, as in an outage, and the operator goes on. */
  readonly #refusal: string | undefined;

  constructor(place: PostgresPlace, options: PoolConfig, env: Environment = process.env) {
    const routes = routesOf(place.url, env);
    if (!routes.ok) {
      this.#refusal = `no connection to PostgreSQL is made: ${routes.refusal}`;
      return;
    }
    const Client = clientClassFor(routes.value.settings);
    this.#hosts = routes.value.hosts.map((configs) =>
      configs.map((config) => createPool({ ...connectionTo(config, place), ...options, Client })),
    );
  }

  /** Returns a connection. Among several hosts, only a host that accepts writes is chosen. */
  async connect(): Promise<PoolClient> {
    if (this.#refusal !== undefined) throw new Error(this.#refusal);
    const idle = this.#hosts.flat().find(({ idleCount }) => idleCount > 0);
    if (idle !== undefined) return await idle.connect();
    const errors: unknown[] = [];
    for (const pools of this.#hosts)
      for (const pool of pools) {
        try {
          const client = await pool.connect();
          return this.#hosts.length > 1 ? await writable(client) : client;
        } catch (error) {
          errors.push(error);
          if (!isProtectionRefused(error)) break;
        }
      }
    throw errors.length === 1 ? errors[0] : new Error(errors.map(errorMessage).join('; then: '));
  }

  async end(): Promise<void> {
    await Promise.all(this.#hosts.flat().map((pool) => pool.end()));
  }
}

/** If neither the file nor the URL provides a password, `PGPASSWORD` is used. */
function connectionTo(
  { password, ...config }: ClientConfig,
  { passwordFile }: PostgresPlace,
): ClientConfig {
  const secret = passwordFile === undefined ? password : () => readPassword(passwordFile);
  return {
    ...config,
    // Omit an empty password, which would otherwise be treated as provided.
    ...(secret ? { password: secret } : {}),
    application_name: 'mezzo-journal',
    connectionTimeoutMillis: CONNECT_MS,
  };
}

const readPassword = (path: string): string => readFileSync(path, 'utf8').replace(/\r?\n$/, '');

function createPool(config: PoolConfig): Pool {
  const pool = new Pool({ maxLifetimeSeconds: MAX_LIFETIME_SECONDS, ...config });
  // Ignore errors on idle connections. The next call opens a new connection.
  pool.on('error', () => undefined);
  // The pool does not listen to a connection in use. Its query fails, and the event must not also
  // end the thread.
  pool.on('connect', (client) => client.on('error', () => undefined));
  return pool;
}

/** Returns the connection if its server accepts writes. Otherwise closes it and throws. */
async function writable(client: PoolClient): Promise<PoolClient> {
  try {
    const { rowCount } = await client.query(
      "SELECT WHERE current_setting('transaction_read_only') = 'off'",
    );
    if (rowCount === 0) throw new Error(`${client.host}:${client.port} is read-only`);
    return client;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

/** True if the server has no usable TLS, or demands or forbids TLS (28000: `pg_hba.conf`). */
const isProtectionRefused = (error: unknown): boolean =>
  (error as { readonly code?: unknown }).code === '28000' || /SSL|TLS/.test(errorMessage(error));
