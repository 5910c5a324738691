import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { parseSchedule } from './nextRun.ts';

const MINUTE_MS = 60_000;
const DAY_MIN = 24 * 60;

/**
 * Returns a function that converts a time to the zone's wall-clock time. The result is in minutes
 * since the epoch, as if the wall-clock time were UTC.
 */
function wallOf(timeZone: string): (atMin: number) => number {
  const format = new Intl.DateTimeFormat('en', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  });
  return (atMin) => {
    const parts = format.formatToParts(atMin * MINUTE_MS);
    const get = (type: string): number => Number(parts.find((part) => part.type === type)?.value);
    const [year, month, day] = [get('year'), get('month') - 1, get('day')];
    return Date.UTC(year, month, day, get('hour'), get('minute')) / MINUTE_MS;
  };
}

/** Schedules, each with a hand-written predicate for the wall-clock times that it matches. */
const SCHEDULES: readonly (readonly [string, (hour: number, minute: number) => boolean])[] = [
  ['0 * * * *', (_hour, minute) => minute === 0],
  ['0 0 * * *', (hour, minute) => hour === 0 && minute === 0],
  ['15 2 * * *', (hour, minute) => hour === 2 && minute === 15],
  ['*/20 0-3,23 * * *', (hour, minute) => (hour <= 3 || hour === 23) && minute % 20 === 0],
];

/**
 * Reference implementation that checks every minute. If a clock change skips a scheduled time, the
 * run is delayed by the size of the change. If a clock change repeats a scheduled time, it fires
 * once, or twice if the schedule covers every hour.
 */
function firesBetween(
  wall: (atMin: number) => number,
  [fromMin, toMin]: readonly [number, number],
  [schedule, isNamed]: (typeof SCHEDULES)[number],
): number[] {
  const isDue = (wallMin: number): boolean =>
    isNamed(Math.floor((wallMin % DAY_MIN) / 60), wallMin % 60);
  const seen = new Set<number>();
  const fires = new Set<number>();
  for (let atMin = fromMin - DAY_MIN, lastWall = wall(atMin) - 1; atMin < toMin; atMin += 1) {
    const now = wall(atMin);
    for (let skipped = lastWall + 1; skipped < now; skipped += 1)
      if (isDue(skipped)) fires.add(atMin + skipped - lastWall - 1);
    if (isDue(now) && (schedule.startsWith('0 * ') || !seen.has(now))) fires.add(atMin);
    seen.add(now);
    lastWall = now;
  }
  return [...fires].filter((atMin) => atMin >= fromMin).toSorted((left, right) => left - right);
}

/**
 * Returns a day within the next year on which the clocks change, or an arbitrary day if they never
 * do.
 */
function changeAfter(wall: (atMin: number) => number, fromMin: number): number {
  const offset = (atMin: number): number => wall(atMin) - atMin;
  for (let day = 0; day < 366; day += 1)
    if (offset(fromMin + day * DAY_MIN) !== offset(fromMin + (day + 1) * DAY_MIN))
      return fromMin + day * DAY_MIN;
  return fromMin;
}

/** Testing all zones over ten years takes minutes, so the seed picks a sample. */
const SEED = 'zones/1';

test('around time zone offset changes, schedules fire at the same times as in a reference that checks every minute', () => {
  const rng = createSeededRng(SEED);
  const all = Intl.supportedValuesOf('timeZone');
  const zones = Array.from({ length: 25 }, () => all[rng.int(all.length)] ?? 'UTC');
  for (const zone of ['Australia/Lord_Howe', 'Antarctica/Troll', ...zones]) {
    const wall = wallOf(zone);
    const changeMin = changeAfter(wall, Date.UTC(2018 + rng.int(10), rng.int(12)) / MINUTE_MS);
    for (const schedule of SCHEDULES) {
      const expected = firesBetween(wall, [changeMin, changeMin + 2 * DAY_MIN], schedule);
      const parsed = parseSchedule(schedule[0], zone);
      if (!parsed.ok) throw new Error(parsed.refusal);
      const found: number[] = [];
      let atMs: number | undefined = (changeMin - 1) * MINUTE_MS;
      while (found.length < expected.length && atMs !== undefined) {
        atMs = parsed.value(atMs);
        found.push((atMs ?? 0) / MINUTE_MS);
      }
      expect({ zone, schedule: schedule[0], found }).toEqual({
        zone,
        schedule: schedule[0],
        found: expected,
      });
    }
  }
});
