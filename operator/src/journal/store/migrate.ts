import { type Kysely, sql } from 'kysely';
import { Migrator } from 'kysely/migration';
import { type JournalTables, MIGRATIONS } from './tables.ts';

/** The key of Kysely's advisory lock. */
const LOCK = 3_853_314_791_062_309_107n;

/** Applies the missing migrations. */
export async function migrate(db: Kysely<JournalTables>, schema?: string): Promise<void> {
  const provider = { getMigrations: () => Promise.resolve(MIGRATIONS) };
  const migrator = new Migrator({ db, provider, ...(schema && { migrationTableSchema: schema }) });
  const { error } = await migrator.migrateToLatest();
  if (error !== undefined) throw error;
}

/**
 * Migrates in one transaction, which also holds the lock, and takes no lock if nothing is missing.
 * Names the schema, because Kysely would otherwise take the tables of any schema for its own.
 */
export async function migratePostgres(db: Kysely<JournalTables>): Promise<void> {
  const { rows } = await sql<{ existing: string | null; current: string | null }>`
    SELECT current_schema() AS current, (
      SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE c.oid = to_regclass('kysely_migration')
    ) AS existing`.execute(db);
  const { existing, current } = rows[0] ?? {};
  if (existing && (await isUpToDate(db))) return;
  const schema = existing ?? current;
  if (!schema)
    throw new Error(
      "no schema in the database user's search_path exists; create one for the journal",
    );
  await db
    .transaction()
    .setIsolationLevel('read committed')
    .execute(async (transaction) => {
      await sql`SELECT pg_advisory_xact_lock(${sql.lit(LOCK)})`.execute(transaction);
      await migrate(transaction, schema);
    });
}

async function isUpToDate(db: Kysely<JournalTables>): Promise<boolean> {
  const { rows } = await sql<{ name: string }>`SELECT name FROM kysely_migration`.execute(db);
  const known = Object.keys(MIGRATIONS);
  return rows.length === known.length && rows.every(({ name }) => known.includes(name));
}
