import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { readCronFields } from '../../../../common/model/cronFields.ts';
import { nextFire } from '../../../../common/model/cronSchedule.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import { zoneClockOf } from '../../../../common/model/zoneClock.ts';

/**
 * The first time after `afterMs` (exclusive) at which a schedule fires; undefined if there is none.
 */
export type NextRun = (afterMs: number) => number | undefined;

/**
 * Parses a five-field cron expression in a time zone.
 * Errors: a message that names the invalid field. It is shown in the job's condition.
 */
export function parseSchedule(schedule: string, timeZone: string): Result<NextRun, string> {
  const key = `${timeZone} ${schedule}`;
  const known = parsed.get(key);
  if (known !== undefined) return known;
  const result = readSchedule(schedule, timeZone);
  parsed.set(key, result);
  return result;
}

/** Parses the schedule of a CronJob. A CronJob with another trigger has no scheduled times. */
export const scheduleOf = (spec: {
  readonly schedule?: string | undefined;
  readonly timeZone?: string | undefined;
}): Result<NextRun, string> =>
  spec.schedule === undefined
    ? ok(() => undefined)
    : parseSchedule(spec.schedule, spec.timeZone ?? 'Etc/UTC');

const MAX_CACHED_SCHEDULES = 10_000;
/** Cache of parsed schedules. The result for a given text never changes. */
const parsed = new BoundedMap<string, Result<NextRun, string>>(MAX_CACHED_SCHEDULES);

const MINUTE_MS = 60_000;

function readSchedule(schedule: string, timeZone: string): Result<NextRun, string> {
  const fields = readCronFields(schedule);
  if (!fields.ok) return refuse(`spec.schedule \`${schedule}\` ${fields.refusal}`);
  const clock = zoneClockOf(timeZone);
  if (clock === undefined)
    return refuse(
      `spec.timeZone \`${timeZone}\` is not a known time zone; use an IANA name such as Europe/Zurich`,
    );
  return ok(
    withCache((afterMs) => {
      const nextMin = nextFire(fields.value, clock, Math.floor(afterMs / MINUTE_MS));
      return nextMin === undefined ? undefined : nextMin * MINUTE_MS;
    }),
  );
}

/**
 * Caches the next scheduled time until that time arrives. Callers ask for it much more often than
 * the schedule fires.
 */
function withCache(find: NextRun): NextRun {
  let fromMs = 0;
  let nextMs: number | undefined;
  return (afterMs) => {
    if (nextMs !== undefined && fromMs <= afterMs && afterMs < nextMs) return nextMs;
    fromMs = afterMs;
    nextMs = find(afterMs);
    return nextMs;
  };
}
