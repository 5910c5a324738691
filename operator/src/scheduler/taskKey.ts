import type { PendingTask } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { memoize } from '../../../common/model/memo.ts';

export const namespaceOf = (key: string): string => parseJobKey(key).namespace;
export const keysOf = memoize(({ group: { jobKey }, podName }: PendingTask) => ({
  task: `${jobKey}#${podName}`,
  pod: { name: podName, namespace: namespaceOf(jobKey) },
}));
/** Returns the key that identifies a task in the scheduler: `<workload key>#<Pod name>`. */
export const taskKey = (task: PendingTask): string => keysOf(task).task;
