import { countWhile } from './countWhile.ts';
import { memoize } from './memo.ts';

/** A row of a list, and the version that it replaces. A new row has none. */
export type RowChange<Row> = readonly [before: Row | undefined, now: Row];

/** With more changes, it is cheaper to read the whole list again. */
const MAX_CHANGES = 32;

/**
 * Returns the rows that are new or replaced. Returns undefined if a row has gone or moved, or if
 * many have changed. Of an unchanged row, it reads only the pointer.
 * Assumes: rows are immutable, and no two rows of a list have the same key.
 */
export function changedRows<Row extends object>(
  before: readonly Row[],
  now: readonly Row[],
  keyOf: (row: Row) => string,
): readonly RowChange<Row>[] | undefined {
  const changes: RowChange<Row>[] = [];
  if (before === now) return changes;
  let at = 0;
  for (let index = 0; index < now.length; index++, at++) {
    if (before[at] === now[index]) continue;
    const [former, row] = [before[at], now[index] as Row];
    const isNew = former === undefined || keyOf(former) !== keyOf(row);
    if (changes.push([isNew ? undefined : former, row]) > MAX_CHANGES) return undefined;
    if (isNew) at--;
  }
  return at === before.length ? changes : undefined;
}

/**
 * Like `memoize`, for a list that changes row by row. Creating 1,000 objects makes 1,000 lists, and
 * to `compute` the result of each would take a million steps. So `update` derives it from the result
 * of the previous list, which it must not change. It returns undefined to leave a case to `compute`.
 * Assumes: both give equal results, so that it does not matter which list was the previous one.
 */
export function memoizeByRows<Row extends object, Value extends object>(
  keyOf: (row: Row) => string,
  compute: (rows: readonly Row[]) => Value,
  update: (
    former: Value,
    changes: readonly RowChange<Row>[],
    rows: readonly Row[],
  ) => Value | undefined,
): (rows: readonly Row[]) => Value {
  let last: { readonly rows: readonly Row[]; readonly value: Value } | undefined;
  return memoize((rows: readonly Row[]) => {
    const changes = last && changedRows(last.rows, rows, keyOf);
    last = { rows, value: (last && changes && update(last.value, changes, rows)) ?? compute(rows) };
    return last.value;
  });
}

/** Returns a cached filter that tests only the rows that have changed since the previous list. */
export const filterByRows = <Row extends object>(
  keyOf: (row: Row) => string,
  passes: (row: Row) => unknown,
) =>
  memoizeByRows<Row, readonly Row[]>(
    keyOf,
    (rows) => rows.filter(passes),
    (former, changes, rows) => {
      const kept = [...former];
      for (const [before] of changes)
        if (before && passes(before)) kept.splice(kept.indexOf(before), 1);
      for (const [, now] of changes.filter(([, row]) => passes(row))) {
        const at = rows.indexOf(now);
        kept.splice(
          countWhile(kept, (row) => rows.indexOf(row) < at),
          0,
          now,
        );
      }
      return kept;
    },
  );
