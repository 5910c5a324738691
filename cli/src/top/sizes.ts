import { type Column, formatTable, spanText, type TableStyle } from '../table.ts';

type Figure = 'requested' | 'peak' | 'suggested';

type Sizing = { readonly [figure in Figure]?: Readonly<Record<string, string>> } & {
  readonly measuredSeconds?: number;
  readonly confidence?: string;
  readonly note?: string;
};

export interface SizedJob {
  readonly kind: string;
  readonly namespace: string;
  readonly job: string;
  readonly sizing?: Sizing | undefined;
}

const columnsFor = (title: string, name: string): readonly Column<SizedJob>[] => [
  [`${title} REQUEST`, ({ sizing }) => sizing?.requested?.[name] ?? 0],
  [`${title} PEAK`, ({ sizing }) => sizing?.peak?.[name] ?? 0, 'minor'],
  [`${title} SUGGESTED`, ({ sizing }) => sizing?.suggested?.[name]],
];

const COLUMNS: readonly Column<SizedJob>[] = [
  ...columnsFor('CPU', 'cpus'),
  ...columnsFor('MEM', 'mem'),
  ['CONFIDENCE', ({ sizing }) => sizing?.confidence],
  [
    'MEASURED',
    ({ sizing }) => sizing?.measuredSeconds && spanText(sizing.measuredSeconds),
    'minor',
  ],
];

/** Each line is printed if it applies to a row. */
const LEGEND: readonly (readonly [applies: (sizing: Sizing) => boolean, line: string])[] = [
  [() => true, 'the amounts are for one task, with all its containers'],
  [
    ({ suggested }) => suggested === undefined,
    'by default, the first suggestion takes an hour of measurements',
  ],
  [
    ({ confidence }) => confidence === 'Low',
    'Low confidence: the measurements may have missed a daily peak',
  ],
  [
    ({ confidence }) => confidence === 'Medium',
    'Medium confidence: the measurements may have missed a weekly peak',
  ],
];

/** Formats the table of suggested requests. `columns` identify each row. */
export function formatSizes<T extends SizedJob>(
  columns: readonly Column<T>[],
  jobs: readonly T[],
  style?: TableStyle,
): string {
  const table = formatTable([...columns, ...COLUMNS], jobs, style);
  if (style?.hasHeaders === false) return table;
  const legend = LEGEND.flatMap(([applies, line]) =>
    jobs.some(({ sizing = {} }) => applies(sizing)) ? line : [],
  );
  const notes = jobs.flatMap(({ kind, namespace, job, sizing }) =>
    sizing?.note === undefined ? [] : `${kind} ${namespace}/${job}: ${sizing.note}`,
  );
  return [table, '', ...legend, ...notes].join('\n');
}
