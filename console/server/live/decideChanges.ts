import type { FeedTable } from '../../../common/schema/http/feed.ts';
import type { Row, TableChange } from '../../wire.ts';
import { type AnyRow, type RowChanges, type TableMaps, valuesOf } from '../feed/feedRows.ts';

export interface ChangeFilter {
  readonly tables: readonly FeedTable[];
  /** Whether the user may see a row. */
  readonly sees: (table: FeedTable, row: AnyRow) => boolean;
  /** Whether a row matches the filter of the page. */
  readonly shows: (table: FeedTable, row: AnyRow) => boolean;
}

/**
 * Returns the changes for one page. Rows that were never visible to the user are omitted. Any other
 * changed row that the page does not show is reported as gone, whether or not the page had it. This
 * is necessary because the page may have read rows that are newer than its position.
 */
export function decideChanges(
  now: TableMaps,
  changes: RowChanges,
  { tables, sees, shows }: ChangeFilter,
): readonly TableChange[] {
  const sent: TableChange[] = [];
  for (const table of tables) {
    const rows: Row[] = [];
    const gone: string[] = [];
    for (const [key, former] of changes.get(table) ?? []) {
      const row = now[table].get(key);
      if (row !== undefined && sees(table, row) && shows(table, row))
        rows.push(valuesOf(table, row));
      else if (former !== undefined && sees(table, former)) gone.push(key);
    }
    if (rows.length > 0 || gone.length > 0) sent.push({ table, rows, gone });
  }
  return sent;
}
