import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { JobFacts, JobStatus } from './types.ts';
import { hasOutlivedWait } from './unwritten.ts';

export interface WaitOptions {
  readonly nowMs: number;
  /** Time since which instances have been pending. Used until the status records it. */
  readonly pendingSinceMs?: number | undefined;
  /** True if the pending period recorded in the status has ended. */
  readonly isWaitOver?: boolean;
  /** How long a wait must last to be reported: see `StatusPace`. */
  readonly mergeMs?: number;
}

/**
 * Reads since when a job's instances have waited, although its status may be written late.
 * Output: `isMerged` is true if nobody would store a report of the wait yet.
 */
export function gatherWait(
  options: WaitOptions,
  job: JobObject,
  facts: Pick<JobFacts<unknown, unknown>, 'tasks' | 'roleReport' | 'isAlone'>,
) {
  const { nowMs, mergeMs = 0 } = options;
  const [{ status = {} }, { tasks, roleReport }] = [job, facts];
  // An allowance reads whether the job has begun.
  const isAlone = facts.isAlone === true && roleReport?.allowance === undefined;
  const shownSince = isAlone ? waitStartOf(job, tasks) : status.pending?.since;
  const since = options.isWaitOver === true ? undefined : shownSince;
  const sinceMs = timeOf(since) ?? options.pendingSinceMs ?? nowMs;
  // The scheduler reads the role of the namespace from the status, so that is written at once.
  const isUnreported = (status.conditions ?? roleReport?.role) === undefined && tasks.length === 0;
  return { isAlone, sinceMs, isMerged: isAlone && isUnreported && nowMs - sinceMs < mergeMs };
}

/** Returns the start of the present wait of a job that stands alone, as far as the objects show it. */
function waitStartOf(job: JobObject, tasks: readonly TaskView[]): string | undefined {
  const status: JobStatus = job.status ?? {};
  if (status.conditions === undefined && tasks.length === 0) return job.metadata.creationTimestamp;
  return hasOutlivedWait(status, tasks) ? undefined : status.pending?.since;
}
