import { type Result, refuse } from '../../common/model/result.ts';

/** Limits of a trace. Below them, reading takes time in proportion to the size of the file. */
export const LIMITS = {
  bytes: 256 * 2 ** 20,
  lines: 2_000_000,
  values: 2_000_000,
  cells: 30_000_000,
  lineLength: 2 ** 22,
  cellLength: 4_096,
} as const;

export const tooMany = (limit: number, things: string): string =>
  `the trace has more than ${limit} ${things}; export a shorter period, a longer step or fewer columns`;

interface Table {
  readonly separator: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Splits CSV into cells. Skips empty lines, and comments before the header. */
export function readCsv(text: string): Result<Table, string> {
  const lines = text
    .replace(/^\uFEFF/, '')
    .trimEnd()
    .split(/\r\n|\r|\n/, LIMITS.lines + 1);
  if (lines.length > LIMITS.lines) return refuse(tooMany(LIMITS.lines, 'lines'));
  const rows: (readonly string[])[] = [];
  let separator = '';
  let count = 0;
  for (const [index, line] of lines.entries()) {
    if (line.trim() === '' || (rows.length === 0 && /^(#|sep=)/.test(line))) continue;
    if (line.length > LIMITS.lineLength)
      return refuse(tooMany(LIMITS.lineLength, `characters in line ${index + 1}`));
    separator ||= separatorOf(line);
    const cells = cellsOf(line, separator);
    if (cells.some(({ length }) => length > LIMITS.cellLength))
      return refuse(
        `line ${index + 1} has a cell of more than ${LIMITS.cellLength} characters; check its quotes`,
      );
    count += cells.length;
    if (count > LIMITS.cells) return refuse(tooMany(LIMITS.cells, 'cells'));
    rows.push(cells);
  }
  const columns = (rows.shift() ?? []).map((name) => name.trim());
  return { ok: true, value: { separator, columns, rows } };
}

function separatorOf(header: string): string {
  const count = (separator: string): number => header.split(separator).length;
  return [',', ';', '\t'].reduce((best, candidate) =>
    count(candidate) > count(best) ? candidate : best,
  );
}

/**
 * Splits a line into cells. A quoted cell may contain the separator. Inside it, `""` means a quote.
 */
function cellsOf(line: string, separator: string): readonly string[] {
  if (!line.includes('"')) return line.split(separator);
  const cells = [''];
  let quoted = false;
  for (let at = 0; at < line.length; at += 1) {
    const char = line.charAt(at);
    if (char === '"' && quoted && line[at + 1] === '"') {
      cells[cells.length - 1] += '"';
      at += 1;
    } else if (char === '"') quoted = !quoted;
    else if (char === separator && !quoted) cells.push('');
    else cells[cells.length - 1] += char;
  }
  return cells;
}
