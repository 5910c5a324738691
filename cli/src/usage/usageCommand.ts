import { type Answer, type Call, type CommandEntry, type Options, UsageError } from '../command.ts';
import { type Ask, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { type Column, formatTable, type TableStyle } from '../table.ts';
import { wrap } from '../terminal.ts';
import { findHoles, timeCoveredBy } from './findHoles.ts';
import { formatCsv } from './formatCsv.ts';
import {
  FIGURES,
  type Period,
  POOL_FIGURES,
  type RoleUsage,
  splitByPool,
  sumUsage,
  type UseEntry,
} from './sumUsage.ts';

interface UsePage {
  readonly entries: readonly UseEntry[];
  readonly next?: string;
  readonly partial?: boolean;
}

/** An entry is dated at the end of its hour, so entries after the period may cover a part of it. */
const LOOK_AHEAD_MS = 2 * 3_600_000;
const TIME = /^([12]\d{3}-\d\d-\d\d)(T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d))?$/;
const NO_JOURNAL =
  'the operator has no journal, so usage is not recorded; start it with --journal, or set the chart value journal.store.enabled';

const BY_ROLE = { keys: ['role'], figures: FIGURES } as const;
const BY_POOL = { keys: ['role', 'pool'], figures: POOL_FIGURES } as const;

const columnsOf = ({
  keys,
  figures,
}: typeof BY_ROLE | typeof BY_POOL): readonly Column<RoleUsage>[] => [
  ...keys.map((key): Column<RoleUsage> => [key.toUpperCase(), (usage) => usage[key]]),
  ...figures.map(
    ({ name, title }): Column<RoleUsage> => [title, (usage) => usage[name]?.toFixed(3)],
  ),
];

const iso = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');

function parseTime(option: string, text: Options[string]): number | undefined {
  if (typeof text !== 'string') return undefined;
  const day = TIME.exec(text)?.[1];
  const ms = Date.parse(text);
  // `Date.parse` reads February 30 as a day in March.
  if (day !== undefined && !Number.isNaN(ms) && iso(Date.parse(day)).startsWith(day)) return ms;
  throw new UsageError(
    `--${option} is "${text}"; use a day such as 2026-01-31, or a time such as 2026-01-31T08:00+01:00`,
  );
}

/** Reads `--from` and `--to`. The default is the current month in UTC, until now. */
export function periodOf({ options, now }: Pick<Call, 'options' | 'now'>): Period {
  const toMs = parseTime('to', options['to']) ?? now.getTime();
  const last = new Date(toMs - 1);
  const fromMs =
    parseTime('from', options['from']) ?? Date.UTC(last.getUTCFullYear(), last.getUTCMonth());
  if (fromMs < toMs) return { fromMs, toMs };
  throw new UsageError(
    `--from (${iso(fromMs)}) must be before --to (${iso(toMs)}), which is exclusive`,
  );
}

async function* entriesIn(
  ask: Ask,
  filter: { readonly kind: 'use' | 'gap'; readonly since: string; readonly until?: string },
): AsyncGenerator<UseEntry> {
  const query = new URLSearchParams({ ...filter, limit: '1000' });
  for (;;) {
    const { entries, next, partial } = await ask<UsePage>(`/api/journal?${query.toString()}`);
    if (partial === true)
      throw new Error(
        'the report would be incomplete; use --service-account with an account that may list roles.mezzo.dev',
      );
    yield* entries;
    if (next === undefined) return;
    query.set('after', next);
  }
}

/** Returns the sums, and the parts of the period whose usage was lost. */
async function readUsage(ask: Ask, period: Period & { readonly isByPool?: boolean }) {
  // All roles share the times of their entries, so these are few.
  const covered = new Map<string, Period>();
  const [since, readUntilMs] = [iso(period.fromMs), period.toMs + LOOK_AHEAD_MS];
  async function* entries(): AsyncGenerator<UseEntry> {
    for await (const entry of entriesIn(ask, { kind: 'use', since, until: iso(readUntilMs) })) {
      const time = timeCoveredBy(entry);
      covered.set(`${time.fromMs} ${time.toMs}`, time);
      yield entry;
    }
  }
  const usage = await sumUsage(period.isByPool ? splitByPool(entries()) : entries(), period);
  const gaps: Period[] = [];
  // A gap is dated at its end, which may be long after the period.
  for await (const gap of entriesIn(ask, { kind: 'gap', since }))
    if (gap.details['usage'] !== 'kept') gaps.push(timeCoveredBy(gap));
  const earlier = await ask<UsePage>(`/api/journal?kind=use&until=${since}&limit=1`);
  const beginsEarlier = earlier.entries.length > 0;
  const records = { covered: [...covered.values()], gaps, beginsEarlier, readUntilMs };
  const missing = findHoles(period, records).map(({ fromMs, toMs }) => ({
    from: iso(fromMs),
    to: iso(toMs),
    seconds: Math.round((toMs - fromMs) / 1000),
  }));
  return { ...usage, missing };
}

/** `from` and `to` of the report are the times that the journal covers within the period. */
export async function usageReport(
  ask: Ask,
  period: Period & { readonly isByPool?: boolean },
  style: TableStyle | 'csv',
): Promise<Answer> {
  const layout = period.isByPool ? BY_POOL : BY_ROLE;
  const { roles, recorded = period, missing } = await readUsage(ask, period);
  const [from, to] = [iso(recorded.fromMs), iso(recorded.toMs)];
  const data = { from, to, roles, ...(missing.length > 0 && { missing }) };
  if (style === 'csv') {
    const names = [
      ...layout.keys,
      'from',
      'to',
      ...layout.figures.map(({ name }) => name),
      'missingSeconds',
    ] as const;
    const missingSeconds = missing.reduce((sum, { seconds }) => sum + seconds, 0);
    const shared = { from, to, missingSeconds };
    const rows = roles.map((usage) => names.map((name) => ({ ...usage, ...shared })[name] ?? ''));
    return { data, text: formatCsv([names, ...rows]) };
  }
  const holes = missing.map(
    (hole) =>
      `the report is incomplete: no usage for ${hole.seconds} s, from ${hole.from} to ${hole.to}`,
  );
  if (roles.length === 0) {
    const none = `the journal has no usage from ${from} to ${to}; an hour is recorded when it ends`;
    return { data, text: [none, ...holes].join('\n') };
  }
  const notes = [`CPU, GiB and GPU hours, recorded from ${from} to ${to}`, ...holes].flatMap(
    (note) => wrap(note, style.width ?? Infinity),
  );
  return { data, text: [formatTable(columnsOf(layout), roles, style), '', ...notes].join('\n') };
}

export const USAGE_COMMAND: CommandEntry = {
  usage: 'usage',
  does: 'resource hours that each role was allocated and used in a period, for charging; -o csv writes them for a spreadsheet',
  options: [
    ['--from <time>', 'a day (UTC) or a time with its zone; default the start of the month'],
    ['--to <time>', 'end of the period, exclusive; default now'],
    ['--by-pool', 'the allocated hours of each role in each pool'],
    ...OPERATOR_OPTIONS,
  ],
  formats: ['csv'],
  run: async (call) => {
    const period = { ...periodOf(call), isByPool: call.options['byPool'] === true };
    const style = call.options['output'] === 'csv' ? 'csv' : (call.style ?? {});
    return await withOperator(call, {
      work: (ask) => usageReport(ask, period, style),
      absent: NO_JOURNAL,
    });
  },
};
