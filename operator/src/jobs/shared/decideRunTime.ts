import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { clockOffsetMs, timeOf } from '../../tasks/podTimes.ts';
import { exitOf } from '../../tasks/program.ts';
import type { TaskView } from '../../tasks/taskView.ts';

type Status = NonNullable<AdhocJobObject['status']>;

/** The fields of the status from which a job's run time follows. */
export type RunTime = Pick<Status, 'placedAt' | 'startedAt' | 'waitedSeconds' | 'waitingSince'>;

export interface RunTimeFacts {
  readonly spec: Pick<AdhocJobObject['spec'], 'maxRunSeconds'>;
  readonly status: Status;
  /** Every Pod of the job, dead ones included. */
  readonly tasks: readonly TaskView[];
  readonly nowMs: number;
}

/**
 * Brings the recorded run time up to date. It is measured from the start of the job's program.
 * Until the program starts, it is measured from the first placement, so that a job whose image
 * cannot be pulled still ends. Periods in which the job has no live task are waiting time.
 *
 * Guarantees: periods begin and end at the times that the Pods record, so an outage of the operator
 * does not move them, nor does a node whose clock is wrong.
 */
export function decideRunTime(facts: RunTimeFacts): RunTime {
  const { status, tasks, nowMs } = facts;
  const placedAt = status.placedAt ?? firstPlacement(facts);
  const startedAt = status.startedAt ?? firstStart(tasks, placedAt, nowMs);
  const since = startedAt ?? placedAt;
  if (since === undefined) return {};
  // The start of the program restarts the measurement, so earlier waiting no longer matters.
  const before = startedAt === status.startedAt ? status : {};
  const { waitedSeconds, waitingSince } =
    status.result === undefined ? countWaiting(before, parseTime(since), tasks, nowMs) : before;
  return {
    ...(placedAt === undefined ? {} : { placedAt }),
    ...(startedAt === undefined ? {} : { startedAt }),
    ...(waitedSeconds === undefined || waitedSeconds === 0 ? {} : { waitedSeconds }),
    ...(waitingSince === undefined ? {} : { waitingSince }),
  };
}

/**
 * Returns the time at which the job exceeds `maxRunSeconds`. Returns undefined if the job has no
 * limit, has ended, or is waiting and has run time left.
 */
export function deadlineOf(facts: RunTimeFacts): number | undefined {
  const { maxRunSeconds } = facts.spec;
  if (maxRunSeconds === undefined || facts.status.result !== undefined) return undefined;
  const { placedAt, startedAt = placedAt, waitedSeconds = 0, waitingSince } = decideRunTime(facts);
  if (startedAt === undefined) return undefined;
  const deadlineMs = parseTime(startedAt) + (waitedSeconds + maxRunSeconds) * 1000;
  const hasTimeLeft = waitingSince !== undefined && parseTime(waitingSince) < deadlineMs;
  return hasTimeLeft ? undefined : deadlineMs;
}

/**
 * Returns the end of a job that gets its result now: the last exit of its tasks, if they have all
 * ended by themselves. As in `firstStart`, only a slow clock is corrected.
 */
export function decideFinishedAt(facts: RunTimeFacts): string {
  const { status, tasks, nowMs } = facts;
  const recorded = [status.finished, status.failed].map((ranges) =>
    decodeIndexRanges(ranges ?? ''),
  );
  const exits = tasks
    .filter(({ instance }) => !recorded.some((instances) => instances.has(instance)))
    .map((task) => {
      const exitMs = task.terminal ? timeOf(exitOf(task.pod)?.finishedAt) : undefined;
      return exitMs === undefined ? nowMs : exitMs - Math.min(0, clockOffsetMs(task));
    });
  if (exits.length === 0) return isoTime(nowMs);
  // A request for a retry names the end of an attempt, so two attempts must not share one.
  const retriedMs = (timeOf(status.retry?.at) ?? 0) + 1000;
  const startedMs = timeOf(decideRunTime(facts).startedAt) ?? 0;
  return isoTime(Math.min(nowMs, Math.max(retriedMs, startedMs, ...exits)));
}

/** A job that finished late still succeeds, because a failure would only repeat its work. */
export function overrunRemark(facts: RunTimeFacts): string {
  const endMs = timeOf(decideRunTime(facts).waitingSince) ?? facts.nowMs;
  const seconds = Math.floor((endMs - (deadlineOf(facts) ?? endMs)) / 1000);
  return seconds > 0
    ? `, ${seconds} s beyond spec.maxRunSeconds (${facts.spec.maxRunSeconds}), before Mezzo could stop the job`
    : '';
}

/** Returns when the task ended, by the API server's clock. */
function endOf(task: TaskView): number | undefined {
  const finishedMs = timeOf(exitOf(task.pod)?.finishedAt);
  if (finishedMs === undefined) return task.terminalAtMs;
  return Math.max(task.createdAtMs, finishedMs - clockOffsetMs(task));
}

/**
 * A busy cluster may store the placement late. A job with a limit has it stored at once, by the clock
 * that enforces the limit.
 */
function firstPlacement({ spec, tasks, nowMs }: RunTimeFacts): string | undefined {
  if (tasks.length === 0) return undefined;
  const created = spec.maxRunSeconds === undefined ? tasks : [];
  return isoTime(created.reduce((firstMs, task) => Math.min(firstMs, task.createdAtMs), nowMs));
}

/**
 * Start times come from the nodes' clocks, so the result is kept between placement and now. Only a
 * slow clock is corrected, because the wait for a late kubelet must not count as run time.
 */
function firstStart(
  tasks: readonly TaskView[],
  placedAt: string | undefined,
  nowMs: number,
): string | undefined {
  const starts = tasks.flatMap((task) =>
    task.startedAtMs === undefined ? [] : task.startedAtMs - Math.min(0, clockOffsetMs(task)),
  );
  if (starts.length === 0 || placedAt === undefined) return undefined;
  return isoTime(Math.max(parseTime(placedAt), Math.min(nowMs, ...starts)));
}

/** Closes the open period of waiting if a task was placed, and opens one if no task is live. */
function countWaiting(
  before: RunTime,
  sinceMs: number,
  tasks: readonly TaskView[],
  nowMs: number,
): RunTime {
  let { waitedSeconds = 0 } = before;
  let runsSinceMs = sinceMs;
  if (before.waitingSince !== undefined) {
    const waitingSinceMs = parseTime(before.waitingSince);
    const placed = tasks.filter((task) => !task.terminal || task.createdAtMs > waitingSinceMs);
    if (placed.length === 0) return before;
    runsSinceMs = Math.max(waitingSinceMs, Math.min(...placed.map((task) => task.createdAtMs)));
    waitedSeconds += Math.round((runsSinceMs - waitingSinceMs) / 1000);
  }
  if (tasks.some((task) => !task.terminal)) return { waitedSeconds };
  const ends = tasks.flatMap((task) => endOf(task) ?? []);
  const endMs = ends.length === 0 ? nowMs : Math.min(nowMs, Math.max(...ends));
  return { waitedSeconds, waitingSince: isoTime(Math.max(runsSinceMs, endMs)) };
}
