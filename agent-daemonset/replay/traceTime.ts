const NUMBER = /^[0-9]+(\.[0-9]+)?(e\+?[0-9]+)?$/i;
/**
 * Date formats: year first (2026-01-05, 2026/1/5) and year last (5.1.2026, always read as
 * day.month.year).
 */
const YEAR_FIRST = /^([0-9]{4})[-/.]([0-9]{1,2})[-/.]([0-9]{1,2})(?![0-9])/;
const YEAR_LAST = /^([0-9]{1,2})\.([0-9]{1,2})\.([0-9]{4})(?![0-9])/;
const CLOCK =
  /^[T, ]*([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]{1,9}))?)?(?: ?([+-])([0-9]{2}):?([0-9]{2}))?/;

/**
 * Parses a Unix timestamp in seconds, milliseconds, microseconds or nanoseconds, or a date as
 * spreadsheets and databases write it. A date without a time zone is UTC. Returns undefined for
 * anything else.
 */
export function traceTime(text: string): number | undefined {
  const trimmed = text.trim();
  if (NUMBER.test(trimmed)) {
    let ms = Number(trimmed) * 1000;
    while (ms > 1e14) ms /= 1000;
    return Math.round(ms);
  }
  const first = YEAR_FIRST.exec(trimmed);
  const last = YEAR_LAST.exec(trimmed);
  if (first !== null) return at(first.slice(1), trimmed.slice(first[0].length));
  if (last !== null) return at(last.slice(1).toReversed(), trimmed.slice(last[0].length));
  // Handles dates such as "1/5/2026 0:00" and "Jan 5, 2026, 12:00:10 AM". Appending UTC fails if
  // the text already has a time zone, so the plain text is tried second.
  const ms = [`${trimmed} UTC`, trimmed]
    .map(Date.parse)
    .find((parsedMs) => !Number.isNaN(parsedMs));
  return trimmed === '' ? undefined : ms;
}

function at(date: readonly string[], rest: string): number | undefined {
  const [year = 0, month = 0, day = 0] = date.map(Number);
  const clock = CLOCK.exec(rest);
  if (clock === null && rest.trim() !== '') return undefined;
  const [, hours = 0, minutes = 0, seconds = 0, fraction = 0, sign, zoneHours, zoneMinutes] =
    clock ?? [];
  const zone = (Number(zoneHours ?? 0) * 60 + Number(zoneMinutes ?? 0)) * (sign === '-' ? -1 : 1);
  const ms = Math.round(Number(`0.${fraction}`) * 1000);
  const parts = [Number(hours), Number(minutes) - zone, Number(seconds), ms] as const;
  return Date.UTC(year, month - 1, day, ...parts);
}
