import { type Result, refuse } from '../../common/model/result.ts';
import { LIMITS, readCsv, tooMany } from './readCsv.ts';
import {
  type Amount,
  guessUnit,
  isAmount,
  millisIn,
  numberIn,
  type Unit,
  unitInHeader,
} from './traceAmount.ts';
import { areDayNumbers, type DateOrder, guessDateOrder, traceTime } from './traceTime.ts';

/** Settings that the user gave, and that are otherwise guessed. */
export interface TraceFormat {
  readonly unit?: Unit | undefined;
  readonly dates?: DateOrder | undefined;
}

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
  /** The settings that had to be guessed. */
  readonly guessed?: TraceFormat;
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

/** Headings that describe a row. They are not the name of a Pod, as `request-router` may be. */
const POD_HEADING = /^(pod|container)([_ ]?(name|id|uid))?$/i;
const REQUEST_HEADING =
  /^(cpu[-_ ]?|\w+_)?(request(s|ed)?|limits?|reserved|allocated)((milli)?cores|millis|cpu)?($|[_ ({[])/i;

/**
 * Whether the metric is a cumulative CPU time counter, as cAdvisor exports it, rather than a rate.
 */
const isCounter = (metric: string): boolean =>
  /seconds_total/i.test(metric) &&
  !/(^|[^a-z])(i?rate|increase|i?delta|deriv)(?![a-z])/i.test(metric);

type MetricKind = 'rate' | 'counter' | 'percent';

function kindOf(metric: string): MetricKind {
  if (/%|percent(age)?\s*$/i.test(metric)) return 'percent';
  return isCounter(metric) ? 'counter' : 'rate';
}

/**
 * Reads an export: one row per Pod and time, or one column per Pod (Grafana's "series joined by
 * time").
 */
export function readTrace(
  text: string,
  cpus: number,
  given: TraceFormat = {},
): Result<Trace, string> {
  const table = readCsv(text);
  if (!table.ok) return table;
  const { separator, columns, rows } = table.value;
  const time = columnOf(columns, COLUMNS.time, []);
  if (time < 0) {
    const header = JSON.stringify(columns.join(separator).slice(0, 60));
    return refuse(
      `the header has no time column; add one named time or timestamp, or remove the lines above the header (the file begins with ${header})`,
    );
  }
  const long = longRows(columns, rows, time);
  const cells = long ?? wideRows(columns, rows, time);
  const missing = long === undefined ? missingColumn(columns, cells) : undefined;
  if (missing !== undefined) return refuse(missing);
  if (cells.length > LIMITS.values) return refuse(tooMany(LIMITS.values, 'values'));
  if (cells.some(({ metric }) => metric === 'percent'))
    return refuse(
      'usage is in percent of an unknown total; export cores or millicores, such as rate(container_cpu_usage_seconds_total[1m])',
    );
  const isComma = separator !== ',';
  const order = guessDateOrder(given.dates ? [] : [...new Set(cells.map(({ at }) => at))]);
  if (!order.ok) return order;
  const guessed = {
    dates: order.value,
    unit: given.unit ? undefined : unitOf(cells, cpus, isComma),
  };
  const format = { dates: given.dates ?? guessed.dates, unit: given.unit ?? guessed.unit };
  const { uses, leftOut } = usesIn(cells, format, isComma);
  const byTime = Map.groupBy(uses, ({ atMs }) => atMs);
  if (areDayNumbers([...byTime.keys()]))
    return refuse(
      'the times look like the day numbers of a spreadsheet; format them like 2026-01-31 12:00:00',
    );
  if (byTime.size < 2) return refuse('the trace needs values for at least two timestamps');
  if (new Set(uses.map(({ pod }) => pod)).size === uses.length)
    return refuse('each Pod occurs only once, as in a list of Pods; export their usage over time');
  const intervals = [...byTime]
    .sort(([left], [right]) => left - right)
    .map(([atMs, pods]) => ({ atMs, pods: pods.map(({ atMs: _atMs, ...use }) => use) }));
  return { ok: true, value: { intervals, leftOut, guessed } };
}

interface TimedUse extends PodUse {
  readonly atMs: number;
}

/** Guesses the unit from the usage. If that has a unit or is a counter, the requests decide. */
function unitOf(cells: readonly Cell[], cpus: number, isComma: boolean): Unit | undefined {
  const rates = cells.filter(({ metric }) => metric === 'rate');
  return (
    guessUnit(
      rates.values().map(({ at, use }) => [at, use] as const),
      cpus,
      isComma,
    ) ??
    guessUnit(
      cells.values().map(({ at, request }) => [at, request] as const),
      cpus,
      isComma,
    )
  );
}

function usesIn(
  cells: readonly Cell[],
  { unit = 'cores', dates }: TraceFormat,
  isComma: boolean,
): { readonly uses: readonly TimedUse[]; readonly leftOut: number } {
  const uses: TimedUse[] = [];
  const counters = new Map<string, CounterSample[]>();
  let leftOut = 0;
  for (const { at, pod, series, use, request } of cells) {
    const atMs = traceTime(at, dates);
    const value =
      series === undefined ? millisIn(use, unit, isComma) : numberIn(use.text.trim(), isComma);
    if (atMs === undefined || value === undefined || !(value >= 0)) {
      leftOut += 1;
      continue;
    }
    const requestMillis = millisIn(request, unit, isComma);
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
  readonly metric: MetricKind;
  /** Identifies the time series if the metric is a counter; otherwise undefined. */
  readonly series: string | undefined;
  readonly use: Amount;
  readonly request: Amount;
}

const NONE: Amount = { text: '' };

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
  const mayBeNumber = POD_HEADING.test(columns[pod] ?? '');
  const isName = (cell = ''): boolean => (mayBeNumber ? cell.trim() !== '' : !isAmount(cell));
  if (!rows.some((row) => isName(row[pod]))) return undefined;
  const units = columns.map(unitInHeader);
  const kinds = new Map<string | undefined, MetricKind>();
  const amount = (row: readonly string[], column: number): Amount =>
    column < 0 ? NONE : { text: row[column] ?? '', unit: units[column] };
  const name = columnOf(columns, COLUMNS.metric, [pod, use]);
  // A series is identified by its labels, which are the non-numeric cells.
  const seriesOf = (row: readonly string[]): string =>
    row.filter((cell, column) => column === pod || (column !== time && !isAmount(cell))).join('\n');
  return withoutSums(rows, pod, columnOf(columns, COLUMNS.container, [pod])).map((row) => {
    const metric = kinds.get(row[name]) ?? kindOf(`${columns[use]} ${row[name] ?? ''}`);
    kinds.set(row[name], metric);
    return {
      at: row[time] ?? '',
      pod: row[pod] ?? '',
      metric,
      series: metric === 'counter' ? seriesOf(row) : undefined,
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

/**
 * Returns a refusal if a table that was read with one column per Pod really has one row per Pod,
 * and lacks a column.
 */
function missingColumn(columns: readonly string[], cells: readonly Cell[]): string | undefined {
  if (cells.length === 0) return undefined;
  if (
    columns.some((name) => POD_HEADING.test(name)) &&
    columnOf(
      columns.filter((name) => !REQUEST_HEADING.test(name)),
      COLUMNS.use,
      [],
    ) < 0
  )
    return 'no column has the CPU usage of the Pods; put it into a column named usage';
  const remedy = 'but no column has the names of the Pods; put them into a column named pod';
  const request = columns.find((name) => REQUEST_HEADING.test(name));
  if (request !== undefined)
    return `the header has the column "${request}", ${remedy}, or remove "${request}" if each other column is a Pod`;
  // A few times may repeat in any export, for example when summer time ends.
  const times = cells.filter(({ pod }) => pod === cells[0]?.pod).map(({ at }) => at);
  const rowsPerTime =
    times.length / new Set(times).size / columns.filter((name) => name === cells[0]?.pod).length;
  return rowsPerTime > 1.5 ? `most rows share their time with another, ${remedy}` : undefined;
}

function wideRows(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  time: number,
): readonly Cell[] {
  const metrics = columns.map((name) => kindOf(name.replace(/^([^{]*)\{.*\}/, '$1')));
  const cells: Cell[] = [];
  for (const row of rows) {
    for (const [column, text] of row.entries()) {
      const [pod, metric] = [columns[column] ?? '', metrics[column]];
      // An empty cell means that the Pod did not exist at that time.
      if (column === time || metric === undefined || text.trim() === '') continue;
      const series = metric === 'counter' ? pod : undefined;
      cells.push({ at: row[time] ?? '', pod, metric, series, use: { text }, request: NONE });
    }
    if (cells.length > LIMITS.values) break;
  }
  return cells;
}
