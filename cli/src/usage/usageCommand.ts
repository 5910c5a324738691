import {
  type PoolUsage,
  USAGE_FIGURES,
  USAGE_GROUPINGS,
  USAGE_REPORT_MS,
  USAGE_REPORT_PATH,
  type UsageFigure,
  type UsagePeriod,
  type UsageRow,
  unnamedUsage,
} from '../../../common/model/usageRows.ts';
import type { UsageGrouping, UsageReport } from '../../../common/schema/http/usageReport.ts';
import { type Answer, type CommandEntry, type Options, UsageError } from '../command.ts';
import { type Ask, OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { type Column, formatTable, spanText, type TableStyle } from '../table.ts';
import { wrap } from '../terminal.ts';
import { formatCsv } from './formatCsv.ts';
import { iso, periodOf } from './usagePeriod.ts';

const HOUR_MS = 3_600_000;

type Row = Partial<UsageRow & PoolUsage>;

/** One form of the report. */
interface Layout {
  readonly by: UsageGrouping;
  readonly keys: readonly Exclude<keyof Row, UsageFigure>[];
  readonly figures: readonly UsageFigure[];
  readonly order: 'name' | 'waste';
}

const TITLES: Readonly<Record<UsageFigure, string>> = {
  allocatedCpuHours: 'CPU',
  usedCpuHours: 'CPU USED',
  unmeasuredCpuHours: 'CPU UNMEASURED',
  allocatedMemoryGibHours: 'MEM',
  usedMemoryGibHours: 'MEM USED',
  unmeasuredMemoryGibHours: 'MEM UNMEASURED',
  allocatedGpuHours: 'GPU',
  unusedCpuHours: 'CPU UNUSED',
  unusedMemoryGibHours: 'MEM UNUSED',
};

/** The report without `--by`. Spreadsheets rely on its columns. */
const FOR_CHARGING: Layout = {
  by: 'charge',
  keys: ['role'],
  figures: USAGE_FIGURES.filter((name) => !name.startsWith('unused')),
  order: 'name',
};

/** The journal has only the allocation by pool. */
const BY_POOL: Layout = {
  ...FOR_CHARGING,
  by: 'pool',
  keys: ['role', 'pool'],
  figures: USAGE_FIGURES.filter((name) => name.startsWith('allocated')),
};

/** A narrow terminal hides columns from the right. */
const WASTE_FIGURES = [
  'allocatedCpuHours',
  'usedCpuHours',
  'unusedCpuHours',
  'allocatedMemoryGibHours',
  'usedMemoryGibHours',
  'unusedMemoryGibHours',
  'unmeasuredCpuHours',
  'unmeasuredMemoryGibHours',
  'allocatedGpuHours',
] as const;

function layoutOf({ by, byPool }: Options): Layout {
  if (by === undefined) return byPool === true ? BY_POOL : FOR_CHARGING;
  if (byPool === true) throw new UsageError('use either --by or --by-pool');
  if (by !== 'role' && by !== 'namespace' && by !== 'job')
    throw new UsageError(`--by is "${String(by)}"; use role, namespace or job, or --by-pool`);
  return { by, keys: USAGE_GROUPINGS[by], figures: WASTE_FIGURES, order: 'waste' };
}

const columnsOf = ({ keys, figures }: Layout): readonly Column<Row>[] => [
  ...keys.map(
    (key, at): Column<Row> =>
      at === 0
        ? [key.toUpperCase(), (row) => row[key] || unnamedUsage(row)]
        : [key.toUpperCase(), (row) => row[key], 'minor'],
  ),
  ...figures.map((name): Column<Row> => [TITLES[name], (row) => row[name]?.toFixed(3)]),
];

interface UsageQuestion extends UsagePeriod {
  readonly layout: Layout;
  readonly role: Options[string];
  readonly namespace: Options[string];
}

export const questionOf = (call: Parameters<typeof periodOf>[0]): UsageQuestion => ({
  ...periodOf(call),
  layout: layoutOf(call.options),
  role: call.options['role'],
  // The report for charging is never divided, so its `-n` only chooses the account.
  namespace: call.options['by'] && call.options['namespace'],
});

/** `from` and `to` are the times that the journal covers within the period. */
async function readUsage(ask: Ask, { layout, role, namespace, ...period }: UsageQuestion) {
  const query = new URLSearchParams({
    from: new Date(period.fromMs).toISOString(),
    to: new Date(period.toMs).toISOString(),
    by: layout.by,
    ...(typeof role === 'string' && { role }),
    ...(typeof namespace === 'string' && { namespace }),
  });
  const report = await ask<UsageReport<Row>>(`${USAGE_REPORT_PATH}?${query.toString()}`);
  if (report.partial === true && layout.order === 'name')
    throw new Error(
      'the report would be incomplete; use --service-account with an account that may list roles.mezzo.dev, or --by job for your own namespaces',
    );
  const nameOf = (row: Row): string => `${row.role} ${row.pool}`;
  const rows =
    layout.order === 'waste'
      ? report.rows
      : report.rows.toSorted((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  const fields = [...layout.keys, ...layout.figures];
  const { fromMs, toMs } = report.recorded ?? period;
  return {
    from: iso(fromMs),
    to: iso(toMs),
    cutsAnHour: [fromMs, toMs].some(
      (atMs) => atMs % HOUR_MS !== 0 && (atMs === period.fromMs || atMs === period.toMs),
    ),
    rows: rows.map((row): Row => Object.fromEntries(fields.map((name) => [name, row[name]]))),
    missing: report.missing.map((hole) => ({
      from: iso(hole.fromMs),
      to: iso(hole.toMs),
      seconds: Math.round((hole.toMs - hole.fromMs) / 1000),
    })),
  };
}

/** Explains what the table alone would let a reader misjudge. */
const notesOn = (rows: readonly Row[]): readonly string[] => [
  ...(rows.some(({ namespace }) => namespace === '')
    ? ['(not divided): hours that are known only by their role']
    : []),
  ...(rows.every((row) => row.unusedCpuHours === 0 && row.usedMemoryGibHours === 0)
    ? ['no use was measured, so nothing counts as unused; the node agents measure it']
    : []),
];

export async function usageReport(
  ask: Ask,
  question: UsageQuestion,
  style: TableStyle | 'csv',
): Promise<Answer> {
  const { layout } = question;
  const { from, to, cutsAnHour, rows, missing } = await readUsage(ask, question);
  const data = { from, to, [`${layout.keys[0]}s`]: rows, ...(missing.length > 0 && { missing }) };
  if (style === 'csv') {
    const names = [...layout.keys, 'from', 'to', ...layout.figures, 'missingSeconds'] as const;
    const missingSeconds = missing.reduce((sum, { seconds }) => sum + seconds, 0);
    const shared = { from, to, missingSeconds };
    const lines = rows.map((row) => names.map((name) => ({ ...row, ...shared })[name] ?? ''));
    return { data, text: formatCsv([names, ...lines]) };
  }
  const holes = missing.map(
    (hole) =>
      `the report is incomplete: no usage for ${spanText(hole.seconds)}, from ${hole.from} to ${hole.to}`,
  );
  if (rows.length === 0) {
    const none = `the journal has no matching usage that you may see from ${from} to ${to}`;
    return { data, text: [none, ...holes].join('\n') };
  }
  const notes = [
    `CPU, GiB and GPU hours, recorded from ${from} to ${to}`,
    ...(cutsAnHour ? ['an hour that the period covers in part counts in proportion'] : []),
    ...notesOn(rows),
    ...holes,
  ].flatMap((note) => wrap(note, style.width ?? Infinity));
  return { data, text: [formatTable(columnsOf(layout), rows, style), '', ...notes].join('\n') };
}

export const USAGE_COMMAND: CommandEntry = {
  usage: 'usage',
  does: 'resource hours that each role was allocated and used in a period, for charging; --by finds who leaves the most unused; -o csv writes them for a spreadsheet',
  options: [
    [
      '--from <time>',
      'a day (UTC), yesterday, today, a time with its zone, or a duration before now such as 7d; default the start of the month',
    ],
    ['--to <time>', 'end of the period, exclusive, in the same form; default now'],
    ['--by <grouping>', 'role, namespace or job: adds the unused hours, the most unused CPU first'],
    ['--role <path>', 'the hours of one role, without its sub-roles'],
    ['--by-pool', 'the allocated hours of each role in each pool'],
    ...OPERATOR_OPTIONS,
  ],
  formats: ['csv'],
  run: async (call) => {
    const question = questionOf(call);
    const style = call.options['output'] === 'csv' ? 'csv' : (call.style ?? {});
    return await withOperator(call, {
      work: (ask) => usageReport(ask, question, style),
      absent: OLD_OPERATOR,
      signal: AbortSignal.timeout(USAGE_REPORT_MS),
    });
  },
};
