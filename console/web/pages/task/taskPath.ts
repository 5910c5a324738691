import { TASK_ENDS } from '../../../taskEnds.ts';
import type { TaskDetails } from '../../../wire.ts';
import { taskShown } from '../../../words/states.ts';
import type { TaskRow } from '../../data/taskList.ts';

export interface Step {
  readonly state: string;
  readonly label: string;
  readonly atMs: number;
  /** Time spent in this state. Undefined for the current state and for a terminal state. */
  readonly tookMs?: number;
}

type Row = Pick<TaskRow, 'state' | 'created' | 'started' | 'ended'>;

/** States that can be derived from the row alone: assigned, running and ended. */
function stepsOf({ state, created, started, ended }: Row): readonly (readonly [string, number])[] {
  return [
    ['ASSIGNED', created],
    ...(started === undefined ? [] : [['RUNNING', started] as const]),
    ...(ended === undefined ? [] : [[state, ended] as const]),
  ];
}

/** The states a task went through, from the journal and from its row. */
export function taskPath(row: Row | undefined, known: TaskDetails['steps']): readonly Step[] {
  const recorded = known.map(({ state, time }) => [state, time] as const);
  const states = new Set(recorded.map(([state]) => state));
  const ofRow = row === undefined ? [] : stepsOf(row);
  // The journal has more states; the row adds those from before the journal was enabled.
  const steps = [...recorded, ...ofRow.filter(([state]) => !states.has(state))];
  // The terminal state is always last, even if the clocks of the sources differ.
  const ordered = steps.toSorted(
    ([state, left], [other, right]) =>
      Number(TASK_ENDS.has(state)) - Number(TASK_ENDS.has(other)) || left - right,
  );
  return ordered.map(([state, atMs], index) => {
    const next = ordered[index + 1];
    const step = { state, label: taskShown(state).label, atMs };
    return next === undefined || TASK_ENDS.has(state)
      ? step
      : { ...step, tookMs: Math.max(0, next[1] - atMs) };
  });
}
