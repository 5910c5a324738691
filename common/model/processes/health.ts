import { isOrdinary, type Plan } from './plan.ts';
import { isRunning, nextRunOf, type Progress, type Run, remainingIn } from './progress.ts';

/**
 * The health of a service that has no health check. Its container outlives the failed runs of its
 * processes, so without these rules its job would count a crash loop as a working instance.
 */

/** A run that has lasted this long has started successfully. */
const STARTED_AFTER_MS = 10_000;
/** A run that fails within this time is a crash. Updates judge containers by the same time. */
const CRASH_WITHIN_MS = 300_000;
/** A daemon with such a pause is a periodic chore, and its service works without it. */
const CHORE_PAUSE_MS = 60_000;
const GIVE_UP = { runs: 3, afterMs: 60_000 };

const hasFollower = ({ processes }: Plan, name: string): boolean =>
  processes.some((spec) => isOrdinary(spec) && spec.after.includes(name));

/** Returns the names of the processes that can keep a living task from being ready. */
export const judgedNames = (plan: Plan): readonly string[] =>
  plan.processes
    .filter((spec) => isOrdinary(spec) && (spec.daemon || spec.maxFailures !== 1))
    .filter(({ name }) => !hasFollower(plan, name))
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
  const ended = runs.filter(({ state }) => state !== 'Running').slice(-2);
  const isTrusted =
    ended.length === 0 ? !spec.daemon : ended.some((run) => !failedWithin(run, CRASH_WITHIN_MS));
  if (isTrusted) return Number.NEGATIVE_INFINITY;
  if (!isRunning(progress)) return Number.POSITIVE_INFINITY;
  return (runs.at(-1)?.startedMs ?? 0) + (spec.maxFailures === 1 ? 0 : STARTED_AFTER_MS);
}

/** Returns from when the task is ready, if no run starts or ends. Input: no final processes. */
export const readyFromMs = (group: readonly Progress[]): number =>
  Math.max(...programIn(remainingIn(group)).map(worksFromMs));

function failsAtEveryStart(progress: Progress, preparedMs: number): boolean {
  const { runs, failures, firstStartedMs = 0, longestRunMs = 0 } = progress;
  return (
    failures === nextRunOf(progress) &&
    failures >= GIVE_UP.runs &&
    longestRunMs < STARTED_AFTER_MS &&
    (runs.at(-1)?.endedMs ?? 0) - Math.max(firstStartedMs, preparedMs) >= GIVE_UP.afterMs
  );
}

/**
 * Returns the processes to give up, so that the job sees the failure and retries the whole task.
 * The program may be waiting for a process that is no daemon, so its time counts from the end of
 * the last one. Processes outside the program are given up only if all would fail forever.
 *
 * A process without followers may be a slow step, or may never end. On probation it is not waited
 * for, because a wrong guess costs only the update. Otherwise it would keep the service down.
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
  const failing = remaining
    .filter((progress) => program.includes(progress) || progress.spec.maxFailures === 0)
    .filter((progress) => failsAtEveryStart(progress, preparedMs));
  if (failing.length === remaining.length) return failing;
  const isPreparing = remaining.some(
    ({ spec }) => !spec.daemon && (!plan.isOnProbation || hasFollower(plan, spec.name)),
  );
  return isPreparing ? [] : failing.filter((progress) => program.includes(progress));
}
