import type { AccessScope } from '../../../../common/ports/access.ts';
import { FEED_TABLES, type FeedTable } from '../../../../common/schema/http/feed.ts';
import type { FeedChanges } from './feedChanges.ts';
import type { FeedTables } from './feedTables.ts';

/** The changes of one table for one reader. */
export interface TableUpdate {
  readonly table: FeedTable;
  /** New and changed rows, as JSON. */
  readonly rows: readonly string[];
  /** Keys of removed rows. */
  readonly gone: readonly string[];
}

/** Maximum rows in one update, so that neither the operator nor the reader is blocked. */
const MAX_ROWS_PER_UPDATE = 400;

/** Yields all rows that a reader may see, in batches. Rows may change between two batches. */
export function* allRows(
  tables: Pick<FeedTables, 'rows'>,
  sees: (access: AccessScope) => boolean,
): Generator<TableUpdate, void> {
  for (const table of FEED_TABLES) {
    let rows: string[] = [];
    for (const { text, access } of tables.rows(table)) {
      if (!sees(access)) continue;
      rows.push(text);
      if (rows.length < MAX_ROWS_PER_UPDATE) continue;
      yield { table, rows, gone: [] };
      rows = [];
    }
    if (rows.length > 0) yield { table, rows, gone: [] };
  }
}

/**
 * Computes the updates for a reader that was up to date before these changes. Rows that the reader
 * may no longer see are removed. Rows that the reader could never see are left out.
 */
export function decideUpdates(
  tables: Pick<FeedTables, 'row'>,
  changes: Pick<FeedChanges, 'tables'>,
  sees: (access: AccessScope) => boolean,
): readonly TableUpdate[] {
  const updates: TableUpdate[] = [];
  for (const [table, changed] of changes.tables()) {
    const rows: string[] = [];
    const gone: string[] = [];
    for (const [key, former] of changed) {
      const row = tables.row(table, key);
      if (row !== undefined && sees(row.access)) rows.push(row.text);
      else if (former.some(sees)) gone.push(key);
    }
    if (rows.length > 0 || gone.length > 0) updates.push({ table, rows, gone });
  }
  return updates;
}
