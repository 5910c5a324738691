import { ok, type Result, refuse } from '../result.ts';
import { isSkipped, type LinkedJob } from './linkedJob.ts';
import { type RequestPatch, STOP } from './request.ts';
import { cronOfRun } from './round.ts';

/**
 * The annotations that request the repair of a failed AdhocJob. The value is the job's
 * `status.finishedAt`, so a request applies to one failure, however often it is sent.
 */
const REQUESTS = { retry: 'mezzo.dev/retry', succeed: 'mezzo.dev/mark-succeeded' } as const;

/** On a run that was created without all its parameters: why. Such a run cannot be retried. */
export const PARAMETER_FAULT = 'mezzo.dev/parameter-fault';

export type Repair = keyof typeof REQUESTS;

/** What a repair does, after the name of the job. The requester may not be able to read other jobs. */
export const REPAIR_EFFECTS = {
  retry:
    'will run again, once no clean-up after it is running; if it succeeds, the jobs that were skipped because of it follow, unless another parent prevents that',
  succeed:
    'will count as succeeded, once no clean-up after it is running; when the jobs before it have ended, the jobs that were skipped because of it follow, unless another parent prevents that',
} as const satisfies Record<Repair, string>;

type Job = Pick<LinkedJob, 'metadata' | 'status'>;

/** Returns the repair that was requested and has not been carried out. */
export function requestedRepair({
  metadata: { annotations = {} },
  status,
}: Job): Repair | undefined {
  if (status?.result !== 'Failed' || status.finishedAt === undefined) return undefined;
  if (annotations[REQUESTS.succeed] === status.finishedAt) return 'succeed';
  if (annotations[PARAMETER_FAULT] !== undefined) return undefined;
  const isRequested = annotations[REQUESTS.retry] === status.finishedAt;
  return isRequested && status.retry?.of !== status.finishedAt ? 'retry' : undefined;
}

/** Returns the merge patch that requests a repair of an AdhocJob, or why it cannot be repaired. */
export function repairPatch(job: LinkedJob, repair: Repair): Result<RequestPatch, string> {
  const {
    metadata: { name, annotations },
    spec,
    status,
  } = job;
  if (status?.result !== 'Failed' || status.finishedAt === undefined)
    return refuse(
      `${name} has ${status?.result === undefined ? 'not ended' : 'succeeded'}; only a failed or skipped job can be run again or marked as succeeded`,
    );
  if (repair === 'retry' && annotations?.[PARAMETER_FAULT] !== undefined)
    return refuse(
      `${name} was created without all its parameters; start a new run: mezzo job run ${cronOfRun(job)} --set NAME=VALUE`,
    );
  const failed = status.after?.parents.find(
    (parent) =>
      parent.state === 'Failed' &&
      spec.after?.some((entry) => entry.job === parent.job && entry.until !== 'Ended'),
  );
  if (repair === 'retry' && isSkipped(job) && failed !== undefined)
    return refuse(
      `${name} would be skipped again, because ${status.after?.cause}; ${name} follows by itself once ${failed.job} succeeds, or is removed from its spec.after`,
    );
  // An earlier stop that the operator has not seen yet would cancel the retry.
  const withdrawn = annotations?.[STOP] === undefined ? {} : { [STOP]: null };
  return ok({ metadata: { annotations: { ...withdrawn, [REQUESTS[repair]]: status.finishedAt } } });
}
