import { equalJson } from '../../../common/model/hash.ts';
import {
  FEED_COLUMNS,
  FEED_TABLES,
  type FeedRecord,
  type FeedTable,
  type FeedRows as Rows,
} from '../../../common/schema/http/feed.ts';
import { SharedValues } from './sharedValues.ts';

export type AnyRow = Rows[FeedTable];

/** Changed rows by table and key, each with its previous value; undefined for a new row. */
export type RowChanges = ReadonlyMap<FeedTable, ReadonlyMap<string, AnyRow | undefined>>;

export type TableMaps = { readonly [Table in FeedTable]: ReadonlyMap<string, Rows[Table]> };

export type ChangingRows = Map<FeedTable, Map<string, AnyRow | undefined>>;
type ColumnIndexes = { readonly [table: string]: readonly number[] };
type Tables = { readonly [Table in FeedTable]: Map<string, AnyRow> };

type Update = Extract<FeedRecord, { readonly table: FeedTable }>;

/**
 * The rows of the operator's feed. If the operator cannot resume after an interruption, it sends a
 * full snapshot. The snapshot is collected separately, and only rows that differ are reported as
 * changes, so browsers do not notice a leader change.
 */
export class FeedRows {
  #tables: Tables = emptyTables();
  /** Rows of a new snapshot, until it is complete. */
  #next: Tables | undefined;
  /** Updates since the last position. */
  #waiting: Update[] = [];
  /**
   * For each table, the index of each known column in the received rows. The columns may differ
   * from the console's if the operator runs another version.
   */
  #places: ColumnIndexes = {};
  #position: string | undefined;
  readonly #shared = new SharedValues();

  /** Position from which to resume after an interruption. Undefined means from the start. */
  get position(): string | undefined {
    return this.#position;
  }

  /** The tables as of the last position. Rows are never mutated, only replaced. */
  get tables(): TableMaps {
    return this.#tables as unknown as TableMaps;
  }

  /**
   * Applies a record. If the record completes a batch, returns the changes of that batch. Otherwise
   * returns undefined.
   */
  take(record: FeedRecord): RowChanges | undefined {
    if ('columns' in record) {
      this.#places = placesOf(record.columns);
      this.#next = emptyTables();
      this.#waiting = [];
    } else if ('position' in record) return this.#complete(record.position);
    else if (this.#next === undefined) this.#waiting.push(record);
    else this.#apply(record, this.#next, () => undefined);
    return undefined;
  }

  /**
   * Discards the records received since the last position. They are sent again after a reconnect.
   */
  forgetHalf(): void {
    this.#next = undefined;
    this.#waiting = [];
  }

  #complete(position: string): RowChanges {
    const changes: ChangingRows = new Map();
    const next = this.#next ?? this.#tables;
    if (next !== this.#tables) noteDifferences(changes, this.#tables, next);
    for (const update of this.#waiting)
      this.#apply(update, next, (key, former) => noteChange(changes, update.table, key, former));
    this.#tables = next;
    this.#position = position;
    this.forgetHalf();
    return changes;
  }

  #apply(
    { table, rows, gone }: Update,
    into: Tables,
    note: (key: string, former: AnyRow | undefined) => void,
  ): void {
    const places = this.#places[table];
    // This version does not know the table.
    if (places === undefined) return;
    const known = into[table];
    for (const values of rows) {
      const row = rowOf(table, places, values, this.#shared);
      const key = keyOf(table, row);
      note(key, known.get(key));
      known.set(key, row);
    }
    for (const key of gone) {
      note(key, known.get(key));
      known.delete(key);
    }
  }
}

export const keyOf = (table: FeedTable, row: AnyRow): string =>
  (row as unknown as { readonly [column: string]: string })[FEED_COLUMNS[table][0]] ?? '';

/** Converts a row to the array of values that is sent to browsers. */
export const valuesOf = (table: FeedTable, row: AnyRow): readonly unknown[] =>
  FEED_COLUMNS[table].map(
    (column) => (row as unknown as { readonly [column: string]: unknown })[column] ?? null,
  );

const emptyTables = (): Tables => ({
  roles: new Map(),
  jobs: new Map(),
  agents: new Map(),
  frameworks: new Map(),
  offers: new Map(),
  tasks: new Map(),
});

function placesOf(columns: { readonly [table: string]: readonly string[] }): ColumnIndexes {
  return Object.fromEntries(
    FEED_TABLES.flatMap((table) => {
      const theirs = columns[table];
      return theirs === undefined
        ? []
        : [[table, FEED_COLUMNS[table].map((column) => theirs.indexOf(column))]];
    }),
  );
}

/** Columns whose values are almost never equal between rows. */
const UNIQUE: ReadonlySet<string> = new Set(['task', 'offer', 'version', 'used']);

function rowOf(
  table: FeedTable,
  places: readonly number[],
  values: readonly unknown[],
  shared: SharedValues,
): AnyRow {
  const row: { [column: string]: unknown } = {};
  for (const [index, column] of FEED_COLUMNS[table].entries()) {
    const value = values[places[index] ?? -1] ?? undefined;
    row[column] = UNIQUE.has(column) ? value : shared.of(value);
  }
  return row as unknown as AnyRow;
}

/**
 * Records a row's previous value. If the row changes several times, the earliest value is kept; a
 * reader may hold that value or any later value.
 */
export function noteChange(
  changes: ChangingRows,
  table: FeedTable,
  key: string,
  former: AnyRow | undefined,
): void {
  const rows = changes.get(table) ?? new Map<string, AnyRow | undefined>();
  changes.set(table, rows);
  rows.set(key, rows.get(key) ?? former);
}

function noteDifferences(changes: ChangingRows, before: Tables, after: Tables): void {
  for (const table of FEED_TABLES) {
    for (const [key, row] of after[table]) {
      const former = before[table].get(key);
      if (!equalJson(former, row)) noteChange(changes, table, key, former);
    }
    for (const [key, former] of before[table])
      if (!after[table].has(key)) noteChange(changes, table, key, former);
  }
}
