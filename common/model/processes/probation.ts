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

/** Whether the latest runs of one process show that it works. Without any row, it is assumed to. */
export function worksIn(rows: readonly Row[], nowMs: number): boolean {
  const lengthMs = ({ startedMs = nowMs, endedMs = nowMs }: Row): number => endedMs - startedMs;
  const failedMs = rows.filter(({ state }) => state === 'Failed').map(lengthMs);
  // A process that always fails after a timeout is running most of the time.
  const recoveredMs = Math.max(...failedMs.map((ms) => Math.max(2 * ms, STARTED_AFTER_MS)));
  const works = (row: Row): boolean =>
    row.state === 'Succeeded' ||
    lengthMs(row) >= CRASH_WITHIN_MS ||
    (row.state === 'Running' && lengthMs(row) >= recoveredMs);
  return rows.length === 0 || rows.some(works);
}

/**
 * Returns the processes that must work in an update: those that worked before, and those that they
 * follow. New names count too if a working process or a plain command is gone, as after a renaming.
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
