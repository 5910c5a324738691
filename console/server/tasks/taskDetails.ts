import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { TASK_ENDS } from '../../taskEnds.ts';
import type { ActivityEntry, Attempt, TaskDetails } from '../../wire.ts';

export interface TaskFacts {
  /** `namespace/name` of the task's Pod. */
  readonly task: string;
  readonly row: FeedRows['tasks'] | undefined;
  /** Tasks of the same instance whose Pods exist, including this one. */
  readonly siblings: readonly FeedRows['tasks'][];
  /** Journal entries about tasks, newest first. */
  readonly entries: readonly ActivityEntry[];
}

/** A task with the other tasks of its instance; undefined if it is unknown. */
export function decideTaskDetails({
  task,
  row,
  siblings,
  entries: unsorted,
}: TaskFacts): TaskDetails | undefined {
  // Sort terminal states first. Their timestamps come from the node in whole seconds, so an earlier
  // entry may appear newer.
  const entries = unsorted.toSorted((left, right) => Number(isEnd(right)) - Number(isEnd(left)));
  const own = entries.find((entry) => nameOf(entry) === task);
  if (row === undefined && own === undefined) return undefined;
  const job = row?.job ?? own?.job;
  const instance = row?.instance ?? own?.details['instance'];
  const isOfInstance = (entry: ActivityEntry): boolean =>
    Boolean(job) && entry.job === job && entry.details['instance'] === instance;
  const live = row === undefined ? siblings : [row, ...siblings];
  const attempts = new Map<string, Attempt>(live.map((sibling) => [sibling.task, ofRow(sibling)]));
  for (const entry of entries) {
    const name = nameOf(entry);
    // A task's first entry has its latest state; the remaining entries are earlier states.
    if ((name === task || isOfInstance(entry)) && !attempts.has(name))
      attempts.set(name, ofEntry(entry));
  }
  const steps = entries
    .filter((entry) => nameOf(entry) === task)
    .map(({ status, timestamp }) => ({ state: status, time: Date.parse(timestamp) }));
  const lastLines = own?.details['lastLines'];
  return {
    row: row ?? null,
    attempts: [...attempts.values()].toSorted((left, right) => right.time - left.time),
    steps: steps.toReversed(),
    lastWords: typeof lastLines === 'string' ? lastLines : row?.message || own?.message || null,
  };
}

const isEnd = ({ status }: ActivityEntry): boolean => TASK_ENDS.has(status);

const nameOf = ({ namespace, subject, details }: ActivityEntry): string =>
  `${namespace}/${details['pod'] ?? subject}`;

const ofRow = (row: FeedRows['tasks']): Attempt => ({
  task: row.task,
  generation: row.generation,
  state: row.state,
  time: row.ended ?? row.started ?? row.created,
  agent: row.agent,
  message: row.message,
});

function ofEntry(entry: ActivityEntry): Attempt {
  const agent = entry.details['agent'];
  const task = nameOf(entry);
  return {
    task,
    generation: generationIn(task),
    state: entry.status,
    time: Date.parse(entry.timestamp),
    agent: typeof agent === 'string' ? agent : null,
    message: entry.message,
  };
}

/** Pods of jobs are named after job, instance and generation. */
function generationIn(task: string): number | null {
  const [, generation] = /-\d+-(\d+)$/.exec(task) ?? [];
  return generation === undefined ? null : Number(generation);
}
