interface Goal {
  readonly what: string;
  readonly unit: string;
  readonly most: number;
}

/** The goal for each measurement. Lower is always better. */
const GOALS = {
  firstLoadKib: { what: 'first load, compressed', unit: 'KiB', most: 90 },
  everythingKib: { what: 'all pages, compressed', unit: 'KiB', most: 200 },
  overviewMs: {
    what: 'time to a usable Overview, CPU slowed 4x',
    unit: 'ms',
    most: 1_500,
  },
  frameP95Ms: { what: 'p95 frame time while scrolling tasks', unit: 'ms', most: 17 },
  frameLongestMs: { what: 'longest frame while tasks scroll', unit: 'ms', most: 50 },
  sameCells: { what: 'map cells redrawn without a change', unit: '', most: 0 },
  heapMb: { what: 'heap of the page with all tasks at the end', unit: 'MB', most: 150 },
  consoleMb: { what: 'peak console memory with 50 viewers', unit: 'MB', most: 300 },
  feedPercent: { what: 'CPU used by the feed, of one core', unit: '%', most: 2 },
} as const satisfies { readonly [figure: string]: Goal };

export type Figures = { readonly [Name in keyof typeof GOALS]: number };

const WIDTHS = [48, 10, 10] as const;

const line = (cells: readonly string[]): string =>
  cells.map((cell, index) => cell.padEnd(WIDTHS[index] ?? 0)).join('');

/** A line for each figure, with its goal and whether it is met. */
export function tableOf(figures: Figures): string {
  const rows = Object.entries(GOALS).map(([name, { what, unit, most }]) => {
    const value = figures[name as keyof Figures];
    const isMet = value <= most;
    return line([what, `${value} ${unit}`, `${most} ${unit}`, isMet ? 'met' : 'not met']);
  });
  return [line(['figure', 'measured', 'goal', '']), ...rows].map((row) => row.trimEnd()).join('\n');
}
