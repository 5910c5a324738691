import type { PendingTask } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { memoize } from '../../../common/model/memo.ts';

export const namespaceOf = (key: string): string => parseJobKey(key).namespace;
/** Every answer to offers looks up all pending tasks, so their keys are built once. */
export const keysOf = memoize(({ group: { jobKey }, podName }: PendingTask) => ({
  task: `${jobKey}#${podName}`,
  pod: { name: podName, namespace: namespaceOf(jobKey) },
}));
export const taskKey = (task: PendingTask): string => keysOf(task).task;
/** Returns the key of the workload in a `taskKey`. */
export const workloadOf = (task: string): string => task.slice(0, task.indexOf('#'));
