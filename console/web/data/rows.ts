import type { Row, TableChange, TableRows } from '../../wire.ts';

/**
 * Rows of one table. The server sends each row as an array of values in column order, and
 * identifies changed rows by key.
 */
export class Rows<T extends object> {
  readonly #columns: readonly string[];
  readonly #rows = new Map<string, T>();

  constructor({ columns, rows }: TableRows) {
    this.#columns = columns;
    this.add(rows);
  }

  get all(): ReadonlyMap<string, T> {
    return this.#rows;
  }

  add(rows: readonly Row[]): void {
    for (const row of rows) this.#rows.set(String(row[0]), this.#read(row));
  }

  apply({ rows, gone }: Pick<TableChange, 'rows' | 'gone'>): void {
    this.add(rows);
    for (const key of gone) this.#rows.delete(key);
  }

  /**
   * Builds a row object. All rows get the same fields in the same order, so that the browser stores
   * them compactly. Null becomes undefined.
   */
  #read(row: Row): T {
    const read: { [column: string]: unknown } = {};
    for (const [index, column] of this.#columns.entries()) read[column] = row[index] ?? undefined;
    return read as T;
  }
}
