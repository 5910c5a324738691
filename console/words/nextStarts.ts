import { readCronFields } from '../../common/model/cronFields.ts';
import { nextFire } from '../../common/model/cronSchedule.ts';
import { zoneClockOf } from '../../common/model/zoneClock.ts';

const MINUTE = 60_000;

/**
 * Returns the next start times of a schedule, in milliseconds since 1970. Returns an empty list if
 * the schedule is invalid. Uses the same code as the operator.
 */
export function nextStarts(
  schedule: string,
  timeZone: string,
  afterMs: number,
  count: number,
): readonly number[] {
  const fields = readCronFields(schedule);
  const clock = zoneClockOf(timeZone);
  if (!fields.ok || clock === undefined) return [];
  const starts: number[] = [];
  for (let at = Math.floor(afterMs / MINUTE); starts.length < count; ) {
    const next = nextFire(fields.value, clock, at);
    if (next === undefined) break;
    starts.push(next * MINUTE);
    at = next;
  }
  return starts;
}
