import type { History, HistoryRange } from '../../wire.ts';
import type { Prometheus } from './prometheus.ts';
import { type Query, queriesOf } from './queriesOf.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** Length and resolution of each chart: at most 170 values. */
const RANGES: { readonly [Range in HistoryRange]: readonly [lengthMs: number, stepMs: number] } = {
  '1h': [HOUR, MINUTE],
  '24h': [24 * HOUR, 10 * MINUTE],
  '7d': [7 * 24 * HOUR, HOUR],
  '30d': [30 * 24 * HOUR, 6 * HOUR],
};

/**
 * A value is the mean of this many moments of its step. With one moment for each six hours, a
 * month's chart would never show a job that runs from two to five every night.
 */
const MOMENTS = 12;

/** The reply to `query_range`, with one series at most. */
interface Matrix {
  readonly data?: {
    readonly result?: readonly {
      readonly values?: readonly (readonly [seconds: number, value: string])[];
    }[];
  };
}

/**
 * Reads the history of an object such as `role:eng` from Prometheus. Returns undefined if there is
 * no data, and throws if Prometheus does not answer.
 */
export async function readRange(
  prometheus: Prometheus,
  of: string,
  range: HistoryRange,
  nowMs: number,
): Promise<History | undefined> {
  const [lengthMs, stepMs] = RANGES[range];
  const toMs = Math.floor(nowMs / stepMs) * stepMs;
  const from = toMs - lengthMs + stepMs;
  const length = lengthMs / stepMs;
  const read = async ({ promql, unit }: Query): Promise<readonly (number | null)[]> => {
    const parameters = {
      query: `avg_over_time((${promql})[${stepMs / 1_000}s:${stepMs / MOMENTS / 1_000}s])`,
      // Prometheus names a step by its end, and a history by its beginning.
      start: String((from + stepMs) / 1_000),
      end: String((toMs + stepMs) / 1_000),
      step: String(stepMs / 1_000),
    };
    const text = await prometheus.get(
      `api/v1/query_range?${new URLSearchParams(parameters).toString()}`,
    );
    return valuesIn(JSON.parse(text) as Matrix, { from, stepMs, length, unit });
  };
  const queries = queriesOf(of);
  const values = await Promise.all(queries.map(read));
  const series = Object.fromEntries(
    queries.map((query, index) => [query.series, values[index] ?? []]),
  );
  const first = Math.min(...values.map(firstKnown));
  return Number.isFinite(first)
    ? { from, stepMs, series, knownSince: from + first * stepMs }
    : undefined;
}

const firstKnown = (values: readonly (number | null)[]): number => {
  const index = values.findIndex((value) => value !== null);
  return index < 0 ? Number.POSITIVE_INFINITY : index;
};

interface Steps {
  readonly from: number;
  readonly stepMs: number;
  readonly length: number;
  readonly unit: number;
}

/**
 * Returns one value per step. Prometheus omits steps that have no value, so those steps are null.
 */
function valuesIn(
  { data }: Matrix,
  { from, stepMs, length, unit }: Steps,
): readonly (number | null)[] {
  const values: (number | null)[] = Array.from({ length }, () => null);
  for (const [seconds, text] of data?.result?.[0]?.values ?? []) {
    const index = Math.round((seconds * 1_000 - from) / stepMs) - 1;
    const value = Number(text);
    if (index >= 0 && index < length && Number.isFinite(value))
      values[index] = Math.round(value * unit);
  }
  return values;
}
