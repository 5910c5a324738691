import { TERMINAL_STATES } from '../common/model/taskState.ts';

/** Terminal states of a task. */
export const TASK_ENDS: ReadonlySet<string> = new Set(TERMINAL_STATES);
