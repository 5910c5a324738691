import type { FrameworkDemand, WaitingLine } from '../frameworks/frameworkDemand.ts';

/** Returns the lines that count as waiting work, oldest first. An assumed task may not exist. */
export const requestedLines = (demand: FrameworkDemand | undefined): readonly WaitingLine[] =>
  (demand?.lines ?? [])
    .filter(({ group }) => !group.offer?.isAssumed)
    .sort((left, right) => left.sinceMs - right.sinceMs);

export const countTasks = (lines: readonly WaitingLine[]): number =>
  lines.reduce((sum, { tasks }) => sum + tasks.length, 0);
