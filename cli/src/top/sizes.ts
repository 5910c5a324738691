import { type Column, formatTable, remark, type TableStyle } from '../table.ts';

type Figure = 'requested' | 'peak' | 'suggested';

export interface SizedJob {
  readonly sizing?: { readonly [figure in Figure]?: Readonly<Record<string, string>> } | undefined;
}

const columnsFor = (title: string, name: string): readonly Column<SizedJob>[] => [
  [`${title} REQUEST`, ({ sizing }) => sizing?.requested?.[name] ?? 0],
  [`${title} PEAK`, ({ sizing }) => sizing?.peak?.[name] ?? 0],
  [`${title} SUGGESTED`, ({ sizing }) => sizing?.suggested?.[name]],
];

const NOTE = 'the amounts are for one task; by default, a suggestion takes a week of measurements';

/** Formats the table of suggested requests. `columns` identify each row. */
export const formatSizes = <T extends SizedJob>(
  columns: readonly Column<T>[],
  jobs: readonly T[],
  style?: TableStyle,
): string =>
  `${formatTable([...columns, ...columnsFor('CPU', 'cpus'), ...columnsFor('MEM', 'mem')], jobs, style)}\n\n${remark(NOTE, style)}`;
