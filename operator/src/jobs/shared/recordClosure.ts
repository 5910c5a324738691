import type { CronJobObject, JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Closure } from '../../capacity/allowance.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import { closureWarning } from './decideClosure.ts';

/** Records a warning when a job's status gets its allowance. `job` is the version before that. */
export function recordClosure(
  recorder: Recorder,
  job: JobObject | CronJobObject,
  closure: Closure | undefined,
): void {
  const warning = closureWarning(closure);
  if (warning !== undefined && !('allowance' in (job.status ?? {})))
    recorder.event(job, 'Warning', 'DefaultRoleClosed', warning);
}
