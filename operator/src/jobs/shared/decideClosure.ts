import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { JobFault, JobKind, TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { Allowance } from '../../../../common/schema/crd/allowance.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  allowsTask,
  type Closure,
  describeAllowance,
  describeClosed,
} from '../../capacity/allowance.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { groupOf } from './groupOf.ts';

/** The closure of the role `*`, as it applies to one job. */
export interface JobClosure extends Closure {
  /** Set for a run of a CronJob that has to wait for other runs: when to check again. */
  readonly waitsUntilMs?: number | undefined;
}

const reason = 'NamespaceNotAllowed';

/** A ServiceJob may ask for more instances, so that it still replaces those that it has. */
export const isWithinAllowance = (kind: JobKind, job: JobObject, allowance: Allowance): boolean =>
  (kind === 'ServiceJob' || desiredInstances(job) <= allowance.tasks) &&
  allowsTask(allowance, groupOf(kind, job));

/** Returns why a job in the closed role `*` starts nothing. */
export function closureFault(
  job: JobObject,
  { jobKey }: Pick<TaskGroup, 'jobKey'>,
  closure: JobClosure,
): JobFault | undefined {
  const { allowance, waitsUntilMs } = closure;
  const { kind } = parseJobKey(jobKey);
  // The role of a stored job is immutable, unlike the role in the template of a CronJob.
  const remedy =
    job.metadata.creationTimestamp === undefined
      ? 'use one of these roles'
      : 'create the job again with one of these roles';
  if (allowance.tasks === 0) return { reason, message: `${describeClosed(closure)}; ${remedy}` };
  if (!isWithinAllowance(kind as JobKind, job, allowance)) {
    const message = `${describeClosed(closure)}; the job may go on with at most ${describeAllowance(allowance)}, so ask for no more, or ${remedy}`;
    return { reason, message };
  }
  if (waitsUntilMs === undefined) return undefined;
  const message = `${describeClosed(closure)}; until its CronJob uses one of them, a run waits for the earlier runs to end`;
  return { reason, message, retryAtMs: waitsUntilMs };
}

/**
 * Returns how many more tasks a job may start, and the reason if that is none. The result is empty
 * if the job asks for no more than it may.
 */
export function decideStartsAllowed(
  job: JobObject,
  closure: Closure | undefined,
  tasks: readonly Pick<TaskView, 'terminal'>[],
): { readonly starts?: number; readonly why?: string | undefined } {
  if (closure === undefined) return {};
  const { perAgent, tasks: maxTasks } = closure.allowance;
  if ((perAgent === true && isPerAgent(job)) || desiredInstances(job) <= maxTasks) return {};
  const starts = maxTasks - tasks.filter(({ terminal }) => !terminal).length;
  return starts > 0 ? { starts } : { starts: 0, why: closureWarning(closure) };
}

/** Returns the warning for a job that goes on in `*`; undefined for any other job. */
export const closureWarning = (closure: Closure | undefined): string | undefined =>
  closure === undefined || closure.allowance.tasks === 0
    ? undefined
    : `${describeClosed(closure)}; the job ran before, so it goes on with at most ${describeAllowance(closure.allowance)}; move it to one of these roles`;

/** Returns the warning to append to a job's condition, unless that mentions the closure already. */
export const closureRemark = (
  closure: Closure | undefined,
  { message }: { readonly message: string },
): string | undefined =>
  closure && !message.includes(describeClosed(closure)) ? closureWarning(closure) : undefined;

/** Records the allowance in a status, and removes it when `*` is open again. */
export function withAllowance<Status extends object>(
  status: Status,
  closure: Closure | undefined,
): Status {
  if (closure !== undefined) return { ...status, allowance: closure.allowance };
  if (!('allowance' in status)) return status;
  const { allowance: _allowance, ...others } = status;
  return others as Status;
}
