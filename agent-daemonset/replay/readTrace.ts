import { type Result, refuse } from '../../common/model/result.ts';
import { type Amount, isAmount, numberIn, scaleOf } from './traceAmount.ts';
import { traceTime } from './traceTime.ts';

export interface PodUse {
  readonly pod: string;
  /** Undefined where the export has no requests. */
  readonly requestMillis: number | undefined;
  readonly cpuMillis: number;
}

export interface Interval {
  readonly atMs: number;
  readonly pods: readonly PodUse[];
}

export interface Trace {
  /** Sorted by time. */
  readonly intervals: readonly Interval[];
  /** Number of rows skipped because their time or value is unusable. */
  readonly leftOut: number;
}

/**
 * Column name patterns for exports from kubectl, Prometheus, Grafana and cloud consoles. The first
 * match wins.
 */
const COLUMNS = {
  time: [/^[_@]?(time|timestamp|date|datetime|ts|at)(?![a-z])/i, /(^|[^a-z])(date|time)/i],
  request: [/request|reserv|allocat/i],
  use: [/usage|used|\buse\b/i, /value/i, /cpu(?!.*limit)|cores|milli/i],
  pod: [/pod/i, /container/i, /^name$/i, /instance|workload|task|series|metric/i],
  container: [/^container(_name)?$/i],
  metric: [/^(__name__|_field|metric|metric_name)$/i],
} as const;

/**
 * Whether the metric is a cumulative CPU time counter, as cAdvisor exports it, rather than a rate.
 */
const isCounter = (metric: string): boolean =>
  /seconds_total/i.test(metric) &&
  !/(^|[^a-z])(i?rate|increase|i?delta|deriv)(?![a-z])/i.test(metric);

/**
 * Reads an export: one row per Pod and time, or one column per Pod (Grafana's "series joined by
 * time").
 */
