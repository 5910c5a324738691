import { parseJobKey, parseKey } from '../../../common/model/keys.ts';
import type { LoggedTask } from '../../../common/model/logUrl.ts';
import { TASK_ENDS } from '../../taskEnds.ts';
import type { TaskDetails } from '../../wire.ts';

/** Describes a task for the link to a log store, from its Pod or else from the journal. */
export function loggedTask(task: string, details: TaskDetails, nowMs: number): LoggedTask {
  const { row, job, attempts, steps } = details;
  const { namespace, name } = parseKey(task);
  const own = attempts.find((attempt) => attempt.task === task);
  return {
    namespace,
    pod: name,
    job: job === undefined ? '' : parseJobKey(job).name,
    agent: own?.agent ?? '',
    createdMs: row?.created ?? Math.min(nowMs, ...steps.map(({ time }) => time)),
    endedMs: own !== undefined && TASK_ENDS.has(own.state) ? own.time : nowMs,
  };
}
