import { inOneLine, wrap } from './terminal.ts';

/**
 * A table column. A `wide` column appears only with `-o wide`. In a narrow terminal, `minor`
 * columns are hidden first, and a `text` column, which must be the last one, is wrapped.
 */
export type Column<T> = readonly [
  title: string,
  cell: (object: T) => string | number | undefined,
  trait?: 'wide' | 'minor' | 'text' | undefined,
];

export interface TableStyle {
  readonly isWide?: boolean;
  readonly hasHeaders?: boolean;
  /** Width of the terminal. Without it, no column is hidden or wrapped. */
  readonly width?: number | undefined;
}

interface SizedColumn<T> {
  readonly column: Column<T>;
  readonly width: number;
  readonly isEmpty: boolean;
}

const GAP = '  ';
const EMPTY = '-';
/** The first columns identify a row, and are never hidden. */
const KEY_COLUMNS = 2;
/** With less room beside the other columns, text goes below its row. */
const MIN_TEXT_WIDTH = 30;

const cellText = <T>([, cell]: Column<T>, object: T): string =>
  inOneLine(String(cell(object) ?? '')) || EMPTY;

function measure<T>(column: Column<T>, objects: readonly T[]): SizedColumn<T> {
  const cells = objects.map((object) => cellText(column, object));
  const width = cells.reduce((max, { length }) => Math.max(max, length), column[0].length);
  return { column, width, isEmpty: cells.every((cell) => cell === EMPTY) };
}

/** Returns the position at which a further column would begin. */
const endOf = <T>(columns: readonly SizedColumn<T>[]): number =>
  columns.reduce((sum, { width }) => sum + width + GAP.length, 0);

/** Hides columns until the rest fits: empty ones, then minor ones, then any, each from the right. */
function fit<T>(columns: readonly SizedColumn<T>[], width: number): readonly SizedColumn<T>[] {
  const optional = columns.slice(KEY_COLUMNS).toReversed();
  const candidates = [
    ...optional.filter(({ isEmpty }) => isEmpty),
    ...optional.filter(({ column }) => column[2] === 'minor'),
    ...optional,
  ];
  let shown = columns;
  for (const candidate of candidates)
    if (endOf(shown) - GAP.length > width) shown = shown.filter((other) => other !== candidate);
  return shown;
}

export const columnsIn = <T>(columns: readonly Column<T>[], { isWide }: TableStyle = {}) =>
  columns.filter(([, , trait]) => trait !== 'wide' || isWide === true);

export interface TableLayout<T> {
  readonly header: readonly string[];
  readonly row: (object: T) => string;
  /** Names the hidden columns that have values. */
  readonly footer: readonly string[];
}

/** Lays out a table for callers that print other lines between its rows, or only some rows. */
export function layOut<T>(
  columns: readonly Column<T>[],
  objects: readonly T[],
  style: TableStyle = {},
): TableLayout<T> {
  const { width = Infinity, hasHeaders = true } = style;
  const all = columnsIn(columns, style).map((column) => measure(column, objects));
  const text = all.find(({ column }) => column[2] === 'text');
  const fixed = all.filter((sized) => sized !== text);
  const shown = fit(fixed, width);
  const isBeside = width - endOf(shown) >= Math.min(MIN_TEXT_WIDTH, text?.width ?? 0);
  const indent = isBeside ? ' '.repeat(endOf(shown)) : GAP;
  const line = (cell: (column: Column<T>) => string, last = ''): string => {
    const start = shown.map((sized) => cell(sized.column).padEnd(sized.width) + GAP).join('');
    const wrapped = wrap(last, width - indent.length).join(`\n${indent}`);
    if (isBeside) return (start + wrapped).trimEnd();
    return `${start.trimEnd()}\n${indent}${last === EMPTY ? '' : wrapped}`.trimEnd();
  };
  const hidden = fixed.filter((sized) => !shown.includes(sized) && !sized.isEmpty);
  const note = `-o wide also shows ${hidden.map(({ column }) => column[0]).join(', ')}`;
  return {
    header: hasHeaders ? [line(([title]) => title, isBeside ? text?.column[0] : '')] : [],
    row: (object) =>
      line((column) => cellText(column, object), text && cellText(text.column, object)),
    footer: hidden.length === 0 ? [] : ['', ...wrap(note, width)],
  };
}

/**
 * Formats a table as kubectl does: each column is as wide as its longest cell, with two spaces
 * between columns. An empty cell is shown as `-`.
 */
export function formatTable<T>(
  columns: readonly Column<T>[],
  objects: readonly T[],
  style?: TableStyle,
): string {
  const { header, row, footer } = layOut(columns, objects, style);
  return [...header, ...objects.map(row), ...footer].join('\n');
}

/** Returns a remark such as "no jobs here", or nothing if a script expects only rows. */
export const remark = (text: string, style?: TableStyle): string =>
  style?.hasHeaders === false ? '' : text;

const STEPS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'm'],
] as const;

/** Time since `from` in its largest unit, as kubectl's AGE: `5m`, `3d`. */
export function since(from: string | undefined, now: Date): string | undefined {
  if (from === undefined) return undefined;
  return spanText(Math.max(0, Math.floor((now.getTime() - Date.parse(from)) / 1000)));
}

/** A duration in its largest unit. */
export function spanText(seconds: number): string {
  const step = STEPS.find(([length]) => seconds >= 2 * length);
  return step === undefined ? `${seconds}s` : `${Math.floor(seconds / step[0])}${step[1]}`;
}
