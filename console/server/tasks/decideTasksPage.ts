import { FEED_COLUMNS, type FeedRows } from '../../../common/schema/http/feed.ts';
import type { TasksPage } from '../../wire.ts';
import { valuesOf } from '../feed/feedRows.ts';

type Task = FeedRows['tasks'];

/** All tasks that match a filter. */
export interface TaskList {
  /** Matching tasks, newest first. */
  readonly tasks: readonly Task[];
  readonly byState: TasksPage['byState'];
}

const PAGE_ROWS = 5_000;
/** Maximum length of the list. A longer list is not usable, so users must narrow the filter. */
const MAX_ROWS = 100_000;

/** Returns the matching tasks, newest first, with their totals. */
export function decideTaskList(all: Iterable<Task>, matches: (task: Task) => boolean): TaskList {
  const byState: { [state: string]: number } = {};
  const found: Task[] = [];
  for (const task of all)
    if (matches(task)) {
      byState[task.state] = (byState[task.state] ?? 0) + 1;
      found.push(task);
    }
  return { tasks: found.toSorted((left, right) => (isAfter(right, left) ? -1 : 1)), byState };
}

export function pageOf(
  { tasks, byState }: TaskList,
  after?: string,
): Omit<TasksPage, 'position' | 'missing'> {
  const [before, mark] = positionOf(after);
  const found = mark === undefined ? 0 : tasks.findIndex((task) => isAfter(task, mark));
  const from = found < 0 ? tasks.length : found;
  const rows = tasks.slice(from, from + PAGE_ROWS);
  const [last, sent] = [rows.at(-1), before + rows.length];
  const hasNext = last !== undefined && tasks.length > from + rows.length && sent < MAX_ROWS;
  return {
    total: tasks.length,
    byState,
    columns: FEED_COLUMNS.tasks,
    rows: rows.map((task) => valuesOf('tasks', task)),
    next: hasNext ? `${sent}/${last.created}/${last.task}` : null,
  };
}

type Mark = Pick<Task, 'created' | 'task'>;

/** Whether a task comes after `mark` in the list order. */
const isAfter = (task: Mark, mark: Mark): boolean =>
  task.created === mark.created ? task.task > mark.task : task.created < mark.created;

/**
 * Parses a page position into the number of preceding rows and the last of those rows. An invalid
 * position means the start of the list.
 */
function positionOf(after = ''): readonly [before: number, mark: Mark | undefined] {
  const [, before, created, task] = /^(\d{1,9})\/(\d{1,15})\/(.+)$/.exec(after) ?? [];
  return task === undefined ? [0, undefined] : [Number(before), { created: Number(created), task }];
}
