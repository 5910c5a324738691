import { roundOf } from '../../../../common/model/dependencies/round.ts';
import type { AdhocJobObject, CronJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** What the stored objects say about the runs of a CronJob that were due and have not started. */
export interface Unstarted {
  /** The time since a run was last given up. */
  readonly missedSeconds?: number;
  /** For how long the oldest run that may still start has been due. */
  readonly overdueSeconds?: number;
}

/** Returns the time from which a scheduled run may start; Infinity for one that is not waiting. */
function dueMsOf(run: AdhocJobObject): number {
  const { startedAt, result, after, retry } = run.status ?? {};
  const { kind, atMs } = roundOf(run);
  if (kind === 'manual' || (startedAt ?? result) !== undefined || after?.state === 'Waiting')
    return Infinity;
  return Math.max(atMs, timeOf(after?.since) ?? 0, timeOf(retry?.at) ?? 0);
}

/**
 * Reads only what is stored, so every process gives the same answer. `status.nextScheduleTime`
 * stays in the past while the API server refuses to create the run.
 * Input: `active` are the runs in `status.active`.
 */
export function decideUnstarted(
  { spec, status = {} }: CronJobObject,
  active: readonly AdhocJobObject[],
  nowMs: number,
): Unstarted {
  if (spec.suspend === true) return {};
  const missedMs = timeOf(status.lastSkip?.at);
  const dueMs = Math.min(
    ...[status.waitingScheduleTime, status.nextScheduleTime].flatMap((time) => timeOf(time) ?? []),
    ...active.map(dueMsOf),
  );
  return {
    ...(missedMs !== undefined && { missedSeconds: Math.max(0, nowMs - missedMs) / 1000 }),
    ...(dueMs < nowMs && { overdueSeconds: (nowMs - dueMs) / 1000 }),
  };
}
