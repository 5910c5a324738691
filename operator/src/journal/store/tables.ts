import { type ColumnDefinitionBuilder, sql } from 'kysely';
import type { Migration } from 'kysely/migration';
import { JOURNAL_KINDS } from '../../../../common/ports/journal.ts';

export interface JournalTables {
  readonly journal: JournalRow;
}

/** The stored form of a `JournalEntry`, the same for SQLite and PostgreSQL. */
export interface JournalRow {
  readonly id: string;
  /** PostgreSQL returns its `bigint` as text. */
  readonly timestamp_ms: number | string;
  readonly kind: string;
  readonly namespace: string;
  readonly subject: string;
  readonly job: string;
  readonly role: string;
  readonly status: string;
  readonly message: string;
  readonly scheduler: string;
  /** JSON. */
  readonly details: string;
}

/** Migrations, applied in the order of their names. A released migration must never change. */
export const MIGRATIONS: Record<string, Migration> = {
  '0001-journal': {
    async up(database) {
      const { schema } = database;
      await schema
        .createTable('journal')
        .addColumn('id', 'text', (column) => column.primaryKey())
        .addColumn('timestamp_ms', 'bigint', required)
        .addColumn('kind', 'text', required)
        .addColumn('namespace', 'text', required)
        .addColumn('subject', 'text', required)
        .addColumn('job', 'text', required)
        .addColumn('role', 'text', required)
        .addColumn('status', 'text', required)
        .addColumn('message', 'text', required)
        .addColumn('scheduler', 'text', required)
        .addColumn('details', 'text', required)
        .execute();
      // Each entry is written to every index. So there are few indexes, and none of them includes
      // the long id.
      const byTime = schema.createIndex('journal_by_time').on('journal');
      await byTime.columns(['timestamp_ms']).execute();
      const bySubject = schema.createIndex('journal_by_subject').on('journal');
      await bySubject.columns(['subject', 'timestamp_ms']).execute();
      const byJob = schema.createIndex('journal_by_job').on('journal');
      await byJob.columns(['job', 'timestamp_ms']).execute();
      // Billing queries a month of `use` entries, which are few among millions of other entries.
      const uses = schema.createIndex('journal_uses').on('journal').columns(['timestamp_ms']);
      await uses.where(sql.ref('kind'), '=', 'use').execute();
      for (const index of INDEXES) await sql.raw(indexing(index)).execute(database);
    },
  },
};

const required = (column: ColumnDefinitionBuilder): ColumnDefinitionBuilder => column.notNull();

/**
 * Kinds that get a partial index. `task` is excluded because most entries have that kind, and `use`
 * already has `journal_uses`.
 */
const RARE_KINDS = JOURNAL_KINDS.filter((kind) => kind !== 'task' && kind !== 'use');

interface JournalIndex {
  readonly name: string;
  readonly on: string;
}

/**
 * Additional indexes, created if the table lacks them. They are not migrations, because after a
 * rollback an older version would reject a database with an unknown migration.
 */
export const INDEXES: readonly JournalIndex[] = [
  { name: 'journal_by_role', on: 'journal (role, timestamp_ms)' },
  { name: 'journal_by_namespace', on: 'journal (namespace, timestamp_ms)' },
  ...RARE_KINDS.map((kind) => ({
    name: `journal_of_${kind}`,
    on: `journal (timestamp_ms) WHERE kind = '${kind}'`,
  })),
];

export const indexing = ({ name, on }: JournalIndex): string =>
  `CREATE INDEX IF NOT EXISTS ${name} ON ${on}`;
