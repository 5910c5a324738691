import { BoundedMap } from './boundedMap.ts';
import type { ClockStretch } from './cronSchedule.ts';

/**
 * Returns the period of constant UTC offset that contains the given minute, counted from 1970 in
 * UTC.
 */
export type ZoneClock = (atMin: number) => ClockStretch;

/**
 * Returns the clock changes of a time zone, from the runtime's time zone database. Returns
 * undefined for an unknown zone.
 */
export function zoneClockOf(timeZone: string): ZoneClock | undefined {
  const known = clocks.get(timeZone);
  if (known !== undefined) return known;
  const format = formatOf(timeZone);
  if (format === undefined) return undefined;
  const clock = createClock((atMin) => offsetAt(format, atMin));
  clocks.set(timeZone, clock);
  return clock;
}

/**
 * Size limit of the cache. The limit exceeds the number of time zones, but is needed because names
 * that differ only in case get separate entries.
 */
const MAX_CLOCKS = 1_000;
const clocks = new BoundedMap<string, ZoneClock>(MAX_CLOCKS);

function formatOf(timeZone: string): Intl.DateTimeFormat | undefined {
  try {
    return new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
}

/** Local time minus UTC. The text ends in GMT, GMT+05:45 or GMT-03:00. */
function offsetAt(format: Intl.DateTimeFormat, atMin: number): number {
  const [, sign, hours, minutes] =
    /GMT([+-])(\d\d):(\d\d)/.exec(format.format(atMin * 60_000)) ?? [];
  const offsetMin = Number(hours ?? 0) * 60 + Number(minutes ?? 0);
  return sign === '-' ? -offsetMin : offsetMin;
}

const DAY_MIN = 24 * 60;
const YEAR_MIN = 366 * DAY_MIN;

/**
 * Creates a clock that finds offset changes by scanning one year at a time, day by day. The results
 * are cached, because computing an offset is expensive.
 */
function createClock(offsetAtMin: (atMin: number) => number): ZoneClock {
  const years = new Map<number, readonly ClockStretch[]>();
  return (atMin) => {
    const year = Math.floor(atMin / YEAR_MIN);
    const stretches = years.get(year) ?? stretchesOf(offsetAtMin, year * YEAR_MIN);
    years.set(year, stretches);
    return stretches.findLast(({ startMin }) => startMin <= atMin) as ClockStretch;
  };
}

/**
 * Returns the constant-offset periods of one year. The scan starts two days early, because a clock
 * change shortly before the year still affects its first hours.
 */
function stretchesOf(
  offsetAtMin: (atMin: number) => number,
  yearMin: number,
): readonly ClockStretch[] {
  const endMin = yearMin + YEAR_MIN;
  const stretches: ClockStretch[] = [];
  let startMin = yearMin - 2 * DAY_MIN;
  let offsetMin = offsetAtMin(startMin);
  let formerOffsetMin = offsetMin;
  for (let dayMin = startMin; dayMin < endMin; dayMin += DAY_MIN) {
    const nextOffsetMin = offsetAtMin(dayMin + DAY_MIN);
    if (nextOffsetMin === offsetMin) continue;
    const changeMin = firstWith(offsetAtMin, nextOffsetMin, dayMin, dayMin + DAY_MIN);
    stretches.push({ startMin, endMin: changeMin, offsetMin, formerOffsetMin });
    startMin = changeMin;
    formerOffsetMin = offsetMin;
    offsetMin = nextOffsetMin;
  }
  return [...stretches, { startMin, endMin, offsetMin, formerOffsetMin }];
}

/** Finds the minute of a clock change in the range (`before`, `after`] by binary search. */
function firstWith(
  offsetAtMin: (atMin: number) => number,
  offsetMin: number,
  before: number,
  after: number,
): number {
  let [low, high] = [before, after];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (offsetAtMin(middle) === offsetMin) high = middle;
    else low = middle;
  }
  return high;
}
