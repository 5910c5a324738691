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
}

export const isRunning = ({ runs }: Progress): boolean => runs.at(-1)?.state === 'Running';

/** True if the process has reached its limit of failed runs. */
export const hasFailed = ({ spec, failures }: Progress): boolean =>
  spec.maxFailures > 0 && failures >= spec.maxFailures;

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

/** Returns the result of the ordinary or the final processes; undefined while work remains. */
export function decideResult(
  group: readonly Progress[],
  maxFailures: number,
): 'Succeeded' | 'Failed' | undefined {
  if (maxFailures > 0 && group.filter(isHarmful).length >= maxFailures) return 'Failed';
  const open = group.filter((progress) => !progress.spec.ephemeral && !hasEnded(progress));
  if (open.length === 0) return 'Succeeded';
  const causes = failureCauses(group);
  return open.every(({ spec }) => causes.has(spec.name)) ? 'Failed' : undefined;
}

export const nextRunOf = ({ runs }: Progress): number => (runs.at(-1)?.run ?? -1) + 1;

const dueMsOf = ({ spec, runs }: Progress): number =>
  (runs.at(-1)?.endedMs ?? Number.NEGATIVE_INFINITY) + spec.pauseMs;

/**
 * Chooses the processes to start now, and returns when the next pause ends. Under a concurrency
 * limit, processes with fewer runs come first, and then those that the task waits for.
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
  const free = (maxConcurrency || group.length) - group.filter(isRunning).length;
  const starts = ready
    .filter((progress) => dueMsOf(progress) <= nowMs)
    .toSorted(
      (left, right) =>
        nextRunOf(left) - nextRunOf(right) ||
        Number(left.spec.ephemeral) - Number(right.spec.ephemeral),
    )
    .slice(0, free);
  return { starts, nextDueMs: Math.min(...ready.map(dueMsOf).filter((dueMs) => dueMs > nowMs)) };
}
