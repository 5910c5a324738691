import { useMemo } from 'preact/hooks';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import { jobName } from '../../words/jobKey.ts';
import { useTasks } from './live.ts';
import type { TaskRow } from './taskList.ts';

export interface OwnTasks {
  /** Tasks by key; undefined until they are loaded. */
  readonly tasks: ReadonlyMap<string, TaskRow> | undefined;
  readonly revision: number;
}

/** Returns the distinct job names of the live tasks, without the owners of guests. */
export const jobsOf = (tasks: OwnTasks['tasks']): readonly string[] =>
  [
    ...new Set(
      [...(tasks?.values() ?? [])].flatMap(({ job, ended }) => (ended === undefined && job) || []),
    ),
  ]
    .filter((job) => !isOwnerKey(job))
    .map(jobName);

/**
 * Returns the tasks of one job, agent or framework. The server's filter matches substrings, so
 * inexact matches are removed here.
 */
export function useOwnTasks(field: 'job' | 'agent' | 'framework', value: string): OwnTasks {
  const { list, revision } = useTasks(`${field}:"${value}"`);
  const tasks = useMemo(() => {
    if (list === undefined) return undefined;
    return new Map([...list.rows].filter(([, task]) => task[field] === value));
  }, [list, revision, field, value]);
  return { tasks, revision };
}
