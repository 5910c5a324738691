import type { CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** `status.observedSchedule` of a CronJob with another trigger. */
export const NO_SCHEDULE = 'none';

/** Records which scheduled starts have already been handled. */
export interface ScheduleMemory {
  /** The schedule and time zone last seen, used to detect changes. */
  readonly observedSchedule: string;
  /** Runs start only for scheduled times after this time. */
  readonly sinceMs: number;
  /** The last scheduled time for which a decision was made. */
  readonly lastMs: number | undefined;
  readonly waiting: readonly number[];
  /** Runs that were missed up to this time are started late. */
  readonly madeUpUntilMs: number | undefined;
}

/**
 * Tolerance for backward clock jumps: within this tolerance, no run starts twice. A recorded time
 * that is further in the future is assumed to come from a wrong clock.
 */
const MAX_AHEAD_MS = 5 * 60_000;

/**
 * Reads from the status which scheduled starts have already been handled.
 * Guarantees: after a schedule change, no run starts for a time before the operator saw the change.
 * A recorded time in the future does not pause the CronJob until that time.
 */
export function decideScheduleMemory(
  { metadata, spec, status }: Pick<CronJobObject, 'metadata' | 'spec' | 'status'>,
  nowMs: number,
): ScheduleMemory {
  const observedSchedule =
    spec.schedule === undefined ? NO_SCHEDULE : `${spec.timeZone ?? 'Etc/UTC'} ${spec.schedule}`;
  const isPossible = (ms: number | undefined): ms is number =>
    ms !== undefined && ms <= nowMs + MAX_AHEAD_MS;
  const lastMs = timeOf(status?.lastScheduleTime);
  const sinceMs = timeOf(status?.scheduleSince) ?? timeOf(metadata.creationTimestamp) ?? nowMs;
  const isWrong = !isPossible(sinceMs) || (lastMs !== undefined && !isPossible(lastMs));
  const madeUpUntilMs = timeOf(status?.madeUpUntil);
  const waiting = [status?.waitingScheduleTime, ...(status?.queuedScheduleTimes ?? [])];
  return {
    observedSchedule,
    sinceMs: isWrong || isChanged({ metadata, status }, observedSchedule) ? nowMs : sinceMs,
    lastMs: isPossible(lastMs) ? lastMs : undefined,
    waiting: spec.schedule === undefined ? [] : waiting.map(timeOf).filter(isPossible),
    madeUpUntilMs: isPossible(madeUpUntilMs) ? madeUpUntilMs : undefined,
  };
}

function isChanged(
  { metadata, status }: Pick<CronJobObject, 'metadata' | 'status'>,
  observedSchedule: string,
): boolean {
  if (status?.observedSchedule !== undefined) return status.observedSchedule !== observedSchedule;
  // Older releases did not record the schedule. In that case, use the generation to detect whether
  // the spec has changed.
  const seen = Math.max(status?.observedGeneration ?? 1, 1);
  return (metadata.generation ?? 1) > seen;
}
