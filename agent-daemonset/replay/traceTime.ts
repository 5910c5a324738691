import { type Result, refuse } from '../../common/model/result.ts';

export const DATE_ORDERS = ['month-first', 'day-first'] as const;
export type DateOrder = (typeof DATE_ORDERS)[number];

const MAX_LENGTH = 80;
const NUMBER = /^[0-9]+(\.[0-9]+)?(e\+?[0-9]+)?$/i;
/**
 * Date formats: year first (2026-01-05, 2026/1/5) and year last (5.1.2026, always read as
 * day.month.year).
 */
const YEAR_FIRST = /^([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?![0-9])/;
const YEAR_LAST = /^([0-9]{1,2})\.([0-9]{1,2})\.([0-9]{4}|[0-9]{2})(?![0-9])/;
/** 5/1/2026 and 05-01-26 may begin with the day or with the month. */
const EITHER_FIRST = /^([0-9]{1,2})[-/]([0-9]{1,2})[-/]([0-9]{4}|[0-9]{2})(?![0-9])/;
const MONTH_NAME = /jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec/i;
const CLOCK =
  /^[T, ]*([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]{1,9}))?)?(?: ?([+-])([0-9]{2}):?([0-9]{2}))?/;

/**
 * Parses a Unix timestamp in seconds, milliseconds, microseconds or nanoseconds, or a date as
 * spreadsheets and databases write it. A date without a time zone is UTC. Returns undefined for
 * anything else.
 */
export function traceTime(text: string, order: DateOrder = 'month-first'): number | undefined {
  const trimmed = text.trim();
  if (trimmed.length > MAX_LENGTH) return undefined;
  if (NUMBER.test(trimmed)) {
    const ms = [1e-3, 1, 1e3, 1e6]
      .map((perMs) => Number(trimmed) / perMs)
      .find((value) => value <= 1e14);
    return ms && Math.round(ms);
  }
  const first = YEAR_FIRST.exec(trimmed);
  if (first !== null) return at(first.slice(1), trimmed.slice(first[0].length));
  const dotted = YEAR_LAST.exec(trimmed);
  const [date, left = '', right = '', year = ''] = dotted ?? EITHER_FIRST.exec(trimmed) ?? [];
  if (date === undefined) return withMonthName(trimmed);
  const monthAndDay = dotted !== null || order === 'day-first' ? [right, left] : [left, right];
  return at([year.padStart(4, '20'), ...monthAndDay], trimmed.slice(date.length));
}

/**
 * Chooses one order for all dates such as 12/03/2026; undefined if there are none. A number above
 * 12 decides. Otherwise the order that gives the shorter trace wins.
 */
export function guessDateOrder(times: readonly string[]): Result<DateOrder | undefined, string> {
  const dates = [...new Set(times.flatMap((time) => EITHER_FIRST.exec(time.trim())?.[0] ?? []))];
  if (dates.length === 0) return { ok: true, value: undefined };
  const [monthFirst, dayFirst] = DATE_ORDERS.map((order) =>
    dates.find((date) =>
      DATE_ORDERS.every((other) => (traceTime(date, other) !== undefined) === (other === order)),
    ),
  );
  if (monthFirst && dayFirst)
    return refuse(
      `${dayFirst} begins with the day, but ${monthFirst} with the month; write all dates like 2026-01-31`,
    );
  const spanMs = (order: DateOrder): number => {
    const sorted = Float64Array.from(dates.flatMap((date) => traceTime(date, order) ?? [])).sort();
    return (sorted.at(-1) ?? 0) - (sorted[0] ?? 0);
  };
  const isDayFirst =
    dayFirst !== undefined || (!monthFirst && spanMs('day-first') < spanMs('month-first'));
  return { ok: true, value: isDayFirst ? 'day-first' : 'month-first' };
}

/** A spreadsheet counts days from 1900. These are days in 2009 and 2064. */
const DAY_NUMBERS = { first: 40_000, last: 60_000 };

/**
 * Whether distinct times that were read as seconds are a spreadsheet's days, such as 46095.4236:
 * they are in that range, and on average less than half a second apart.
 */
export function areDayNumbers(timesMs: readonly number[]): boolean {
  const sorted = Float64Array.from(timesMs, (ms) => ms / 1000).sort();
  const [first, last] = [sorted[0] ?? 0, sorted.at(-1) ?? 0];
  return (
    first >= DAY_NUMBERS.first && last <= DAY_NUMBERS.last && last - first < (sorted.length - 1) / 2
  );
}

/** Parses a date such as "Jan 5, 2026, 12:00:10 AM". `Date.parse` alone would accept "web 1". */
function withMonthName(trimmed: string): number | undefined {
  if (!MONTH_NAME.test(trimmed)) return undefined;
  // Appending UTC fails if the text already has a time zone, so the plain text is tried second.
  return [`${trimmed} UTC`, trimmed].map(Date.parse).find((parsedMs) => !Number.isNaN(parsedMs));
}

function at(date: readonly string[], rest: string): number | undefined {
  const [year = 0, month = 0, day = 0] = date.map(Number);
  if (new Date(Date.UTC(year, month - 1, day)).getUTCMonth() !== month - 1) return undefined;
  const clock = CLOCK.exec(rest.replace(/\s?[ap]m\b/i, ''));
  if (clock === null && rest.trim() !== '') return undefined;
  const [, hours = 0, minutes = 0, seconds = 0, fraction = 0, sign, zoneHours, zoneMinutes] =
    clock ?? [];
  const zone = (Number(zoneHours ?? 0) * 60 + Number(zoneMinutes ?? 0)) * (sign === '-' ? -1 : 1);
  const ms = Math.round(Number(`0.${fraction}`) * 1000);
  const parts = [
    hourOfDay(Number(hours), rest),
    Number(minutes) - zone,
    Number(seconds),
    ms,
  ] as const;
  return Date.UTC(year, month - 1, day, ...parts);
}

function hourOfDay(hours: number, clock: string): number {
  if (/pm\b/i.test(clock)) return (hours % 12) + 12;
  return /[0-9\s]am\b/i.test(clock) ? hours % 12 : hours;
}
