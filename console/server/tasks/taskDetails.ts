import { isFrameworkKey } from '../../../common/model/frameworkName.ts';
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

/**
 * Returns the details of a task, including the other tasks of the same instance. Returns undefined
 * if the task is unknown.
 */
export function decideTaskDetails(facts: TaskFacts): TaskDetails | undefined {
  const { task, row, siblings } = facts;
  const unsorted = withoutEarlierPods(facts);
  // Sort terminal states first. Their timestamps come from the node in whole seconds, so an earlier
  // entry may appear newer.
  const entries = unsorted.toSorted((left, right) => Number(isEnd(right)) - Number(isEnd(left)));
  const own = entries.find((entry) => nameOf(entry) === task);
  if (row === undefined && own === undefined) return undefined;
  // A framework has no page among the jobs.
  const job = row?.job ?? (isFrameworkKey(own?.job) ? undefined : own?.job);
  const instance = row?.instance ?? own?.details['instance'];
  const isOfInstance = (entry: ActivityEntry): boolean =>
    Boolean(job) &&
    instance !== undefined &&
    entry.job === job &&
    entry.details['instance'] === instance;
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
    job: job || undefined,
    attempts: [...attempts.values()].toSorted((left, right) => right.time - left.time),
    steps: steps.toReversed(),
    lastWords: typeof lastLines === 'string' && lastLines.trim() !== '' ? lastLines : null,
  };
}

/** Pod names recur after an update or a drain. Keeps the entries of the latest Pod of each name. */
function withoutEarlierPods({ task, row, entries }: TaskFacts): readonly ActivityEntry[] {
  const latest = new Map<string, { readonly uid: string; readonly sinceMs: number }>();
  for (const [name, named] of Map.groupBy(entries, nameOf))
    for (const [uid, ofPod] of Map.groupBy(named, podUidOf)) {
      const sinceMs = Math.min(...ofPod.map(({ timestamp }) => Date.parse(timestamp)));
      // Rows have no UID, and the journal may not have the row's Pod yet. Clocks differ, so the
      // time alone does not prove that a Pod is an earlier one.
      const isReplaced =
        name === task &&
        row !== undefined &&
        sinceMs < row.created &&
        ofPod.some(isEnd) &&
        !TASK_ENDS.has(row.state);
      if (!isReplaced && sinceMs > (latest.get(name)?.sinceMs ?? -1))
        latest.set(name, { uid, sinceMs });
    }
  return entries.filter((entry) => latest.get(nameOf(entry))?.uid === podUidOf(entry));
}

/** The id of a task's entry begins with `task/UID/`. */
const podUidOf = ({ id }: ActivityEntry): string => id.split('/')[1] ?? '';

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
