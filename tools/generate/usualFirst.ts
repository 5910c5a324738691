/**
 * Splits named rows into the usual ones, in the order of `names`, and the others.
 * Errors: throws if a name has no row, so that no page recommends what does not exist.
 */
export function usualFirst<Row extends readonly [name: string, value: unknown]>(
  rows: readonly Row[],
  names: readonly string[],
): { readonly usual: readonly Row[]; readonly others: readonly Row[] } {
  const usual = names.map((wanted) => {
    const row = rows.find(([name]) => name === wanted);
    if (row === undefined) throw new Error(`${wanted} is listed as usual, but does not exist`);
    return row;
  });
  return { usual, others: rows.filter((row) => !usual.includes(row)) };
}
