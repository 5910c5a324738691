import { CRASH_WITHIN_MS, STARTED_AFTER_MS } from './health.ts';
import { isOrdinary, type Plan } from './plan.ts';
import type { Row } from './runnerLog.ts';

/** A process of the tasks that an update replaces. */
export interface FormerProcess {
  readonly name: string;
  readonly worked: boolean;
}

/** True if a task can live on while one of its processes fails or never starts. */
export const canHideFailure = ({ processes, maxFailures }: Plan): boolean =>
  maxFailures !== 1 ||
  processes.some((spec) => isOrdinary(spec) && (spec.maxFailures !== 1 || spec.after.length > 0));

/**
 * Returns true if the latest runs of a process show that it works. If no runs are known, the process
 * is assumed to work, so that the update still checks it.
 */
export function worksIn(rows: readonly Row[], nowMs: number): boolean {
  const lengthMs = ({ startedMs = nowMs, endedMs = nowMs }: Row): number => endedMs - startedMs;
  const failedMs = rows.filter(({ state }) => state === 'Failed').map(lengthMs);
  // A process that always fails after a timeout is running most of the time. So the current run
  // counts only when it has lasted twice as long as the longest failed run.
  const recoveredMs = Math.max(...failedMs.map((ms) => Math.max(2 * ms, STARTED_AFTER_MS)));
  const works = (row: Row): boolean =>
    row.state === 'Succeeded' ||
    lengthMs(row) >= CRASH_WITHIN_MS ||
    (row.state === 'Running' && lengthMs(row) >= recoveredMs);
  return rows.length === 0 || rows.some(works);
}

/**
 * Returns the processes that an update puts on probation. These are the processes that worked in
 * the old tasks, and all that must finish before them.
 *
 * A process with a new name is normally exempt. But if the update removes a process that worked, or
 * replaces a plain command, any new process may have taken over that work. Then all new processes
 * are on probation too.
 */
export function decideMustWork(
  { processes }: Plan,
  former: readonly FormerProcess[],
): readonly string[] {
  const isReplacing =
    former.length === 0 ||
    former.some(({ name, worked }) => worked && processes.every((spec) => spec.name !== name));
  const names = new Set<string>();
  for (const { name, after } of processes.filter(isOrdinary).toReversed())
    if (names.has(name) || (former.find((old) => old.name === name)?.worked ?? isReplacing))
      for (const needed of [name, ...after]) names.add(needed);
  return [...names];
}
