import { isOrdinary, type Plan } from './plan.ts';
import {
  hasFailed,
  isRunning,
  nextRunOf,
  type Progress,
  type Run,
  remainingIn,
} from './progress.ts';

/**
 * These rules judge the health of a service that has no health check. Its container keeps running
 * when a process fails, so without them the job would count a crash loop as a working instance.
 *
 * In a task that an update starts, the processes that worked before are on probation: the task is
 * not ready until they have worked again. `probation.ts` chooses them. A process with
 * `maxFailures: 0` may fail without limit, except while it is on probation.
 */

/** A run that has lasted this long has started successfully. */
export const STARTED_AFTER_MS = 10_000;
/** A run that fails within this time is a crash. Updates judge containers by the same time. */
export const CRASH_WITHIN_MS = 300_000;
/** A daemon with such a pause is a periodic chore, and its service works without it. */
const CHORE_PAUSE_MS = 60_000;
const GIVE_UP = { runs: 3, afterMs: 60_000 };
/** A task gives up this long before its update's deadline, because only the task knows the cause. */
const BEFORE_DEADLINE_MS = 30_000;
/** The kubelet asks for the task's readiness at this interval. */
export const PROBE_PERIOD_MS = 5_000;

const hasFollower = (processes: Plan['processes'], name: string): boolean =>
  processes.some((spec) => isOrdinary(spec) && spec.after.includes(name));

/** Returns the names of the processes that can keep a living task from being ready. */
export const judgedNames = ({ processes, probation }: Plan): readonly string[] =>
  processes
    .filter(isOrdinary)
    .filter(
      ({ name, daemon, maxFailures }) =>
        probation?.processes.includes(name) === true ||
        ((daemon || maxFailures > 1) && !hasFollower(processes, name)),
    )
    .map(({ name }) => name);

/** The program of a service is its daemons, or the only process that remains. */
const programIn = (remaining: readonly Progress[]): readonly Progress[] =>
  remaining.length === 1
    ? remaining
    : remaining.filter(({ spec }) => spec.daemon && spec.pauseMs < CHORE_PAUSE_MS);

const failedWithin = ({ state, startedMs, endedMs = startedMs }: Run, timeMs: number): boolean =>
  state === 'Failed' && endedMs - startedMs < timeMs;

/** One crash after a good run is tolerated. Otherwise a run must last before it counts. */
function worksFromMs(progress: Progress): number {
  const { spec, runs } = progress;
  if (spec.maxFailures === 0 && runs.length > 0) return Number.NEGATIVE_INFINITY;
  const ended = runs.filter(({ state }) => state !== 'Running').slice(-2);
  const isTrusted =
    ended.length === 0 ? !spec.daemon : ended.some((run) => !failedWithin(run, CRASH_WITHIN_MS));
  return isTrusted ? Number.NEGATIVE_INFINITY : startedFromMs(progress);
}

function startedFromMs(progress: Progress): number {
  const { spec, runs } = progress;
  if (!isRunning(progress)) return Number.POSITIVE_INFINITY;
  return (runs.at(-1)?.startedMs ?? 0) + (spec.maxFailures === 1 ? 0 : STARTED_AFTER_MS);
}

/**
 * A process is a step if a process on probation names it in `after`. A step must finish
 * successfully. Running for a long time is not enough, because the other process still cannot start.
 */
const isStep = ({ spec }: Progress, { processes, probation }: Plan): boolean =>
  hasFollower(
    processes.filter(({ name }) => probation?.processes.includes(name)),
    spec.name,
  );

/**
 * Returns true if the process has yet to show that it works. Its probation ends when one run
 * succeeds. Unless the process is a step, it also ends when one run lasts as long as the update
 * watches a new task.
 */
export function isOnProbation(progress: Progress, plan: Plan): boolean {
  const { spec, failures, longestRunMs = 0 } = progress;
  if (plan.probation?.processes.includes(spec.name) !== true) return false;
  const successes = nextRunOf(progress) - failures - Number(isRunning(progress));
  const enoughMs = STARTED_AFTER_MS + Math.max(plan.probation.watchMs - PROBE_PERIOD_MS, 0);
  return successes === 0 && (isStep(progress, plan) || longestRunMs < enoughMs);
}

/** Returns from when the task is ready, if no run starts or ends. Input: no final processes. */
export const readyFromMs = (group: readonly Progress[], plan: Plan): number =>
  Math.max(
    ...programIn(remainingIn(group)).map(worksFromMs),
    ...group.filter((progress) => isOnProbation(progress, plan)).map(startedFromMs),
  );

/** Returns for how long every run has failed, counted from `sinceMs` at the earliest. */
function failingForMs(progress: Progress, sinceMs = 0): number {
  const { runs, failures, firstStartedMs = 0 } = progress;
  return failures === nextRunOf(progress) && failures >= GIVE_UP.runs
    ? (runs.at(-1)?.endedMs ?? 0) - Math.max(firstStartedMs, sinceMs)
    : Number.NEGATIVE_INFINITY;
}

/**
 * Returns the processes that the runner stops retrying. The task then fails, so that its job sees
 * the failure.
 *
 * The service's program is given up after it has crashed at every start for a minute. It may crash
 * only because another process is still preparing its files. So that minute begins when the last
 * process that is not a daemon has ended.
 *
 * Such a process may also run forever, and the runner cannot know that. If the program is on
 * probation, the runner therefore waits only for steps. Giving up too early then only fails the
 * update, whereas at other times it would keep the service from ever starting.
 *
 * Any process on probation is also given up when it reaches its own `maxFailures`, or has failed
 * until shortly before the update's deadline. It gets that long because it may be polling.
 */
export function decideGivenUp(group: readonly Progress[], plan: Plan): readonly Progress[] {
  const remaining = remainingIn(group);
  const program = programIn(remaining);
  const preparedMs = Math.max(
    ...group
      .filter(({ spec }) => isOrdinary(spec) && !spec.daemon)
      .filter((progress) => !remaining.includes(progress))
      .flatMap(({ runs }) => runs.at(-1)?.endedMs ?? []),
  );
  const preparing = remaining.filter((other) => !other.spec.daemon && !program.includes(other));
  const { deadlineMs = 0 } = plan.probation ?? {};
  const patienceMs = Math.max(deadlineMs - BEFORE_DEADLINE_MS, deadlineMs / 2);
  return group.filter((progress) => {
    const isCrashLoop =
      program.includes(progress) &&
      (progress.longestRunMs ?? 0) < STARTED_AFTER_MS &&
      failingForMs(progress, preparedMs) >= GIVE_UP.afterMs;
    if (!isOnProbation(progress, plan))
      return isCrashLoop && progress.spec.maxFailures > 0 && preparing.length === 0;
    if (hasFailed(progress) || failingForMs(progress) >= patienceMs) return true;
    return isCrashLoop && !preparing.some((other) => isStep(other, plan));
  });
}
