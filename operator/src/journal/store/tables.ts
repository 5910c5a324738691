import { type ColumnDefinitionBuilder, sql } from 'kysely';
import type { Migration } from 'kysely/migration';
import { JOURNAL_KINDS } from '../../../../common/ports/journal.ts';

export interface JournalTables {
  readonly journal: JournalRow;
}

/** `JournalEntry` as stored: for SQLite and PostgreSQL alike. */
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

/** Applied in the order of their names. One that was released never changes. */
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
      // Each entry is written to every index, so there are few, and none repeats the long id.
      const byTime = schema.createIndex('journal_by_time').on('journal');
      await byTime.columns(['timestamp_ms']).execute();
      const bySubject = schema.createIndex('journal_by_subject').on('journal');
      await bySubject.columns(['subject', 'timestamp_ms']).execute();
      const byJob = schema.createIndex('journal_by_job').on('journal');
      await byJob.columns(['job', 'timestamp_ms']).execute();
      // Bills ask for a month of these few among millions of others.
      const uses = schema.createIndex('journal_uses').on('journal').columns(['timestamp_ms']);
      await uses.where(sql.ref('kind'), '=', 'use').execute();
      for (const index of INDEXES) await sql.raw(indexing(index)).execute(database);
    },
  },
};

const required = (column: ColumnDefinitionBuilder): ColumnDefinitionBuilder => column.notNull();

/** Most entries are about tasks, and `journal_uses` is the same for `use`. */
const RARE_KINDS = JOURNAL_KINDS.filter((kind) => kind !== 'task' && kind !== 'use');

interface JournalIndex {
  readonly name: string;
  readonly on: string;
}

/**
 * More indexes, which are added where a table lacks them. They are no migrations: a version before them, as after a rollback, refuses a
 * database with a migration that it does not know.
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
