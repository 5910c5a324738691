import { problemsIn, type StatusProblem } from '../../../../common/model/problems/problemOf.ts';
import { WAIT_MS } from '../../../../common/model/servicePatience.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** Longer than other messages in rows, because the remedy comes last. */
const MAX_PROBLEM_LENGTH = 1_024;
const MAX_PROBLEMS = 4;

type Cell = readonly StatusProblem[] | undefined;

/** Returns the cell `problems` of a row, which is absent if there are none. */
export const problemsCell = (problems: readonly StatusProblem[]): Cell =>
  problems.length === 0
    ? undefined
    : problems.slice(0, MAX_PROBLEMS).map(({ message, ...problem }) => ({
        ...problem,
        message:
          message.length > MAX_PROBLEM_LENGTH
            ? `${message.slice(0, MAX_PROBLEM_LENGTH)}…`
            : message,
      }));

export function serviceProblems(status: ServiceJobObject['status']): Cell {
  const dueAt = (timeOf(status?.update?.startedAt) ?? 0) + WAIT_MS;
  return problemsCell(
    problemsIn('ServiceJob', status?.conditions).map((problem) =>
      problem.name === 'RolloutStuck' ? { ...problem, dueAt } : problem,
    ),
  );
}
