import { entryOf } from './memo.ts';

export const USAGE_REPORT_PATH = '/api/usage-report';
/** How long a caller waits for a report. One on a year adds up to a million rows of jobs. */
export const USAGE_REPORT_MS = 300_000;

/** The end is exclusive. */
export interface UsagePeriod {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The figures of a row, by their names in CSV and JSON. */
export const USAGE_FIGURES = [
  'allocatedCpuHours',
  'usedCpuHours',
  'unmeasuredCpuHours',
  'allocatedMemoryGibHours',
  'usedMemoryGibHours',
  'unmeasuredMemoryGibHours',
  'allocatedGpuHours',
  'unusedCpuHours',
  'unusedMemoryGibHours',
] as const;
export type UsageFigure = (typeof USAGE_FIGURES)[number];
export type UsageFigures = Readonly<Record<UsageFigure, number>>;

/** The fields that tell the rows of each grouping apart. */
export const USAGE_GROUPINGS = {
  role: ['role'],
  namespace: ['namespace'],
  job: ['job', 'namespace', 'kind', 'role'],
} as const;
export type UsageKey = (typeof USAGE_GROUPINGS.job)[number];

/**
 * The hours of one job in one role. A row without `job` sums the small jobs of its namespace. A row
 * without `namespace` has the hours of its role that are not divided further.
 */
export type UsageRow = Readonly<Record<UsageKey, string>> & UsageFigures;

export type PoolUsage = { readonly role: string; readonly pool: string } & Pick<
  UsageFigures,
  'allocatedCpuHours' | 'allocatedMemoryGibHours' | 'allocatedGpuHours'
>;

/** What the journal knows about a period. */
export interface UsageSums {
  readonly rows: readonly UsageRow[];
  readonly pools: readonly PoolUsage[];
  /** The part of the period between the first and the last usage; absent if it has none. */
  readonly recorded?: UsagePeriod | undefined;
  /** The parts of the period whose usage was lost. */
  readonly missing: readonly UsagePeriod[];
}

/** Five decimals keep a task that holds a tenth of a CPU for one second. */
export const roundHours = (hours: number): number => Math.round(hours * 1e5) / 1e5;

/**
 * Adds up the rows that agree in `keys`, and puts the most unused CPU first, then the most unused
 * memory. The unused hours are added up too, so a job that uses more than it requests hides no
 * other job's waste, and every grouping has the same total.
 */
export function groupUsage<Key extends UsageKey>(
  rows: readonly (Readonly<Record<Key, string>> & UsageFigures)[],
  keys: readonly Key[],
): (Readonly<Record<Key, string>> & UsageFigures)[] {
  const groups = new Map<string, Record<string, string | number>>();
  for (const row of rows) {
    const group = entryOf(groups, keys.map((key) => row[key]).join('\n'), () =>
      Object.fromEntries(keys.map((key) => [key, row[key]])),
    );
    for (const name of USAGE_FIGURES)
      group[name] = roundHours(Number(group[name] ?? 0) + row[name]);
  }
  return [...(groups as Map<string, Record<Key, string> & UsageFigures>)]
    .sort(
      ([leftKey, left], [rightKey, right]) =>
        right.unusedCpuHours - left.unusedCpuHours ||
        right.unusedMemoryGibHours - left.unusedMemoryGibHours ||
        (leftKey < rightKey ? -1 : 1),
    )
    .map(([, group]) => group);
}

/**
 * Returns what a reader may know of the rows. One who may list the Pods of a namespace sees its
 * jobs. One who may list Roles sees all other hours too, but not divided further.
 */
export function seenUsage(
  rows: readonly UsageRow[],
  sees: { readonly roles: boolean; readonly namespace: (name: string) => boolean },
): UsageRow[] {
  return rows.flatMap((row) => {
    if (row.namespace !== '' && sees.namespace(row.namespace)) return row;
    return sees.roles ? { ...row, job: '', namespace: '', kind: '' } : [];
  });
}

/** Returns what a table shows in place of the name of a row's job or namespace. */
export const unnamedUsage = ({ namespace }: Partial<UsageRow>): string =>
  namespace ? '(other jobs)' : '(not divided)';
