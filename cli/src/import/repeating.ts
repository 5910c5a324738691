/**
 * An ISO 8601 repeating interval, as Chronos uses for schedules. This module converts it to cron
 * expressions.
 */
export interface Repeating {
  /** Number of repetitions; undefined means unlimited. */
  readonly times?: number | undefined;
  /** The start time as written, without applying its offset. Undefined means immediately. */
  readonly start?: WallTime | undefined;
  readonly months: number;
  readonly minutes: number;
  readonly seconds: number;
}

export interface WallTime {
  readonly iso: string;
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  /** Day of the week; 0 is Sunday. */
  readonly weekday: number;
}

const PERIOD =
  /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:\.\d+)?S)?)?$/;
const START = /^(\d{4}-(\d\d)-(\d\d))(?:T(\d\d):?(\d\d)\S*)?$/;
const OFFSET = /T.*([+-])(\d\d):?(\d\d)?$/;

/**
 * Parses an interval such as `R5/2026-01-01T00:00:00Z/PT2H`. Returns undefined for anything else.
 */
export function parseRepeating(text: string): Repeating | undefined {
  const match = /^R(\d*)\/([^/]*)\/(P[^/]*)$/.exec(text.trim());
  const period = PERIOD.exec(match?.[3] ?? '');
  if (match === null || period === null) return undefined;
  const [years, months, weeks, days, hours, minutes, seconds] = period
    .slice(1)
    .map((part) => Number(part ?? 0)) as [number, number, number, number, number, number, number];
  const start = wallTimeOf(match[2] ?? '');
  if (start === undefined && match[2] !== '') return undefined;
  return {
    times: match[1] === '' ? undefined : Number(match[1]),
    start,
    months: years * 12 + months,
    minutes: (weeks * 7 + days) * 1440 + hours * 60 + minutes + Math.floor(seconds / 60),
    seconds: seconds % 60,
  };
}

function wallTimeOf(text: string): WallTime | undefined {
  const match = START.exec(text);
  if (match === null) return undefined;
  const [, date = '', month, day, hour = '0', minute = '0'] = match;
  const weekday = new Date(`${date}T00:00:00Z`).getUTCDay();
  if (Number.isNaN(weekday)) return undefined;
  return {
    iso: text,
    month: Number(month),
    day: Number(day),
    hour: Number(hour),
    minute: Number(minute),
    weekday,
  };
}

/** Converts a start time that has a UTC offset to UTC. */
export function inUtc(start: WallTime): WallTime {
  const [, sign, hours, minutes = 0] = OFFSET.exec(start.iso) ?? [];
  if (sign === undefined) return start;
  const offset = (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  const midnight = Date.parse(`${start.iso.slice(0, 10)}T00:00:00Z`);
  const moment = midnight + (start.hour * 60 + start.minute - offset) * 60_000;
  return wallTimeOf(new Date(moment).toISOString()) ?? start;
}

const DAY = 1440;

/**
 * Returns cron expressions that together match the interval. Returns undefined if the run times
 * differ from day to day.
 */
export function cronLines(
  { months, minutes, seconds }: Repeating,
  { month, day, hour, minute, weekday }: WallTime,
): readonly string[] | undefined {
  if (seconds > 0 || months + minutes === 0 || (months > 0 && minutes > 0)) return undefined;
  const at = `${minute} ${hour}`;
  if (months > 0) {
    const on = day === 31 ? 'L' : String(day);
    if (months === 1) return [`${at} ${on} * *`];
    return 12 % months === 0 ? [`${at} ${on} ${monthsFrom(month, months)} *`] : undefined;
  }
  if (minutes === 7 * DAY) return [`${at} * * ${weekday}`];
  if (DAY % minutes !== 0) return undefined;
  if (60 % minutes === 0) return [`${stepped(minute % minutes, minutes, 59)} * * * *`];
  const starts = Array.from(
    { length: DAY / minutes },
    (_, index) => ((hour * 60 + minute) % minutes) + index * minutes,
  );
  const ofHour = [...new Set(starts.map((start) => start % 60))].toSorted((a, b) => a - b);
  return ofHour.map((past) => {
    const hours = starts
      .filter((start) => start % 60 === past)
      .map((start) => Math.floor(start / 60));
    const step = (hours[1] ?? 24) - (hours[0] ?? 0);
    return `${past} ${hours.length === 1 ? hours[0] : stepped(hours[0] ?? 0, step, 23)} * * *`;
  });
}

const monthsFrom = (month: number, step: number): string =>
  Array.from({ length: 12 / step }, (_, index) => ((month - 1 + index * step) % 12) + 1)
    .toSorted((a, b) => a - b)
    .join(',');

/** Formats a stepped cron field such as `7-59/15`, in its shortest form. */
function stepped(first: number, step: number, last: number): string {
  if (step === last + 1) return String(first);
  const from = first === 0 ? '*' : `${first}-${last}`;
  return step === 1 ? '*' : `${from}/${step}`;
}
