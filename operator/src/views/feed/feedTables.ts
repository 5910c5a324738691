import type { AccessScope } from '../../../../common/ports/access.ts';
import {
  FEED_COLUMNS,
  FEED_TABLES,
  type FeedRows,
  type FeedTable,
} from '../../../../common/schema/http/feed.ts';
import { FeedChanges } from './feedChanges.ts';

/**
 * The access rules in use. Rows with equal rules share one rule object, so that only a few rules
 * need to be evaluated.
 */
class FeedAccesses {
  readonly #known = new Map<string, { readonly access: AccessScope; rows: number }>();

  all(): readonly AccessScope[] {
    return [...this.#known.values()].map((entry) => entry.access);
  }

  /** Returns the shared rule object for a new row. */
  share(access: AccessScope): AccessScope {
    const key = keyOf(access);
    const known = this.#known.get(key) ?? { access, rows: 0 };
    known.rows += 1;
    this.#known.set(key, known);
    return known.access;
  }

  /** Must be called when a row with this rule was removed. */
  release(access: AccessScope): void {
    const key = keyOf(access);
    const known = this.#known.get(key);
    if (known === undefined) return;
    known.rows -= 1;
    if (known.rows === 0) this.#known.delete(key);
  }
}

const keyOf = ({ ref, namespace = '', owner = '' }: AccessScope): string =>
  `${ref.plural}/${namespace}/${owner}`;

export interface FeedRow {
  /** The row's values as JSON, in column order. */
  readonly text: string;
  readonly access: AccessScope;
}

const COLUMNS: { readonly [Table in FeedTable]: readonly (keyof FeedRows[Table])[] } = FEED_COLUMNS;

/** The feed's current rows, and a record of which rows have changed. */
export class FeedTables {
  readonly #tables = new Map<FeedTable, Map<string, FeedRow>>(
    FEED_TABLES.map((table) => [table, new Map<string, FeedRow>()]),
  );
  readonly #accesses = new FeedAccesses();
  #changes = new FeedChanges();

  /** Number of rows changed since the last `takeChanges` call. */
  get changed(): number {
    return this.#changes.size;
  }

  accesses(): readonly AccessScope[] {
    return this.#accesses.all();
  }

  row(table: FeedTable, key: string): FeedRow | undefined {
    return this.#tables.get(table)?.get(key);
  }

  /** Rows may change while this is iterated. */
  rows(table: FeedTable): Iterable<FeedRow> {
    return this.#tables.get(table)?.values() ?? [];
  }

  set<Table extends FeedTable>(
    table: Table,
    key: string,
    { row, access }: { readonly row: FeedRows[Table]; readonly access: AccessScope },
  ): void {
    const text = JSON.stringify(COLUMNS[table].map((column) => row[column]));
    const former = this.row(table, key);
    const shared = this.#accesses.share(access);
    if (former?.text === text && former.access === shared) this.#accesses.release(shared);
    else this.#replace(table, key, { text, access: shared });
  }

  delete(table: FeedTable, key: string): void {
    if (this.row(table, key) !== undefined) this.#replace(table, key, undefined);
  }

  takeChanges(): FeedChanges {
    const changes = this.#changes;
    this.#changes = new FeedChanges();
    return changes;
  }

  #replace(table: FeedTable, key: string, row: FeedRow | undefined): void {
    const former = this.row(table, key)?.access;
    if (row === undefined) this.#tables.get(table)?.delete(key);
    else this.#tables.get(table)?.set(key, row);
    if (former !== undefined) this.#accesses.release(former);
    this.#changes.note(table, key, former === undefined ? [] : [former]);
  }
}
