import type { CronFields } from './cronFields.ts';

/**
 * A period in which the UTC offset of a time zone does not change; in minutes since 1970 in UTC.
 */
export interface ClockStretch {
  readonly startMin: number;
  /** Exclusive. */
  readonly endMin: number;
  /**
   * Local time minus UTC in this period (`offsetMin`) and in the previous period
   * (`formerOffsetMin`).
   */
  readonly offsetMin: number;
  readonly formerOffsetMin: number;
}

/** How far ahead to search, in minutes. The next 29 February may be eight years away. */
const HORIZON_MIN = 9 * 366 * 24 * 60;

/**
 * Returns the first minute after `afterMin` at which a schedule fires in a time zone, or undefined
 * if there is none within nine years. Both are minutes since 1970 in UTC.
 *
 * When clocks go forward, a skipped time fires later by the length of the jump. When they go back,
 * a repeated time fires once, unless the schedule includes every hour, in which case it is treated
 * as an interval.
 * Assumes: there are no gaps between periods.
 */
export function nextFire(
  fields: CronFields,
  stretchAt: (atMin: number) => ClockStretch,
  afterMin: number,
): number | undefined {
  let fromMin = afterMin + 1;
  while (fromMin <= afterMin + HORIZON_MIN) {
    const stretch = stretchAt(fromMin);
    const found = fireWithin(fields, stretch, fromMin);
    if (found !== undefined) return found;
    fromMin = stretch.endMin;
  }
  return undefined;
}

function fireWithin(
  fields: CronFields,
  { startMin, endMin, offsetMin, formerOffsetMin }: ClockStretch,
  fromMin: number,
): number | undefined {
  const jumpMin = offsetMin - formerOffsetMin;
  const find = (from: number, to: number, offset: number): number | undefined => {
    const local = nextMatch(fields, from + offset, to + offset);
    return local === undefined ? undefined : local - offset;
  };
  // If clocks went forward, match the skipped times using the previous offset, for the length of
  // the jump.
  const skipped = find(fromMin, Math.min(startMin + jumpMin, endMin), formerOffsetMin);
  // Clocks went back: times repeat for the length of the jump.
  const isInterval = fields.hours.length === 24;
  const newMin = isInterval ? fromMin : Math.max(fromMin, startMin - jumpMin);
  const own = find(newMin, endMin, offsetMin);
  return skipped === undefined || own === undefined ? (skipped ?? own) : Math.min(skipped, own);
}

const DAY_MIN = 24 * 60;

/** Returns the first matching local minute in the range [`from`, `to`). */
function nextMatch(fields: CronFields, from: number, to: number): number | undefined {
  for (let day = Math.floor(from / DAY_MIN); day * DAY_MIN < to; day += 1) {
    if (!isDay(fields, day)) continue;
    const minute = nextInDay(fields, from - day * DAY_MIN);
    if (minute === undefined) continue;
    const found = day * DAY_MIN + minute;
    return found < to ? found : undefined;
  }
  return undefined;
}

/** Returns the first matching minute of the day at or after `fromMinute`, which may be negative. */
function nextInDay({ hours, minutes }: CronFields, fromMinute: number): number | undefined {
  for (const hour of hours) {
    if (hour * 60 + 59 < fromMinute) continue;
    const minute = minutes.find((candidate) => hour * 60 + candidate >= fromMinute);
    if (minute !== undefined) return hour * 60 + minute;
  }
  return undefined;
}

/** When both a day of the month and a day of the week are given, one match is enough. */
function isDay({ months, days, lastDay, weekdays }: CronFields, day: number): boolean {
  const date = dateOf(day);
  if (!months.has(date.month)) return false;
  if (days === undefined && weekdays === undefined) return true;
  // 1 January 1970 was a Thursday.
  const weekday = (((day + 4) % 7) + 7) % 7;
  if (weekdays?.has(weekday) === true || days?.has(date.day) === true) return true;
  return lastDay && dateOf(day + 1).day === 1;
}

/**
 * Month and day of the month of a day counted from 1 January 1970, in the Gregorian calendar.
 * Source: Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms", civil_from_days.
 */
function dateOf(dayNumber: number): { readonly month: number; readonly day: number } {
  const sinceMarch = dayNumber + 719_468;
  const dayOfEra = sinceMarch - Math.floor(sinceMarch / 146_097) * 146_097;
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1_460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  );
  const dayOfYear =
    dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const fromMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const day = dayOfYear - Math.floor((153 * fromMarch + 2) / 5) + 1;
  return { month: fromMarch < 10 ? fromMarch + 3 : fromMarch - 9, day };
}