export function readTrace(text: string, cpus: number): Result<Trace, string> {
  const lines = text.replace(/^\uFEFF/, '').split(/\r\n|\r|\n/);
  while (lines[0]?.trim() === '' || /^(#|sep=)/.test(lines[0] ?? 'end')) lines.shift();
  const separator = separatorOf(lines[0] ?? '');
  const [header = [], ...rows] = lines
    .filter((line) => line.trim() !== '')
    .map((line) => cellsOf(line, separator));
  const columns = header.map((name) => name.trim());
  const time = columnOf(columns, COLUMNS.time, []);
  if (time < 0) {
    return refuse('the header has no time column; add one named time or timestamp');
  }
  const cells = longRows(columns, rows, time) ?? wideRows(columns, rows, time);
  if (cells.some(({ metric }) => /%|percent(age)?\s*$/i.test(metric)))
    return refuse(
      'usage is in percent of an unknown total; export cores or millicores, such as rate(container_cpu_usage_seconds_total[1m])',
    );
  const isComma = separator !== ',';
  const { uses, leftOut } = usesIn(cells, cpus, isComma);
  const byTime = Map.groupBy(uses, ({ atMs }) => atMs);
  if (byTime.size < 2) return refuse('the trace needs values for at least two timestamps');
  const intervals = [...byTime]
    .sort(([left], [right]) => left - right)
    .map(([atMs, pods]) => ({ atMs, pods: pods.map(({ atMs: _atMs, ...use }) => use) }));
  return { ok: true, value: { intervals, leftOut } };
}

interface TimedUse extends PodUse {
  readonly atMs: number;
}

function usesIn(
  cells: readonly Cell[],
  cpus: number,
  isComma: boolean,
): { readonly uses: readonly TimedUse[]; readonly leftOut: number } {
  const rates = cells.filter(({ series }) => series === undefined);
  const amounts =
    rates.length > 0 ? rates.map(({ use }) => use) : cells.map(({ request }) => request);
  const toMillis = scaleOf(amounts, cpus, isComma);
  const uses: TimedUse[] = [];
  const counters = new Map<string, CounterSample[]>();
  let leftOut = 0;
  for (const { at, pod, series, use, request } of cells) {
    const atMs = traceTime(at);
    const value = series === undefined ? toMillis(use) : numberIn(use.text.trim(), isComma);
    if (atMs === undefined || value === undefined || !(value >= 0)) {
      leftOut += 1;
      continue;
    }
    const requestMillis = toMillis(request);
    if (series === undefined) uses.push({ atMs, pod, cpuMillis: value, requestMillis });
    else {
      const counter = counters.get(series) ?? [];
      counter.push({ atMs, pod, requestMillis, seconds: value });
      counters.set(series, counter);
    }
  }
  return { uses: [...uses, ...[...counters.values()].flatMap(ratesOf)], leftOut };
}

interface CounterSample extends Omit<TimedUse, 'cpuMillis'> {
  readonly seconds: number;
}

/**
 * Converts counter samples to rates. A counter that decreased is assumed to have restarted from 0.
 */
function ratesOf(counter: readonly CounterSample[]): readonly TimedUse[] {
  const sorted = counter.toSorted((left, right) => left.atMs - right.atMs);
  return sorted.slice(1).map(({ seconds, ...sample }, index) => {
    const before = sorted[index] ?? { seconds: 0, atMs: 0 };
    const used = seconds >= before.seconds ? seconds - before.seconds : seconds;
    return { ...sample, cpuMillis: (used * 1e6) / Math.max(1, sample.atMs - before.atMs) };
  });
}

interface Cell {
  readonly at: string;
  readonly pod: string;
  /** Name of the metric. */
  readonly metric: string;
  /** Identifies the time series if the metric is a counter; otherwise undefined. */
  readonly series: string | undefined;
  readonly use: Amount;
  readonly request: Amount;
}

const NONE: Amount = { text: '', column: '' };

function columnOf(
  columns: readonly string[],
  patterns: readonly RegExp[],
  taken: readonly number[],
): number {
  const found = patterns.map((pattern) =>
    columns.findIndex((name, index) => !taken.includes(index) && pattern.test(name)),
  );
  return found.find((column) => column >= 0) ?? -1;
}

/**
 * Parses an export with one row per Pod and time. Returns undefined if no column holds the Pod
 * name.
 */
function longRows(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  time: number,
): readonly Cell[] | undefined {
  const request = columnOf(columns, COLUMNS.request, [time]);
  const use = columnOf(columns, COLUMNS.use, [time, request]);
  const pod = columnOf(columns, COLUMNS.pod, [time, request, use]);
  if (pod < 0 || use < 0) return undefined;
  // In an export with one column per Pod, the column that was taken for the Pod name holds only
  // numbers.
  if (rows.every((row) => row[pod] === undefined || isAmount(row[pod]))) return undefined;
  const amount = (row: readonly string[], column: number): Amount =>
    column < 0 ? NONE : { text: row[column] ?? '', column: columns[column] ?? '' };
  const name = columnOf(columns, COLUMNS.metric, [pod, use]);
  // A series is identified by its labels, which are the non-numeric cells.
  const seriesOf = (row: readonly string[]): string =>
    row.filter((cell, column) => column !== time && !isAmount(cell)).join('\n');
  return withoutSums(rows, pod, columnOf(columns, COLUMNS.container, [pod])).map((row) => {
    const metric = `${columns[use]} ${row[name] ?? ''}`;
    return {
      at: row[time] ?? '',
      pod: row[pod] ?? '',
      metric,
      series: isCounter(metric) ? seriesOf(row) : undefined,
      use: amount(row, use),
      request: amount(row, request),
    };
  });
}

/**
 * Drops the totals that cAdvisor also exports: per Pod (rows without a container) and per node
 * (rows without a Pod).
 */
function withoutSums(
  rows: readonly (readonly string[])[],
  pod: number,
  container: number,
): readonly (readonly string[])[] {
  const named = (column: number) => (row: readonly string[]) => (row[column] ?? '').trim() !== '';
  const ofPods = rows.some(named(pod)) ? rows.filter(named(pod)) : rows;
  if (container < 0) return ofPods;
  const detailed = new Set(ofPods.filter(named(container)).map((row) => row[pod]));
  return ofPods.filter((row) => named(container)(row) || !detailed.has(row[pod]));
}

function wideRows(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  time: number,
): readonly Cell[] {
  const metrics = columns.map((name) => name.replace(/\{.*\}/, ''));
  return rows.flatMap((row) =>
    columns.flatMap((pod, column) =>
      // An empty cell means that the Pod did not exist at that time.
      column === time || (row[column] ?? '').trim() === ''
        ? []
        : [
            {
              at: row[time] ?? '',
              pod,
              metric: metrics[column] ?? '',
              series: isCounter(metrics[column] ?? '') ? pod : undefined,
              use: { text: row[column] ?? '', column: '' },
              request: NONE,
            },
          ],
    ),
  );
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
