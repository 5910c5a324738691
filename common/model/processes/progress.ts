import type { Plan, Process } from './plan.ts';

/** One start of a process. */
export interface Run {
  /** Counts the starts of the process, from 0. */
  readonly run: number;
  readonly state: 'Running' | 'Succeeded' | 'Failed' | 'Killed';
  readonly startedMs: number;
  readonly endedMs?: number;
  /** A signal counts as 128 plus its number. */
  readonly exitCode?: number;
  /** Why the program could not be started. */
  readonly note?: string | undefined;
}

/** What one process has done so far. */
export interface Progress {
  readonly spec: Process;
  /** The latest runs, oldest first. */
  readonly runs: readonly Run[];
  /** Number of failed runs. A success does not reset it. */
  readonly failures: number;
  readonly firstStartedMs?: number;
  /** Duration of the longest run that has ended, even if `runs` no longer has it. */
  readonly longestRunMs?: number;
  /** Set if the task has failed because this process failed at every start. */
  readonly isGivenUp?: boolean;
}

export const isRunning = ({ runs }: Progress): boolean => runs.at(-1)?.state === 'Running';

/** True if the process has reached its limit of failed runs, or was given up. */
export const hasFailed = ({ spec, failures, isGivenUp = false }: Progress): boolean =>
  isGivenUp || (spec.maxFailures > 0 && failures >= spec.maxFailures);

const hasSucceeded = ({ spec, runs }: Progress): boolean =>
  !spec.daemon && runs.at(-1)?.state === 'Succeeded';

const hasEnded = (progress: Progress): boolean => hasSucceeded(progress) || hasFailed(progress);

/** The failure of an ephemeral process harms neither its followers nor the task. */
const isHarmful = (progress: Progress): boolean => hasFailed(progress) && !progress.spec.ephemeral;

/** Returns the names in a process's `after` that it still waits for. */
export const awaitedBy = ({ after }: Process, all: readonly Progress[]): readonly string[] =>
  after.filter(
    (name) =>
      !all.some((other) => other.spec.name === name && hasEnded(other) && !isHarmful(other)),
  );

/**
 * Maps each process that has failed, or can never start, to the failed process that is the cause.
 * Assumes: every process is listed after those that it follows.
 */
export function failureCauses(all: readonly Progress[]): ReadonlyMap<string, string> {
  const causes = new Map<string, string>();
  for (const progress of all) {
    const { name, after } = progress.spec;
    const [cause] = isHarmful(progress) ? [name] : after.flatMap((it) => causes.get(it) ?? []);
    if (cause !== undefined) causes.set(name, cause);
  }
  return causes;
}

/** Returns the processes that the task waits for, and that run or can still start. */
export function remainingIn(group: readonly Progress[]): readonly Progress[] {
  const causes = failureCauses(group);
  return group.filter(
    (progress) =>
      !progress.spec.ephemeral && !hasEnded(progress) && !causes.has(progress.spec.name),
  );
}

/** Returns the result of the ordinary or the final processes; undefined while work remains. */
export function decideResult(
  group: readonly Progress[],
  maxFailures: number,
): 'Succeeded' | 'Failed' | undefined {
  if (maxFailures > 0 && group.filter(isHarmful).length >= maxFailures) return 'Failed';
  if (remainingIn(group).length > 0) return undefined;
  return group.every((progress) => progress.spec.ephemeral || hasEnded(progress))
    ? 'Succeeded'
    : 'Failed';
}

export const nextRunOf = ({ runs }: Progress): number => (runs.at(-1)?.run ?? -1) + 1;

const dueMsOf = ({ spec, runs }: Progress): number =>
  (runs.at(-1)?.endedMs ?? Number.NEGATIVE_INFINITY) + spec.pauseMs;

/**
 * Chooses the processes to start now, and returns when the next pause ends. Under a concurrency
 * limit, processes with fewer runs come first. Ephemeral processes may never end, so they take no
 * place and need none.
 */
export function decideStarts(
  group: readonly Progress[],
  { maxConcurrency }: Pick<Plan, 'maxConcurrency'>,
  nowMs: number,
): { readonly starts: readonly Progress[]; readonly nextDueMs: number } {
  const ready = group.filter(
    (progress) =>
      !isRunning(progress) && !hasEnded(progress) && awaitedBy(progress.spec, group).length === 0,
  );
  const taken = group.filter((progress) => isRunning(progress) && !progress.spec.ephemeral);
  const places = (maxConcurrency || group.length) - taken.length;
  const due = ready
    .filter((progress) => dueMsOf(progress) <= nowMs)
    .toSorted((left, right) => nextRunOf(left) - nextRunOf(right));
  const starts = [
    ...due.filter(({ spec }) => !spec.ephemeral).slice(0, places),
    ...due.filter(({ spec }) => spec.ephemeral),
  ];
  return { starts, nextDueMs: Math.min(...ready.map(dueMsOf).filter((dueMs) => dueMs > nowMs)) };
}
