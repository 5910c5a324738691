/** A table column: a title, and a function that returns the cell for one object. */
export type Column<T> = readonly [title: string, cell: (object: T) => string | number | undefined];

/**
 * Formats a table as kubectl does: each column is as wide as its longest cell, with two spaces
 * between columns. An empty cell is shown as `-`.
 */
export function formatTable<T>(columns: readonly Column<T>[], objects: readonly T[]): string {
  const rows = objects.map((object) =>
    columns.map(([, cell]) => String(cell(object) ?? '').replace(/[\r\n\t]+/g, ' ') || '-'),
  );
  const lines = [columns.map(([title]) => title), ...rows];
  const widths = columns.map((_, column) =>
    Math.max(...lines.map((line) => line[column]?.length ?? 0)),
  );
  return lines
    .map((line) =>
      line
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

const STEPS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'm'],
] as const;

/** Time since `from` in its largest unit, as kubectl's AGE: `5m`, `3d`. */
export function since(from: string | undefined, now: Date): string | undefined {
  if (from === undefined) return undefined;
  const seconds = Math.max(0, Math.floor((now.getTime() - Date.parse(from)) / 1000));
  const step = STEPS.find(([length]) => seconds >= 2 * length);
  return step === undefined ? `${seconds}s` : `${Math.floor(seconds / step[0])}${step[1]}`;
}
